package io.mq.ctl.search.order;

import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.plan.Plan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the jobs that begin next. It only reorders and packs what the plan and the findings need.
 */
public final class Order {
  /** Fewer attempts are not worth the runs that show whether the tests can run side by side. */
  private static final int WORTH_A_PAIR = 4;

  private final Knowledge known;
  private final Plan plan;
  private final Lanes lanes;
  private final Shares shares;
  private final Rounds rounds;
  private final Confirmations confirmations;

  /** The watches that begin next. Each already holds a lane, which bounds this list. */
  private final List<Job> watches = new ArrayList<>();

  private boolean hasBegun;

  public Order(Knowledge known, Plan plan, Lanes lanes, Map<String, Long> spentMillis) {
    this.known = known;
    this.plan = plan;
    this.lanes = lanes;
    shares = new Shares(spentMillis, lanes, known.layout);
    rounds = new Rounds(known, plan, lanes);
    confirmations = new Confirmations(known, lanes);
  }

  public Map<String, Long> spentMillis() {
    return shares.saved();
  }

  public void planChanged() {
    rounds.rank();
  }

  /**
   * Returns the jobs to begin now.
   *
   * @param leftMillis of this call. When none are left, only urgent findings are still confirmed.
   *     However short the time is, each call gets further than the one before
   */
  public List<Job> next(long leftMillis) {
    List<Job> jobs = new ArrayList<>(watches);
    watches.clear();
    while (known.baseline.obstacle().isEmpty()) {
      List<Shares.Offer> chosen =
          lanes.busy() == 0 || (lanes.hasRoom() && known.safety.isAllowed())
              ? choose(hasBegun ? leftMillis : Math.max(1, leftMillis))
              : beyondLimit(leftMillis);
      if (chosen.isEmpty() || (lanes.busy() > 0 && chosen.getFirst().demand().get().isAlone())) {
        break;
      }
      chosen.forEach(offer -> jobs.add(begin(offer)));
    }
    lanes.dropIdleBesideConfirmations();
    return jobs;
  }

  /** Takes a finding of the job that has just ended. Its cluster may be kept for the next job. */
  public void suspected(Job job, Suspicion finding) {
    confirmations
        .watch(finding)
        .map(task -> new Lanes.Demand(task, Lanes.Age.ANY, Optional.empty(), false))
        .map(demand -> lanes.resume(job, new Lanes.Work(demand, Share.FINDINGS, 0)))
        .ifPresent(watches::add);
  }

  /** On a full machine, the first verdict would otherwise wait for a minute of other trials. */
  private List<Shares.Offer> beyondLimit(long leftMillis) {
    boolean mayAdd = lanes.hasSpare() && known.safety.isAllowed() && !known.baseline.isUrgent();
    return mayAdd ? confirmations.urgent(leftMillis > 0).stream().toList() : List.of();
  }

  /** Returns one job, or several that must begin together, or none. */
  private List<Shares.Offer> choose(long leftMillis) {
    Optional<Shares.Offer> baseline =
        known
            .baseline
            .next()
            .filter(_ -> lanes.tasks().noneMatch(Task.Baseline.class::isInstance))
            .map(this::baseline);
    if (known.baseline.isUrgent()) {
      return baseline.stream().toList();
    }
    // A finding that looks like a new bug is confirmed before anything else is tried.
    Optional<Shares.Offer> urgent = confirmations.urgent(leftMillis > 0);
    if (urgent.isPresent() || leftMillis <= 0) {
      return urgent.stream().toList();
    }
    if (lanes.busy() > 0 && confirmations.isRecoveryInDoubt()) {
      return List.of();
    }
    if (lanes.most() > 1 && (known.safety.isInDoubt(known.findings) || isPairWorthIt(leftMillis))) {
      return pair();
    }
    List<Shares.Offer> offers = new ArrayList<>(rounds.offers(leftMillis));
    confirmations.offer(!offers.isEmpty()).ifPresent(offers::add);

    // A long run holds up the end of a call, and any job that must run alone. So it never fills a
    // gap in which other work is only waiting.
    baseline
        .filter(
            it ->
                offers.isEmpty()
                    ? lanes.busy() == 0
                    : it.millis() <= leftMillis && !rounds.hasUrgentTrials())
        .ifPresent(offers::add);
    return shares.choose(offers).stream().toList();
  }

  private Shares.Offer baseline(Task.Script script) {
    Lanes.Demand demand =
        new Lanes.Demand(
            new Task.Baseline(script),
            Lanes.Age.UNHARMED,
            Optional.of(known.baseline.prefersSupervisors()),
            known.baseline.isUrgent());
    // The second run finds most of the points of a server, and can still use the cluster of the
    // first.
    return new Shares.Offer(
        known.baseline.isSecondNext() ? Share.LEARNING : Share.CALM,
        known.baseline.isSecondNext() ? 0 : script.lingerMillis(),
        () -> demand);
  }

  /** Also on a busy machine, since the long outages can then wait beside the other trials. */
  private boolean isPairWorthIt(long leftMillis) {
    return known.safety.answer() == ParallelSafety.Answer.UNKNOWN
        && lanes.hasSpare()
        && leftMillis > known.pace().usualMillis()
        && plan.attempts().filter(known::isOpen).limit(WORTH_A_PAIR).count() == WORTH_A_PAIR;
  }

  /** Starts the clusters that are missing for a pair of runs, and then both runs. */
  private List<Shares.Offer> pair() {
    int missing = Math.max(0, 2 - lanes.up());
    Lanes.Demand demand =
        missing > 0
            ? new Lanes.Demand(new Task.Start(), Lanes.Age.NEW, Optional.empty(), true)
            : new Lanes.Demand(
                known.safety.pair(known.pace()), Lanes.Age.ANY, Optional.empty(), true);
    return Collections.nCopies(
        missing > 0 ? missing : 2, new Shares.Offer(Share.CALM, 0, () -> demand));
  }

  private Job begin(Shares.Offer offer) {
    Lanes.Demand demand = offer.demand().get();
    // Only now that a round is packed is its length known.
    long millis = demand.task() instanceof Task.Try task ? rounds.millis(task.script().moves()) : 0;
    // After each change, the runs without faults come again, so they alone get no further.
    hasBegun |=
        !known.hasChanged ? demand.task().run().isPresent() : !demand.task().attempts().isEmpty();
    return lanes.begin(
        new Lanes.Work(demand, offer.share(), Math.max(offer.millis(), millis)),
        plan.prefersSupervisors());
  }

  /** Ends a job. Its cluster is given up unless it is kept for another. */
  public void end(Job job, List<Attempt> begun, long millis, boolean isKept) {
    Lanes.Work work = lanes.end(job, begun, millis, isKept);
    // A job that runs alone takes the time of all lanes.
    boolean takesAll = work.demand().isAlone() && known.safety.isAllowed();
    shares.charge(work.share(), millis * (takesAll ? lanes.limit() : 1));
  }
}
