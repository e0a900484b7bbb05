package io.mq.ctl.disk;

import io.mq.ctl.disk.DiskRecord.Syncs;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What a supervisor has seen and done, within bounds. Not thread-safe. */
final class DiskLog {

  private static final int MAX_SYNC_PERIODS = 36_000;
  private static final int MAX_LOSSES = 1_000;
  private static final int MAX_NOTES = 16;

  private final Consumer<String> log;
  private final Deque<Syncs> syncs = new ArrayDeque<>();
  private final Deque<PowerLoss> losses = new ArrayDeque<>();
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
        Stream.concat(unmodelled.stream(), doubts).toList());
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

  void countSync() {
    long period = System.currentTimeMillis() / DiskRecord.PERIOD_MILLIS * DiskRecord.PERIOD_MILLIS;
    boolean isSame = !syncs.isEmpty() && syncs.getLast().atMillis() == period;
    syncs.addLast(new Syncs(period, isSame ? syncs.removeLast().count() + 1 : 1));
    if (syncs.size() > MAX_SYNC_PERIODS) {
      syncs.removeFirst();
    }
  }
}
