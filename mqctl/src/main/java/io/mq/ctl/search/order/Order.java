package io.mq.ctl.search.order;

import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.order.Lanes.Age;
import io.mq.ctl.search.order.Lanes.Work;
import io.mq.ctl.search.plan.Plan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the jobs that begin next. It only reorders and packs what the plan and the findings need.
 */
public final class Order {
  /** Fewer attempts are not worth the runs that show whether the tests can run side by side. */
  private static final int WORTH_A_PAIR = 4;

  private static final long EARLY_MILLIS = 300_000;
  private static final int EARLY_FACTOR = 4;

  private final Knowledge known;
  private final Plan plan;
  private final Lanes lanes;
  private final Rounds rounds;
  private final Confirmations confirmations;

  /** By the names of the shares. The caller adds each {@link Cost} to it. */
  private final Map<String, Long> spentMillis;

  /** The watches that begin next. Each already holds a lane, which bounds this list. */
  private final List<Job> watches = new ArrayList<>();

  private boolean hasBegun;

  public Order(Knowledge known, Plan plan, Lanes lanes, Map<String, Long> spentMillis) {
    this.known = known;
    this.plan = plan;
    this.lanes = lanes;
    this.spentMillis = spentMillis;
    rounds = new Rounds(known, plan, lanes, new Ranking(known, plan));
    confirmations = new Confirmations(known, lanes);
  }

  /** The time that a job has taken from its share. */
  public record Cost(Share share, long millis) {}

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
      List<Work> chosen =
          lanes.busy() == 0 || (lanes.hasRoom() && known.safety.isAllowed())
              ? choose(hasBegun ? leftMillis : Math.max(1, leftMillis))
              : beyondLimit(leftMillis);
      if (chosen.isEmpty() || (lanes.busy() > 0 && chosen.getFirst().isAlone())) {
        break;
      }
      chosen.forEach(work -> jobs.add(begin(work)));
    }
    lanes.dropIdleBesideConfirmations();
    return jobs;
  }

  /** Takes a finding of the job that has just ended. Its cluster may be kept for the next job. */
  public void suspected(Job job, Suspicion finding) {
    confirmations
        .watch(finding)
        .map(task -> new Work(task, Share.FINDINGS, 0, Age.ANY, Optional.empty(), false))
        .map(work -> lanes.resume(job, work))
        .ifPresent(watches::add);
  }

  /** On a full machine, the first verdict would otherwise wait for a minute of other trials. */
  private List<Work> beyondLimit(long leftMillis) {
    boolean mayAdd = lanes.hasSpare() && known.safety.isAllowed() && !known.baseline.isUrgent();
    return mayAdd ? confirmations.urgent(leftMillis > 0).stream().toList() : List.of();
  }

  /** Returns one job, or several that must begin together, or none. */
  private List<Work> choose(long leftMillis) {
    boolean isRunning = lanes.tasks().anyMatch(Task.Baseline.class::isInstance);
    Optional<Work> baseline =
        isRunning ? Optional.empty() : known.baseline.next().map(this::baseline);
    if (known.baseline.isUrgent()) {
      return baseline.stream().toList();
    }
    // A finding that looks like a new bug is confirmed before anything else is tried.
    Optional<Work> urgent = confirmations.urgent(leftMillis > 0);
    if (urgent.isPresent() || leftMillis <= 0) {
      return urgent.stream().toList();
    }
    if (lanes.busy() > 0 && confirmations.isRecoveryInDoubt()) {
      return List.of();
    }
    if (lanes.most() > 1 && (known.safety.isInDoubt(known.findings) || isPairWorthIt(leftMillis))) {
      return pair();
    }
    List<Work> offers = new ArrayList<>(rounds.offers(leftMillis));
    confirmations.offer(!offers.isEmpty()).ifPresent(offers::add);

    // A long run holds up the end of a call, and any job that must run alone. So it fills no gap in
    // which a finding is only waiting. But it is not left until all clusters are idle either.
    boolean mayRunBeside =
        !rounds.hasUrgentTrials() && (!offers.isEmpty() || known.findings.due().isEmpty());
    boolean isLast = offers.isEmpty() && lanes.busy() == 0;
    baseline
        .filter(it -> isLast || (mayRunBeside && it.millis() <= leftMillis))
        .ifPresent(offers::add);
    offers.sort(Comparator.comparingLong(this::due).thenComparing(Work::share));
    return offers.stream().limit(1).toList();
  }

  /**
   * Divides the time among the kinds of work: the one that is furthest behind its weight goes next.
   * The next trial of each counts too. Otherwise each kind that has had no time yet would go first,
   * however light it is, and jobs of minutes would keep the weighty kinds waiting.
   */
  private long due(Work work) {
    Share share = work.share();
    long millis = work.millis() / Math.max(1, work.task().attempts().size());
    millis += spentMillis.getOrDefault(share.name(), 0L);
    millis += lanes.running().filter(it -> it.share() == share).mapToLong(Work::millis).sum();
    // Rare bugs of consensus show in storms first. So those get most of the first five minutes,
    // also on a machine with so many clusters that their first two passes end sooner.
    long allMillis = spentMillis.values().stream().mapToLong(it -> it).sum();
    boolean isEarly = share == Share.LONG_STORMS && allMillis < EARLY_MILLIS * lanes.limit();
    return millis / share.weight(known.layout) / (isEarly ? EARLY_FACTOR : 1);
  }

  /** The second run finds most of a server's points, and can still use the cluster of the first. */
  private Work baseline(Task.Script script) {
    return new Work(
        new Task.Baseline(script),
        known.baseline.isSecondNext() ? Share.LEARNING : Share.CALM,
        known.baseline.isSecondNext() ? 0 : script.lingerMillis(),
        Age.UNHARMED,
        Optional.of(known.baseline.prefersSupervisors()),
        known.baseline.isUrgent());
  }

  /** Also on a busy machine, since the long outages can then wait beside the other trials. */
  private boolean isPairWorthIt(long leftMillis) {
    return known.safety.answer() == ParallelSafety.Answer.UNKNOWN
        && lanes.hasSpare()
        && leftMillis > known.pace().usualMillis()
        && plan.own().filter(known::isOpen).limit(WORTH_A_PAIR).count() == WORTH_A_PAIR;
  }

  /** Starts the clusters that are missing for a pair of runs, and then both runs. */
  private List<Work> pair() {
    int missing = Math.max(0, 2 - lanes.up());
    Task task = missing > 0 ? new Task.Start() : known.safety.pair(known.pace());
    return Collections.nCopies(
        missing > 0 ? missing : 2,
        new Work(task, Share.CALM, 0, missing > 0 ? Age.NEW : Age.ANY, Optional.empty(), true));
  }

  private Job begin(Work work) {
    // After each change, the runs without faults come again, so they alone get no further.
    hasBegun |=
        known.hasChanged ? !work.task().attempts().isEmpty() : !(work.task() instanceof Task.Start);
    return lanes.begin(work, plan.prefersSupervisors());
  }

  /** Ends a job. Its cluster is given up unless it is kept for another. */
  public Cost end(Job job, List<Attempt> begun, long millis, boolean isKept) {
    Work work = lanes.end(job, begun, millis, isKept);
    // A job that runs alone takes the time of all lanes.
    boolean takesAll = work.isAlone() && known.safety.isAllowed();
    return new Cost(work.share(), millis * (takesAll ? lanes.limit() : 1));
  }
}
