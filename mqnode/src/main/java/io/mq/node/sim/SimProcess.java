package io.mq.node.sim;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Restored;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.codec.DigestReport;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.storage.Damage;
import io.mq.node.storage.LogEnd;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A process on a {@link SimNode}: a replica with its simulated environment. */
final class SimProcess implements SimWriter.Owner, SimSnapshots.Owner, ReplicaEnvironment {

  /** Limit on the ticks delivered after a long stall, as in {@code NodeLoop}. */
  private static final int MAX_TICKS_AT_ONCE = 100;

  private final Simulation sim;
  private final SimNode node;
  private final NodeId id;
  private final int incarnation;
  private final ArrayDeque<Runnable> frozenEvents = new ArrayDeque<>();
  private LogMirror written;
  private Replica replica;
  private SimWriter writer;
  private SimSnapshots snapshotting;
  private RoleName knownRole = RoleName.FOLLOWER;
  private boolean up;
  private boolean batchEndPlanned;
  private long ticks;
  private long forcedAtTick;
  private long forceTicks;

  /** Pending writes: sequence number, tick of the start, and the cause in the journal. */
  private final ArrayDeque<long[]> unforced = new ArrayDeque<>();

  private long frozenUntilNanos;

  SimProcess(Simulation sim, SimNode node, int incarnation) {
    this.sim = sim;
    this.node = node;
    this.id = node.id();
    this.incarnation = incarnation;
  }

  /**
   * Starts the process.
   *
   * @param onDisk mirror of the log on disk, updated with every write
   */
  void run(
      SegmentedLog log, Restored found, SnapshotStore store, QueueState queues, LogMirror onDisk) {
    up = true;
    written = onDisk;
    HardState hardState = sim.assembly.restored(found.hardState());
    Restored restored =
        new Restored(
            hardState,
            found.snapshot(),
            sim.assembly.restored(found.entries()),
            found.repair(),
            found.credentials());
    writer = new SimWriter(sim.scheduler, log, node.times(), this);
    snapshotting =
        new SimSnapshots(
            sim.scheduler,
            sim.seeds.of("snapshots " + id + " " + incarnation),
            store,
            sim.assembly.snapshotLinks(this::sendSnapshot),
            sim.assembly.snapshotEvents(this::handle),
            this);
    ReplicaEnvironment environment =
        sim.assembly.environment(
            id, this, sequence -> sim.scheduler.after(0, () -> event(() -> persisted(sequence))));
    replica =
        new Replica(
            id,
            sim.settings.withAnswersUpTo(sim.maxAnswerBytes(id)).with(node.build()),
            restored,
            sim.assembly.queues(queues),
            sim.seeds.of("elections " + id + " " + incarnation),
            environment,
            sim.assembly.rules());
    sim.invariants.started(node);
    sim.recorder.started(node, () -> "started with " + written);
    snapshotting.start();
    scheduleTick(sim.scheduler.nowNanos() + node.tickNanos());
    sim.started(node);
  }

  boolean isUp() {
    return up;
  }

  Replica replica() {
    return replica;
  }

  /** Returns the log as written, forced or not. */
  LogMirror written() {
    return written;
  }

  /** Returns the pending batch, which may or may not be on disk. */
  List<Output.Write> writesUnderWay() {
    return writer.underWay();
  }

  /** Returns the size of the uncommitted entries. */
  long uncommittedBytes() {
    return written.bytesBehind(replica.core().commitIndex().value());
  }

  /** Returns true if the node leads and has committed an entry of its term. */
  boolean leadsAndCommits() {
    return knownRole == RoleName.LEADER
        && written.termAt(replica.core().commitIndex().value()) == replica.core().term().value();
  }

  /** Returns how many ticks the disk has made no progress. */
  long diskOwesTicks() {
    return unforced.isEmpty() ? 0 : ticks - Math.max(unforced.getFirst()[1], forcedAtTick);
  }

  long forceTicks() {
    return forceTicks;
  }

  RoleName knownRole() {
    return knownRole;
  }

  void knownRole(RoleName role) {
    knownRole = role;
  }

  void die() {
    up = false;
    frozenEvents.clear();
  }

  /** Delays all events until a given time. */
  void freezeUntil(long nanos) {
    if (frozenUntilNanos < nanos) {
      frozenUntilNanos = nanos;
      sim.scheduler.at(nanos, this::thaw);
    }
  }

  private boolean isFrozen() {
    return sim.scheduler.nowNanos() < frozenUntilNanos;
  }

  private void thaw() {
    while (!isFrozen() && up && !frozenEvents.isEmpty()) {
      event(frozenEvents.removeFirst());
    }
  }

  private void scheduleTick(long atNanos) {
    sim.scheduler.at(atNanos, () -> tick(atNanos));
  }

  private void tick(long dueNanos) {
    if (!up) {
      return;
    }
    if (isFrozen()) {
      // Runs after thaw(), which was scheduled earlier for the same instant.
      sim.scheduler.at(frozenUntilNanos, () -> tick(dueNanos));
      return;
    }
    sim.scheduler.cause(0);
    long due = (sim.scheduler.nowNanos() - dueNanos) / node.tickNanos() + 1;
    for (long i = 0; i < Math.min(due, MAX_TICKS_AT_ONCE) && up; i++) {
      ticks++;
      event(() -> sim.assembly.tick(replica));
    }
    scheduleTick(dueNanos + due * node.tickNanos());
  }

  /** Runs an event, after the freeze if the process is frozen. */
  void event(Runnable action) {
    if (!up) {
      return;
    }
    if (isFrozen()) {
      long cause = sim.scheduler.cause();
      frozenEvents.addLast(
          () -> {
            sim.scheduler.cause(cause);
            action.run();
          });
      return;
    }
    action.run();
    if (up && !batchEndPlanned) {
      replica.endBatch();
    }
    if (up) {
      RoleName before = knownRole;
      sim.recorder.stepped(node);
      sim.invariants.stepped(node);
      if (before != RoleName.LEADER && knownRole == RoleName.LEADER) {
        sim.elected(node);
      }
    }
  }

  /** Runs a command, after a wait for messages if {@code waitMillis} is positive. */
  void execute(
      Command command, long waitMillis, BooleanSupplier isCancelled, Consumer<Answer> client) {
    event(
        () -> {
          batchEndPlanned = true;
          Command received = sim.assembly.command(command);
          if (waitMillis > 0) {
            replica.execute(
                received,
                AnswerMemory.UNLIMITED,
                waitMillis,
                isCancelled,
                sim.assembly.waiting(waitMillis, client));
          } else {
            replica.execute(received, client);
          }
          sim.scheduler.after(sim.batchNanos, this::endBatch);
        });
  }

  private void endBatch() {
    if (up) {
      batchEndPlanned = false;
      event(() -> {});
    }
  }

  void query(Query query, Consumer<Answer> client) {
    event(() -> replica.query(query, AnswerMemory.UNLIMITED, client));
  }

  void transfer(Optional<NodeId> target, Consumer<AdminOutcome<NodeId>> operator) {
    event(() -> replica.transfer(target, operator));
  }

  void changeMembers(MemberChange change, Consumer<AdminOutcome<Configuration>> operator) {
    event(() -> replica.changeMembers(change, operator));
  }

  private void persisted(long sequence) {
    if (!unforced.isEmpty() && unforced.getFirst()[0] <= sequence) {
      forceTicks = diskOwesTicks();
      forcedAtTick = ticks;
    }
    while (!unforced.isEmpty() && unforced.getFirst()[0] <= sequence) {
      unforced.removeFirst();
    }
    replica.persisted(sequence);
  }

  @Override
  public boolean isAlive() {
    return up;
  }

  @Override
  public void forced(List<Output.Write> writes) {
    node.contents().forced(writes);
    long sequence = writes.getLast().sequence();
    unforced.stream().filter(w -> w[0] == sequence).forEach(w -> sim.scheduler.cause(w[2]));
    sim.trace(id, () -> "forced " + sequence + ": " + node.contents().log());
    event(() -> persisted(sequence));
  }

  @Override
  public void failed(IOException failure) {
    List<Output.Write> lost = writer.underWay();
    if (SimNode.isPowerLoss(failure) || !sim.assembly.survivesDiskFailure()) {
      node.failed(failure);
    } else if (!lost.isEmpty()) {
      event(() -> persisted(lost.getLast().sequence()));
    }
  }

  @Override
  public void startsAfter(SnapshotPoint point, boolean keepsSuffix) {
    if (!keepsSuffix) {
      node.contents().startsAfter(node.mirrorAfter(point));
    }
  }

  @Override
  public void run(Runnable action) {
    event(action);
  }

  @Override
  public void write(Output.Write write) {
    sim.invariants.writing(node, write);
    written.write(write);
    sim.invariants.written(node, write);
    sim.recorder.writing(id, write.entries());
    unforced.addLast(new long[] {write.sequence(), ticks, sim.scheduler.cause()});
    writer.submit(write);
  }

  @Override
  public void startLogAfter(SnapshotPoint point, boolean keepsSuffix) {
    if (!keepsSuffix) {
      sim.counters.installations++;
      HardState hardState = written.hardState();
      written = node.mirrorAfter(point);
      written.hardState(hardState);
      sim.recorder.restarted(id, point.index().value());
    }
    writer.startAfter(point, keepsSuffix);
  }

  @Override
  public boolean hasRoom() {
    return writer.hasRoom();
  }

  @Override
  public long reclaimableLogBytes() {
    return writer.reclaimableBytes();
  }

  @Override
  public void repaired() {
    node.repairEnds();
    writer.repaired();
  }

  @Override
  public void rewriteLog(List<Entry> entries) {
    writer.rewrite(entries);
  }

  @Override
  public void isRepaired() {
    node.repaired();
  }

  @Override
  public SnapshotPort snapshots() {
    return snapshotting;
  }

  @Override
  public void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    snapshotting.readMessages(bodies, whenRead);
  }

  @Override
  public KeptEntries.View keptEntries() {
    return snapshotting.keptEntries();
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    if (!up) {
      return; // The process has ended within this step.
    }
    if (DigestReport.isReport(message)) {
      sim.links.sendDigests(id, to, message);
      return;
    }
    sim.recorder.stepped(node);
    sim.invariants.sending(node, to, message);
    sim.links.send(id, to, message);
  }

  private void sendSnapshot(NodeId to, ByteBuffer message) {
    sim.links.sendSnapshot(id, to, message);
  }

  @Override
  public void observe(ReplicaEvent event) {
    sim.trace(id, event::describe);
    // A true difference is caught at the step that makes it, so this alarm would be false.
    Invariants.check(
        !(event instanceof ReplicaEvent.Diverged),
        "no node finds that its state differs",
        event::describe);
    try {
      node.admission().record(event).ifPresent(node::refused);
    } catch (IOException e) {
      node.failed(e);
    }
  }

  private void handle(SnapshotEvent event) {
    switch (event) {
      case SnapshotEvent.Taken _ -> sim.counters.snapshots++;
      // A crash during the creation of a directory may leave it without log-end.
      case SnapshotEvent.Damaged(List<Damage> files) ->
          files.stream()
              .filter(damage -> !damage.file().equals(LogEnd.FILE))
              .forEach(damage -> node.checkHarmed(damage.describe()));
      case SnapshotEvent.Unusable(NodeId _, String what) -> node.checkHarmed(what);
      case SnapshotEvent.NotTaken _,
          SnapshotEvent.Postponed _,
          SnapshotEvent.Fetched _,
          SnapshotEvent.Forwarded _,
          SnapshotEvent.Sending _,
          SnapshotEvent.Sent _,
          SnapshotEvent.Received _ -> {}
    }
    replica.handle(event);
  }
}
