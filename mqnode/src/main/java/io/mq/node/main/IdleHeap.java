package io.mq.node.main;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/**
 * Lets the collector give the heap of a burst back while the process is idle. Under load, the same
 * options would shrink the heap again and again, and lower the peak rate. So the first collection
 * that an allocation causes takes them back, before the collector next chooses the size of the
 * heap. Thread-safe.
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

  /** The pauses of a concurrent cycle have no cause of their own. */
  private static final List<String> IDLE_CAUSES = List.of("G1 Periodic Collection", "No GC");

  private final NotificationListener listener =
      (event, _) ->
          collected(
              GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData())
                  .getGcCause());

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
  synchronized void observe(Duration cpu, long heapBytes) {
    if (cpu.compareTo(MAX_IDLE_CPU) > 0) {
      restore();
    } else if (usual.isEmpty() && heapBytes >= MIN_HEAP_BYTES) {
      List<VMOption> now = OPTIONS.stream().map(it -> jvm().getVMOption(it.getKey())).toList();
      // The user's own choice stays.
      if (now.stream()
          .map(VMOption::getOrigin)
          .allMatch(List.of(VMOption.Origin.DEFAULT, VMOption.Origin.MANAGEMENT)::contains)) {
        usual = now;
        OPTIONS.forEach(it -> jvm().setVMOption(it.getKey(), it.getValue()));
        collectors().forEach(it -> it.addNotificationListener(listener, null, null));
      }
    }
  }

  /** Takes the cause of a collection, as the JVM names it. */
  synchronized void collected(String cause) {
    if (!IDLE_CAUSES.contains(cause)) {
      restore();
    }
  }

  private void restore() {
    if (usual.isEmpty()) {
      return;
    }
    usual.reversed().forEach(it -> jvm().setVMOption(it.getName(), it.getValue()));
    usual = List.of();
    // Under load, describing each collection would cost time.
    for (NotificationEmitter collector : collectors()) {
      try {
        collector.removeNotificationListener(listener);
      } catch (ListenerNotFoundException e) {
        throw new IllegalStateException("the listener is added with the options", e);
      }
    }
  }

  private static List<NotificationEmitter> collectors() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .map(NotificationEmitter.class::cast)
        .toList();
  }

  static HotSpotDiagnosticMXBean jvm() {
    return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  }
}
