package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Input;
import io.mq.node.raft.Output;
import io.mq.node.raft.Output.Envelope;
import io.mq.node.raft.Output.ReadAnswer;
import io.mq.node.raft.OutputHandler;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.identity.Decision;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.identity.Meeting;
import io.mq.node.replica.identity.Standing;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.storage.Divergence;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A replica: the Raft core, the queues, and the clients waiting for answers. Has no threads, clock
 * or files of its own, so that production and the simulator run the same code.
 *
 * <p>Not thread-safe. After one or more events, the caller must call {@link #endBatch()} to propose
 * the collected commands. Callbacks run during these calls and must not call back into the replica.
 */
public final class Replica {

  private final ReplicaSettings settings;
  private final ReplicaEnvironment environment;
  private final RaftCore core;
  private QueueState queues;
  private final LogCompaction compaction;
  private final OutputHandler outputs = new OutputHandler(new Effects());
  private final PendingProposals proposals = new PendingProposals();
  private final PendingReads reads = new PendingReads();
  private final Deliveries deliveries;
  private final WaitingRequests waiting;

  private final RequestRouting routing;
  private final MemberChanges members;
  private final RoleChanges roles;
  private final ElectionLog elections;
  private final AdmissionControl admission;
  private final FormatUpgrade upgrade;
  private final DiskHealth disk;
  private final Snapshots snapshots;
  private final Standing standing;
  private final Consumer<Decision> decisions;
  private final CatchUp catchUp;
  private final StopChecks stopChecks;
  private final StateComparison comparison;
  private final CommandBatch batch;
  private final Backlogs backlogs;
  private final PeerMessages messages;
  private final Checkpoints checkpoints = new Checkpoints();
  private LogIndex appliedIndex = LogIndex.ZERO;
  private long appliedTimeMillis;
  private long foundingId;
  private long tick;
  private long forcedSequence;
  private boolean delaysAcks;
  private boolean isDamaged;

  /**
   * Creates a replica.
   *
   * @param restored the Raft state read from disk
   * @param standing who counts, as the data directory says
   * @param queues the state of the newest snapshot
   * @param random for election timeouts only
   * @param rules the rules of the Raft core, which tests may break
   */
  public Replica(
      NodeId self,
      ReplicaSettings settings,
      Restored restored,
      Standing standing,
      QueueState queues,
      RandomGenerator random,
      ReplicaEnvironment environment,
      Rules rules) {
    this.settings = settings;
    this.environment = environment;
    this.queues = queues;
    this.isDamaged = restored.repair().isPresent();
    this.appliedIndex = restored.snapshot().index();
    this.appliedTimeMillis = restored.snapshot().timeMillis();
    this.compaction = new LogCompaction(settings.snapshots(), appliedIndex, queues.diskBytes());
    this.standing = standing;
    this.decisions = decision -> environment.observe(new ReplicaEvent.Decided(decision));
    this.core = standing.start(self, settings.raft(), restored, random, rules);
    this.deliveries = new Deliveries(core, environment);
    this.waiting = new WaitingRequests(settings.maxWaitingRequests(), this::execute, this::propose);

    int electionTicks = settings.raft().electionTicksMax();
    this.comparison =
        new StateComparison(
            self, core, standing, environment, settings.raft().tickMillis(), appliedTimeMillis);
    this.routing = new RequestRouting(core, standing, settings, waiting, this::isBusy, comparison);
    this.admission = new AdmissionControl(environment, settings, core, this::appliedIndex);
    this.roles = new RoleChanges(core, environment, proposals, compaction, electionTicks);
    this.elections = new ElectionLog(core, environment::observe, settings.raft().tickMillis());
    this.disk = new DiskHealth(core, standing, environment, compaction);
    this.snapshots =
        new Snapshots(core, environment, compaction, disk, this::step, this::isLogFull);
    this.members = new MemberChanges(core, environment::observe);
    this.upgrade = new FormatUpgrade(self, settings.build(), core, standing);
    this.catchUp = new CatchUp(core, electionTicks);
    this.stopChecks = new StopChecks(environment, this::status);
    this.batch = new CommandBatch(core, proposals, routing, this::carryOut);
    this.backlogs =
        new Backlogs(batch, routing, new ContentChecks(this::queues, deliveries, this::proposeOwn));
    this.messages =
        new PeerMessages(
            core,
            standing,
            environment,
            comparison,
            routing,
            stopChecks,
            catchUp,
            this::step,
            () -> transfer(Optional.empty(), _ -> {}));
  }

  /** Advances the clock by one tick. */
  public void tick() {
    tick++;
    step(new Input.Tick());
    routing.tick(tick);
    waiting.tick(tick, core.logTimeMillis(), () -> !isBusy());
    tidyUp();
    if (delaysAcks) {
      persisted(forcedSequence);
    }
    roles.tick(tick);
  }

  /** Returns how many upcoming ticks may be delivered late, since no timer expires in them. */
  public int quietTicks() {
    boolean isQuiet = isIdle() && !compaction.isAwaited() && !roles.expectsOutcomes(tick);
    return isQuiet ? core.quietTicks() : 0;
  }

  /** Advances the clock by at most {@link #quietTicks}. */
  public void passQuietTicks(int ticks) {
    tick += ticks;
    core.passQuietTicks(ticks);
    routing.tick(tick);
    tidyUp();
  }

  private void tidyUp() {
    admission.tick(queues);
    catchUp.tick(tick);
    comparison.tick(tick, appliedIndex, queues);
    if (comparison.hasDiverged()) {
      messages.withdrawIfOutvoted();
      return;
    }
    snapshots.compactLog();
    disk.tick(tick).ifPresent(successor -> transfer(Optional.of(successor), _ -> {}));
    if (routing.serves()) {
      admission
          .dueRemoval(queues, tick, core.logTimeMillis())
          .or(() -> upgrade.due(queues.format(), tick))
          .ifPresent(command -> batch.add(command, admission::removed));
    }
  }

  /** Handles a message from a peer whose identity the link has verified. */
  public void received(NodeId from, ByteBuffer bytes) {
    messages.received(from, bytes, tick);
  }

  /** Reports the greeting of a peer, before any message on its connection. */
  public void met(Meeting meeting) {
    standing.met(meeting);
    standing.report(decisions);
    yieldIfDisplaced();
  }

  /** Reports a peer of another founding that serves. */
  public void metRival(NodeId peer, Greeting.Status rival) {
    standing.metRival(peer, rival);
    yieldIfDisplaced();
  }

  private void yieldIfDisplaced() {
    standing.displacement().ifPresent(reason -> comparison.displace(appliedIndex, reason));
  }

  /** Orders this node to take part in the founding of a cluster. */
  public void found(Consumer<AdminOutcome<NodeId>> operator) {
    operator.accept(AdminOutcome.of(standing.found(), core.status().self()));
  }

  /** See {@link LinkEvents#supports}. */
  public void supports(NodeId peer, int newestFormat) {
    upgrade.supports(peer, newestFormat);
    disk.connected(peer);
    comparison.connected(peer);
  }

  /** Reports an established connection to {@code peer}. */
  public void linkUp(NodeId peer) {
    elections.linkChanged(peer, true);
    step(new Input.LinkUp(peer));
  }

  /** Reports a closed or failed connection to {@code peer}. */
  public void linkDown(NodeId peer) {
    elections.linkChanged(peer, false);
    step(new Input.LinkDown(peer));
  }

  /** Reports that all writes up to {@code sequence} are durable. */
  public void persisted(long sequence) {
    forcedSequence = sequence;
    // A follower with a full log delays acknowledgments until a snapshot lets it compact the log.
    // Without a leader, it must be able to vote.
    delaysAcks =
        core.role() == RoleName.FOLLOWER
            && core.leader().isPresent()
            && appliedIndex.isAfter(core.logStart())
            && isLogFull();
    if (!delaysAcks) {
      outputs.forced(sequence);
      step(new Input.Persisted(sequence));
    }
  }

  private boolean isLogFull() {
    return core.logMemoryBytes() >= maxLogBytes();
  }

  /** A follower also needs room to load a snapshot beside its queues. */
  private long maxLogBytes() {
    long snapshot =
        core.role() == RoleName.LEADER ? compaction.writingBytes() : settings.maxQueueBytes();
    return admission.maxLogBytes(queues, snapshot, waiting.size());
  }

  /** See {@link ReplicaPort#execute(Command, AnswerMemory)}. */
  public void execute(Command command, AnswerMemory memory, Consumer<Answer> client) {
    if (!routing.admit(() -> execute(command, memory, client), client)) {
      return;
    }
    if (command instanceof Command.InSession in && in.after() > 0) {
      routing.chain(in, () -> execute(in.following(0), memory, client), client);
      return;
    }
    // A command that would change nothing is not logged (lesson 29). A new leader may not have
    // applied a change of format yet, but a read waits for it.
    if (queues.preview(command, core.logTimeMillis()).isPresent()
        || upgrade.rejection(command, queues.format()).isPresent()) {
      read(
          () ->
              queues
                  .preview(command, core.logTimeMillis())
                  .ifPresentOrElse(
                      result -> deliveries.answer(result, client),
                      () -> propose(command, memory, client)),
          client);
    } else {
      propose(command, memory, client);
    }
  }

  /** Like {@link ReplicaPort#execute(Command, AnswerMemory, long)}, and returns its early end. */
  public Runnable execute(
      Command command,
      AnswerMemory memory,
      long waitMillis,
      BooleanSupplier isCancelled,
      Consumer<Answer> client) {
    long waitTicks = waitMillis / settings.raft().tickMillis() + 1;
    return routing.await(
        new WaitingRequests.Request(command, tick + waitTicks, memory, isCancelled, client));
  }

  /** Runs a linearizable query. Calls {@code client} exactly once. */
  public void query(Query query, AnswerMemory memory, Consumer<Answer> client) {
    if (routing.admit(() -> query(query, memory, client), client)) {
      read(() -> queryLocally(query, memory, client), client);
    }
  }

  /** Runs a query on this replica's state, which may be stale. */
  public void queryLocally(Query query, AnswerMemory memory, Consumer<Answer> client) {
    routing
        .refusal()
        .ifPresentOrElse(
            client,
            () -> deliveries.answer(queues.query(query, core.logTimeMillis()), memory, client));
  }

  /** See {@link ReplicaPort#backUp}. */
  public void backUp(Consumer<AdminOutcome<Backup>> operator) {
    Consumer<Answer> onFailure = answer -> operator.accept(AdminOutcome.notDone(answer));
    if (routing.admit(() -> backUp(operator), onFailure)) {
      read(
          () -> {
            List<Entry> recent = snapshots.entries(core.logStart(), appliedIndex);
            operator.accept(new AdminOutcome.Done<>(deliveries.backup(queues.freeze(), recent)));
          },
          onFailure);
    }
  }

  /** See {@link ReplicaPort#transfer}. */
  public void transfer(Optional<NodeId> target, Consumer<AdminOutcome<NodeId>> operator) {
    batch.propose(); // Earlier requests still go into this leader's log.
    roles.transfer(target, operator).ifPresent(this::carryOut);
  }

  /** See {@link ReplicaPort#startElection}. */
  public void startElection(Consumer<AdminOutcome<NodeId>> operator) {
    if (comparison.isOutvoted()) {
      operator.accept(comparison.refusal());
    } else {
      carryOut(roles.startElection(operator));
    }
  }

  /** See {@link ReplicaPort#log}. */
  public void log(LogIndex after, int max, Consumer<AdminOutcome<LogExcerpt>> operator) {
    operator.accept(new AdminOutcome.Done<>(LogExcerpt.of(core, after, max)));
  }

  /** Finds out whether this node may stop. Never calls {@code operator} if a message is lost. */
  public void checkStop(Consumer<StopVerdict> operator) {
    if (comparison.isOutvoted()) {
      operator.accept(new StopVerdict.Safe());
    } else {
      stopChecks.check(operator);
    }
  }

  /** Returns up to {@code max} of the wanted topics: those with the most messages. */
  public TopicSample sampleTopics(int max, Predicate<String> isWanted) {
    return TopicSample.of(queues, core, max, isWanted);
  }

  /** See {@link ReplicaPort#changeMembers}. */
  public void changeMembers(MemberChange change, Consumer<AdminOutcome<Configuration>> operator) {
    if (routing.serves()) {
      // The format cannot change while the members do, and a restored cluster must get its identity
      // before the first request of a client.
      changeFormatIfDue();
    }
    batch.propose(); // Earlier requests come first in the log.
    members.begin(change, queues.format(), operator).ifPresent(this::carryOut);
  }

  /** Ends a batch of events: proposes the collected commands, and takes a snapshot if due. */
  public void endBatch() {
    routing.serveHeld(queues);
    // Commands wait while more than they are being replicated, so that under load few large batches
    // share messages and fsyncs.
    if (core.role() != RoleName.LEADER || batch.size() >= proposals.size()) {
      batch.propose();
    }
    if (!comparison.hasDiverged()) {
      snapshots.takeIfDue(queues, appliedIndex, tick);
    }
  }

  /** Takes a snapshot, or waits for the one being taken. */
  public void takeSnapshot(Consumer<AdminOutcome<LogIndex>> operator) {
    if (comparison.hasDiverged()) {
      operator.accept(comparison.refusal());
    } else {
      compaction.want(appliedIndex, operator);
    }
  }

  /** Handles a result from {@link ReplicaEnvironment#snapshots}. */
  public void handle(SnapshotEvent event) {
    snapshots.handle(event, tick);
  }

  /** Fails all pending requests. The replica must not be used afterwards. */
  public void close() {
    proposals.abandon();
    members.close();
    routing.close();

    reads.failAll(ErrorCode.STOPPING);
    deliveries.close();
    compaction.close();
    batch.close();
  }

  /** Returns true if no request is pending. */
  public boolean isIdle() {
    return pendingRequests() + routing.heldRequests() == 0;
  }

  private int pendingRequests() {
    return proposals.size() + reads.size() + deliveries.size() + batch.size() + backlogs.size();
  }

  /** Returns the number of requests that wait for messages. */
  public int waitingRequests() {
    return waiting.size();
  }

  /** Returns a snapshot of the replica's state. */
  public ReplicaStatus status() {
    return new ReplicaStatus(
        core.status(),
        appliedIndex,
        queues.stateHash(),
        appliedTimeMillis,
        pendingRequests() + routing.heldRequests(),
        queues.messageCount(),
        queues.putCount(),
        queues.memoryBytes(),
        core.logMemoryBytes(),
        maxLogBytes(),
        new Formats(queues.format(), settings.build().newestFormat()),
        admission.refusal(queues.memoryBytes(), isLogFull()),
        disk.status(),
        catchUp.status(),
        comparison.divergence().map(Divergence::text),
        standing.awaitsOrder(),
        queues.identity(),
        standing.ignored());
  }

  /** Returns the index of the last applied entry. */
  public LogIndex appliedIndex() {
    return appliedIndex;
  }

  /** Returns the Raft core, for checks by the simulator and tests. Callers must not step it. */
  public RaftCore core() {
    return core;
  }

  /** Returns the queues. Callers must not change them. */
  public QueueState queues() {
    return queues;
  }

  private boolean isBusy() {
    return pendingRequests() >= settings.maxPendingRequests();
  }

  private void propose(Command command, AnswerMemory memory, Consumer<Answer> client) {
    // The first commands of a new cluster may come before its leader's next tick.
    changeFormatIfDue();
    Optional<Answer> rejection =
        upgrade.rejection(command, queues.format()).or(() -> disk.rejection(command, queues));
    if (rejection.isPresent()) {
      client.accept(rejection.get());
    } else {
      backlogs.whenCaughtUp(
          command,
          client,
          () -> propose(command, memory, client),
          next -> admission.admit(command, queues, isLogFull(), memory, next, this::addAdmitted));
    }
  }

  private void proposeOwn(Command command, Consumer<Answer> then) {
    admission.admit(command, queues, isLogFull(), AnswerMemory.UNLIMITED, then, batch::add);
  }

  private void changeFormatIfDue() {
    upgrade.due(queues.format(), tick).ifPresent(change -> batch.add(change, _ -> {}));
  }

  private void addAdmitted(Command command, Consumer<Answer> client) {
    batch.add(command, waiting.proposed(command, queues, client));
  }

  private void read(Runnable whenReady, Consumer<Answer> client) {
    step(new Input.Read(reads.begin(whenReady, client)));
  }

  private void step(Input input) {
    carryOut(core.step(input));
  }

  private void carryOut(Output output) {
    standing.report(decisions);
    outputs.handle(output);
    reads.applied(appliedIndex);
    elections.stepped(output.notes(), tick);
    roles.stepped(tick);
    routing.stepped();
    members.stepped();
    if (queues.identity().id() != foundingId) {
      foundingId = queues.identity().id();
      standing.identify(foundingId);
      standing.report(decisions);
    }
  }

  private final class Effects implements OutputHandler.Effects {

    @Override
    public void restore(SnapshotPoint point) {
      queues = snapshots.offeredQueues();
      appliedIndex = point.index();
      appliedTimeMillis = point.timeMillis();
      checkpoints.restored();
      comparison.restored(appliedTimeMillis);
      snapshots.installed(point);
    }

    @Override
    public void write(Output.Write write) {
      environment.submit(new LogTask.Append(write));
    }

    @Override
    public void repaired() {
      if (isDamaged) {
        isDamaged = false;
        environment.submit(new LogTask.Repaired());
        environment.observe(new ReplicaEvent.Repaired(core.term(), core.lastIndex()));
      }
    }

    @Override
    public void send(Envelope envelope) {
      messages.send(envelope);
    }

    @Override
    public void sendSnapshot(NodeId follower) {
      snapshots.send(follower);
    }

    @Override
    public void apply(Entry entry) {
      // First, since it may answer other clients, who must not see this entry half applied.
      Optional<Consumer<Answer>> client = proposals.take(entry);
      appliedIndex = entry.index();
      appliedTimeMillis = entry.timeMillis();
      compaction.applied(entry);
      if (entry.kind() == Entry.Kind.COMMAND) {
        Command command = CommandCodec.decode(entry.payload());
        upgrade.requireSupport(command);
        Result result = queues.apply(command, entry.index().value(), entry.timeMillis());
        if (client.isPresent()) {
          deliveries.answer(result, entry, client.get());
        }
        waiting.applied(command, queues.filledTopics());
      }
      checkpoints.applied(entry, queues).ifPresent(environment::observe);
      comparison.applied(appliedIndex, appliedTimeMillis, queues);
    }

    @Override
    public void answer(ReadAnswer answer) {
      reads.answered(answer);
    }
  }
}
