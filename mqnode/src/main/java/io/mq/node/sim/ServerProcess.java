package io.mq.node.sim;

import io.mq.node.link.Links;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Bootstrap;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Founding;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.snapshot.DiskRecovery;
import io.mq.node.snapshot.SnapshotPort;
import io.mq.node.storage.Identity;
import io.mq.node.storage.KnownPeers;
import io.mq.node.storage.Origin;
import io.mq.node.storage.Refusal;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A node on a simulated server. Unlike a {@link SimProcess}, it may run on any disk and with any
 * configuration, so nothing compares its log with that of others.
 */
final class ServerProcess implements SimWriter.Owner, SimSnapshots.Owner, ReplicaEnvironment {

  /** The server that runs the process. */
  interface Host extends Links {

    /** The process has ended by itself. */
    void exited(boolean powerLost, String why);

    /** The node has recorded that its disk counts. */
    void joined();

    /** What the node tells its peers has changed. */
    void greetAgain();
  }

  private static final ReplicaSettings SETTINGS =
      ReplicaSettings.DEFAULT.with(new SnapshotSettings(Long.MAX_VALUE, 60));

  private static final long TICK_NANOS = SETTINGS.raft().tickMillis() * Scheduler.MILLIS;

  private final Site site;
  private final NodeId id;
  private final Volume volume;
  private final Host host;
  private final KnownPeers peers;
  private final SimWriter writer;
  private final SimSnapshots snapshots;
  private final Replica replica;
  private LogIndex applied;
  private boolean hasEntries;
  private boolean isAlive = true;

  /** Opens a data directory. */
  ServerProcess(Site site, Identity identity, Volume volume, Host host, RandomGenerator random)
      throws IOException {
    this.site = site;
    this.id = identity.nodeId();
    this.volume = volume;
    this.host = host;
    Origin origin = Origin.read(volume.disk).orElseThrow(() -> new IOException("no origin"));
    peers = KnownPeers.open(volume.disk);
    DiskRecovery.Opened opened =
        new DiskRecovery(volume.disk, identity, ServerFiles.LOG, origin.initial(), _ -> {})
            .open(random.nextLong());
    Scheduler scheduler = site.scheduler();
    writer =
        new SimWriter(scheduler, opened.log(), new DiskTimes(scheduler, random, () -> {}), this);
    snapshots =
        new SimSnapshots(
            scheduler, random, opened.snapshots(), this::send, it -> replica().handle(it), this);
    replica =
        new Replica(
            id,
            SETTINGS,
            opened.restored().with(peers.start(origin, random.nextLong(), Bootstrap.ORDERED)),
            opened.queues(),
            random,
            site.assembly().environment(id, this, _ -> {}),
            site.assembly().rules());
    applied = replica.appliedIndex();
    hasEntries = hasEntries();
    snapshots.start();
    scheduler.after(TICK_NANOS, this::tick);
  }

  Replica replica() {
    return replica;
  }

  RaftCore core() {
    return replica.core();
  }

  boolean leads() {
    return core().role() == RoleName.LEADER;
  }

  boolean hasEntries() {
    return !core().status().lastTerm().equals(Term.ZERO);
  }

  /** Reads all messages without taking them. Gives no answer if that fails. */
  void peek(Consumer<List<String>> reader) {
    Consumer<Answer> client =
        answer -> {
          if (answer instanceof Answer.Done(Result.Messages(var messages))) {
            reader.accept(messages.stream().map(message -> message.body().text()).toList());
          } else if (answer instanceof Answer.Done) {
            reader.accept(List.of());
          }
        };
    Query all = new Query.Peek(ServerFiles.TOPIC, Integer.MAX_VALUE);
    run(() -> replica.query(all, AnswerMemory.UNLIMITED, client));
  }

  void die() {
    isAlive = false;
  }

  private void tick() {
    if (isAlive) {
      run(() -> site.assembly().tick(replica));
      site.scheduler().after(TICK_NANOS, this::tick);
    }
  }

  /** Returns what this node tells a peer that connects. */
  Greeting greeting(NodeId peer) {
    return Greeting.decode(peers.greeting(peer, core().status()).encode()).orElseThrow();
  }

  /** Takes the greeting of a peer. Returns false if this node hangs up on it. */
  boolean meet(NodeId peer, Greeting greeting) {
    try {
      var met = peers.meet(peer, greeting, core().status()).met();
      Founding.Claim own = greeting(peer).status().orElseThrow().claim();
      Optional<String> conflict =
          site.assembly().rules().conflict(id, own, peer, greeting.status().orElseThrow().claim());
      run(() -> replica.met(met));
      boolean hears = site.assembly().rules().hears(met.isStranger()) && conflict.isEmpty();
      if (!hears) {
        site.trace(id, () -> "hangs up on " + peer + ": " + conflict.orElse("a stranger"));
      }
      return hears && isAlive;
    } catch (IOException e) {
      failed(e);
      return false;
    }
  }

  @Override
  public void run(Runnable action) {
    if (isAlive) {
      action.run();
    }
    if (isAlive) {
      replica.endBatch();
      check();
    }
  }

  private void check() {
    volume.voters = core().configuration().voters().size();
    if (!replica.appliedIndex().equals(applied) && !volume.isOfOtherCluster) {
      applied = replica.appliedIndex();
      site.invariants().applied(id, applied.value(), replica.queues().stateHash());
    }
  }

  @Override
  public boolean isAlive() {
    return isAlive;
  }

  @Override
  public void forced(List<Output.Write> writes) {
    site.trace(id, () -> "forced " + writes.getLast().sequence());
    run(() -> replica.persisted(writes.getLast().sequence()));
  }

  @Override
  public void failed(IOException failure) {
    if (isAlive) {
      host.exited(SimNode.isPowerLoss(failure), String.valueOf(failure.getMessage()));
    }
  }

  @Override
  public void startsAfter(SnapshotPoint point, boolean keepsSuffix) {}

  @Override
  public void isRepaired() {}

  @Override
  public void write(Output.Write write) {
    if (!hasEntries && !write.entries().isEmpty()) {
      hasEntries = true;
      // A leader that begins a log founds a cluster.
      volume.isOfOtherCluster |= leads() && site.invariants().isFounded();
    }
    writer.submit(write);
  }

  @Override
  public void startLogAfter(SnapshotPoint point, boolean keepsSuffix) {
    hasEntries |= !point.term().equals(Term.ZERO);
    site.counters().installations += keepsSuffix ? 0 : 1;
    writer.startAfter(point, keepsSuffix);
  }

  @Override
  public void rewriteLog(List<Entry> entries) {
    writer.rewrite(entries);
  }

  @Override
  public void repaired() {
    writer.repaired();
  }

  @Override
  public SnapshotPort snapshots() {
    return snapshots;
  }

  @Override
  public void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    snapshots.readMessages(bodies, whenRead);
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    if (isAlive) {
      host.send(to, message);
    }
  }

  @Override
  public void observe(ReplicaEvent event) {
    if (!isAlive) {
      return;
    }
    site.trace(id, event::describe);
    Invariants.check(
        !(event instanceof ReplicaEvent.Diverged), OperatorInvariants.AGREEMENT, event::describe);
    try {
      if (event instanceof ReplicaEvent.Joined(boolean isFounder)) {
        peers.joined(isFounder);
        host.joined();
        later(host::greetAgain);
      } else if (event instanceof ReplicaEvent.Admitted(Founding founding)) {
        later(() -> recordAdmission(founding));
      } else if (event instanceof ReplicaEvent.Refused(String reason)) {
        Refusal.write(volume.disk, reason);
        host.exited(false, "refused");
      } else if (event instanceof ReplicaEvent.RoleChanged && leads()) {
        site.counters().elections++;
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  /** Runs a task of the thread that records admissions, which keeps their order. */
  private void later(Runnable task) {
    site.scheduler().after(2 * Scheduler.MILLIS, () -> run(task));
  }

  private void recordAdmission(Founding founding) {
    try {
      peers.admitted(founding);
      host.greetAgain();
    } catch (IOException e) {
      failed(e);
    }
  }
}
