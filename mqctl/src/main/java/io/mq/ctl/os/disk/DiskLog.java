package io.mq.ctl.os.disk;

import io.mq.ctl.os.disk.DiskRecord.Syncs;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What a supervisor has seen and done, within bounds. Not thread-safe. */
final class DiskLog {

  private static final int MAX_SYNC_PERIODS = 36_000;
  private static final int MAX_LOSSES = 1_000;
  private static final int MAX_NOTES = 16;
  private static final int MAX_TRAILS = 200;

  private final Consumer<String> log;
  private final Deque<Syncs> syncs = new ArrayDeque<>();
  private final Deque<PowerLoss> losses = new ArrayDeque<>();
  private final Deque<DiskRecord.Trail> trails = new ArrayDeque<>();
  private final Set<String> unmodelled = new LinkedHashSet<>();

  DiskLog(Consumer<String> log) {
    this.log = log;
  }

  /** Returns what has happened since a time, with what other parts of the supervisor know. */
  DiskRecord since(long millis, List<DiskRecord.Hits> hits, Stream<String> doubts) {
    return new DiskRecord(
        syncs.stream().filter(each -> each.atMillis() >= millis).toList(),
        losses.stream().filter(each -> each.atMillis() >= millis).toList(),
        hits,
        Stream.concat(unmodelled.stream(), doubts).toList(),
        trails.stream().filter(each -> each.atMillis() >= millis).toList());
  }

  void note(String reason) {
    if (unmodelled.size() < MAX_NOTES && unmodelled.add(reason)) {
      log.accept("some unsynced data will survive a power loss: " + reason);
    }
  }

  PowerLoss add(PowerLoss loss) {
    if (losses.size() == MAX_LOSSES) {
      losses.removeFirst();
    }
    losses.addLast(loss);
    log.accept("had a " + loss.cause() + ", which dropped " + PowerLoss.total(List.of(loss)));
    return loss;
  }

  void noteCalls(String point, List<String> calls) {
    if (trails.size() == MAX_TRAILS) {
      trails.removeFirst();
    }
    trails.addLast(
        new DiskRecord.Trail(System.currentTimeMillis(), point, calls, Optional.empty()));
  }

  /** Takes a failed call: that of the latest trap, or else the first since the program's start. */
  void noteError(DiskError error, Supplier<List<String>> calls) {
    if (!trails.isEmpty() && trails.getLast().error().isPresent()) {
      return;
    }
    if (trails.isEmpty() || trails.getLast().point().isEmpty()) {
      noteCalls("", calls.get());
    }
    DiskRecord.Trail last = trails.removeLast();
    trails.addLast(
        new DiskRecord.Trail(last.atMillis(), last.point(), last.calls(), Optional.of(error)));
  }

  void countSync() {
    long period = System.currentTimeMillis() / DiskRecord.PERIOD_MILLIS * DiskRecord.PERIOD_MILLIS;
    boolean isSame = !syncs.isEmpty() && syncs.getLast().atMillis() == period;
    syncs.addLast(new Syncs(period, isSame ? syncs.removeLast().count() + 1 : 1));
    if (syncs.size() > MAX_SYNC_PERIODS) {
      syncs.removeFirst();
    }
  }
}
