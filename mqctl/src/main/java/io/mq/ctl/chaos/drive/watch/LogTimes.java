package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.TimedLogs;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Notes when the log of each node grows, so that {@link TimedLogs} can merge their lines later.
 * Programs write their times in many forms or not at all, and a fault may have moved their clocks,
 * so a line gets the time at which mqctl saw it. Only the sizes of the files are read during a run.
 */
public final class LogTimes implements AutoCloseable {
  private static final long POLL_MILLIS = 20;

  /** Nodes rarely join a cluster, and listing them costs more than looking at their logs. */
  private static final int POLLS_PER_LISTING = 50;

  /** When a node has so many marks, every second one is dropped, which makes its times coarser. */
  private static final int MAX_MARKS = 50_000;

  private record Mark(long size, long nanos) {}

  private final Supplier<Map<NodeId, Path>> listing;
  private final LongSupplier clock;
  private final Map<NodeId, Path> files = new TreeMap<>();
  private final Map<NodeId, List<Mark>> marks = new TreeMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("log-times").factory());
  private long polls;

  /** Takes the log files of the current nodes, and the clock of the run in nanoseconds. */
  public LogTimes(Supplier<Map<NodeId, Path>> listing, LongSupplier clock) {
    this.listing = listing;
    this.clock = clock;
  }

  /** Begins to poll in the background. */
  public void start() {
    var _ = timer.scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Looks at the size of each log once. */
  public synchronized void poll() {
    if (polls++ % POLLS_PER_LISTING == 0) {
      try {
        files.putAll(listing.get());
      } catch (ClusterException e) {
        // The run itself reports a cluster that is gone. The known files are still worth following.
      }
    }
    files.forEach((node, file) -> mark(node, file.toFile().length()));
  }

  private void mark(NodeId node, long size) {
    List<Mark> own = marks.computeIfAbsent(node, _ -> new ArrayList<>());
    if (size > (own.isEmpty() ? 0 : own.getLast().size())) {
      own.add(new Mark(size, clock.getAsLong()));
    }
    if (own.size() == MAX_MARKS) {
      marks.put(
          node,
          new ArrayList<>(
              IntStream.range(0, MAX_MARKS / 2).mapToObj(i -> own.get(2 * i + 1)).toList()));
    }
  }

  /**
   * Writes a line with a node, a size of its copied log, and the time at which it had that size.
   *
   * @param starts the offset in each log at which its copy in the folder begins
   */
  public synchronized void save(RunFolder folder, Map<NodeId, Long> starts) throws IOException {
    poll();
    StringBuilder text = new StringBuilder();
    starts.forEach((node, start) ->
        marks.getOrDefault(node, List.of()).stream()
            .filter(mark -> mark.size() > start)
            .forEach(mark ->
                text.append(node + "\t" + (mark.size() - start) + "\t" + mark.nanos() + "\n")));
    Files.writeString(folder.logTimes(), text);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
