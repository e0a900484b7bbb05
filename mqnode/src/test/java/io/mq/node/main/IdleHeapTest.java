package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdleHeapTest {

  private static final Duration LOAD = Duration.ofSeconds(4);

  private final IdleHeap heap = new IdleHeap();
  private final List<String> usual = freeRatios();

  private static List<String> freeRatios() {
    return Stream.of("MinHeapFreeRatio", "MaxHeapFreeRatio")
        .map(name -> IdleHeap.jvm().getVMOption(name).getValue())
        .toList();
  }

  @Test
  void a_large_heap_shrinks_in_each_rest_and_grows_with_the_first_collections_of_a_burst() {
    List<String> growing = List.of(usual.getLast(), usual.getLast());

    for (int burst = 0; burst < 2; burst++) {
      heap.observe(Duration.ZERO, 16 << 20);
      heap.observe(LOAD, 500 << 20);
      assertEquals(usual, freeRatios());

      // Other tests of this process may cause collections, which must not end the rest yet.
      synchronized (heap) {
        heap.observe(Duration.ZERO, 500 << 20);
        heap.collected("G1 Periodic Collection", 0);
        heap.collected("No GC", 1);
        assertEquals(List.of("10", "20"), freeRatios());
      }

      waitFor("a growing heap")
          .until(() -> {
            System.gc();
            return freeRatios().equals(growing);
          });
      heap.observe(LOAD, 500 << 20);
      assertEquals(growing, freeRatios());
      heap.observe(LOAD, 500 << 20);
      assertEquals(usual, freeRatios());
    }
  }
}
