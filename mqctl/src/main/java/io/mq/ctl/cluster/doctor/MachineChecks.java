package io.mq.ctl.cluster.doctor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.config.NodeTiming;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Checks the disks, limits and ports of this machine. */
final class MachineChecks {

  private static final double SLOW_MEDIAN_MILLIS = 20;
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

  private static final long MIB = 1L << 20;

  /** Below this, nodes stop writing. */
  private static final long STOP_BYTES = 16 * MIB;

  /** Below this, leaders refuse messages. */
  private static final long REFUSE_BYTES = 64 * MIB;

  /** The logs of three nodes may need 288 MiB. */
  private static final long ENOUGH_BYTES = REFUSE_BYTES + 288 * MIB;

  /** A node needs these for its log, its libraries and its peers. */
  private static final long MIN_OPEN_FILES = 256;

  /** Each client needs one more. */
  private static final long ENOUGH_OPEN_FILES = 1_024;

  private MachineChecks() {}

  /** The times of small fsynced writes into preallocated space, as in the log of a node. */
  record FsyncTimes(int count, double medianMillis, double p99Millis) {

    private static final int WRITES = 300;
    private static final int WRITE_BYTES = 512;
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    static FsyncTimes of(long[] nanos) {
      long[] sorted = nanos.clone();
      Arrays.sort(sorted);
      return new FsyncTimes(sorted.length, percentile(sorted, 0.5), percentile(sorted, 0.99));
    }

    private static double percentile(long[] sorted, double part) {
      int index = (int) Math.ceil(part * sorted.length) - 1;
      return sorted[Math.max(0, index)] / 1e6;
    }

    /** Measures with a temporary file. */
    static FsyncTimes measure(Path folder) throws IOException {
      Path file = Files.createTempFile(folder, ".mqctl-doctor-", ".tmp");
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.write(ByteBuffer.allocate(WRITES * WRITE_BYTES), 0);
        channel.force(true);
        long[] nanos = new long[WRITES];
        long begin = System.nanoTime();
        int done = 0;
        while (done < WRITES && (done == 0 || System.nanoTime() - begin < MAX_NANOS)) {
          byte[] bytes = new byte[WRITE_BYTES];
          Arrays.fill(bytes, (byte) (done + 1));
          long start = System.nanoTime();
          channel.write(ByteBuffer.wrap(bytes), (long) done * WRITE_BYTES);
          channel.force(false);
          nanos[done] = System.nanoTime() - start;
          done++;
        }
        return of(Arrays.copyOf(nanos, done));
      } finally {
        Files.deleteIfExists(file);
      }
    }
  }

  static List<CheckResult> diskSpeed(StateHome home, List<ClusterState> clusters) {
    int heartbeatMillis =
        clusters.stream()
            .flatMap(cluster -> cluster.description().find(Fields.TIMING).stream())
            .map(NodeTiming::heartbeatMillis)
            .min(Integer::compare)
            .orElse(NodeTiming.DEFAULT.heartbeatMillis());
    List<CheckResult> results = new ArrayList<>();
    for (Path folder : dataFolders(home, clusters)) {
      try {
        results.add(
            diskSpeed(folder, FsyncTimes.measure(folder), fileSystem(folder), heartbeatMillis));
      } catch (IOException e) {
        results.add(
            CheckResult.problem(
                "disk speed",
                "cannot write and fsync a file in " + folder + ": " + e.getMessage(),
                "check its free space and permissions"));
      }
    }
    return results;
  }

  static CheckResult diskSpeed(
      Path folder, FsyncTimes times, String fileSystem, int heartbeatMillis) {
    String found =
        String.format(
            Locale.ROOT,
            "fsync in %s (%s) takes %.1f ms (median) and %.1f ms (99th percentile)",
            folder,
            fileSystem,
            times.medianMillis(),
            times.p99Millis());
    if (IN_MEMORY.contains(fileSystem)) {
      return CheckResult.warning(
          "disk speed",
          found + ", but this is a RAM disk: a power loss deletes everything",
          "to keep data, set XDG_STATE_HOME, or data in the cluster file, to a directory on a"
              + " disk");
    }
    if (times.medianMillis() > SLOW_MEDIAN_MILLIS || times.p99Millis() > heartbeatMillis) {
      return CheckResult.warning(
          "disk speed",
          found + ", which is slow for heartbeats every " + heartbeatMillis + " ms",
          "use a faster disk, or longer timing in the cluster file: a leader steps down if its disk"
              + " hangs");
    }
    return CheckResult.ok("disk speed", found);
  }

  static List<CheckResult> diskSpace(StateHome home, List<ClusterState> clusters) {
    return dataFolders(home, clusters).stream()
        .map(folder -> diskSpace(folder, folder.toFile().getUsableSpace()))
        .toList();
  }

  static CheckResult diskSpace(Path folder, long freeBytes) {
    String found = freeBytes / MIB + " MiB are free in " + folder;
    String advice = "free some space, or set XDG_STATE_HOME to another directory";
    if (freeBytes < STOP_BYTES) {
      return CheckResult.problem("disk space", found + "; nodes stop writing below 16 MiB", advice);
    }
    if (freeBytes < REFUSE_BYTES) {
      return CheckResult.problem(
          "disk space", found + "; leaders refuse messages below 64 MiB", advice);
    }
    if (freeBytes < ENOUGH_BYTES) {
      return CheckResult.warning(
          "disk space", found + "; the logs of three nodes may need 288 MiB", advice);
    }
    return CheckResult.ok("disk space", found);
  }

  static CheckResult openFiles() {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      // JVMs raise their own limit, and nodes inherit it from mqctl.
      return openFiles(system.getMaxFileDescriptorCount());
    }
    return CheckResult.warning("open files", "the limit of this system is unknown", "");
  }

  static CheckResult openFiles(long limit) {
    String found = "a process can open " + limit + " files and connections";
    String advice = "raise the limit: ulimit -n " + ENOUGH_OPEN_FILES;
    if (limit < MIN_OPEN_FILES) {
      return CheckResult.problem("open files", found + ", too few for a node", advice);
    }
    if (limit < ENOUGH_OPEN_FILES) {
      return CheckResult.warning("open files", found + ", enough for a few clients only", advice);
    }
    return CheckResult.ok("open files", found);
  }

  /** Returns existing directories on all disks that nodes use or will use. */
  private static Set<Path> dataFolders(StateHome home, List<ClusterState> clusters) {
    Set<Path> folders = new TreeSet<>(Set.of(existing(home.clusters())));
    for (ClusterState cluster : clusters) {
      for (NodeRecord node : cluster.nodes()) {
        // The parent, because nodes do not expect other files among their data.
        node.overrides()
            .data()
            .map(data -> Path.of(data).toAbsolutePath().getParent())
            .ifPresent(folder -> folders.add(existing(folder)));
      }
    }
    return folders;
  }

  /** Returns the directory or its nearest existing parent. */
  static Path existing(Path folder) {
    Path existing = folder;
    while (existing.getParent() != null && !Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    return existing;
  }

  private static String fileSystem(Path folder) {
    try {
      return Files.getFileStore(folder).type();
    } catch (IOException e) {
      return "unknown file system"; // In a chroot.
    }
  }
}
