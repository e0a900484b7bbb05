package io.mq.ctl.chaos.drive.nemesis;

import static io.mq.ctl.chaos.drive.nemesis.StormSteps.READ_MILLIS;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.nemesis.Agenda.Item;
import io.mq.ctl.chaos.drive.nemesis.StormSteps.Missed;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Habit;
import io.mq.shared.fault.Effect;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Brings about one {@link Situation} again and again, with ordinary faults. Each fault lasts until
 * the system has reacted, and other times are parts of its measured election time.
 *
 * <p>A correct system survives these faults in any order, so a step that is badly aimed costs only
 * time. Where a step waits in vain, {@link Liveness} holds the situation before it is healed.
 */
final class Storm {

  private static final long AWAY_MILLIS = 6_000;
  private static final int LEADERS_IN_A_ROW = 4;
  private static final int RESTARTS_IN_A_ROW = 2;

  private final StormSteps steps;
  private final Target target;
  private final RandomGenerator random;

  private final long seed;
  private final List<FaultKind> allowed;
  private final List<Sight> aims;
  private final Operator operator;
  private final BooleanSupplier isOver;

  /** What the first try that was cut short has waited for. */
  private Optional<String> awaited = Optional.empty();

  private Storm(
      StormSteps steps,
      Operator operator,
      Target target,
      PlannedFault fault,
      BooleanSupplier isOver) {
    this.steps = steps;
    this.isOver = isOver;
    this.operator = operator;
    aims = fault.settings().get(StormFault.AIMS);
    this.target = target;
    seed = fault.settings().get(StormFault.VARIANT);
    random = new SplittableRandom(seed);
    allowed = StormFault.steps(fault, target.system().traits());
  }

  /** Begins tries for as long as the fault lasts, but at least one, and finishes the last. */
  static Cued.Stormed play(PlannedFault fault, Nemesis nemesis, Target target, RunClock clock)
      throws InterruptedException {
    Situation situation = StormFault.of(fault).orElseThrow();
    StormSteps steps = new StormSteps(nemesis, target, clock);
    long endMillis = clock.millis() + fault.forMillis();
    BooleanSupplier isOver = () -> clock.millis() >= endMillis;
    Storm storm = new Storm(steps, new Operator(steps, nemesis, target), target, fault, isOver);
    var _ = storm.takeCounts();

    int tries = 0;
    int reached = 0;
    try {
      NodeId leader = steps.settle();
      do {
        tries++;
        reached += storm.reaches(situation, leader, tries) ? 1 : 0;
        // The next try, and the final reads, should meet a leader at each node.
        leader = steps.settle();
        steps.awaitReplicas(leader);
      } while (!isOver.getAsBoolean());
    } catch (Missed e) {
      // The recovery at the end of the run judges a system that does not settle.
      storm.missed(e);
    } finally {
      target.load().generator().setHabits(Habit.USUAL);
    }
    return new Cued.Stormed(
        clock.nanos(),
        situation,
        tries,
        reached,
        steps.elections(),
        Optional.of(storm.takeCounts()),
        storm.awaited);
  }

  private void missed(Missed step) {
    String caveat =
        steps.liveness.isUnjudged()
            ? ", which is not judged unless a majority has shown that it can work alone"
            : "";
    awaited = awaited.or(() -> Optional.of(step.getMessage() + caveat));
  }

  /** Returns what was seen since the last call, of the situations that this workload can have. */
  private List<Sight.Count> takeCounts() {
    var _ = steps.snapshots.takeTakers();
    List<Sight.Count> counts = new ArrayList<>();
    for (Sight sight : Sight.values()) {
      int times =
          switch (sight) {
            case DELETED_KEY -> target.load().takeUses(ClientFeature.DELETE);
            case LARGE_VALUE -> target.load().takeUses(ClientFeature.PADDING);
            default -> steps.sights.take(sight);
          };
      Operator.Reach reach = times > 0 ? Operator.Reach.POSSIBLE : operator.reach(sight);
      if (reach != Operator.Reach.OUT_OF_PLACE) {
        counts.add(new Sight.Count(sight, times, reach == Operator.Reach.POSSIBLE));
      }
    }
    return counts;
  }

  private boolean reaches(Situation situation, NodeId leader, int round)
      throws InterruptedException {
    boolean isReached = true;
    target.load().generator().setHabits(RandomTry.habitsOfScript(seed, round));
    try {
      steps.commit(leader);
      steps.sleep(READ_MILLIS);
      switch (situation) {
        case CUT_LEADER -> cutLeader(leader);
        case RANDOM -> randomSteps(leader, round);
        case QUICK_LEADERS -> quickLeaders(measured(leader));
        case STALE_LOG -> staleLog(leader);
        case BLACKOUT -> play(RandomTry.blackout(seed, round), round, leader);
        case SHORT_LOG -> play(RandomTry.shortLog(seed, round), round, measured(leader));
        case VOTER_RESTART -> voterRestart(measured(leader));
        case PARTIAL_CUT -> partialCut(measured(leader));
        case STAGGERED_STOPS -> staggeredStops();
        case OLD_ENTRIES -> oldEntries(measured(leader));
        case LATE_MESSAGES -> {
          if (random.nextBoolean()) {
            lateMessages(measured(leader));
          } else {
            lateLink(measured(leader));
          }
        }
        case FAR_BEHIND -> farBehind(measured(leader));
        case MEMBER_CHANGE -> memberChange(measured(leader));
      }
    } catch (Missed e) {
      isReached = false;
      missed(e);
      demandProgress();
    }
    steps.endAllBut();
    steps.holdReads(false);
    target.load().hold(false);
    return isReached;
  }

  /**
   * A step that has waited in vain may have met a deadlock, which the end of its faults would cure.
   */
  private void demandProgress() throws InterruptedException {
    try {
      var _ = steps.liveness.awaitCommit();
    } catch (Missed e) {
      // It has recorded what it could prove, and the try is over either way.
    }
  }

  private void randomSteps(NodeId leader, int round) throws Missed, InterruptedException {
    if (steps.electionMillis() == 0) {
      steps.note(
          round,
          "partition of the leader "
              + target.system().nameOf(leader)
              + ", to see how long an election takes");
    }
    RandomStorm storm =
        new RandomStorm(
            steps,
            operator,
            target,
            RandomTry.draw(allowed, aims, seed, round),
            round,
            measured(leader));
    storm.play(isOver);
    if (allowed.contains(ProcessFaults.PAUSE) && round % 2 == 1) {
      storm.oversleep();
    }
  }

  /** Plays a storm that is only a fixed choice of the parts of the random one. */
  private void play(RandomTry parts, int round, NodeId leader) throws Missed, InterruptedException {
    RandomStorm storm = new RandomStorm(steps, operator, target, parts, round, leader);
    storm.play(isOver);
    StormSteps.require(storm.hasKeptItsFaults(), "a leader while its faults lasted");
  }

  /** Causes an election unless its time is known, and returns the leader. */
  private NodeId measured(NodeId leader) throws Missed, InterruptedException {
    if (steps.electionMillis() > 0) {
      return leader;
    }
    cutLeader(leader);
    steps.endAllBut();
    target.load().hold(false);
    return steps.settle();
  }

  private void cutLeader(NodeId leader) throws Missed, InterruptedException {
    List<NodeId> side = minorityWith(leader);
    steps.commit(leader);
    cut(side);
    steps.flood(leader);
    // Without writes, a new leader has to answer reads before it has committed any.
    boolean readsFirst = random.nextBoolean();
    target.load().hold(readsFirst);
    NodeId next = steps.timedSuccessor(without(side));
    steps.sleep(readsFirst ? READ_MILLIS : 0);
    steps.commit(next);
    // If the cut ends at once, the clients of the old leader are still waiting for their answers.
    steps.sleep(random.nextBoolean() ? READ_MILLIS : 0);
  }

  private void quickLeaders(NodeId first) throws Missed, InterruptedException {
    long delay = steps.linkMillis(random.nextInt(6, 16));
    steps.delay(target.all(), "out", delay);
    NodeId leader = first;
    Optional<Item> earlier = Optional.empty();
    for (int i = 0; i < LEADERS_IN_A_ROW; i++) {
      if (i == 0 || random.nextBoolean()) {
        steps.commit(leader);
      }
      steps.flood(leader);
      steps.sleep(random.nextLong(3 * delay));
      List<NodeId> side = minorityWith(leader);
      Item cut = cut(side);
      earlier.ifPresent(steps::end);
      earlier = Optional.of(cut);
      leader = steps.successor(without(side));
      if (random.nextBoolean()) {
        steps.end(cut);
      }
    }
    steps.commit(leader);
  }

  /** The old leader gets the longest log, and its successor the newest. */
  private void staleLog(NodeId leader) throws Missed, InterruptedException {
    steps.quiet(leader);
    List<NodeId> side = minorityWith(leader);
    Item first = cut(side);
    steps.flood(leader);
    NodeId next = steps.timedSuccessor(without(side));
    if (random.nextInt(3) > 0) {
      steps.commit(next);
    }
    List<NodeId> away = minority(next, without(side));
    Item second = cut(away);
    steps.end(first);
    NodeId third = steps.successor(without(away));
    steps.sleep(READ_MILLIS);
    if (random.nextBoolean()) {
      replace(third, second, away);
    }
  }

  /** Figure 8 of the Raft paper. Killing a receiver loses what is on its way over a slow link. */
  private void oldEntries(NodeId leader) throws Missed, InterruptedException {
    target.load().hold(true);
    steps.sleep(READ_MILLIS);
    List<NodeId> others = without(List.of(leader));
    Item first = cut(List.of(leader));
    Item apart = steps.begin("isolate", others);
    steps.pileUp(leader);
    long delay = steps.linkMillis(random.nextInt(3, 6));
    steps.delay(target.all(), "out", delay);
    steps.end(apart);
    NodeId rival = steps.successor(others);
    List<NodeId> voters = without(List.of(leader, rival));
    Item kill = steps.begin("kill", voters);
    cut(List.of(rival));
    long applied = steps.applied(leader);
    steps.end(first);
    steps.end(kill);
    NodeId third = steps.successor(without(List.of(rival)));
    if (applied < 0) {
      steps.sleep(random.nextLong(2 * delay, 8 * delay));
    } else {
      // A leader may resend its whole log to a restarted voter first, one batch per round trip.
      long caughtUp;
      do {
        caughtUp = steps.applied(voters.getFirst());
      } while (!steps.within(20 * delay, () -> steps.applied(third) > applied)
          && steps.applied(voters.getFirst()) > caughtUp);
    }
    steps.begin("kill", without(List.of(third, rival)));
    Item last = cut(List.of(third));
    steps.endAllBut(last);
    serve(steps.successor(without(List.of(third))));
  }

  /** Cuts off a leader as some nodes return, so that no majority is left without them. */
  private void replace(NodeId leader, Item fault, List<NodeId> returning)
      throws Missed, InterruptedException {
    List<NodeId> away = minority(leader, without(returning));
    cut(away);
    steps.end(fault);
    serve(steps.successor(without(away)));
  }

  private void serve(NodeId leader) throws Missed, InterruptedException {
    steps.sleep(READ_MILLIS);
    steps.commit(leader);
  }

  /**
   * A minority sleeps through an election, and then asks the restarted voters for the same term.
   * Slow links keep the first entry of the winner from the voters, who would otherwise refuse
   * because of their logs.
   */
  private void voterRestart(NodeId leader) throws Missed, InterruptedException {
    target.load().hold(true);
    // Many systems send reads through their logs. Logs that differ would cost the election several
    // terms, and the sleepers every vote.
    steps.holdReads(true);
    steps.sleep(READ_MILLIS);
    long term = steps.term();
    List<NodeId> sleepers = followers(leader);
    List<NodeId> awake = without(sleepers);
    Item slow =
        steps.delay(
            awake.stream().filter(it -> !it.equals(leader)).toList(),
            "out",
            steps.linkMillis(random.nextInt(2, 6)));
    Item cut = cut(sleepers);
    Item sleep = steps.begin("pause", sleepers);
    Item silence = steps.begin("pause", List.of(leader));
    var _ =
        steps.within(
            3 * steps.electionMillis(),
            () -> steps.status(awake).anyMatch(it -> it.term() > steps.term() || it.isCandidate()));
    steps.end(silence);
    if (!steps.within(
        steps.electionMillis(),
        () -> steps.status(awake).anyMatch(it -> it.term() > steps.term()))) {
      // With pre-vote, a minority begins no new term, and the old leader would just carry on.
      steps.end(steps.begin("kill", List.of(leader)));
    }
    NodeId winner = steps.successor(awake);
    boolean isNextTerm = steps.term() <= term + 1;
    List<NodeId> voters = awake.stream().filter(it -> !it.equals(winner)).toList();
    Item kill = steps.begin("kill", voters);
    cut(List.of(winner));
    steps.holdReads(false);
    steps.end(slow);
    if (random.nextInt(3) == 0) {
      // The sleepers then learn that their connections are dead, but also get old heartbeats.
      steps.end(cut);
      steps.sleep(random.nextLong(steps.electionMillis()));
    }
    steps.end(kill);
    steps.awaitUp(voters);
    steps.end(cut);
    steps.end(sleep);
    serve(steps.anyLeader(without(List.of(winner))));
    // The sleepers can ask only for the term after their own.
    StormSteps.require(isNextTerm, "an election that takes only one term");
  }

  private void partialCut(NodeId leader) throws Missed, InterruptedException {
    Item partial =
        switch (random.nextInt(4)) {
          case 0 -> steps.begin("bridge", followers(leader).subList(0, 1));
          case 1 -> steps.begin("one-way", List.of(leader), Map.of("direction", "out"));
          default -> steps.begin("one-way", List.of(leader), Map.of("direction", "in"));
        };
    steps.flood(leader);
    steps.sleep(random.nextLong(2 * steps.electionMillis()));
    // Such a cut need not cause an election, and only one shows what it has done to the logs.
    replace(leader, partial, List.of());
  }

  private void lateMessages(NodeId leader) throws Missed, InterruptedException {
    long millis = Math.min(steps.electionMillis() * random.nextInt(2, 5), Effect.MAX_MILLIS);
    Item slow = steps.delay(List.of(leader), random.nextBoolean() ? "out" : "both", millis);
    steps.flood(leader);
    NodeId next = steps.successor(without(List.of(leader)));
    steps.commit(next);
    steps.sleep(random.nextLong(millis));
    replace(next, slow, List.of(leader));
  }

  /**
   * One link between the old leader and a follower carries the messages of each term into the next.
   * The first election does not need that link, but the second one may.
   */
  private void lateLink(NodeId leader) throws Missed, InterruptedException {
    List<NodeId> ends = shuffled(List.of(leader, followers(leader).getFirst()));
    Item link = steps.holdBack(ends.getFirst(), ends.getLast(), random);
    steps.flood(leader);
    steps.sleep(random.nextLong(steps.electionMillis()) / 2);
    Item first = cut(List.of(leader));
    NodeId next = steps.successor(without(List.of(leader)));
    steps.end(first);
    steps.flood(next);
    cut(List.of(next));
    var _ = steps.leaderWithin(2 * steps.electionMillis(), without(List.of(next)));
    steps.end(link);
    serve(steps.anyLeader(without(List.of(next))));
  }

  private void staggeredStops() throws Missed, InterruptedException {
    List<NodeId> order = shuffled(target.all());
    int majority = order.size() / 2 + 1;
    List<Item> kills = new ArrayList<>();
    for (NodeId node : order) {
      kills.add(steps.begin("kill", List.of(node)));
      List<NodeId> rest = order.subList(kills.size(), order.size());
      if (rest.size() >= majority) {
        steps.commit(steps.anyLeader(rest));
      }
    }
    shuffled(kills.subList(0, majority)).forEach(steps::end);
    serve(steps.anyLeader(order.subList(0, majority)));
  }

  /** If the node has led, its log also ends with entries that a snapshot must replace. */
  private void farBehind(NodeId leader) throws Missed, InterruptedException {
    List<NodeId> node = random.nextBoolean() ? List.of(leader) : followers(leader).subList(0, 1);
    Item cut = cut(node);
    NodeId sender = steps.anyLeader(without(node));
    steps.commit(sender);
    Runnable stop = target.load().addClients(2 * target.all().size());
    try {
      steps.sleep(AWAY_MILLIS);
    } finally {
      stop.run();
    }
    interruptCatchUp(node.getFirst(), cut, sender);
    steps.awaitReplicas(steps.settle());
    steps.sleep(random.nextLong(2 * READ_MILLIS));
    steps.end(steps.begin("kill", node));
    cutLeader(steps.settle());
  }

  /**
   * Lets a node return, and restarts it while it catches up. On fast links it would have caught up
   * before any fault could hit it.
   */
  private void interruptCatchUp(NodeId node, Item cut, NodeId leader)
      throws Missed, InterruptedException {
    long goal = steps.applied(leader);
    long millis = steps.linkMillis(4);
    Item slow = steps.delay(List.of(leader), "both", millis);
    steps.end(cut);
    for (int i = 0; i < RESTARTS_IN_A_ROW; i++) {
      steps.awaitFollower(node);
      steps.sleep(random.nextLong(2 * millis, 8 * millis));
      if (goal >= 0 && steps.applied(node) >= goal) {
        break;
      }
      steps.end(steps.begin("kill", List.of(node)));
      steps.awaitUp(List.of(node));
    }
    steps.end(slow);
  }

  private void memberChange(NodeId leader) throws Missed, InterruptedException {
    List<NodeId> away = followers(leader);
    Item cut = cut(away);
    steps.begin("membership", away.subList(0, 1));
    cut(List.of(leader));
    steps.end(cut);
    steps.flood(leader);
    steps.sleep(2 * steps.electionMillis());
    steps.endAllBut();
    cutLeader(steps.settle());
  }

  private Item cut(List<NodeId> side) throws Missed {
    return steps.begin("partition", side);
  }

  /** Returns the largest minority without the leader. */
  private List<NodeId> followers(NodeId leader) {
    return shuffled(without(List.of(leader))).subList(0, (target.all().size() - 1) / 2);
  }

  private List<NodeId> minorityWith(NodeId node) {
    return minority(node, random.nextBoolean() ? target.all() : List.of());
  }

  /** Returns a node with as many of some others as still make a minority. */
  private List<NodeId> minority(NodeId node, List<NodeId> others) {
    return Stream.concat(Stream.of(node), shuffled(others).stream())
        .distinct()
        .limit((target.all().size() - 1) / 2)
        .toList();
  }

  private List<NodeId> without(List<NodeId> nodes) {
    return target.all().stream().filter(it -> !nodes.contains(it)).toList();
  }

  private <T> List<T> shuffled(List<T> values) {
    List<T> copy = new ArrayList<>(values);
    Collections.shuffle(copy, random);
    return copy;
  }
}
