package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks a history while it grows, so that a run need not continue after a wrong answer. The
 * verdict still comes from the recorded history. Thread-safe.
 *
 * <p>It checks the first 50,000 operations of {@code lin-kv}. The answers of other workloads are
 * checked only after the run. A broken invariant, such as two leaders in one term, also ends a run
 * early. A run that ends early skips the recovery and the final reads.
 */
final class LiveCheck implements Consumer<HistoryEvent>, AutoCloseable {

  /** Later events are checked only at the end of the run. */
  private static final int MAX_EVENTS = 100_000;

  private static final int MAX_STALE_KEYS = 10;
  private static final long PAUSE_MILLIS = 1_000;

  /** Each pause is at least this many times as long as the check before it. */
  private static final int PAUSE_FACTOR = 20;

  private static final CheckSettings QUICK = new CheckSettings(0, 200_000, 1_000_000);

  private final HistoryBuilder history;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("live check").unstarted(this::checkRepeatedly);
  private int room;
  private boolean hasNewEvents;
  private volatile boolean hasProof;

  LiveCheck(History.Header header) {
    history = new HistoryBuilder(header);
  }

  /** Begins to collect and check events. Call it before the first event, or not at all. */
  synchronized void start() {
    room = MAX_EVENTS;
    thread.start();
  }

  @Override
  public synchronized void accept(HistoryEvent event) {
    if (room > 0) {
      room--;
      hasNewEvents = true;
      history.accept(event);
    }
  }

  boolean hasProof() {
    return hasProof;
  }

  /** Returns the first keys that have had a stale read. Call it after the clients have stopped. */
  synchronized List<String> staleKeys() {
    return !hasProof
        ? List.of()
        : Workloads.check(history.build(), QUICK).violations().stream()
            .filter(it -> it.kind() == Violation.Kind.STALE_READ)
            .map(Violation::topic)
            .limit(MAX_STALE_KEYS)
            .toList();
  }

  /**
   * Operations that are still running count as unknown, so none of their outcomes can undo a proof.
   */
  private synchronized Optional<History> takeIfGrown() {
    Optional<History> grown = hasNewEvents ? Optional.of(history.build()) : Optional.empty();
    hasNewEvents = false;
    return grown;
  }

  private void checkRepeatedly() {
    try {
      long tookMillis = 0;
      while (!hasProof) {
        Thread.sleep(Math.max(PAUSE_MILLIS, PAUSE_FACTOR * tookMillis));
        RunClock check = RunClock.startNow();
        hasProof = takeIfGrown().filter(LiveCheck::hasWrongAnswer).isPresent();
        tookMillis = check.millis();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Low availability is no proof yet, because later answers can make up for it. */
  private static boolean hasWrongAnswer(History prefix) {
    return Workloads.check(prefix, QUICK).violations().stream()
        .anyMatch(it -> !it.kind().equals(Availability.UNAVAILABLE));
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
