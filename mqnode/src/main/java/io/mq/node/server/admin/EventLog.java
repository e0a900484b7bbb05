package io.mq.node.server.admin;

import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.identity.Decision;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Checkpoint;
import io.mq.shared.wire.NodeEvent;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The most recent events of this node. When it is full, the oldest are dropped, and slow readers
 * see a gap in the ids. Thread-safe; recording never blocks.
 */
public final class EventLog {

  static final int CAPACITY = 1024;

  /** Ids start from the clock, so that they grow across restarts. */
  private static final long IDS_PER_MILLI = 1 << 10;

  private final NodeId node;
  private final Clock clock;
  private final ArrayDeque<NodeEvent> events = new ArrayDeque<>();
  private final ArrayDeque<Checkpoint> checkpoints = new ArrayDeque<>();
  private long lastId;
  private long checkpointCount;
  private boolean closed;

  /** An empty log. */
  public EventLog(NodeId node, Clock clock) {
    this.node = node;
    this.clock = clock;
    this.lastId = clock.millis() * IDS_PER_MILLI;
  }

  /**
   * Records an event of the replica.
   *
   * @param decidedAt the time of a new role. The replica reports a role after it has sent its
   *     messages, and by then another node may have recorded that it follows this one
   */
  public void replica(ReplicaEvent event, Instant decidedAt) {
    switch (event) {
      case ReplicaEvent.CheckpointReached reached -> checkpoint(reached);
      case ReplicaEvent.RoleChanged changed ->
          add(
              decidedAt,
              "role",
              changed.describe(),
              changed.role().name(),
              changed.term().value(),
              changed.leader().map(NodeId::toString).orElse(null));
      case ReplicaEvent.Decided(Decision.Admitted _) -> {} // A part of every start.
      case ReplicaEvent.ElectionNote _ -> {} // Only logged.
      case ReplicaEvent.MembersChanged _ -> members(event.describe());
      case ReplicaEvent.PeerNote _ -> add("peer", event.describe());
      default -> storage(event.describe());
    }
  }

  /** Records a membership event. */
  public void members(String text) {
    add("members", text);
  }

  /** Records the start or end of a fault. */
  public void fault(String text) {
    add("fault", text);
  }

  /** Records a storage event. */
  public void storage(String text) {
    add("storage", text);
  }

  private void add(String type, String text) {
    add(clock.instant(), type, text, null, null, null);
  }

  private synchronized void add(
      Instant at, String type, String text, String role, Long term, String leader) {
    lastId++;
    events.add(
        new NodeEvent(
            lastId, at.toString(), node.toString(), type, text, role, term, leader, null));
    if (events.size() > CAPACITY) {
      events.remove();
    }
    notifyAll();
  }

  private synchronized void checkpoint(ReplicaEvent.CheckpointReached reached) {
    HexFormat hex = HexFormat.of();
    checkpointCount++;
    checkpoints.add(
        new Checkpoint(
            node.toString(),
            now(),
            reached.index().value(),
            reached.term().value(),
            reached.entries(),
            reached.entriesHash().isPresent()
                ? hex.toHexDigits(reached.entriesHash().getAsLong())
                : null,
            hex.toHexDigits(reached.stateHash())));
    if (checkpoints.size() > CAPACITY) {
      checkpoints.remove();
    }
  }

  private String now() {
    return clock.instant().toString();
  }

  /** Returns the number of checkpoints since the node started. */
  synchronized long checkpointCount() {
    return checkpointCount;
  }

  /** Returns the recorded checkpoints after the first {@code seen}, oldest first. */
  synchronized List<Checkpoint> checkpointsAfter(long seen) {
    long dropped = checkpointCount - checkpoints.size();
    return checkpoints.stream().skip(Math.max(0, seen - dropped)).toList();
  }

  /** Creates an event for a new commit index, which is not recorded. */
  NodeEvent commit(long commitIndex) {
    String text = "commit " + commitIndex;
    return new NodeEvent(0, now(), node.toString(), "commit", text, null, null, null, commitIndex);
  }

  /** Ends all waits for events, at the very end of the node. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /** Returns the id of the latest event. */
  synchronized long lastId() {
    return lastId;
  }

  /**
   * Returns the recorded events after {@code id}, oldest first. Waits for the first one, and
   * returns an empty list on timeout.
   */
  synchronized List<NodeEvent> after(long id, long timeoutMillis) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (lastId <= id && !closed) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (left <= 0) {
        return List.of();
      }
      wait(left);
    }
    return events.stream().filter(event -> event.id() > id).toList();
  }
}
