package io.mq.node.main;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Lets the collector give the heap of a burst back while the process is idle. Under load, the same
 * options would shrink the heap again and again, and lower the peak rate. Not thread-safe.
 */
final class IdleHeap {

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_IDLE_CPU = INTERVAL.dividedBy(10);

  /** Setting an option starts JMX, which takes more memory than a smaller heap could give back. */
  private static final long MIN_HEAP_BYTES = 64 << 20;

  /** In an order in which the least ratio never exceeds the greatest. */
  private static final List<Map.Entry<String, String>> OPTIONS =
      List.of(
          Map.entry("MinHeapFreeRatio", "10"),
          Map.entry("MaxHeapFreeRatio", "20"),
          Map.entry("G1PeriodicGCInterval", "20000"));

  /** The options as they are under load; empty while those apply. */
  private List<VMOption> usual = List.of();

  /** Watches this process until it ends. */
  static void watch() {
    Thread.ofPlatform()
        .daemon()
        .name("idle-heap")
        .start(
            () -> {
              IdleHeap heap = new IdleHeap();
              MqNode.sleep(INTERVAL.toMillis());
              while (!Thread.currentThread().isInterrupted()) {
                Duration before = cpu();
                MqNode.sleep(INTERVAL.toMillis());
                heap.observe(cpu().minus(before), Runtime.getRuntime().totalMemory());
              }
            });
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Takes the processor time of one interval. */
  void observe(Duration cpu, long heapBytes) {
    if (cpu.compareTo(MAX_IDLE_CPU) > 0) {
      usual.reversed().forEach(it -> jvm().setVMOption(it.getName(), it.getValue()));
      usual = List.of();
    } else if (usual.isEmpty() && heapBytes >= MIN_HEAP_BYTES) {
      List<VMOption> now = OPTIONS.stream().map(it -> jvm().getVMOption(it.getKey())).toList();
      // The user's own choice stays.
      if (now.stream()
          .map(VMOption::getOrigin)
          .allMatch(List.of(VMOption.Origin.DEFAULT, VMOption.Origin.MANAGEMENT)::contains)) {
        usual = now;
        OPTIONS.forEach(it -> jvm().setVMOption(it.getKey(), it.getValue()));
      }
    }
  }

  static HotSpotDiagnosticMXBean jvm() {
    return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  }
}
