package io.mq.node.main;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/**
 * Lets the collector give the heap of a burst back while the process is idle, and take it again as
 * soon as the next burst begins. Under load, the options for an idle heap would shrink it again and
 * again, and even the usual ones let a small heap grow only over seconds. Thread-safe.
 */
final class IdleHeap {

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_IDLE_CPU = INTERVAL.dividedBy(10);

  /** An idle node fills its young generation in tens of seconds, and a burst in a moment. */
  private static final long BURST_MILLIS = 2_000;

  /** The pauses of a concurrent cycle have no cause of their own. */
  private static final List<String> IDLE_CAUSES = List.of("G1 Periodic Collection", "No GC");

  /** Setting an option starts JMX, which takes more memory than a smaller heap could give back. */
  private static final long MIN_HEAP_BYTES = 64 << 20;

  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";
  private static final String PERIOD = "G1PeriodicGCInterval";

  private enum Phase {
    USUAL,
    SHRINKING,
    /** A burst has begun in this interval, perhaps at its very end. */
    WAKING,
    GROWING
  }

  private final NotificationListener listener =
      (event, _) -> {
        var info = GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData());
        collected(info.getGcCause(), info.getGcInfo().getStartTime());
      };

  private Phase phase = Phase.USUAL;

  /** The options as they are under load; read when they are first changed. */
  private Map<String, String> usual = Map.of();

  private long lastCollectionMillis = -BURST_MILLIS;

  /** Watches this process until it ends. */
  static void watch() {
    Thread.ofPlatform()
        .daemon()
        .name("idle-heap")
        .start(() -> {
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
    boolean isIdle = cpu.compareTo(MAX_IDLE_CPU) <= 0;
    phase =
        switch (phase) {
          case USUAL -> isIdle && heapBytes >= MIN_HEAP_BYTES ? shrink() : Phase.USUAL;
          case SHRINKING -> isIdle ? Phase.SHRINKING : grow();
          case WAKING -> Phase.GROWING;
          case GROWING -> {
            jvm().setVMOption(MIN_FREE, usual.get(MIN_FREE));
            yield Phase.USUAL;
          }
        };
  }

  /** Takes the cause of a collection, as the JVM names it, and the JVM's uptime at its start. */
  synchronized void collected(String cause, long millis) {
    if (phase != Phase.SHRINKING || IDLE_CAUSES.contains(cause)) {
      return;
    }
    if (millis - lastCollectionMillis < BURST_MILLIS) {
      phase = grow();
    }
    lastCollectionMillis = millis;
  }

  private Phase shrink() {
    List<VMOption> now = Stream.of(MIN_FREE, MAX_FREE, PERIOD).map(jvm()::getVMOption).toList();
    if (!now.stream()
        .map(VMOption::getOrigin)
        .allMatch(List.of(VMOption.Origin.DEFAULT, VMOption.Origin.MANAGEMENT)::contains)) {
      return Phase.USUAL; // The user's own choice stays.
    }
    usual = now.stream().collect(Collectors.toMap(VMOption::getName, VMOption::getValue));
    // In an order in which the least ratio never exceeds the greatest.
    jvm().setVMOption(MIN_FREE, "10");
    jvm().setVMOption(MAX_FREE, "20");
    jvm().setVMOption(PERIOD, "20000");
    collectors().forEach(it -> it.addNotificationListener(listener, null, null));
    return Phase.SHRINKING;
  }

  /**
   * A heap that has shrunk is so full that a burst starts a concurrent cycle at once. That cycle
   * then gives it the largest size that the usual options allow.
   */
  private Phase grow() {
    jvm().setVMOption(PERIOD, usual.get(PERIOD));
    jvm().setVMOption(MAX_FREE, usual.get(MAX_FREE));
    jvm().setVMOption(MIN_FREE, usual.get(MAX_FREE));
    // Under load, describing each collection would cost time.
    for (NotificationEmitter collector : collectors()) {
      try {
        collector.removeNotificationListener(listener);
      } catch (ListenerNotFoundException e) {
        throw new IllegalStateException("the listener is added when the heap shrinks", e);
      }
    }
    return Phase.WAKING;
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
