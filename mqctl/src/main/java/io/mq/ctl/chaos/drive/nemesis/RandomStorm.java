package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.nemesis.Agenda.Item;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Hold;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Links;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Moment;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Order;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Step;
import io.mq.ctl.chaos.drive.nemesis.StormSteps.Missed;
import io.mq.ctl.chaos.faults.DiskFaults;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.LinkFaults;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.shared.fault.Effect;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Plays one {@link RandomTry}. Each step brings about a moment, injects a fault, and holds it until
 * the system has reacted. Before it waits, it ends the oldest faults until a majority is free of
 * them.
 */
final class RandomStorm {
  private static final int MIN_STEPS = 3;
  private static final long FILE_MILLIS = 3_000;
  private static final long MAX_BACKLOG_MILLIS = 2_000;

  /** Single writes get to the next snapshot in this time, if there is one every few hundred. */
  private static final long IDLE_MILLIS = 6_000;

  /** Some faults need not cause an election, so a step waits only for so many election times. */
  private static final int ELECTIONS = 3;

  private record Active(FaultKind fault, List<NodeId> nodes, Item item) {}

  /** The node that a moment is about, and what was really seen of that moment. */
  private record Occasion(NodeId node, String words, boolean areLogsEmpty) {
    Occasion(NodeId node, String words) {
      this(node, words, false);
    }
  }

  private final StormSteps steps;
  private final Operator operator;
  private final Target target;
  private final RandomTry plan;
  private final int round;
  private final List<Active> active = new ArrayList<>();

  /** The first leader comes first, so that a repeat hits the same roles whichever node leads. */
  private final List<NodeId> nodes;

  private NodeId leader;
  private boolean hasKeptItsFaults = true;

  RandomStorm(
      StormSteps steps,
      Operator operator,
      Target target,
      RandomTry plan,
      int round,
      NodeId leader) {
    this.operator = operator;
    this.steps = steps;
    this.target = target;
    this.plan = plan;
    this.round = round;
    this.leader = leader;
    nodes = Stream.concat(Stream.of(leader), target.all().stream()).distinct().toList();
  }

  /** Plays the steps, but only the first few once the time of the storm is over. */
  void play(BooleanSupplier isOver) throws Missed, InterruptedException {
    target.load().generator().setHabits(plan.habits());
    Optional<Item> slow = Optional.empty();
    if (plan.hasSlowLinks()) {
      slow = Optional.of(steps.delay(nodes, "out", steps.linkMillis(8)));
      steps.note(round, "delay of all links");
    }
    int played = 0;
    for (Step step : plan.steps()) {
      if (played++ >= MIN_STEPS && isOver.getAsBoolean()) {
        return;
      }
      if (step.moment() == Moment.IDLE || step.links() == Links.LOSSY) {
        // Each of these waits for many round trips.
        slow.ifPresent(steps::end);
      }
      play(step);
    }
  }

  /** Returns false if some step got no leader until all faults were healed. */
  boolean hasKeptItsFaults() {
    return hasKeptItsFaults;
  }

  private void play(Step step) throws Missed, InterruptedException {
    RandomGenerator random = new SplittableRandom(step.seed());
    List<NodeId> order = new ArrayList<>(nodes);
    Collections.shuffle(order, random);
    boolean isFirst = step.equals(plan.steps().getFirst());
    if (step.leavesOneBehind() || step.order() == Order.TRANSFER_DURING_FAULT) {
      // With another node away, no majority would be left for what these wait for.
      end(_ -> true);
    }
    if (isFirst || (active.isEmpty() && step.moment() != Moment.AT_ONCE)) {
      serve();
      steps.awaitReplicas(leader);
    }
    operator.writeToRepeat();
    target.load().hold(isWithoutWrites(step));
    List<Active> earlier = List.copyOf(active);
    if (step.leavesOneBehind()) {
      leaveMinorityBehind(order, random);
    }
    Occasion occasion = bringAbout(step, order, random);
    List<NodeId> victims = victims(step, occasion.node(), order);
    if (step.order() == Order.TRANSFER_BEFORE_FAULT
        || step.order() == Order.SNAPSHOT_BEFORE_FAULT) {
      give(step, victims, order);
    }
    Active fault = inject(step.fault(), victims, random);
    note(fault, occasion.words());
    count(step, occasion, fault);
    if (step.order() == Order.TRANSFER_DURING_FAULT
        || step.order() == Order.SNAPSHOT_DURING_FAULT) {
      give(step, victims, order);
    }
    hold(step, fault, random);
    // A cut that has brought about the moment stays or ends with the fault.
    end(it -> !step.stays() && !earlier.contains(it));
    if (isWithoutWrites(step) && fault.fault().has(Impact.RESTARTS)) {
      // The next write may hide what a node has made of its files.
      steps.sleep(StormSteps.READ_MILLIS);
    }
    operator.repeatWrites();
  }

  private boolean isWithoutWrites(Step step) {
    return plan.isQuiet()
        || List.of(Moment.READS, Moment.IDLE, Moment.RETURN).contains(step.moment());
  }

  private void leaveMinorityBehind(List<NodeId> order, RandomGenerator random)
      throws Missed, InterruptedException {
    requireLeader();
    List<NodeId> behind =
        order.stream().filter(it -> !it.equals(leader)).limit((nodes.size() - 1) / 2).toList();
    cut(behind, "to leave it behind");
    commit();
    steps.sleep(random.nextLong(Math.max(1, steps.electionMillis())));
  }

  private void count(Step step, Occasion occasion, Active fault) {
    if (occasion.areLogsEmpty() && step.leavesOneBehind() && fault.nodes().contains(leader)) {
      see(Sight.EMPTY_LOG_ELECTION);
    }
    if (occasion.areLogsEmpty() && fault.fault().has(Impact.RESTARTS)) {
      see(Sight.EMPTY_LOG_RESTART);
    }
    boolean restartsThatNode =
        fault.fault().has(Impact.RESTARTS) && fault.nodes().contains(occasion.node());
    if (step.moment() == Moment.RETURN && restartsThatNode && !occasion.node().equals(leader)) {
      see(Sight.DEPOSED_RESTART);
    }
  }

  private void see(Sight sight) {
    steps.sights.add(sight);
  }

  private void give(Step step, List<NodeId> victims, List<NodeId> order)
      throws Missed, InterruptedException {
    Order request = step.order();
    if (request == Order.SNAPSHOT_BEFORE_FAULT || request == Order.SNAPSHOT_DURING_FAULT) {
      var _ = operator.snapshot(free());
      return;
    }
    NodeId old = leader;
    NodeId successor =
        Stream.concat(victims.stream(), order.stream())
            .filter(it -> !it.equals(old))
            .findFirst()
            .orElseThrow();
    if (!free().contains(old) || !transfer(old, successor, step.links())) {
      return;
    }
    if (!free().contains(successor)) {
      see(Sight.DISTURBED_TRANSFER);
    } else if (steps.leaderWithin(steps.electionMillis(), List.of(successor)).isPresent()) {
      leader = successor;
      see(Sight.TRANSFER);
    }
  }

  /**
   * On slow links, the old leader hears late that it has a successor. A transfer needs no timeout,
   * so a lease has not ended by then, and must have been given up.
   */
  private boolean transfer(NodeId old, NodeId successor, Links links)
      throws Missed, InterruptedException {
    if (links != Links.SLOW || !operator.supports(ClientFeature.TRANSFER_LEADER)) {
      return operator.transfer(old, successor);
    }
    long millis = steps.linkMillis(3);
    Item slow = steps.delay(List.of(old), "in", millis);
    steps.note(round, "delay of " + name(old) + ", so that it hears late of its successor");
    boolean isTaken = operator.transfer(old, successor);
    var _ =
        steps.within(
            isTaken ? 3 * millis : 0,
            () -> {
              steps.flood(successor);
              target.load().aimed().readLatest(steps.index(old));
              return false;
            });
    steps.end(slow);
    return isTaken;
  }

  /**
   * Pauses the leader until its successor has acknowledged a write. Chance seldom draws that, and
   * nothing else tests a leader that trusts its lease without looking at the time.
   */
  void oversleep() throws Missed, InterruptedException {
    heal();
    serve();
    steps.awaitReplicas(leader);
    NodeId sleeper = leader;
    Active pause =
        new Active(ProcessFaults.PAUSE, List.of(sleeper), steps.begin("pause", List.of(sleeper)));
    active.add(pause);
    note(pause, "until another leader has acknowledged a write");
    if (awaitLeader()) {
      commit();
    }
    end(_ -> true);
    steps.sleep(StormSteps.READ_MILLIS);
  }

  private Occasion bringAbout(Step step, List<NodeId> order, RandomGenerator random)
      throws Missed, InterruptedException {
    return switch (step.moment()) {
      case AT_ONCE -> new Occasion(leader, "at once");
      case WRITES -> {
        serve();
        steps.flood(leader);
        yield new Occasion(leader, "after writes");
      }
      case READS -> {
        serve();
        if (!steps.writesEnd(free())) {
          yield new Occasion(leader, "while writes were waiting");
        }
        steps.sleep(2 * StormSteps.READ_MILLIS);
        yield new Occasion(
            leader,
            steps.servesAgain(leader) ? "after reads alone" : "after a time without writes");
      }
      case ELECTION ->
          switch (step.links()) {
            case SOUND -> election();
            case SLOW ->
                random.nextBoolean() ? slowElection(random) : secondElection(order, random);
            case LOSSY -> lossyElection(random);
          };
      case NEW_LEADER -> {
        depose();
        yield awaitLeader()
            ? new Occasion(leader, "just after " + name(leader) + " was elected")
            : new Occasion(leader, "while no new leader was seen");
      }
      case CATCH_UP -> {
        NodeId drawn = random.nextBoolean() ? leader : order.getFirst();
        yield switch (step.links()) {
          case SOUND ->
              catchUp(
                  leaveBehind(
                      drawn, random.nextInt(3) == 0 ? 0 : random.nextLong(MAX_BACKLOG_MILLIS)));
          case SLOW -> midCatchUp(leaveBehind(drawn, MAX_BACKLOG_MILLIS), random);
          case LOSSY -> lossyCatchUp(leaveBehind(drawn, MAX_BACKLOG_MILLIS / 2), random);
        };
      }
      case SNAPSHOT -> snapshot(order);
      case IDLE -> idle();
      case RETURN -> deposedReturn(step.fault(), random);
    };
  }

  private void depose() throws Missed, InterruptedException {
    requireLeader();
    cut(List.of(leader), "to cause an election");
    freeMajority();
  }

  /** Not every program reports its candidates, but a candidate also has a new term. */
  private Occasion election() throws Missed, InterruptedException {
    depose();
    return steps
        .first(
            ELECTIONS * steps.electionMillis(),
            () ->
                steps
                    .status(free())
                    .filter(it ->
                        it.term() > steps.term()
                            || it.isCandidate()
                            || (it.term() == 0 && it.claimsToLead()))
                    .map(NodeStatus::id))
        .map(it -> new Occasion(it, "just after " + name(it) + " entered an election"))
        .orElse(new Occasion(leader, "while no election was seen"));
  }

  /**
   * If votes take about as long as a candidate waits for them, candidates compete, and the messages
   * of one term arrive in the next.
   */
  private Occasion slowElection(RandomGenerator random) throws Missed, InterruptedException {
    heal();
    List<Item> delays = new ArrayList<>();
    for (NodeId node : nodes) {
      delays.add(steps.delay(List.of(node), "out", partOfElection(random.nextDouble(0.2, 0.8))));
    }
    steps.note(round, "delay of all links, so that elections overlap");
    var _ = election();
    end(_ -> true);
    Optional<NodeId> winner =
        steps.first(
            2 * ELECTIONS * steps.electionMillis(),
            () ->
                steps
                    .status(nodes)
                    .filter(it -> it.claimsToLead() && !it.id().equals(leader))
                    .map(NodeStatus::id));
    // A rival learns of its own votes up to one round trip later.
    steps.sleep(random.nextLong(steps.electionMillis()));
    delays.forEach(steps::end);
    leader = winner.orElse(leader);
    return new Occasion(leader, "after an election on slow links");
  }

  /** Causes two elections, while one link carries the messages of the first into the second. */
  private Occasion secondElection(List<NodeId> order, RandomGenerator random)
      throws Missed, InterruptedException {
    heal();
    Item link = steps.holdBack(order.get(0), order.get(1), random);
    steps.note(
        round,
        "delay from %s to %s, so that messages arrive one election late"
            .formatted(name(order.get(0)), name(order.get(1))));
    var _ = election();
    // If the election needs the late link, it goes through several terms by itself.
    boolean hasWinner = awaitLeader();
    end(_ -> true);
    NodeId node = hasWinner ? election().node() : leader;
    steps.sleep(random.nextLong(steps.electionMillis()));
    steps.end(link);
    return new Occasion(node, "after an election with a late link");
  }

  /** A lost vote, or a lost first entry of the winner, must only cost time. */
  private Occasion lossyElection(RandomGenerator random) throws Missed, InterruptedException {
    requireLeader();
    Item loss = steps.loseMessages(nodes, "out", random.nextDouble(0.1, 0.4));
    steps.note(round, "link-reset of all links, so that votes get lost");
    NodeId node = election().node();
    steps.sleep(random.nextLong(steps.electionMillis()));
    steps.end(loss);
    if (loss.hasActed) {
      see(Sight.LOSSY_ELECTION);
    }
    return new Occasion(node, "after an election on links that lost messages");
  }

  /**
   * Loses some of what a returning node is sent or answers, such as a snapshot. The leader stays
   * until the node has caught up, because a new one would begin afresh.
   */
  private Occasion lossyCatchUp(NodeId node, RandomGenerator random)
      throws Missed, InterruptedException {
    // A node that is down cannot take a fault, and then returns on sound links.
    end(it -> it.fault().has(Impact.RESTARTS) && it.nodes().contains(node));
    Item loss =
        steps.loseMessages(
            List.of(node), random.nextInt(4) == 0 ? "out" : "in", random.nextDouble(0.3, 0.7));
    steps.note(
        round, "link-reset of " + name(node) + ", so that it loses messages as it catches up");
    end(_ -> true);
    steps.awaitFollower(node);
    var _ =
        underFullLoad(
            random.nextLong(2 * steps.electionMillis(), 4 * steps.electionMillis()), Stream::empty);
    steps.end(loss);
    if (loss.hasActed) {
      see(Sight.LOSSY_CATCH_UP);
    }
    serve();
    steps.awaitReplicas(leader);
    return new Occasion(node, "after " + name(node) + " caught up on links that lost messages");
  }

  /** Stops all requests just when the logs end at a snapshot. Reads may go through a log, too. */
  private Occasion idle() throws Missed, InterruptedException {
    serve();
    steps.holdReads(true);
    boolean areLogsEmpty = steps.writesEnd(free()) && operator.supports(ClientFeature.SNAPSHOT);
    if (areLogsEmpty) {
      // The followers learn of the last commit only with the next heartbeat.
      steps.sleep(steps.electionMillis() / 2);
      areLogsEmpty = operator.snapshot(free());
    } else {
      areLogsEmpty = writeUntilSnapshot();
      steps.sleep(steps.electionMillis() / 2);
    }
    steps.holdReads(false);
    return new Occasion(
        leader,
        areLogsEmpty ? "while the logs ended at a snapshot" : "while no client was active",
        areLogsEmpty);
  }

  private boolean writeUntilSnapshot() throws Missed, InterruptedException {
    var _ = steps.snapshots.takeTakers();
    RunClock wait = RunClock.startNow();
    while (steps.snapshots.hasSeenAny()
        && wait.millis() < IDLE_MILLIS
        && steps.commitsWithin(steps.electionMillis(), leader)) {
      if (steps.snapshots.takeTakers().contains(leader)) {
        return true;
      }
    }
    return false;
  }

  private long partOfElection(double part) {
    return Math.min((long) (steps.electionMillis() * part), Effect.MAX_MILLIS);
  }

  /** Returns a node that is missing some writes, and still has its fault. */
  private NodeId leaveBehind(NodeId drawn, long backlogMillis) throws Missed, InterruptedException {
    if (active.isEmpty()) {
      cut(List.of(drawn), "to leave it behind");
      // If it leads, its log then ends with entries that must be replaced.
      steps.flood(drawn);
    }
    NodeId node = active.getLast().nodes().getFirst();
    serve();
    var _ = underFullLoad(backlogMillis, Stream::empty);
    return node;
  }

  /** A node catches up in a few round trips, and slow links make those long enough to be hit. */
  private Occasion midCatchUp(NodeId node, RandomGenerator random)
      throws Missed, InterruptedException {
    long millis = steps.linkMillis(4);
    Item slow = steps.delay(List.of(leader), "both", millis);
    long goal = steps.applied(leader);
    end(_ -> true);
    steps.awaitFollower(node);
    steps.sleep(random.nextLong(8 * millis));
    steps.end(slow);
    String words = steps.applied(node) < goal ? "while %s was catching up" : "after %s returned";
    return new Occasion(node, words.formatted(name(node)));
  }

  /** Reads may go through a log too, and would make the successor's the longer one. */
  private Occasion deposedReturn(FaultKind next, RandomGenerator random)
      throws Missed, InterruptedException {
    end(_ -> true);
    serve();
    steps.holdReads(true);
    NodeId deposed = leader;
    cut(List.of(deposed), "to leave it with uncommitted writes");
    steps.flood(deposed);
    if (next.equals(ProcessFaults.KILL)) {
      // A leader that keeps running may pass these writes on to its successor.
      steps.sleep(StormSteps.READ_MILLIS);
      note(inject(next, List.of(deposed), random), "so that its clients give up");
    }
    serve();
    Occasion caughtUp = catchUp(deposed);
    // Only two equal answers show where its log ends.
    steps.sleep(StormSteps.READ_MILLIS);
    steps.holdReads(false);
    return caughtUp;
  }

  private Occasion catchUp(NodeId node) throws Missed, InterruptedException {
    long goal = steps.applied(leader);
    end(_ -> true);
    boolean hasCaughtUp =
        steps.within(
            ELECTIONS * steps.electionMillis(), () -> goal >= 0 && steps.applied(node) >= goal);
    return new Occasion(
        node,
        hasCaughtUp
            ? "just after " + name(node) + " caught up"
            : "after " + name(node) + " returned");
  }

  private Occasion snapshot(List<NodeId> order) throws Missed, InterruptedException {
    serve();
    var _ = steps.snapshots.takeTakers();
    Map<NodeId, DataFiles> files = new LinkedHashMap<>();
    for (NodeId node : order) {
      Optional<Path> folder = target.system().disks().flatMap(it -> it.folderOf(node));
      folder.ifPresent(it -> files.put(node, new DataFiles(it)));
    }
    Supplier<Stream<NodeId>> takers =
        () -> {
          Set<NodeId> logged = steps.snapshots.takeTakers();
          return order.stream()
              .filter(it ->
                  logged.contains(it) || (files.containsKey(it) && files.get(it).hasReplacedOne()));
        };
    return underFullLoad(files.isEmpty() && !steps.snapshots.hasSeenAny() ? 0 : FILE_MILLIS, takers)
        .map(it ->
            new Occasion(it, "just after " + name(it) + " logged a snapshot or replaced a file"))
        .orElse(new Occasion(leader, "after writes"));
  }

  private Optional<NodeId> underFullLoad(long millis, Supplier<Stream<NodeId>> awaited)
      throws Missed, InterruptedException {
    return steps.first(
        millis,
        () -> {
          steps.flood(leader);
          return awaited.get();
        });
  }

  private List<NodeId> victims(Step step, NodeId node, List<NodeId> order) {
    // Those that are away already come last, or a minority would leave no majority to wait for.
    List<NodeId> others =
        order.stream()
            .filter(it -> !it.equals(node))
            .sorted(Comparator.comparing(it -> !free().contains(it)))
            .toList();
    // Each node tears its own next write, and the last ones would get none.
    return switch (step.fault().equals(DiskFaults.TORN_TAIL)
        ? RandomTry.Victims.THAT_NODE
        : step.victims()) {
      case THAT_NODE -> List.of(node);
      case ITS_MINORITY ->
          Stream.concat(Stream.of(node), others.stream()).limit((nodes.size() - 1) / 2).toList();
      case ANOTHER -> others.subList(0, 1);
      case ALL_OTHERS -> others;
      case ALL -> isCut(step.fault()) ? List.of(node) : order;
    };
  }

  private static boolean isCut(FaultKind fault) {
    return fault.equals(PartitionFaults.PARTITION) || fault.equals(PartitionFaults.ONE_WAY);
  }

  private void cut(List<NodeId> side, String purpose) throws Missed {
    active.add(new Active(PartitionFaults.PARTITION, side, steps.begin("partition", side)));
    note(active.getLast(), purpose);
  }

  private Active inject(FaultKind fault, List<NodeId> victims, RandomGenerator random)
      throws Missed, InterruptedException {
    // A node that is down or paused cannot take another fault.
    end(it -> !it.fault().has(Impact.LINKS) && !Collections.disjoint(it.nodes(), victims));
    String direction = random.nextBoolean() ? "in" : "out";
    Item item;
    if (fault.equals(LinkFaults.DELAY)) {
      item = steps.delay(victims, direction, partOfElection(random.nextDouble(0.5, ELECTIONS)));
    } else if (fault.equals(PartitionFaults.ONE_WAY)) {
      item = steps.begin(fault.name(), victims, Map.of("direction", direction));
    } else if (fault.equals(LinkFaults.RESET)) {
      item =
          steps.loseMessages(
              victims, direction, random.nextBoolean() ? 1 : random.nextDouble(0.2, 0.6));
    } else if (fault.equals(DiskFaults.TORN_TAIL)) {
      item = steps.begin(fault.name(), victims);
      Supplier<Stream<NodeId>> torn =
          () -> victims.stream().filter(target.system().stopped()::contains);
      underFullLoad(ELECTIONS * steps.electionMillis(), torn).ifPresent(_ -> see(Sight.TORN_WRITE));
    } else if (fault.equals(DiskFaults.POWER_LOSS)) {
      item = steps.begin(fault.name(), victims, Map.of("tells", "all"));
    } else {
      item = steps.begin(fault.name(), victims);
    }
    active.add(new Active(fault, victims, item));
    return active.getLast();
  }

  private String name(NodeId node) {
    return target.system().nameOf(node);
  }

  private void note(Active fault, String words) {
    String victims = target.names(fault.nodes().stream().sorted().toList());
    steps.note(round, fault.fault() + " of " + victims + ", " + words);
  }

  private void hold(Step step, Active fault, RandomGenerator random)
      throws Missed, InterruptedException {
    if (!isWithoutWrites(step)) {
      steps.flood(leader);
    }
    boolean leavesMajority = 2 * fault.nodes().size() < nodes.size();
    if (step.hold() == Hold.BRIEFLY || !leavesMajority) {
      long longest = (step.hold() == Hold.BRIEFLY ? 1 : ELECTIONS) * steps.electionMillis();
      steps.sleep(fault.fault().has(Impact.RESTARTS) ? 0 : (long) (random.nextDouble() * longest));
      end(fault::equals);
    }
    if (step.hold() == Hold.BRIEFLY) {
      return;
    }
    requireLeader();
    if (step.hold() == Hold.UNTIL_COMMIT) {
      // A new leader answers reads first, and may do so before it has committed anything.
      steps.sleep(random.nextBoolean() ? StormSteps.READ_MILLIS : 0);
      commit();
      steps.sleep(StormSteps.READ_MILLIS);
    }
  }

  /** Returns true once a node without a fault leads. */
  private boolean awaitLeader() throws Missed, InterruptedException {
    freeMajority();
    Optional<NodeId> seen = steps.leaderWithin(ELECTIONS * steps.electionMillis(), free());
    leader = seen.orElse(leader);
    return seen.isPresent();
  }

  private void requireLeader() throws Missed, InterruptedException {
    if (!awaitLeader()) {
      demandProgress();
    }
  }

  /**
   * Gives the connected majority all its time, and heals everything only if none can be demanded.
   */
  private void demandProgress() throws Missed, InterruptedException {
    end(it -> !new Connectivity.Fault(it.fault(), it.nodes()).isComplete());
    Optional<NodeId> seen = steps.liveness.awaitCommit();
    if (seen.isPresent()) {
      leader = seen.get();
    } else {
      hasKeptItsFaults &= active.isEmpty();
      heal();
    }
  }

  private void serve() throws Missed, InterruptedException {
    requireLeader();
    commit();
  }

  /**
   * A node that only sends can depose one leader after another, so a commit may need the faults to
   * end.
   */
  private void commit() throws Missed, InterruptedException {
    for (int i = 0; i < ELECTIONS; i++) {
      if (steps.commitsWithin(steps.electionMillis(), leader)) {
        return;
      }
      requireLeader();
    }
    demandProgress();
    steps.commit(leader);
  }

  private void heal() throws Missed, InterruptedException {
    end(_ -> true);
    leader = steps.anyLeader(nodes);
  }

  private void freeMajority() throws Missed, InterruptedException {
    while (2 * free().size() <= nodes.size()) {
      end(active.getFirst()::equals);
    }
  }

  private List<NodeId> free() {
    return nodes.stream()
        .filter(node -> active.stream().noneMatch(it -> it.nodes().contains(node)))
        .toList();
  }

  private void end(Predicate<Active> which) throws Missed, InterruptedException {
    List<Active> ended = active.stream().filter(which).toList();
    active.removeAll(ended);
    ended.forEach(it -> steps.end(it.item()));
    // Some programs report nothing until they have a quorum, and then need the other faults to end.
    if (ended.stream().anyMatch(it -> it.fault().has(Impact.RESTARTS))
        && !steps.areUpSoon(free())) {
      end(_ -> true);
      steps.awaitUp(nodes);
    }
  }
}
