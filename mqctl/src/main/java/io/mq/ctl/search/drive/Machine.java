package io.mq.ctl.search.drive;

import com.sun.management.OperatingSystemMXBean;
import io.mq.ctl.chaos.drive.nemesis.Healing;
import io.mq.ctl.chaos.drive.nemesis.StarvationMeter;
import io.mq.ctl.search.order.Lanes;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Measures how much room this machine has for another cluster. For one thread. */
public final class Machine implements AutoCloseable {

  /** What is left to the user, whatever the clusters need. */
  private static final long RESERVE_BYTES = 512L << 20;

  private static final int MAX_LANES = 12;

  private final OperatingSystemMXBean system =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private final StarvationMeter meter = StarvationMeter.start();
  private final long firstFreeBytes = freeBytes();
  private long lostMillis;
  private long lookedNanos = System.nanoTime();

  public Machine() {
    var _ = system.getCpuLoad(); // Each call measures from the one before.
  }

  /** Trials wait more than they compute, so there may be more of them than processors. */
  public static int mostClusters() {
    return Math.min(MAX_LANES, 4 * Runtime.getRuntime().availableProcessors());
  }

  public long millisSinceLook() {
    return (System.nanoTime() - lookedNanos) / 1_000_000;
  }

  /** Returns how the machine has done since the last look, with so many clusters up. */
  public Lanes.Machine look(int clusters) {
    long lost = meter.lostMillis();
    boolean isStarved = Healing.isStarved(lost - lostMillis, millisSinceLook());
    lostMillis = lost;
    lookedNanos = System.nanoTime();
    long free = freeBytes();
    // A cluster may still grow, so there must be room for two of them.
    long perCluster = Math.max(0, firstFreeBytes - free) / Math.max(1, clusters);
    double busy = system.getCpuLoad();
    return new Lanes.Machine(
        busy >= 0 ? busy : 1, isStarved, free > 2 * perCluster + RESERVE_BYTES);
  }

  /** The JDK counts the page cache as used. Only it knows the limit of a container, though. */
  private long freeBytes() {
    Map<String, Long> bytes = new HashMap<>();
    try {
      for (String line : Files.readAllLines(Path.of("/proc/meminfo"))) {
        String[] words = line.split("[: ]+", -1);
        bytes.put(words[0], Long.parseLong(words[1]) << 10);
      }
    } catch (IOException | NumberFormatException e) {
      return system.getFreeMemorySize();
    }
    boolean isLimited = system.getTotalMemorySize() < bytes.getOrDefault("MemTotal", 0L);
    return isLimited ? system.getFreeMemorySize() : bytes.getOrDefault("MemAvailable", 0L);
  }

  @Override
  public void close() {
    meter.close();
  }
}
