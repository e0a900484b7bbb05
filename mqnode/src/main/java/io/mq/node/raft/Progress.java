package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The leader's view of one follower, for one term.
 *
 * <p>Invariant: {@code matchIndex < nextIndex}. {@code matchIndex} never decreases unless the
 * follower has lost data.
 */
final class Progress {

  /** Each is a write that the follower must keep in a queue for as long as its disk hangs. */
  private static final int MAX_INFLIGHT_BATCHES = 2_048;

  /** How entries are sent to the follower. */
  private sealed interface Mode {}

  /** Searches for the last matching entry, one message per heartbeat. */
  private static final class Probe implements Mode {
    private boolean waiting;
  }

  /** Sends entries without waiting for replies, up to a limit of bytes and batches. */
  private static final class Replicate implements Mode {
    private final ArrayDeque<Batch> inflight = new ArrayDeque<>();
    private long inflightBytes;
  }

  /** Waits until the follower has a snapshot, because the entries it needs are compacted. */
  private record Snapshot(LogIndex index) implements Mode {}

  private record Batch(LogIndex lastIndex, long bytes) {}

  /** A repair of the follower's disk, which ends when the follower has the barrier. */
  private record Repair(long id, LogIndex barrier) {}

  /** The follower's disk has the leader's log up to here. Commits count only this. */
  private LogIndex matchIndex = LogIndex.ZERO;

  /** The next entry to send. It is a guess while probing, and runs ahead while replicating. */
  private LogIndex nextIndex;

  private Mode mode = new Probe();

  /** When the follower last replied in this term. Without a recent quorum, a leader steps down. */
  private long heardAtTick;

  /** The newest read round that the follower has confirmed. It never decreases. */
  private long ackedRound;

  /** Present while the follower repairs its disk, and so counts towards no quorum. */
  private Optional<Repair> repair = Optional.empty();

  /** The repair that has ended last, so that a late reply from it does not begin another. */
  private OptionalLong endedRepair = OptionalLong.empty();

  /** Starts probing at {@code nextIndex}. The follower counts as heard at {@code nowTick}. */
  Progress(LogIndex nextIndex, long nowTick) {
    this.nextIndex = nextIndex;
    this.heardAtTick = nowTick;
  }

  /** Returns the last index known to be durable on the follower. */
  LogIndex matchIndex() {
    return matchIndex;
  }

  /** Returns the next index to send. */
  LogIndex nextIndex() {
    return nextIndex;
  }

  String modeName() {
    return switch (mode) {
      case Probe _ -> "probe";
      case Replicate _ -> "replicate";
      case Snapshot _ -> "snapshot";
    };
  }

  /** Returns the tick of the last reply. */
  long heardAtTick() {
    return heardAtTick;
  }

  /** Returns the newest read round that the follower has confirmed. */
  long ackedRound() {
    return ackedRound;
  }

  boolean isProbing() {
    return mode instanceof Probe;
  }

  /** Returns the size of the entries sent but not acknowledged. */
  long inflightBytes() {
    return mode instanceof Replicate replicate ? replicate.inflightBytes : 0;
  }

  /** Notes a reply in this term. */
  void heard(long nowTick, long round) {
    heardAtTick = nowTick;
    ackedRound = Math.max(ackedRound, round);
  }

  boolean maySend(long maxInflightBytes) {
    return switch (mode) {
      case Probe probe -> !probe.waiting;
      case Replicate replicate ->
          replicate.inflightBytes < maxInflightBytes
              && replicate.inflight.size() < MAX_INFLIGHT_BATCHES;
      case Snapshot _ -> false;
    };
  }

  /** Notes that entries up to {@code lastIndex} were sent. */
  void sent(LogIndex lastIndex, long bytes) {
    switch (mode) {
      case Probe probe -> probe.waiting = true;
      case Replicate replicate -> {
        if (bytes > 0) {
          nextIndex = lastIndex.next();
          replicate.inflight.add(new Batch(lastIndex, bytes));
          replicate.inflightBytes += bytes;
        }
      }
      case Snapshot _ -> throw new IllegalStateException("entries sent during a snapshot transfer");
    }
  }

  /** Notes that the log matches up to {@code match}. Returns true if that is new. */
  boolean accepted(LogIndex match) {
    boolean news = match.isAfter(matchIndex);
    if (news) {
      matchIndex = match;
      nextIndex = LogIndex.max(nextIndex, match.next());
    }
    switch (mode) {
      case Probe _ -> replicate();
      case Replicate replicate -> release(replicate);
      case Snapshot snapshot -> {
        if (!matchIndex.isBefore(snapshot.index)) {
          replicate();
        }
      }
    }
    return news;
  }

  /**
   * Notes that the log does not match at {@code rejectedIndex}.
   *
   * @param retryIndex the next index that may match
   * @return false if the rejection is stale
   */
  boolean rejected(LogIndex rejectedIndex, LogIndex retryIndex) {
    boolean stale =
        switch (mode) {
          case Probe _ -> !rejectedIndex.next().equals(nextIndex);
          case Replicate _ -> !rejectedIndex.isAfter(matchIndex);
          case Snapshot _ -> true;
        };
    if (stale) {
      return false;
    }
    nextIndex = LogIndex.max(retryIndex, matchIndex.next());
    mode = new Probe();
    return true;
  }

  /** Forgets entries in flight and probes again. */
  void probe() {
    nextIndex =
        switch (mode) {
          case Probe _ -> nextIndex;
          case Replicate _ -> matchIndex.next();
          case Snapshot snapshot -> LogIndex.max(matchIndex, snapshot.index).next();
        };
    mode = new Probe();
  }

  /** Allows another probe although the last one was not answered. */
  void allowProbe() {
    if (mode instanceof Probe probe) {
      probe.waiting = false;
    }
  }

  /** Waits for the transfer of the snapshot that ends at {@code index}. */
  void snapshot(LogIndex index) {
    mode = new Snapshot(index);
  }

  boolean awaitsSnapshot() {
    return mode instanceof Snapshot;
  }

  /** Returns true if the follower repairs a damaged disk. */
  boolean isRepairing() {
    return repair.isPresent();
  }

  /** Returns true if the current repair has this id. */
  boolean isRepair(long id) {
    return repair.isPresent() && repair.get().id == id;
  }

  /** Returns true if the last completed repair has this id. */
  boolean hasEnded(long id) {
    return endedRepair.equals(OptionalLong.of(id));
  }

  /** Returns the index that the follower must reach to be repaired. */
  LogIndex barrier() {
    return repair.orElseThrow().barrier;
  }

  /** Starts a repair and forgets everything known about the follower's log. */
  void beginRepair(long id, LogIndex barrier) {
    repair = Optional.of(new Repair(id, barrier));
    matchIndex = LogIndex.ZERO;
    mode = new Probe();
  }

  /** Sets the next index to probe. */
  void lookFrom(LogIndex next) {
    nextIndex = next;
  }

  void endRepair() {
    endedRepair = OptionalLong.of(repair.orElseThrow().id);
    repair = Optional.empty();
  }

  /**
   * Handles a normal acknowledgement during a repair. It may be older than the damage; but if it
   * covers the barrier, which is newer than any such reply, the repair is over.
   *
   * @return true if the repair is over
   */
  boolean endRepairBy(LogIndex acknowledged) {
    if (acknowledged.isBefore(barrier())) {
      nextIndex = LogIndex.max(nextIndex, acknowledged.next());
      mode = new Probe();
      return false;
    }
    endRepair();
    return true;
  }

  private void replicate() {
    mode = new Replicate();
    nextIndex = matchIndex.next();
  }

  private void release(Replicate replicate) {
    while (!replicate.inflight.isEmpty()
        && !replicate.inflight.peek().lastIndex.isAfter(matchIndex)) {
      replicate.inflightBytes -= replicate.inflight.poll().bytes;
    }
  }
}
