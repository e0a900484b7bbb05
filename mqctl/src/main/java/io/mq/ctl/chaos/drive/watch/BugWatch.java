package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.LogEvents.UnmatchedLines;
import io.mq.ctl.chaos.events.LogLine;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.cluster.config.LogPattern;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.id.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Looks in the logs of the nodes for the lines that the user has declared to mean a bug. It decides
 * a verdict, so it skips no line without recording that.
 */
public final class BugWatch implements AutoCloseable {

  private static final long POLL_MILLIS = 100;

  /** The end of a run waits so long for the lines that are still unread. */
  private static final Duration LAST_WAIT = Duration.ofSeconds(30);

  private static final int MAX_QUOTE_CHARS = 300;

  /** The part of a long line before its match is cut to this length. */
  private static final int MAX_LEAD_CHARS = 120;

  /** The supervisor of a node writes its notes into the same file. */
  private static final String OWN_LINE = "mqctl: ";

  private final Supplier<Map<NodeId, NodeLog>> logs;
  private final RunClock clock;
  private final EvidenceLog evidence;

  /** The patterns that have neither matched nor been too slow. */
  private final List<LogPattern> patterns;

  private final Map<NodeId, Long> offsets;

  /** The nodes whose next text is the rest of an overlong line. */
  private final Set<NodeId> inLongLine = new HashSet<>();

  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread = Thread.ofPlatform().daemon().name("bugs").unstarted(this::follow);
  private volatile boolean hasMatch;
  private volatile boolean isAbandoned;

  /**
   * Begins to watch.
   *
   * @param starts the offset at which to begin in each log; 0 for the others
   */
  public BugWatch(
      List<String> patterns,
      Supplier<Map<NodeId, NodeLog>> logs,
      Map<NodeId, Long> starts,
      RunClock clock,
      EvidenceLog evidence) {
    this.patterns = new ArrayList<>(patterns.stream().map(LogPattern::new).toList());
    this.logs = logs;
    this.offsets = new HashMap<>(starts);
    this.clock = clock;
    this.evidence = evidence;
    thread.start();
  }

  /** Returns true if a line has matched. Thread-safe. */
  public boolean hasMatch() {
    return hasMatch;
  }

  private void follow() {
    try {
      boolean isLast = false;
      while (!patterns.isEmpty() && !isLast) {
        isLast = closing.getCount() == 0;
        logs.get().forEach(this::read);
        var _ = closing.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      String error = e instanceof ClusterException ? e.getMessage() : e.toString();
      add(new UnmatchedLines(clock.nanos(), Optional.empty(), error));
    }
  }

  /** Stops at the present end of the log, so that a flood in it cannot starve the other nodes. */
  private void read(NodeId node, NodeLog log) {
    long size = log.size();
    long offset = offsets.getOrDefault(node, 0L);
    while (offset < size && !patterns.isEmpty() && !isAbandoned) {
      NodeLog.Lines next = log.next(offset);
      if (next.end() == offset) {
        break; // The node is still writing its last line.
      }
      offset = next.end();
      next.text().lines().skip(inLongLine.remove(node) ? 1 : 0).forEach(line -> match(node, line));
      if (!next.text().endsWith("\n")) {
        inLongLine.add(node);
      }
    }
    offsets.put(node, offset);
  }

  private void match(NodeId node, String raw) {
    String line = LogLine.withoutColours(raw);
    if (line.startsWith(OWN_LINE) || isAbandoned) {
      return;
    }
    for (LogPattern pattern : List.copyOf(patterns)) {
      try {
        pattern.find(line).ifPresent(start -> found(node, pattern, line, start));
      } catch (LogPattern.TooSlowException e) {
        patterns.remove(pattern);
        add(new UnmatchedLines(clock.nanos(), Optional.of(pattern.text()), ""));
      }
    }
  }

  private void found(NodeId node, LogPattern pattern, String line, int start) {
    String lead = Excerpt.of(line.substring(0, start), MAX_LEAD_CHARS);
    String words = Excerpt.of(line.substring(start), MAX_QUOTE_CHARS);
    patterns.remove(pattern);
    add(
        new BugLine(
            clock.nanos(),
            node.toString(),
            pattern.text(),
            LogLine.printable(lead + words).strip(),
            LogLine.printable(words).strip()));
    hasMatch = true;
  }

  private synchronized <T extends Record & Observation> void add(T observation) {
    if (!isAbandoned) {
      evidence.add(observation);
    }
  }

  /** Reads the last lines, or records that there was no time for that. */
  @Override
  public void close() {
    closing.countDown();
    boolean wasInterrupted = Thread.interrupted();
    try {
      var _ = thread.join(LAST_WAIT);
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    synchronized (this) {
      if (thread.isAlive()) {
        add(new UnmatchedLines(clock.nanos(), Optional.empty(), ""));
      }
      isAbandoned = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
