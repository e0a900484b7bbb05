package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.NodeLimits;
import io.mq.shared.config.NodeSnapshots;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {

  @ParameterizedTest
  @ValueSource(longs = {96, 256, 512, 768, 2048, 16_384})
  void a_tenth_of_the_heap_stays_free(long heapMebibytes) {
    long heap = heapMebibytes << 20;

    MemoryBudget budget = MemoryBudget.of(heap, NodeLimits.DEFAULT, NodeSnapshots.DEFAULT);

    double queues = 1.45 * budget.queueBytes(); // with all that QueueLimits allows beyond it
    double sum = 2 * queues + budget.logBytes() + budget.transferBytes();
    assertTrue(sum <= 0.9 * (heap - (24 << 20)), sum + " of " + heap);
  }

  @Test
  void a_large_heap_allows_the_configured_snapshots() {
    NodeSnapshots asked = new NodeSnapshots(1 << 20, 700, NodeSnapshots.DEFAULT.segmentBytes());

    assertEquals(asked, MemoryBudget.of(1L << 30, NodeLimits.DEFAULT, asked).snapshots());
  }

  @Test
  void a_small_heap_needs_more_snapshots() {
    NodeSnapshots snapshots =
        MemoryBudget.of(96 << 20, NodeLimits.DEFAULT, NodeSnapshots.DEFAULT).snapshots();

    assertEquals(
        new NodeSnapshots(
            3 << 20, NodeSnapshots.DEFAULT.everyEntries(), NodeSnapshots.DEFAULT.segmentBytes()),
        snapshots);
  }

  @Test
  void two_bodies_of_maximum_size_fit() {
    NodeLimits limits = new NodeLimits(NodeLimits.MAX_BODY_BYTES, 10, 1_000);

    assertEquals(
        16 << 20, MemoryBudget.of(64 << 20, limits, NodeSnapshots.DEFAULT).transferBytes());
  }
}
