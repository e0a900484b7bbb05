package io.mq.ctl.search.loop;

import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.ParallelSafety;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.loop.Entry.NotStarted.Remedy;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.search.order.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * A search as a state machine. Its caller asks for {@link #next} jobs, carries them out, and
 * reports the end of each, in any order. It turns each end into {@link Entry entries}, which alone
 * change what it knows. Not thread-safe.
 *
 * <p>Invariant: while no job runs and there is time, {@link #next} returns a job unless {@link
 * Progress#isFinished}. So a search that has run out of jobs has nothing left.
 */
public final class Loop {

  /** With the default limits, one confirmation of the longest outage fits into this time. */
  private static final long OVERTIME_MILLIS = 300_000;

  private static final int TEST_RUNS_IN_OVERTIME = 5;

  final State state;
  private final Knowledge known;
  private final Order order;
  private final Lanes lanes;

  /** The entries since the last {@link #drain}. Each job makes at most two. */
  private final List<Entry> news = new ArrayList<>();

  private boolean hasSupervised;
  private boolean hasAdvanced;

  /** Begins or continues a search. */
  public Loop(Layout layout, Options options, Lanes.Capacity capacity, Conclusions earlier) {
    state = new State(layout, options, earlier);
    known = state.known;
    lanes = new Lanes(mustRunAlone() ? new Lanes.Capacity(1, true) : capacity);
    order = new Order(known, state.plan, lanes, state.spentMillis);
    hasSupervised = known.baseline.pace().isPresent() && known.baseline.prefersSupervisors();
  }

  /** Says which failures the team has accepted. The caller does so before the first job. */
  public void accept(BiPredicate<Place, Outcome> test) {
    state.accept(test);
  }

  private boolean mustRunAlone() {
    return known.safety.answer() == ParallelSafety.Answer.NO;
  }

  /** Returns the entries that it has made since the last time. The caller saves them. */
  public List<Entry> drain() {
    List<Entry> entries = List.copyOf(news);
    news.clear();
    return entries;
  }

  private void record(Entry.Event event) {
    state.apply(event);
    news.add(event);
  }

  private void end(Job job, List<Attempt> begun, long millis, boolean isKept) {
    Order.Cost cost = order.end(job, begun, millis, isKept);
    record(new Entry.Spent(cost.share(), cost.millis()));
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
    return state.progress();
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
    end(job, List.of(), millis, true);
  }

  /** Takes a run whose client has met the data of an earlier run. Its job is simply open again. */
  public void spoilt(Job job, long millis) {
    end(job, List.of(), millis, false);
    lanes.stopSharing();
  }

  /**
   * Takes a job whose cluster did not start.
   *
   * @return false if the search cannot continue
   */
  public boolean notStarted(Job job, Observations.FailedStart start, long millis) {
    boolean wasAlone = lanes.wasAlone(job);
    end(job, List.of(), millis, false);
    boolean isRetry = known.baseline.retriesSupervisors();
    if (!isRetry && lanes.most() > 1 && (lanes.up() > 0 || job.task() instanceof Task.Start)) {
      // The clusters may want the same port, or more memory than there is.
      lanes.keepOne();
      record(new Entry.NotStarted(start, Remedy.ONE_CLUSTER));
      return true;
    }
    if (job.isSupervised() && (isRetry || !hasSupervised)) {
      record(new Entry.NotStarted(start, Remedy.NO_SUPERVISORS));
      return job.task() instanceof Task.Baseline || job.task() instanceof Task.Try;
    }
    record(new Entry.NotStarted(start, Remedy.NONE));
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
    boolean wasAlone = lanes.wasAlone(job);
    hasAdvanced |= !job.task().attempts().isEmpty() || job.task() instanceof Task.Control;
    List<Job.Step> past = lanes.past(job);
    Round round = new Round(job.task().attempts(), result);
    end(
        job,
        round.begun(),
        millis,
        result.isWell()
            && !(job.task() instanceof Task.Watch)
            && known.mayReuseAfter(Attempt.moves(round.attempts())));
    int number = state.nextRun();
    record(new Entry.Ran(number, job, past, wasAlone, lanes.isFixed(), result));
    known.findings.open().stream()
        .filter(it -> it.id() == number)
        .forEach(it -> order.suspected(job, it));
    if (mustRunAlone() && lanes.most() > 1) {
      lanes.keepOne();
    }
    return round.attempts().subList(0, round.reached());
  }

  /**
   * Takes a job that the end of the call has stopped. It proves nothing, and its work stays open.
   *
   * @param name of the job, for people
   * @param result what its run had shown by then
   */
  public void stopped(Job job, String name, Result result) {
    List<Attempt> struck =
        job.task() instanceof Task.Try task
            ? new Round(task.attempts(), result).begun()
            : List.of();
    record(new Entry.Stopped(name, struck, result));
  }
}
