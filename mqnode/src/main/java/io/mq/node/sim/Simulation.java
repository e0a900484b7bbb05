package io.mq.node.sim;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.journal.JournalEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** One run of a cluster with clients and faults, determined by a seed. Not thread-safe. */
public final class Simulation {

  /** Limits so low that runs reach them often. */
  static final int MAX_APPEND_BYTES = 2 << 10;

  static final int MAX_APPLY_BYTES = 4 << 10;

  /** The log may use what the queues do not need of this. */
  private static final long MAX_QUEUE_BYTES = 100_000;

  /** Disk size in runs with full disks, too small for the whole log of a long run. */
  private static final long SMALL_DISK_BYTES = 1 << 20;

  private static final long CONVERGE_NANOS = 30 * Scheduler.SECONDS;
  private static final long DRAIN_NANOS = 120 * Scheduler.SECONDS;
  private static final long LEASES_NANOS = 20 * Scheduler.SECONDS;
  private static final long HALF_CUT_NANOS = 10 * Scheduler.SECONDS;
  private static final int IDLE_REQUESTS = 12;
  private static final long IDLE_NANOS = 50 * Scheduler.MILLIS;
  private static final long POLL_NANOS = 20 * Scheduler.MILLIS;

  /**
   * The outcome of a run.
   *
   * @param violation the violated invariant, or empty if there was none
   * @param atNanos simulated time at the end of the run
   * @param step number of events until then
   */
  public record Result(
      SimOptions options,
      Optional<InvariantViolation> violation,
      long atNanos,
      long step,
      Counters counters) {

    /** Returns true if no invariant was violated. */
    public boolean isClean() {
      return violation.isEmpty();
    }
  }

  final SimOptions options;
  final Assembly assembly;
  final Scheduler scheduler = new Scheduler();
  final Recorder recorder;
  final Seeds seeds;
  final Counters counters = new Counters();
  final ReplicaSettings settings;
  final SimLinks links;
  final SharedRequests sharedRequests;
  final List<NodeId> ids = new ArrayList<>();
  final List<SimNode> nodes = new ArrayList<>();
  final Configuration firstMembers;
  final Invariants invariants;
  private final FaultInjector injector;
  private final QueueClient.History history = new QueueClient.History();
  private final SortedSet<String> knownTopics = new TreeSet<>();
  private final List<SimClient> clients = new ArrayList<>();
  private final List<QueueClient.Work> works = new ArrayList<>();
  private final FeatureClients features = new FeatureClients(this, knownTopics);
  private final RandomGenerator restarts;
  final long batchNanos;
  private boolean healed;
  private long healedNanos;
  private int requestsUnderWay;

  private Simulation(
      SimOptions options,
      Assembly assembly,
      Optional<Consumer<JournalEvent>> journal,
      boolean hasLines) {
    this.options = options;
    this.assembly = assembly;
    this.recorder = new Recorder(scheduler, journal, hasLines);
    this.seeds = new Seeds(options.seed());
    this.settings =
        withSmallLogs(
            seeds,
            settings(options, assembly)
                .with(snapshots(seeds, assembly, options.profile() == Profile.DEMO)));
    this.links = new SimLinks(scheduler, recorder, seeds, options, counters);
    this.sharedRequests = new SharedRequests(this);
    this.restarts = seeds.of("restarts");
    this.batchNanos = seeds.of("batches").nextLong(100) * Scheduler.MICROS;
    RandomGenerator drifts = seeds.of("clock drift");
    for (int i = 1; i <= options.machines(); i++) {
      ids.add(new NodeId(i));
    }
    this.firstMembers = Configuration.of(ids.subList(0, options.nodes()));
    for (NodeId id : ids) {
      double drift = (drifts.nextDouble() - 0.5) * 0.3;
      SimNode node = new SimNode(this, id, options.has(FaultKind.CLOCK_DRIFT) ? drift : 0);
      if (options.has(FaultKind.FULL_DISK) && assembly.takesSnapshots()) {
        node.disk().capacityBytes(SMALL_DISK_BYTES);
      }
      nodes.add(node);
      links.add(node);
    }
    if (options.has(FaultKind.CLOCK_DRIFT)) {
      counters.fault(FaultKind.CLOCK_DRIFT);
    }
    this.invariants =
        new Invariants(nodes, firstMembers, counters, options.load().maxUncommittedBytes());
    this.injector = new FaultInjector(this);
  }

  private static ReplicaSettings settings(SimOptions options, Assembly assembly) {
    RaftSettings base = RaftSettings.DEFAULT;
    RaftSettings raft =
        new RaftSettings(
            base.tickMillis(),
            base.heartbeatTicks(),
            base.electionTicksMin(),
            base.electionTicksMax(),
            MAX_APPEND_BYTES,
            4 * MAX_APPEND_BYTES,
            options.load().maxUncommittedBytes(),
            MAX_APPLY_BYTES);
    return new ReplicaSettings(assembly.settings(raft), 64, 16);
  }

  /** Two of three runs take snapshots, at random intervals. */
  private static SnapshotSettings snapshots(Seeds seeds, Assembly assembly, boolean isDemo) {
    RandomGenerator random = seeds.of("snapshot settings");
    if (random.nextInt(3) == 0 || !assembly.takesSnapshots() || isDemo) {
      return SnapshotSettings.NEVER;
    }
    return new SnapshotSettings(Long.MAX_VALUE, random.nextLong(5, 100));
  }

  /** In one of four runs with snapshots, only the size of the log triggers them. */
  private static ReplicaSettings withSmallLogs(Seeds seeds, ReplicaSettings settings) {
    RandomGenerator random = seeds.of("log memory");
    if (settings.snapshots().equals(SnapshotSettings.NEVER) || random.nextInt(4) != 0) {
      return settings;
    }
    return settings
        .with(SnapshotSettings.NEVER)
        .withQueuesUpTo(MAX_QUEUE_BYTES)
        .withLogUpTo(random.nextLong(20_000, 60_000));
  }

  /** Runs a simulation to its end or to the first violation. */
  public static Result run(SimOptions options) {
    return run(options, Assembly.SOUND);
  }

  /** Runs a simulation with replaced parts. */
  public static Result run(SimOptions options, Assembly assembly) {
    return new Simulation(options, assembly, Optional.empty(), false).run();
  }

  /** Runs a simulation and reports every event, without lines for traces. */
  public static Result record(
      SimOptions options, Assembly assembly, Consumer<JournalEvent> journal) {
    return new Simulation(options, assembly, Optional.of(journal), false).run();
  }

  /** Runs a simulation and reports every event as a line of text. */
  public static Result trace(SimOptions options, Assembly assembly, Consumer<String> lines) {
    Consumer<JournalEvent> journal =
        event -> {
          if (!event.line().isEmpty()) {
            lines.accept(event.traceLine());
          }
        };
    return new Simulation(options, assembly, Optional.of(journal), true).run();
  }

  private Result run() {
    Optional<InvariantViolation> broken = Optional.empty();
    try {
      if (options.profile() != Profile.OPERATOR) {
        runCluster();
      }
      // The playground cannot draw servers, so its search for a broken rule leaves them out.
      if (options.has(FaultKind.OPERATOR)
          && (options.profile() == Profile.OPERATOR || assembly.equals(Assembly.SOUND))) {
        scheduler.clear();
        OperatorRun.run(options, assembly, scheduler, recorder, counters);
      }
    } catch (InvariantViolation e) {
      broken = Optional.of(e);
    } catch (IllegalStateException | IllegalArgumentException e) {
      broken = Optional.of(new InvariantViolation("replicas detect no inconsistency", e));
    }
    broken.ifPresent(recorder::violated);
    counters.seeds = 1;
    counters.steps = scheduler.steps();
    counters.simulatedNanos = scheduler.nowNanos();
    counters.operations += history.ended() + features.operations();
    return new Result(options, broken, scheduler.nowNanos(), scheduler.steps(), counters);
  }

  private void runCluster() {
    runSafety();
    runLiveness();
    drain();
    Invariants.checkHistory(history.operations());
    features.drainAndCheck();
    checkStates();
    cutHalf();
    idle();
    if (!knownTopics.isEmpty()) {
      WaitingClient.check(this, knownTopics.first());
    }
  }

  private void runSafety() {
    RandomGenerator starts = seeds.of("starts");
    for (SimNode node : nodes.subList(0, options.nodes())) {
      scheduler.after(starts.nextLong(50) * Scheduler.MILLIS, node::start);
    }
    SimOptions.Load load = options.load();
    int sessions =
        load.sessionClients() + (sharedRequests.isUsed() ? SharedRequests.MORE_CLIENTS : 0);
    for (int i = 0; i < sessions + load.plainClients(); i++) {
      String name = "c" + (i + 1);
      QueueClient.Work work = new QueueClient.Work(name, load, seeds.of("work " + name));
      works.add(work);
      boolean session = i < sessions;
      clients.add(
          new QueueClient(this, name, session, work, load.thinkNanos(), history, knownTopics));
    }
    if (options.profile() != Profile.DEMO) {
      clients.addAll(features.create());
    }
    clients.forEach(SimClient::start);
    injector.start();
    new Interventions(this).schedule();
    scheduler.runUntil(options.durationNanos());
  }

  private void runLiveness() {
    boolean restartAll =
        options.has(FaultKind.POWER_LOSS) || options.has(FaultKind.RESTART_SEVERAL);
    injector.stop();
    recorder.fault(
        () -> "all faults cleared",
        new Narrator.Sentence("All faults end.", "Now the cluster must recover, and lose nothing."),
        links.state());
    healed = true;
    healedNanos = scheduler.nowNanos();
    if (DiskDamage.occursIn(options)) {
      // A node keeps damaged files during its repair, for which a small disk may have no room.
      nodes.forEach(node -> node.disk().capacityBytes(2 * SMALL_DISK_BYTES));
    }
    if (DiskSwaps.occursIn(options)) {
      scheduler.runUntil(healedNanos + FaultInjector.LONGEST_MILLIS * Scheduler.MILLIS);
      injector.stop(); // For the disks that have come back meanwhile.
    }
    nodes.stream().filter(SimNode::isStoppedByHand).forEach(SimNode::start);
    if (restartAll) {
      nodes.stream().filter(SimNode::isUp).forEach(node -> crashed(node, true, "power lost"));
    }
    if (options.has(FaultKind.UPGRADE)) {
      nodes.stream().filter(node -> !node.isUpgraded()).forEach(SimNode::upgrade);
    }
    works.forEach(QueueClient.Work::stop);
    features.stop();
    clients.forEach(SimClient::heal);
    await(
        CONVERGE_NANOS,
        () -> hasConverged() && clients.stream().allMatch(SimClient::isIdle),
        "without faults the cluster converges");
    // Before the queues are drained, which would read or delete what is damaged.
    await(CONVERGE_NANOS, this::hasIntactDisks, "damage is repaired although nothing reads it");
    if (options.has(FaultKind.UPGRADE) && nodes.stream().noneMatch(SimNode::isUnusable)) {
      await(
          CONVERGE_NANOS, this::usesNewFormat, "after an upgrade the cluster uses the new format");
    }
  }

  private boolean hasIntactDisks() {
    return hasConverged()
        && nodes.stream()
            .filter(
                node -> leader().orElseThrow().replica().core().configuration().isMember(node.id()))
            .allMatch(node -> node.isUnusable() || DiskDamage.isIntact(node));
  }

  private boolean usesNewFormat() {
    return leader()
        .filter(l -> l.replica().queues().format() == l.build().newestFormat())
        .isPresent();
  }

  private void drain() {
    QueueClient.Drain drain = new QueueClient.Drain(options.load().topics());
    SimClient last =
        new QueueClient(this, "end", true, drain, Scheduler.MILLIS, history, knownTopics);
    last.heal();
    last.start();
    await(DRAIN_NANOS, last::isIdle, "without faults the queues can be drained");
    await(CONVERGE_NANOS, this::hasConverged, "without faults the cluster converges");
    await(CONVERGE_NANOS, this::hasRoom, "drained queues leave room on the disks");
  }

  /** Messages still on lease become ready when their leases expire. */
  void drain(SimClient last, Consumer<Boolean> check) {
    check.accept(false);
    await(CONVERGE_NANOS, () -> requestsUnderWay == 0, "all requests arrive");
    last.heal();
    last.start();
    await(LEASES_NANOS, last::isIdle, "every lease expires (lesson 30)");
    check.accept(true);
    await(CONVERGE_NANOS, this::hasConverged, "without faults the cluster converges");
  }

  private void checkStates() {
    for (SimNode node : nodes) {
      if (node.isUp()) {
        long kept = node.replica().queues().stateHash();
        if (kept != node.replica().queues().recomputeStateHash()) {
          throw new InvariantViolation("the state hash matches the state", node.id().toString());
        }
      }
    }
  }

  /** In runs with one-way cuts, the last leader can send but not receive (lesson 8). */
  private void cutHalf() {
    SimNode leader = leader().orElseThrow();
    Configuration members = leader.replica().core().configuration();
    SortedSet<NodeId> others = new TreeSet<>();
    nodes.stream()
        .filter(node -> node != leader && node.isUp() && !node.isDamaged())
        .forEach(node -> others.add(node.id()));
    if (!options.has(FaultKind.ONE_WAY_CUT) || !Invariants.isMajority(members, others)) {
      return;
    }
    // Earlier cuts must have ended, or their end would remove this one.
    scheduler.runUntil(healedNanos + FaultInjector.LONGEST_MILLIS * Scheduler.MILLIS);
    trace("!!", () -> leader.id() + " receives no messages");
    ids.forEach(id -> links.cut(id, leader.id()));
    await(
        HALF_CUT_NANOS,
        () ->
            leader().filter(node -> node != leader && node.process().leadsAndCommits()).isPresent(),
        "a leader that receives no messages steps down (lesson 8)");
    ids.forEach(id -> links.mend(id, leader.id()));
    await(CONVERGE_NANOS, this::hasConverged, "without faults the cluster converges");
  }

  /** Commands without effect must not grow the log (lesson 29). */
  private void idle() {
    await(CONVERGE_NANOS, () -> requestsUnderWay == 0, "all requests arrive");
    boolean wasIdle = knownTopics.isEmpty();
    while (!wasIdle) {
      await(CONVERGE_NANOS, this::hasConverged, "without faults the cluster converges");
      SimNode leader = leader().orElseThrow();
      Term term = leader.replica().core().term();
      long last = leader.process().written().lastIndex();
      IdleClient client = new IdleClient(this, knownTopics.first(), IDLE_REQUESTS, IDLE_NANOS);
      client.heal();
      client.start();
      await(CONVERGE_NANOS, client::isIdle, "without faults requests are answered");
      long now = leader.process().written().lastIndex();
      wasIdle = !client.hadEffect();
      Invariants.check(
          now == last || client.hadEffect() || !leader.replica().core().term().equals(term),
          "commands without effect are not logged (lesson 29)",
          () -> leader.id() + " has appended entries up to " + now + " after " + last);
    }
  }

  Optional<SimNode> leader() {
    return nodes.stream()
        .filter(SimNode::isUp)
        .filter(n -> n.process().knownRole() == RoleName.LEADER)
        .max(Comparator.comparing(n -> n.replica().core().term()));
  }

  void await(long withinNanos, BooleanSupplier condition, String invariant) {
    long deadline = scheduler.nowNanos() + withinNanos;
    while (!condition.getAsBoolean()) {
      if (scheduler.nowNanos() >= deadline) {
        throw new InvariantViolation(
            invariant, "not within " + withinNanos / Scheduler.SECONDS + " s: " + statuses());
      }
      scheduler.runUntil(scheduler.nowNanos() + POLL_NANOS);
    }
  }

  private String statuses() {
    StringBuilder text = new StringBuilder();
    for (SimNode node : nodes) {
      text.append(node.isUp() ? node.replica().core().status().describe() : node.id() + " down");
      text.append("; ");
    }
    return text.toString();
  }

  private boolean hasRoom() {
    Configuration members = leader().orElseThrow().replica().core().configuration();
    return nodes.stream()
        .filter(node -> members.isMember(node.id()) && node.isUp())
        .allMatch(node -> node.process().hasRoom());
  }

  /** Returns true if there is a leader and every usable member has applied its whole log. */
  private boolean hasConverged() {
    Optional<SimNode> leader =
        nodes.stream()
            .filter(SimNode::isUp)
            .filter(n -> n.process().knownRole() == RoleName.LEADER)
            .findAny();
    if (leader.isEmpty()) {
      return false;
    }
    long last = leader.get().process().written().lastIndex();
    Configuration members = leader.get().replica().core().configuration();
    return !members.isJoint()
        && nodes.stream()
            .filter(node -> members.isMember(node.id()) && !node.isUnusable())
            .allMatch(
                node ->
                    node.isUp()
                        && !node.isDamaged()
                        && node.replica().appliedIndex().value() == last);
  }

  /** Returns what a new node knows of the cluster: nodes that join later know nothing. */
  Configuration firstMembersAsKnownTo(NodeId id) {
    return firstMembers.isMember(id) ? firstMembers : Configuration.of(List.of());
  }

  SimNode node(NodeId id) {
    return nodes.get(id.number() - 1);
  }

  /**
   * Returns a node's limit on remembered answers. In one of three runs it is so low that clients
   * are often refused, and differs between nodes.
   */
  long maxAnswerBytes(NodeId id) {
    return seeds.of("answer bounds").nextInt(3) == 0
        ? seeds.of("answer bound of " + id).nextLong(400, 2_000)
        : Long.MAX_VALUE;
  }

  /** Notes that a node has started. */
  void started(SimNode node) {
    for (SimNode other : nodes) {
      if (other != node && other.isUp()) {
        links.announceUp(other.id(), node.id());
        links.announceUp(node.id(), other.id());
      }
    }
  }

  /** Notes that a node was elected. */
  void elected(SimNode node) {
    injector.elected(node);
  }

  /** Counts client requests in flight. */
  void requestsUnderWay(int more) {
    requestsUnderWay += more;
  }

  /** Stops a node's process or machine and schedules its restart. */
  void crashed(SimNode node, boolean powerLost, String why) {
    stop(node, powerLost, why, !powerLost || restarts.nextBoolean());
    long downMillis = restarts.nextInt(4) == 0 ? 3_000 : 300;
    scheduler.after(
        restarts.nextLong(10, healed ? 100 : downMillis) * Scheduler.MILLIS, node::start);
  }

  /**
   * Stops a node's process or machine.
   *
   * @param isNoticed true if its connections are closed, which tells the other nodes
   */
  void stop(SimNode node, boolean powerLost, String why, boolean isNoticed) {
    recorder.stopped(node, powerLost, why);
    counters.crashes++;
    node.crash(powerLost);
    for (SimNode other : nodes) {
      if (other != node) {
        links.dropLinks(node.id(), other.id());
        links.dropSnapshots(node.id(), other.id());
        if (isNoticed) {
          links.announceDown(other.id(), node.id());
        }
      }
    }
  }

  /** Runs one operation of a client that a person controls, and that asks {@code first} first. */
  void request(String client, QueueClient.Step step, Optional<NodeId> first) {
    QueueClient.Plan once = last -> last.isEmpty() ? Optional.of(step) : Optional.empty();
    SimClient person = new QueueClient(this, client, false, once, 0, history, knownTopics);
    clients.add(person);
    person.ask(first);
    person.start();
  }

  /** Adds a line to the trace, if there is one. */
  void trace(Object who, Supplier<String> what) {
    recorder.line(who, what);
  }
}
