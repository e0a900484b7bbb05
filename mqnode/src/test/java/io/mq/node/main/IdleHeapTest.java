package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class IdleHeapTest {

  private static String freeRatio() {
    return IdleHeap.jvm().getVMOption("MaxHeapFreeRatio").getValue();
  }

  @Test
  void a_large_heap_shrinks_after_each_burst_and_never_under_load() {
    IdleHeap heap = new IdleHeap();
    String usual = freeRatio();

    for (int burst = 0; burst < 2; burst++) {
      heap.observe(Duration.ZERO, 16 << 20);
      assertEquals(usual, freeRatio());
      heap.observe(Duration.ZERO, 500 << 20);
      assertEquals("20", freeRatio());
      heap.observe(Duration.ofSeconds(4), 500 << 20);
      assertEquals(usual, freeRatio());
    }
  }

  @Test
  void the_first_collection_of_a_burst_lets_the_heap_grow_again() {
    IdleHeap heap = new IdleHeap();
    String usual = freeRatio();
    heap.observe(Duration.ZERO, 500 << 20);

    System.gc();

    waitFor("the usual options").until(() -> freeRatio().equals(usual));
  }
}
