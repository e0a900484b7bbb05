package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.nemesis.Agenda.Item;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Hold;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Moment;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Step;
import io.mq.ctl.chaos.drive.nemesis.StormSteps.Missed;
import io.mq.ctl.chaos.faults.DiskFaults;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.LinkFaults;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.shared.fault.Effect;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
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
  private static final long FILE_MILLIS = 3_000;
  private static final long MAX_BACKLOG_MILLIS = 2_000;

  /** Some faults need not cause an election, so a step waits only for so many election times. */
  private static final int ELECTIONS = 3;

  private record Active(FaultKind fault, List<NodeId> nodes, Item item) {}

  /** The node that a moment is about, and what was really seen of that moment. */
  private record Occasion(NodeId node, String words) {}

  private final StormSteps steps;
  private final Target target;
  private final RandomTry plan;
  private final int round;
  private final List<Active> active = new ArrayList<>();

  /** The first leader comes first, so that a repeat hits the same roles whichever node leads. */
  private final List<NodeId> nodes;

  private NodeId leader;

  RandomStorm(StormSteps steps, Target target, RandomTry plan, int round, NodeId leader) {
    this.steps = steps;
    this.target = target;
    this.plan = plan;
    this.round = round;
    this.leader = leader;
    nodes = Stream.concat(Stream.of(leader), target.all().stream()).distinct().toList();
  }

  void play() throws Missed, InterruptedException {
    if (plan.hasSlowLinks()) {
      steps.delay(nodes, "out", steps.linkMillis(8));
      steps.note(round, "delay of all links, for the whole try");
    }
    for (Step step : plan.steps()) {
      RandomGenerator random = new SplittableRandom(step.seed());
      List<NodeId> order = new ArrayList<>(nodes);
      Collections.shuffle(order, random);
      boolean isFirst = step.equals(plan.steps().getFirst());
      if (isFirst || (active.isEmpty() && step.moment() != Moment.AT_ONCE)) {
        serve();
        steps.awaitReplicas(leader);
      }
      target.load().hold(plan.isQuiet() || step.moment() == Moment.READS);
      List<Active> earlier = List.copyOf(active);
      Occasion occasion = bringAbout(step.moment(), order, random);
      Active fault = inject(step.fault(), victims(step, occasion.node(), order), random);
      note(fault, occasion.words());
      hold(step, fault, random);
      // A cut that has brought about the moment stays or ends with the fault.
      end(it -> !step.stays() && !earlier.contains(it));
    }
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

  private Occasion bringAbout(Moment moment, List<NodeId> order, RandomGenerator random)
      throws Missed, InterruptedException {
    return switch (moment) {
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
      case ELECTION -> {
        if (plan.mayDelay() && random.nextBoolean()) {
          yield slowElection(random);
        }
        yield plan.mayDelay() && random.nextBoolean() ? secondElection(order, random) : election();
      }
      case NEW_LEADER -> {
        depose();
        yield awaitLeader()
            ? new Occasion(leader, "just after " + name(leader) + " was elected")
            : new Occasion(leader, "while no new leader was seen");
      }
      case CATCH_UP -> {
        NodeId drawn = random.nextBoolean() ? leader : order.getFirst();
        yield plan.mayDelay() && random.nextBoolean()
            ? midCatchUp(leaveBehind(drawn, MAX_BACKLOG_MILLIS), random)
            : catchUp(
                leaveBehind(drawn, random.nextBoolean() ? 0 : random.nextLong(MAX_BACKLOG_MILLIS)));
      }
      case NEW_FILE -> newFile(order);
    };
  }

  private void depose() throws Missed, InterruptedException {
    requireLeader();
    cut(leader, "to cause an election");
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

  private long partOfElection(double part) {
    return Math.min((long) (steps.electionMillis() * part), Effect.MAX_MILLIS);
  }

  /** Returns a node that is missing some writes, and still has its fault. */
  private NodeId leaveBehind(NodeId drawn, long backlogMillis) throws Missed, InterruptedException {
    if (active.isEmpty()) {
      cut(drawn, "to leave it behind");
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

  private Occasion newFile(List<NodeId> order) throws Missed, InterruptedException {
    serve();
    Map<NodeId, DataFiles> files = new LinkedHashMap<>();
    for (NodeId node : order) {
      Optional<Path> folder = target.system().disks().flatMap(it -> it.folderOf(node));
      folder.ifPresent(it -> files.put(node, new DataFiles(it)));
    }
    return underFullLoad(
            files.isEmpty() ? 0 : FILE_MILLIS,
            () -> files.keySet().stream().filter(it -> files.get(it).hasReplacedOne()))
        .map(it -> new Occasion(it, "just after " + name(it) + " replaced or removed a file"))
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
    List<NodeId> others = order.stream().filter(it -> !it.equals(node)).toList();
    return switch (step.victims()) {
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

  private void cut(NodeId node, String purpose) throws Missed {
    active.add(
        new Active(
            PartitionFaults.PARTITION, List.of(node), steps.begin("partition", List.of(node))));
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
    if (step.moment() != Moment.READS && !plan.isQuiet()) {
      steps.flood(leader);
    }
    boolean leavesMajority = 2 * fault.nodes().size() < nodes.size();
    if (step.hold() == Hold.BRIEFLY || !leavesMajority) {
      long longest = (step.hold() == Hold.BRIEFLY ? 1 : ELECTIONS) * steps.electionMillis();
      steps.sleep(fault.fault().has(Impact.RESTARTS) ? 0 : (long) (random.nextDouble() * longest));
      end(fault::equals);
    }
    if (step.hold() != Hold.BRIEFLY && awaitLeader() && step.hold() == Hold.UNTIL_COMMIT) {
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
    heal();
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
