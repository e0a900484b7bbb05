package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.identity.Standing;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.storage.Damage;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reacts to damage that is found while a replica runs, and to a disk that is nearly full.
 *
 * <p>A damaged log or snapshot is written again from memory. A damaged kept file is replaced by a
 * snapshot once {@link KeptRepair} has fetched its entries. The replica votes and acknowledges all
 * the while, because it has forgotten nothing; if it stops first, {@link DiskRecovery} finds the
 * damage.
 *
 * <p>A leader in either situation hands over, but only to a follower that says that its disk is in
 * a better state. So leadership does not go round when all disks are full.
 */
final class DiskHealth {

  /** Time between two attempts to replace damaged files. */
  private static final int RETRY_TICKS = 500;

  /** Time for followers to answer, and to notice that a disk which they share is full. */
  private static final int QUERY_TICKS = 30;

  /** Pause after a transfer that has failed, because a transfer delays requests. */
  private static final int TRANSFER_TICKS = 500;

  /** How long a leader tries to hand over after damage that is repaired already. */
  private static final int SUSPECT_TICKS = 300;

  /** A follower that lacks more committed entries would not catch up during a transfer. */
  private static final int MAX_LAG = 1_000;

  private static final int REPAIR_REMINDER_TICKS = 1_000;
  private static final int MAX_LISTED = 10;
  private static final int MAX_FETCHED_ENTRIES = 4_096;
  private static final int MAX_FETCHED_BYTES = 128 << 10;

  private final RaftCore core;
  private final Standing standing;
  private final ReplicaEnvironment environment;
  private final LogCompaction compaction;

  /** The nodes that have connected since this one started. */
  private final Set<NodeId> peers = new TreeSet<>();

  /** The answers to the last query. */
  private final Map<NodeId, RepairMessage.Health> answers = new TreeMap<>();

  private Map<String, Damage> damaged = Map.of();
  private Optional<Damage> inMessages = Optional.empty();
  private DiskStatus status = DiskStatus.INTACT;
  private long announcedMembers = -1;
  private boolean hasAsked;
  private long retryTick;
  private long queryTick;
  private long suspectUntilTick;

  DiskHealth(
      RaftCore core, Standing standing, ReplicaEnvironment environment, LogCompaction compaction) {
    this.core = core;
    this.standing = standing;
    this.environment = environment;
    this.compaction = compaction;
  }

  DiskStatus status() {
    return status;
  }

  void connected(NodeId peer) {
    peers.add(peer);
    announcePeers();
  }

  private void announcePeers() {
    announcedMembers = core.configurationChanges();
    environment
        .snapshots()
        .repairFrom(peers.stream().filter(peer -> !core.configuration().isOutside(peer)).toList());
  }

  void handle(SnapshotEvent.OfDisk event, long tick) {
    switch (event) {
      case SnapshotEvent.Damaged(List<Damage> files) -> damaged(files, tick);
      case SnapshotEvent.Fetched() -> compaction.want();
      case SnapshotEvent.Forwarded(NodeId from, RepairMessage message) -> received(from, message);
    }
  }

  private void damaged(List<Damage> files, long tick) {
    Map<String, Damage> now = new LinkedHashMap<>();
    files.forEach(damage -> now.put(damage.file(), damage));
    Optional<String> lastRepaired = status.lastRepaired();
    for (Damage before : damaged.values()) {
      if (!now.containsKey(before.file())) {
        environment.observe(new ReplicaEvent.FileRepaired(before.file()));
        lastRepaired = Optional.of(before.describe());
      }
    }
    for (Damage damage : files) {
      if (!damaged.containsKey(damage.file())) {
        environment.observe(new ReplicaEvent.FileDamaged(damage));
        retryTick = tick;
        suspectUntilTick = core.role() == RaftStatus.RoleName.LEADER ? tick + SUSPECT_TICKS : 0;
      }
    }
    damaged = now;
    inMessages = files.stream().filter(Damage::isInKeptFile).findFirst();
    status =
        new DiskStatus(
            files.stream().limit(MAX_LISTED).map(Damage::describe).toList(), lastRepaired);
  }

  /**
   * Rejects a command that takes messages while some cannot be read. It might remove a message that
   * this node cannot deliver, although others could.
   */
  Optional<Answer> rejection(Command command, QueueState queues) {
    if (inMessages.isEmpty() || queues.maxDeliveredBytes(command) <= 0) {
      return Optional.empty();
    }
    String why = "this node delivers no messages until another one has repaired ";
    return Optional.of(
        Answer.failed(ErrorCode.BUSY, why + inMessages.get().file() + "; try again"));
  }

  private void received(NodeId from, RepairMessage message) {
    switch (message) {
      case RepairMessage.HealthQuery() ->
          environment
              .snapshots()
              .tell(from, new RepairMessage.Health(damaged.isEmpty(), environment.hasRoom()));
      case RepairMessage.Health health -> answers.put(from, health);
      case RepairMessage.Fetch fetch -> answer(from, fetch);
      case RepairMessage.Fetched _ ->
          throw new IllegalStateException("not for the replica: " + message.describe());
    }
  }

  /** Sends committed entries that are in memory. Without any, the peer times out. */
  private void answer(NodeId to, RepairMessage.Fetch fetch) {
    long last = Math.min(fetch.last(), core.commitIndex().value());
    if (fetch.after() < core.logStart().value() || fetch.after() >= last) {
      return;
    }
    int count = (int) Math.min(MAX_FETCHED_ENTRIES, last - fetch.after());
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : core.entriesFrom(new LogIndex(fetch.after() + 1), count)) {
      bytes += entry.sizeBytes();
      if (bytes > MAX_FETCHED_BYTES && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    environment
        .snapshots()
        .tell(
            to, new RepairMessage.Fetched(fetch.after(), fetch.after() + entries.size(), entries));
  }

  /** Starts the repairs that are due. Returns the follower to hand over to now, if any. */
  Optional<NodeId> tick(long tick) {
    if (announcedMembers != core.configurationChanges()) {
      announcePeers();
    }
    if (core.leader().isEmpty() && tick % REPAIR_REMINDER_TICKS == 0) {
      if (!standing.hasJoined()) {
        environment.note(whyNotJoined());
      } else if (core.isRepairing()) {
        environment.note(
            "under repair, but there is no leader: an election needs a majority of nodes with"
                + " undamaged disks; start the other nodes, or start a new cluster from a backup"
                + " (mqctl cluster up --from)");
      }
    }
    if (!damaged.isEmpty() && tick >= retryTick) {
      retryTick = tick + RETRY_TICKS;
      if (damaged.values().stream().anyMatch(Damage::isInLog)) {
        environment.submit(new LogTask.Rewrite(core.entriesFrom(core.logStart().next())));
      }
      if (!damaged.values().stream().allMatch(Damage::isInLog)) {
        compaction.want();
      }
    }
    return successor(tick);
  }

  private String whyNotJoined() {
    if (standing.awaitsOrder()) {
      return "this data directory is empty, so this node waits for a leader; if the cluster is"
          + " new, found it with mqctl cluster init; if not, mount the disk of this node";
    }
    List<NodeId> awaited = standing.awaitedFounders();
    return "this data directory is new and may replace a lost one, so it does not vote until the"
        + " other nodes have elected a leader, or "
        + (awaited.isEmpty()
            ? "a majority of them is new too"
            : "all are up and new; waiting for " + awaited)
        + "; if most disks are lost, start a new cluster from a backup";
  }

  private Optional<NodeId> successor(long tick) {
    boolean leads = core.role() == RaftStatus.RoleName.LEADER;
    suspectUntilTick = leads ? suspectUntilTick : 0;
    boolean isIntact = damaged.isEmpty() && tick >= suspectUntilTick;
    boolean hasRoom = environment.hasRoom();
    if (!leads || (isIntact && hasRoom) || core.handingOver().isPresent()) {
      hasAsked = false;
      queryTick = Math.max(leads ? queryTick : 0, tick + QUERY_TICKS);
      return Optional.empty();
    }
    if (tick < queryTick) {
      return Optional.empty();
    }
    List<NodeId> candidates = candidates();
    RepairMessage.Health own = new RepairMessage.Health(isIntact, hasRoom);
    Optional<NodeId> best = hasAsked ? best(candidates, own) : Optional.empty();
    answers.clear();
    hasAsked = best.isEmpty();
    queryTick = tick + (hasAsked ? QUERY_TICKS : TRANSFER_TICKS);
    if (best.isPresent()) {
      String flaw = isIntact ? "is nearly full" : "has shown damage";
      environment.note("handing over to " + best.get() + ", because this disk " + flaw);
    } else {
      candidates.forEach(
          peer -> environment.snapshots().tell(peer, new RepairMessage.HealthQuery()));
    }
    return best;
  }

  private List<NodeId> candidates() {
    RaftStatus leader = core.status();
    return TransferTarget.candidates(leader)
        .filter(follower -> leader.commitIndex().value() - follower.matchIndex().value() <= MAX_LAG)
        .map(RaftStatus.FollowerStatus::node)
        .filter(peers::contains)
        .toList();
  }

  private Optional<NodeId> best(List<NodeId> candidates, RepairMessage.Health own) {
    return candidates.stream()
        .filter(peer -> answers.containsKey(peer) && answers.get(peer).rank() > own.rank())
        .max(Comparator.comparingInt(peer -> answers.get(peer).rank()));
  }
}
