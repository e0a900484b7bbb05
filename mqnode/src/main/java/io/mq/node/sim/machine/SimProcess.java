package io.mq.node.sim.machine;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.Restored;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.Build;
import io.mq.node.replica.LogTask;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.codec.DigestReport;
import io.mq.node.replica.identity.Admission;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.identity.Decision;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.identity.Meeting;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.journal.Recorder;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A node on a {@link Machine}: the real replica and admission, with events in the place of threads.
 */
public final class SimProcess implements ReplicaEnvironment, Admission.Host, Recorder.Subject {

  /** Limit on the ticks delivered after a long stall, as in {@code NodeLoop}. */
  private static final int MAX_TICKS_AT_ONCE = 100;

  /** How long the thread that records admissions takes to get to a task. */
  private static final long LATER_NANOS = 2 * Scheduler.MILLIS;

  private final World world;
  private final Machine machine;
  private final NodeId id;
  private final SimDisk disk;
  private final DataDirectory data;
  private final Admission admission;
  private final int incarnation;
  private final long batchNanos;
  private final ArrayDeque<Runnable> frozenEvents = new ArrayDeque<>();

  private Replica replica;
  private int newestFormat;
  private SimWriter writer;
  private SimSnapshots snapshotting;
  private boolean up = true;
  private boolean batchEndPlanned;
  private boolean hasCounted;
  private boolean wasLinked;
  private long ticks;
  private long forcedAtTick;
  private long forceTicks;

  /** Pending writes: sequence number, tick of the start, and the cause in the journal. */
  private final ArrayDeque<long[]> unforced = new ArrayDeque<>();

  private long frozenUntilNanos;

  SimProcess(Machine machine, DataDirectory data, int incarnation) {
    this.world = machine.world;
    this.machine = machine;
    this.id = machine.id();
    this.disk = machine.disk();
    this.data = data;
    this.admission = new Admission(data, this, this::failed, line -> world.trace(id, () -> line));
    this.incarnation = incarnation;
    this.batchNanos = world.seeds.of("batches").nextLong(100) * Scheduler.MICROS;
  }

  void start(ReplicaSettings settings) {
    Assembly assembly = world.assembly;
    DiskRecovery.Opened opened = data.opened();
    newestFormat = settings.build().newestFormat();
    writer = new SimWriter(world.scheduler, opened.log(), machine.times, this);
    snapshotting =
        new SimSnapshots(
            world.scheduler,
            world.seeds.of("snapshots " + id + " " + incarnation),
            opened.snapshots(),
            assembly.snapshotLinks((to, message) -> world.network.sendSnapshot(id, to, message)),
            assembly.snapshotEvents(this::handle),
            this);
    Restored found = opened.restored();
    replica =
        new Replica(
            id,
            settings,
            new Restored(
                assembly.restored(found.hardState()),
                found.snapshot(),
                assembly.restored(found.entries()),
                found.repair()),
            data.standing(),
            assembly.queues(opened.queues()),
            world.seeds.of("elections " + id + " " + incarnation),
            assembly.environment(
                id, this, write -> world.scheduler.after(0, () -> event(() -> persisted(write)))),
            assembly.rules());
    machine.started();
    snapshotting.start();
    scheduleTick(world.scheduler.nowNanos() + tickNanos());
    world.network.started(this);
  }

  @Override
  public NodeId id() {
    return id;
  }

  @Override
  public Replica replica() {
    return replica;
  }

  @Override
  public long tickNanos() {
    return machine.tickNanos;
  }

  /** Returns false once the process has ended. */
  public boolean isUp() {
    return up;
  }

  /** Returns the Raft core of the replica. */
  public RaftCore core() {
    return replica.core();
  }

  /** Returns the directory that the process has opened. */
  public DataDirectory data() {
    return data;
  }

  SimDisk disk() {
    return disk;
  }

  Admission admission() {
    return admission;
  }

  /** Returns false while the node has had neither a connection nor an election of its own. */
  boolean mayHaveTakenPart() {
    return wasLinked || core().term().isAfter(data.opened().restored().hardState().term());
  }

  Formats formats() {
    return new Formats(replica.queues().format(), newestFormat);
  }

  /** Returns true if this node takes a peer for a member, and is not known to be removed itself. */
  boolean dials(NodeId peer) {
    return isMember(peer) && !(core().isConfigurationSettled() && takesForRemoved(id));
  }

  boolean takesForRemoved(NodeId peer) {
    return core().configuration().isOutside(peer) && !isMember(peer);
  }

  private boolean isMember(NodeId node) {
    return core().configuration().isMember(node) || core().addresses().containsKey(node);
  }

  /** Returns the pending batch, which may or may not be on disk. */
  public List<Output.Write> writesUnderWay() {
    return writer.underWay();
  }

  /** Returns how many ticks the disk has made no progress. */
  public long diskOwesTicks() {
    return unforced.isEmpty() ? 0 : ticks - Math.max(unforced.getFirst()[1], forcedAtTick);
  }

  public long forceTicks() {
    return forceTicks;
  }

  void die() {
    up = false;
    frozenEvents.clear();
  }

  /** Delays all events until a given time. */
  public void freezeUntil(long nanos) {
    if (frozenUntilNanos < nanos) {
      frozenUntilNanos = nanos;
      world.scheduler.at(nanos, this::thaw);
    }
  }

  private boolean isFrozen() {
    return world.scheduler.nowNanos() < frozenUntilNanos;
  }

  private void thaw() {
    while (!isFrozen() && up && !frozenEvents.isEmpty()) {
      event(frozenEvents.removeFirst());
    }
  }

  private void scheduleTick(long atNanos) {
    world.scheduler.at(atNanos, () -> tick(atNanos));
  }

  private void tick(long dueNanos) {
    if (!up) {
      return;
    }
    if (isFrozen()) {
      // Runs after thaw(), which was scheduled earlier for the same instant.
      world.scheduler.at(frozenUntilNanos, () -> tick(dueNanos));
      return;
    }
    world.scheduler.cause(0);
    long due = (world.scheduler.nowNanos() - dueNanos) / tickNanos() + 1;
    for (long i = 0; i < Math.min(due, MAX_TICKS_AT_ONCE) && up; i++) {
      ticks++;
      event(() -> world.assembly.tick(replica));
    }
    scheduleTick(dueNanos + due * tickNanos());
  }

  /** Runs an event, after the freeze if the process is frozen. */
  public void event(Runnable action) {
    if (!up) {
      return;
    }
    if (isFrozen()) {
      long cause = world.scheduler.cause();
      frozenEvents.addLast(() -> {
        world.scheduler.cause(cause);
        action.run();
      });
      return;
    }
    try {
      action.run();
      if (up && !batchEndPlanned) {
        replica.endBatch();
      }
    } catch (Build.TooOldException e) {
      machine.isTooOld(e);
    } catch (UncheckedIOException e) {
      failed(e.getCause());
    }
    if (up) {
      world.recorder.stepped(this);
      machine.stepped();
    }
  }

  /** Runs a command, after a wait for messages if {@code waitMillis} is positive. */
  public void execute(
      Command command, long waitMillis, BooleanSupplier isCancelled, Consumer<Answer> client) {
    event(() -> {
      batchEndPlanned = true;
      Command received = world.assembly.command(command);
      if (waitMillis > 0) {
        replica.execute(
            received,
            AnswerMemory.UNLIMITED,
            waitMillis,
            isCancelled,
            world.assembly.waiting(waitMillis, client));
      } else {
        replica.execute(received, AnswerMemory.UNLIMITED, client);
      }
      world.scheduler.after(batchNanos, this::endBatch);
    });
  }

  private void endBatch() {
    if (up) {
      batchEndPlanned = false;
      event(() -> {});
    }
  }

  public void query(Query query, Consumer<Answer> client) {
    event(() -> replica.query(query, AnswerMemory.UNLIMITED, client));
  }

  void linkUp(SimProcess peer) {
    wasLinked = true;
    event(() -> {
      replica.supports(peer.id, peer.newestFormat);
      replica.linkUp(peer.id);
    });
  }

  void linkDown(NodeId peer) {
    world.trace(id, () -> "link to " + peer + " is down");
    event(() -> replica.linkDown(peer));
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

  void forced(List<Output.Write> writes) {
    writes.forEach(write -> finished(new LogTask.Append(write)));
    long sequence = writes.getLast().sequence();
    unforced.stream().filter(w -> w[0] == sequence).forEach(w -> world.scheduler.cause(w[2]));
    world.trace(id, () -> "forced " + sequence);
    event(() -> persisted(sequence));
  }

  void finished(LogTask task) {
    machine.finished(task);
  }

  void failed(IOException failure) {
    if (!up) {
      return;
    }
    List<Output.Write> lost = writer.underWay();
    if (SimDisk.isPowerLoss(failure) || !world.assembly.survivesDiskFailure()) {
      machine.failed(failure);
    } else if (!lost.isEmpty()) {
      event(() -> persisted(lost.getLast().sequence()));
    }
  }

  @Override
  public void submit(LogTask task) {
    if (task instanceof LogTask.Append(Output.Write write)) {
      unforced.addLast(new long[] {write.sequence(), ticks, world.scheduler.cause()});
    } else if (task instanceof LogTask.StartAfter start && !start.keepsSuffix()) {
      world.counters.installations++;
    }
    if (up) {
      machine.submits(task);
      writer.submit(task);
    }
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
  public Optional<Divergence> divergence() {
    return data.opened().snapshots().divergence();
  }

  @Override
  public void record(Optional<Divergence> finding) {
    try {
      if (up) {
        data.opened().snapshots().record(finding);
      }
    } catch (IOException e) {
      failed(e);
    }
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
    return data.opened().snapshots().kept().view();
  }

  private void handle(SnapshotEvent event) {
    machine.snapshotted(event);
    replica.handle(event);
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    if (!up) {
      return; // The process has ended within this step.
    }
    if (!hasCounted && data.standing().hasJoined()) {
      hasCounted = true;
      world.admissions.counts(this);
    }
    if (!DigestReport.isReport(message)) {
      world.recorder.stepped(this);
      machine.sends(to, message);
    }
    world.network.send(id, to, message);
  }

  @Override
  public void observe(ReplicaEvent event) {
    if (!up) {
      return;
    }
    world.trace(id, event::describe);
    if (machine.observed(event) instanceof ReplicaEvent.Decided(Decision decision)) {
      admission.record(decision);
      if (decision instanceof Decision.Refused) {
        world.admissions.refused(disk);
        machine.exited(false, "refused");
      }
    } else if (event instanceof ReplicaEvent.MembersChanged) {
      world.network.membersChanged(this);
    }
  }

  @Override
  public RaftStatus raft() {
    return core().status();
  }

  @Override
  public boolean hasDiverged() {
    return replica.status().divergence().isPresent();
  }

  @Override
  public void met(Meeting meeting) {
    event(() -> replica.met(meeting));
  }

  @Override
  public void metRival(NodeId peer, Greeting.Status rival) {
    event(() -> replica.metRival(peer, rival));
  }

  @Override
  public void later(Runnable task) {
    world.scheduler.after(LATER_NANOS, () -> event(task));
  }

  @Override
  public void greetAgain() {
    world.network.greetAgain(this);
  }
}
