package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.load.AimedClients;
import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.nemesis.Agenda.Item;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.chaos.faults.LinkFaults;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.checker.workload.Habit;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.Effect;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The steps of which a {@link Storm} consists: faults, requests, and waits for what the nodes
 * report. Clients read at each node during every wait, unless a storm holds the reads.
 */
final class StormSteps {

  /** The system has not done what a step waited for. That ends one try, and is no finding. */
  static final class Missed extends Exception {

    /** Takes words that follow "waiting for". */
    Missed(String awaited) {
      super(awaited);
    }
  }

  /** Failure detectors take up to a minute by default. */
  private static final long MAX_WAIT_MILLIS = 70_000;

  private static final long MIN_WAIT_MILLIS = 4_000;
  private static final long START_MILLIS = 30_000;
  private static final long POLL_MILLIS = 10;
  private static final int PILE = 100;
  private static final long PILE_MILLIS = 60_000;

  /** In this time, the request of a client reaches the socket of its node. */
  private static final long SEND_MILLIS = 30;

  /** In this time, clients read a few times at each node. */
  static final long READ_MILLIS = 250;

  /** On slower links, the leases of many leaders expire. */
  private static final long MAX_LINK_MILLIS = 120;

  private final Nemesis nemesis;
  private final Target target;
  private final RunClock clock;
  private final AimedClients clients;
  private final List<Item> active = new ArrayList<>();
  private final Map<Item, Connectivity.Fault> faults = new HashMap<>();
  private final Map<Item, Long> beganMillis = new HashMap<>();
  final Liveness liveness;
  final SnapshotSigns snapshots;
  final Sights sights;
  private final Map<Item, List<NodeId>> paused = new HashMap<>();
  private final Replicas replicas = new Replicas();
  private Optional<NodeStatus> leader = Optional.empty();
  private int elections;
  private long latestFaultMillis;
  private boolean holdsReads;
  private boolean hasCommittedWithoutAll;
  private boolean hasChangedMembers;
  private long longestOutageMillis;

  /** The shortest time from cutting a leader off until another was seen; 0 until that is known. */
  private long electionMillis;

  StormSteps(Nemesis nemesis, Target target, RunClock clock) {
    this.nemesis = nemesis;
    this.target = target;
    this.clock = clock;
    clients = target.load().aimed();
    liveness = new Liveness(this, nemesis, target, clock);
    sights = nemesis.sights;
    snapshots = new SnapshotSigns(target.system()::logFiles, sights);
  }

  int elections() {
    return elections;
  }

  long electionMillis() {
    return electionMillis;
  }

  /** Returns the term of the latest leader; 0 if the system has none. */
  long term() {
    return leader.orElseThrow().term();
  }

  Item begin(String kind, List<NodeId> nodes) throws Missed {
    return begin(kind, nodes, Map.of());
  }

  Item begin(String kind, List<NodeId> nodes, Map<String, String> settings) throws Missed {
    String names = NodeNames.join(" ", nodes);
    PlannedFault plan =
        PlannedFault.at(0, kind, kind.equals("partition") ? names + " | rest" : names, 0);
    latestFaultMillis = clock.millis();
    Item item = nemesis.beginStep(plan.with(plan.kind().read(settings)));
    hasChangedMembers |= plan.needs(Need.MEMBERS);
    require(item.state == Agenda.State.ACTIVE, "the fault " + kind + " to take effect");
    active.add(item);
    faults.put(item, new Connectivity.Fault(plan.kind(), nodes));
    beganMillis.put(item, latestFaultMillis);
    if (kind.equals("pause")) {
      paused.put(item, nodes);
    }
    return item;
  }

  Item delay(List<NodeId> nodes, String direction, long millis) throws Missed {
    return begin(
        "delay", nodes, Map.of("direction", direction, "delayMillis", Long.toString(millis)));
  }

  /** Loses some messages of some nodes, each with the connection that it was on. */
  Item loseMessages(List<NodeId> nodes, String direction, double share) throws Missed {
    return begin(
        LinkFaults.RESET.name(),
        nodes,
        Map.of("direction", direction, "rate", Math.round(100 * share) + "%"));
  }

  /** Returns the majority that is up and connected, if all other nodes are down or cut off. */
  Optional<List<NodeId>> connected() {
    return Connectivity.majority(
        target.all(),
        active.stream().filter(it -> it.state != Agenda.State.OVER).map(faults::get).toList());
  }

  void endPartialFaults() {
    endAllBut(active.stream().filter(it -> faults.get(it).isComplete()).toArray(Item[]::new));
  }

  /** Returns true once a write was acknowledged while some node was down or cut off. */
  boolean hasCommittedWithoutAll() {
    return hasCommittedWithoutAll;
  }

  boolean hasChangedMembers() {
    return hasChangedMembers;
  }

  /** Returns the length of the longest fault that has ended in this storm. */
  long longestOutageMillis() {
    noteEnds();
    return longestOutageMillis;
  }

  private void noteEnds() {
    for (Item item : active) {
      Long began = item.state == Agenda.State.OVER ? beganMillis.remove(item) : null;
      if (began != null) {
        longestOutageMillis = Math.max(longestOutageMillis, clock.millis() - began);
      }
    }
  }

  long linkMillis(int partsOfElection) {
    return Math.min(electionMillis() / partsOfElection, MAX_LINK_MILLIS);
  }

  /** Records a step of the random storm, whose fault has just begun. */
  void note(int round, String text) {
    nemesis.note(new Cued.StormStep(clock.nanos(), round, text));
  }

  /**
   * Holds back what one node sends to another for about as long as an election takes, and then
   * delivers it. What is sent in one election then arrives in the next.
   */
  Item holdBack(NodeId from, NodeId to, RandomGenerator random) throws Missed {
    long millis = Math.min((long) (electionMillis * random.nextDouble(0.8, 2)), Effect.MAX_MILLIS);
    return begin(
        "delay",
        List.of(from),
        Map.of("direction", "out", "peers", to.toString(), "delayMillis", Long.toString(millis)));
  }

  /**
   * Sends reads to paused nodes just before they resume. The reads then wait beside the messages
   * that announce a new leader, so an old leader may answer the reads first.
   */
  private void readBeforeResuming(Item fault) {
    List<NodeId> nodes = paused.remove(fault);
    if (nodes != null && fault.state == Agenda.State.ACTIVE && !holdsReads) {
      nodes.forEach(node -> clients.readLatest(index(node)));
      // An interrupt ends this early, and stays pending for the next wait.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SEND_MILLIS));
    }
  }

  void end(Item fault) {
    readBeforeResuming(fault);
    fault.isCalledOff = true;
    var _ = nemesis.attend();
    noteEnds();
  }

  void endAllBut(Item... kept) {
    active.stream().filter(it -> !List.of(kept).contains(it)).forEach(this::readBeforeResuming);
    active.forEach(it -> it.isCalledOff |= !List.of(kept).contains(it));
    var _ = nemesis.attend();
    noteEnds();
  }

  static void require(boolean holds, String awaited) throws Missed {
    if (!holds) {
      throw new Missed(awaited);
    }
  }

  private void attend() throws Missed {
    require(nemesis.attend(), "its next step, when the run was decided");
  }

  void holdReads(boolean holds) {
    holdsReads = holds;
  }

  void sleep(long millis) throws Missed, InterruptedException {
    var _ = within(millis, () -> false);
  }

  /** Waits for a condition, and returns whether it came in time. */
  boolean within(long millis, BooleanSupplier condition) throws Missed, InterruptedException {
    long start = clock.millis();
    while (!condition.getAsBoolean()) {
      if (clock.millis() - start >= millis) {
        return false;
      }
      attend();
      target.load().adapt(false);
      if (!holdsReads && target.load().generator().has(Habit.READ_EVERYWHERE)) {
        clients.read(target.all().size());
      }
      // A slow system needs no quick reaction, and each look costs it a request.
      Thread.sleep(Math.clamp((clock.millis() - start) / 200, POLL_MILLIS, 10 * POLL_MILLIS));
    }
    return true;
  }

  /** Waits for a node that meets a condition; empty if none does in time. */
  Optional<NodeId> first(long millis, Supplier<Stream<NodeId>> matching)
      throws Missed, InterruptedException {
    List<NodeId> found = new ArrayList<>();
    var _ = within(millis, () -> found.addAll(matching.get().limit(1).toList()));
    return found.stream().findFirst();
  }

  private long patience() {
    return electionMillis == 0
        ? MAX_WAIT_MILLIS
        : Math.clamp(6 * electionMillis, MIN_WAIT_MILLIS, MAX_WAIT_MILLIS);
  }

  Stream<NodeStatus> status(List<NodeId> nodes) {
    return status(target.system().recentStatus(), nodes);
  }

  private Stream<NodeStatus> status(SystemStatus status, List<NodeId> nodes) {
    replicas.see(status, clock.nanos());
    return status.nodes().stream().filter(it -> nodes.contains(it.id()));
  }

  private boolean sees(Stream<NodeStatus> nodes) {
    Optional<NodeStatus> now = new SystemStatus(nodes.toList()).leader();
    if (now.isPresent()
        && leader
            .filter(old -> !old.id().equals(now.get().id()) || old.term() != now.get().term())
            .isPresent()) {
      elections++;
    }
    leader = now.or(() -> leader);
    return now.isPresent();
  }

  /** Waits until one of some nodes leads a later term than the latest leader. */
  NodeId successor(List<NodeId> among) throws Missed, InterruptedException {
    long term = term();
    require(
        within(
            patience(), () -> sees(status(among).filter(it -> it.term() == 0 || it.term() > term))),
        "a new leader");
    return leader.orElseThrow().id();
  }

  /** The same just after a settled leader was cut off, which shows how long an election takes. */
  NodeId timedSuccessor(List<NodeId> among) throws Missed, InterruptedException {
    NodeId next = successor(among);
    long millis = Math.max(10 * POLL_MILLIS, clock.millis() - latestFaultMillis);
    electionMillis = electionMillis == 0 ? millis : Math.min(electionMillis, millis);
    return next;
  }

  /** Waits for a leader of any term, because restarted nodes may have forgotten theirs. */
  NodeId anyLeader(List<NodeId> among) throws Missed, InterruptedException {
    if (!within(patience(), () -> sees(status(among)))) {
      // Nodes may need long to start, and none of that time counts for a standstill.
      if (connected().filter(among::containsAll).isPresent()) {
        var _ = liveness.awaitCommit();
      }
      require(within(START_MILLIS, () -> sees(status(among))), "a leader");
    }
    return leader.orElseThrow().id();
  }

  Optional<NodeId> leaderAmong(List<NodeId> nodes) {
    return sees(status(nodes)) ? leader.map(NodeStatus::id) : Optional.empty();
  }

  /** Waits until one of some nodes leads, unless it has only not heard of a later term yet. */
  Optional<NodeId> leaderWithin(long millis, List<NodeId> among)
      throws Missed, InterruptedException {
    long term = term();
    return within(millis, () -> sees(status(among).filter(it -> it.term() >= term)))
        ? leader.map(NodeStatus::id)
        : Optional.empty();
  }

  /** Waits until a node follows the latest leader, but only for a few election times. */
  void awaitFollower(NodeId node) throws Missed, InterruptedException {
    var _ =
        within(
            3 * electionMillis,
            () ->
                status(List.of(node))
                    .anyMatch(
                        it -> it.term() == term() && !it.claimsToLead() && !it.isCandidate()));
  }

  void awaitUp(List<NodeId> nodes) throws Missed, InterruptedException {
    require(within(START_MILLIS, () -> areUp(nodes)), "the nodes to answer");
  }

  boolean areUpSoon(List<NodeId> nodes) throws Missed, InterruptedException {
    return within(patience(), () -> areUp(nodes));
  }

  boolean areUp(List<NodeId> nodes) {
    return status(nodes).allMatch(it -> it.state().isPresent());
  }

  /** Waits until all faults are over, and all nodes are up under one leader. Returns that. */
  NodeId settle() throws Missed, InterruptedException {
    attend();
    long start = clock.millis();
    require(
        within(
            Math.max(START_MILLIS, patience()),
            () -> {
              noteEnds();
              active.removeIf(it -> it.state == Agenda.State.OVER);
              faults.keySet().retainAll(active);
              List<NodeStatus> all = status(target.all()).toList();
              // A node in another term tends to cause an election. But some programs never agree on
              // one.
              boolean wantsOneTerm = clock.millis() - start < 2 * MIN_WAIT_MILLIS;
              return active.isEmpty()
                  && all.stream().filter(NodeStatus::claimsToLead).count() == 1
                  && sees(all.stream())
                  && all.stream()
                      .allMatch(it ->
                          it.state().isPresent()
                              && (!wantsOneTerm || it.term() == 0 || it.term() == term()));
            }),
        "all nodes to follow one leader");
    return leader.orElseThrow().id();
  }

  /**
   * Waits until each connected replica that used to keep up has caught up. An election cures many a
   * replica that is stuck, so no further fault may come before that.
   */
  void awaitReplicas(NodeId leader) throws Missed, InterruptedException {
    replicas.forgetGoal();
    List<NodeId> nodes = connected().orElse(List.of());
    Supplier<Optional<NodeId>> straggler =
        () ->
            replicas
                .behind(new SystemStatus(status(nodes).toList()))
                .flatMap(Obstacle::node)
                .flatMap(NodeId::parse);
    BooleanSupplier haveAllCaughtUp =
        () -> {
          boolean isBehind = straggler.get().isPresent();
          if (isBehind && clients.isIdle(index(leader))) {
            var _ = clients.write(index(leader));
          }
          return !isBehind;
        };
    // Each round of this loop has seen a node apply more, and a few of those count as catching up.
    while (!within(patience(), haveAllCaughtUp)) {
      Optional<NodeId> node = straggler.get();
      if (node.isPresent()) {
        liveness.awaitApplying(node.get());
      }
    }
  }

  /** Writes at a node until that is acknowledged. */
  void commit(NodeId node) throws Missed, InterruptedException {
    require(commitsWithin(patience(), node), "an acknowledged write");
  }

  /** Begins a write; empty if all writers of the node are busy. */
  Optional<Future<Boolean>> write(NodeId node) {
    return clients.write(index(node));
  }

  boolean commitsWithin(long millis, NodeId node) throws Missed, InterruptedException {
    long end = clock.millis() + millis;
    while (clock.millis() < end) {
      Optional<Future<Boolean>> write = clients.write(index(node));
      if (write.isPresent() && within(millis, write.get()::isDone) && write.get().resultNow()) {
        hasCommittedWithoutAll |= connected().filter(it -> !it.equals(target.all())).isPresent();
        return true;
      }
      sleep(5 * POLL_MILLIS);
    }
    return false;
  }

  /** Returns true once a node has answered a request that began after this call. */
  boolean servesAgain(NodeId node) throws Missed, InterruptedException {
    long nanos = clock.nanos();
    return within(
        MIN_WAIT_MILLIS,
        () -> target.load().counts().service().hasServedSince(node.toString(), nanos));
  }

  /**
   * Returns true once the writes that steps have sent to some nodes are over. A client is started
   * for its first write, which can therefore arrive seconds late.
   */
  boolean writesEnd(List<NodeId> nodes) throws Missed, InterruptedException {
    return within(MIN_WAIT_MILLIS, () -> nodes.stream().allMatch(it -> clients.isIdle(index(it))));
  }

  /** Sends several writes to a node, without waiting for them. */
  void flood(NodeId node) {
    clients.writeMany(index(node));
  }

  /**
   * Sends more writes to a node than most programs replicate in one message. Each write costs the
   * start of a client. If that is slow, the try continues with fewer writes, which may still do.
   */
  void pileUp(NodeId node) throws Missed, InterruptedException {
    AtomicInteger sent = new AtomicInteger();
    var _ =
        within(
            PILE_MILLIS,
            () -> clients.writeAndLeave(index(node)) && sent.incrementAndGet() == PILE);
  }

  /** Asks how much a node has applied, as a storm may aim at one entry; negative if unknown. */
  long applied(NodeId node) {
    return status(target.system().status(), List.of(node))
        .mapToLong(NodeStatus::applied)
        .max()
        .orElse(-1);
  }

  /** Stops the usual load for the rest of the try, and gets the writers of the leader ready. */
  void quiet(NodeId node) throws Missed, InterruptedException {
    target.load().hold(true);
    flood(node);
    require(within(START_MILLIS, () -> clients.isIdle(index(node))), "the answers to its writes");
  }

  int index(NodeId node) {
    return Math.max(0, target.all().indexOf(node));
  }
}
