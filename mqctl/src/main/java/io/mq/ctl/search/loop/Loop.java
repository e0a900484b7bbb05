package io.mq.ctl.search.loop;

import io.mq.ctl.search.judge.Judge;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.judge.Site;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.search.order.Order;
import io.mq.ctl.search.plan.Plan;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * A search as a state machine. Its caller asks for {@link #next} jobs, carries them out, and
 * reports the end of each, in any order. Not thread-safe.
 *
 * <p>Invariant: while no job runs and there is time, {@link #next} returns a job unless {@link
 * Progress#isFinished}. So a search that has run out of jobs has nothing left.
 */
public final class Loop {

  /** With the default limits, one confirmation of the longest outage fits into this time. */
  private static final long OVERTIME_MILLIS = 300_000;

  private static final int TEST_RUNS_IN_OVERTIME = 5;

  private final Knowledge known;
  private final Plan plan;
  private final Judge judge;
  private final Order order;
  private final Lanes lanes;
  private Observations observations;
  private boolean hasSupervised;
  private boolean hasAdvanced;

  /** Begins or continues a search. */
  public Loop(Layout layout, Options options, Lanes.Capacity capacity, Saved saved) {
    known = new Knowledge(layout, options, saved);
    plan = new Plan(known, saved.catalog());
    judge = new Judge(known, plan);
    lanes = new Lanes(mustRunAlone() ? new Lanes.Capacity(1, true) : capacity);
    order = new Order(known, plan, lanes, saved.spentMillis());
    observations = saved.observations().forNextCall();
    hasSupervised = known.baseline.pace().isPresent() && known.baseline.prefersSupervisors();
  }

  /** Says which failures the team has accepted. The caller does so before the first job. */
  public void accept(BiPredicate<Site, Outcome> test) {
    known.findings.accept(test);
    plan.changed();
  }

  private boolean mustRunAlone() {
    return known.safety.answer() == ParallelSafety.Answer.NO;
  }

  public Saved saved() {
    return new Saved(
        known.baseline.saved(),
        known.safety.answer(),
        plan.catalog.saved(),
        known.ledger.all(),
        known.trust.saved(),
        known.oddities.saved(),
        known.findings.all(),
        known.slowestMillis(),
        order.spentMillis(),
        Optional.of(known.outdated).filter(_ -> known.hasChanged),
        known.journal.all(),
        observations);
  }

  /** See {@link Order#next}. */
  public List<Job> next(long leftMillis) {
    return order.next(leftMillis);
  }

  /**
   * Returns true if the caller must abandon the running jobs, because the time ended too long ago.
   * That never happens before a call has finished one trial, or a search with long trials could not
   * advance.
   *
   * @param leftMillis negative once the time has ended
   */
  public boolean isOverdue(long leftMillis) {
    Options options = known.options;
    long trialMillis =
        Math.max(options.longMillis(), options.outageMillis()) + options.patientMillis();
    return hasAdvanced
        && -leftMillis
            >= Math.max(OVERTIME_MILLIS, trialMillis)
                + TEST_RUNS_IN_OVERTIME * known.pace().usualMillis();
  }

  /** Returns a view of what is known now. */
  public Progress progress() {
    return new Progress(known, plan, observations);
  }

  /** Returns true while a lane has a cluster. The caller removes those of the others. */
  public boolean isUp(int lane) {
    return lanes.isUp(lane);
  }

  /**
   * Takes a look at the machine. The caller does so every few seconds.
   *
   * @return true if one more cluster may work now
   */
  public boolean sense(Lanes.Machine machine) {
    int limit = lanes.limit();
    lanes.sense(machine);
    return lanes.limit() > limit;
  }

  /** Takes the end of a job that only had to start its cluster. */
  public void started(Job job, long millis) {
    hasSupervised |= job.isSupervised();
    order.end(job, List.of(), millis, true);
  }

  /** Takes a run whose client has met the data of an earlier run. Its job is simply open again. */
  public void spoilt(Job job, long millis) {
    order.end(job, List.of(), millis, false);
    lanes.stopSharing();
  }

  /**
   * Takes a job whose cluster did not start.
   *
   * @return false if the search cannot continue
   */
  public boolean notStarted(Job job, Observations.FailedStart start, long millis) {
    observations = observations.plus(start);
    boolean wasAlone = lanes.wasAlone(job);
    order.end(job, List.of(), millis, false);
    boolean isRetry = known.baseline.retriesSupervisors();
    if (!isRetry && lanes.most() > 1 && (lanes.up() > 0 || job.task() instanceof Task.Start)) {
      // The clusters may want the same port, or more memory than there is.
      lanes.keepOne();
      judge.secondClusterFailed();
      return true;
    }
    if (job.isSupervised() && (isRetry || !hasSupervised)) {
      judge.supervisorsFailed(start.problem());
      plan.changed();
      return job.task() instanceof Task.Baseline || job.task() instanceof Task.Try;
    }
    return job.task() instanceof Task.Start || !wasAlone;
  }

  /**
   * Takes the result of a run.
   *
   * @param millis the time of the whole job
   * @return the attempts that it has tried
   */
  public List<Attempt> observe(Job job, Result result, long millis) {
    hasSupervised |= job.isSupervised();
    observations = observations.plus(result.observed());
    boolean wasAlone = lanes.wasAlone(job);
    hasAdvanced |= !job.task().attempts().isEmpty() || job.task() instanceof Task.Control;
    List<Job.Step> past = lanes.past(job);
    Round round = new Round(job.task().attempts(), result);
    order.end(
        job,
        round.begun(),
        millis,
        result.isWell()
            && !(job.task() instanceof Task.Watch)
            && known.mayReuseAfter(Attempt.moves(round.attempts())));
    if (job.task() instanceof Task.Baseline && result.outcome().kind() == Outcome.Kind.BACK) {
      plan.catalog.addBaseline(result, judge::forgetMisses);
      if (result.tests().shareReports() && !lanes.isFixed()) {
        judge.testsShareFiles();
      }
    }
    if (job.task() instanceof Task.Try task
        && !task.attempts().getFirst().isCell()
        && !task.attempts().getFirst().isStorm()) {
      plan.catalog.add(round);
    }
    List<Integer> earlier = known.findings.all().stream().map(Suspicion::id).toList();
    judge.take(job, round, past, wasAlone);
    known.findings.open().stream()
        .filter(it -> !earlier.contains(it.id()))
        .forEach(it -> order.suspected(job, it));
    if (mustRunAlone() && lanes.most() > 1) {
      lanes.keepOne();
    }
    plan.changed();
    return round.attempts().subList(0, round.reached());
  }

  /**
   * Takes a job that the end of the call has stopped. It proves nothing, and its work stays open.
   *
   * @param name of the job, for people
   * @param result what its run had shown by then
   */
  public void stopped(Job job, String name, Result result) {
    Outcome outcome = result.outcome();
    Observations.Stopped run =
        new Observations.Stopped(
            name,
            job.task() instanceof Task.Try task
                ? new Round(task.attempts(), result).begun()
                : List.of(),
            outcome.run().folder(),
            outcome.symptom().map(_ -> outcome.reason()),
            result.observed().silence());
    observations = observations.plus(result.observed());
    if (!result.faults().begun().isEmpty() || run.hasSeenSomething()) {
      observations = observations.plus(run);
    }
  }
}
