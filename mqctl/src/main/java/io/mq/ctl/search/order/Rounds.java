package io.mq.ctl.search.order;

import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.order.Lanes.Work;
import io.mq.ctl.search.plan.Plan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Packs the attempts that are open into runs. With the user's tests, a run has one attempt, and
 * runs share a cluster. The checker of a built-in workload sees only the keys of its own run, so
 * there a run is a round of many attempts on a cluster that has seen no fault.
 */
record Rounds(Knowledge known, Plan plan, Lanes lanes, Ranking ranking) {

  private static final int MAX_ROUND = 24;
  private static final long ROUND_MILLIS = 40_000;

  /** One doubt voids a whole round, so its attempts run again in small ones, and then singly. */
  private static final int SECOND_ROUND = 4;

  private static final long RESTART_MILLIS = 1_000;

  /** While an attempt of one of these kinds is ready, none of a later kind begins. */
  private enum Urgency {
    /** It may settle a failure that is still in doubt. */
    FOLLOW_UP,
    /** The everyday outages, and the first pass of the storms. */
    FIRST_ANSWER,
    /**
     * With a slow suite, there is time for only a few dozen trials. Most reported bugs need no more
     * than an outage of a service on which others depend.
     */
    DEPENDENCY,
    NONE
  }

  /** Returns the next run of each share that has one. */
  List<Work> offers(long leftMillis) {
    List<Attempt> running =
        lanes
            .tasks()
            .filter(Task.Try.class::isInstance)
            .flatMap(it -> it.attempts().stream())
            .toList();
    Set<AttemptId> keys = running.stream().map(Attempt::key).collect(Collectors.toSet());
    Predicate<Attempt> isFree =
        it -> !keys.contains(it.key()) && !known.findings.suspects(it.key());
    Set<PointId> struck = known.ledger.struckPoints();
    Set<PointId> awaited =
        running.stream()
            .flatMap(it -> it.point().stream())
            .filter(point -> known.layout.hasTests() && !struck.contains(point))
            .collect(Collectors.toSet());
    List<Attempt> ready =
        ranking.attempts().stream()
            .filter(it -> known.isOpen(it) && plan.isDue(it) && isFree.test(it))
            // One trial is enough to learn that a point does not come again.
            .filter(it -> it.point().filter(awaited::contains).isEmpty())
            // What has missed its point once is likely to miss it again.
            .sorted(Comparator.comparing(it -> known.ledger.is(it.key(), State.MISSED)))
            .toList();
    Comparator<Attempt> byUrgency =
        Comparator.comparing(plan::mayBeForeign)
            .thenComparingLong(known.outdated::rank)
            .thenComparing(this::urgency);
    Optional<Attempt> top = ready.stream().min(byUrgency);
    Map<Share, List<Attempt>> shares =
        ready.stream()
            .filter(it -> byUrgency.compare(it, top.orElseThrow()) == 0)
            .collect(Collectors.groupingBy(Attempt::share, TreeMap::new, Collectors.toList()));
    List<Work> offers = new ArrayList<>();
    shares.forEach((share, attempts) ->
        attempts.stream()
            .flatMap(it -> orWhatItNeeds(it, isFree).stream())
            .findFirst()
            .map(it -> mayChain(it) ? chain(it, attempts) : pack(it, attempts, leftMillis))
            .ifPresent(round -> offers.add(work(share, round))));
    return offers;
  }

  /**
   * Returns an attempt, or the cell that must first show whether the tests can be believed during
   * it. Empty while that cell is being tried.
   */
  private Optional<Attempt> orWhatItNeeds(Attempt attempt, Predicate<Attempt> isFree) {
    List<Attempt> unsettled = plan.prerequisites(attempt);
    return unsettled.isEmpty()
        ? Optional.of(attempt)
        : unsettled.stream().filter(isFree).findFirst();
  }

  /** Returns true while some trials have the machine to themselves. */
  boolean hasUrgentTrials() {
    return plan.own()
        .anyMatch(it -> urgency(it).compareTo(Urgency.DEPENDENCY) < 0 && known.isOpen(it));
  }

  private Urgency urgency(Attempt attempt) {
    if ((attempt.share() == Share.LEADS && known.layout.hasTests())
        || known.ledger.tally(attempt.key()).filter(Tally::isDoubt).isPresent()) {
      return Urgency.FOLLOW_UP;
    }
    if (attempt.share() == Share.EVERYDAY || (attempt.isStorm() && attempt.key().isFirst())) {
      return Urgency.FIRST_ANSWER;
    }
    return ranking.hitsDependency(attempt) && attempt.isPlain() && known.pace().isSlowSuite()
        ? Urgency.DEPENDENCY
        : Urgency.NONE;
  }

  /** A wait for a point allows for twice its usual distance, and begins halfway on average. */
  private long millis(List<Move> moves) {
    long millis = 0;
    for (Move move : moves) {
      // The time of an error that runs on allows twice for its step to come again.
      millis +=
          move.forMillis() / (move.runsOn() ? 2 : 1)
              + RESTART_MILLIS
              + move.times() * (move.delayMillis() + known.pace().usualMillis());
      millis += move.aim().map(aim -> aim.withinMillis() / 4).orElse(0L);
    }
    return millis;
  }

  private boolean isForRounds(Attempt attempt) {
    return !attempt.isCell() && !attempt.isStorm() && !known.layout.hasTests();
  }

  private boolean needsNewCluster(Attempt attempt) {
    Optional<KnownPoint> point = plan.catalog.of(attempt);
    return point.isPresent() && point.get().origin() == KnownPoint.Origin.NEW_CLUSTER;
  }

  /** Returns how many attempts may share a run with one. */
  private int room(Attempt attempt) {
    int doubts =
        known.ledger.is(attempt.key(), State.MISSED) ? 0 : known.ledger.runs(attempt.key());
    // A long outage leaves the most behind when it begins on a new cluster.
    if (!isForRounds(attempt) || attempt.isLong() || needsNewCluster(attempt) || doubts > 1) {
      return 1;
    }
    return doubts > 0 ? SECOND_ROUND : MAX_ROUND;
  }

  private List<Attempt> pack(Attempt first, List<Attempt> ready, long leftMillis) {
    List<Attempt> round = new ArrayList<>(List.of(retried(first)));
    long millis = millis(unchecked(first).moves());
    int room = room(first);
    for (Iterator<Attempt> rest = ready.iterator(); rest.hasNext() && round.size() < room; ) {
      Attempt other = rest.next();
      long more = millis(unchecked(other).moves());
      if (!other.equals(first)
          && room(other) == room
          && millis + more <= Math.min(ROUND_MILLIS, leftMillis)) {
        round.add(retried(other));
        millis += more;
      }
    }
    Attempt last = round.removeLast();
    if (!round.isEmpty() && !unchecked(last).equals(last)) {
      List<String> nodes = last.nodes();
      round.replaceAll(it -> it.nodes().equals(nodes) ? unchecked(it) : it);
      last = checking(last, nodes);
    }
    round.add(last);
    return round;
  }

  /** Aims a shared check at some nodes, since it must not depend on whether the last point came. */
  private Attempt checking(Attempt last, List<String> nodes) {
    List<Move> moves = new ArrayList<>(last.moves());
    if (last.aimed() < moves.size() - 1) {
      Move check = moves.removeLast();
      List<String> usable = nodes.stream().filter(it -> plan.mayUse(it, check.outage())).toList();
      moves.add(check.on(known.selectors(usable)));
    }
    return last.with(List.copyOf(moves));
  }

  /**
   * Returns an attempt without the restart that checks it, if it may leave that to the last one of
   * its round. They must hit one node. The second pass checks each fault by itself.
   */
  private Attempt unchecked(Attempt attempt) {
    int check = attempt.moves().size() - 1;
    boolean hasCheck = check > 0 && attempt.aimed() == check - 1;
    return hasCheck && attempt.key().isFirst() && attempt.nodes().size() == 1
        ? attempt.with(List.copyOf(attempt.moves().subList(0, check)))
        : attempt;
  }

  private boolean mayChain(Attempt attempt) {
    return isForRounds(attempt)
        && attempt.key().isFirst()
        && known.ledger.runs(attempt.key()) == 0
        && plan.catalog
            .of(attempt)
            .filter(it -> it.occasion() == KnownPoint.Occasion.CATCHING_UP)
            // After the restarts before it, the node would have too little left to fetch.
            .filter(it -> !plan.catalog.surestStake().equals(Optional.of(it)))
            .isPresent()
        && attempt.moves().get(attempt.aimed()).hasThreads();
  }

  /**
   * Returns attempts that share one outage. They strike in the order in which their points came,
   * each as soon as the node has started again, and only the last is followed by a check.
   */
  private List<Attempt> chain(Attempt first, List<Attempt> ready) {
    List<PointId> order = plan.catalog.all().stream().map(KnownPoint::key).toList();
    List<Move> way = first.moves().subList(0, first.aimed());
    List<Attempt> links =
        ready.stream()
            .filter(it -> mayChain(it) && it.moves().subList(0, it.aimed()).equals(way))
            .limit(MAX_ROUND)
            .sorted(Comparator.comparingInt(it -> order.indexOf(it.point().orElseThrow())))
            .toList();
    List<Attempt> chain = new ArrayList<>();
    for (Attempt link : links) {
      int end = chain.size() == links.size() - 1 ? link.moves().size() : link.aimed() + 1;
      chain.add(
          link.with(List.copyOf(link.moves().subList(chain.isEmpty() ? 0 : way.size(), end))));
    }
    chain.add(checking(chain.removeLast(), known.targets()));
    return chain;
  }

  private Attempt retried(Attempt attempt) {
    return known.ledger.is(attempt.key(), State.MISSED)
        ? attempt.changing(move -> move.aiming(Move.Aim::relaxed))
        : attempt;
  }

  private Work work(Share share, List<Attempt> round) {
    Attempt first = round.getFirst();
    List<Move> moves = Attempt.moves(round);
    boolean needsDisk = moves.stream().anyMatch(Move::needsDisk);
    Optional<Boolean> isSupervised =
        first.isStorm()
            ? Optional.of(needsDisk)
            : Optional.of(true)
                .filter(_ -> needsDisk || (!first.isCell() && plan.prefersSupervisors()));
    int runs = known.ledger.runs(first.key());
    Task.Script script =
        new Task.Script(
            moves,
            first.isCell() ? 0 : known.lingerMillis(first.isLong()),
            known.comebackMillis() * (runs + 1),
            plan.fragile(round),
            // The longer limit is needed to convict a system, but not to suspect it.
            runs == 0 && known.options.limitMillis(moves) > known.options.backWithinMillis()
                ? known.options.backWithinMillis()
                : 0,
            known.baseline.seeksPoints() && !first.isStorm(),
            false);
    return new Work(
        new Task.Try(round, script),
        first.leavesNodeBehind() ? Share.LEARNING : share,
        millis(moves) + 2 * known.pace().usualMillis(),
        // On an older cluster, a node would fetch more than it does in the trials that follow.
        needsNewCluster(first) || (isForRounds(first) && first.leavesNodeBehind())
            ? Lanes.Age.NEW
            : isForRounds(first) ? Lanes.Age.UNHARMED : Lanes.Age.ANY,
        isSupervised,
        runs > 1 && known.ledger.is(first.key(), State.STARVED));
  }
}
