package io.mq.ctl.search.loop;

import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.support.finding.AcceptedEntry;
import java.util.List;
import java.util.Map;

/**
 * One thing that has happened in a search. A search is the list of these, and all that it knows
 * follows from that list by {@link Replay}.
 */
public sealed interface Entry {

  /** A call of the command begins. Its options and accepted findings hold until the next one. */
  record Call(Layout layout, Options options, List<AcceptedEntry> accepted) implements Entry {}

  /**
   * The search begins after a change of its inputs, or after another has ended with a finding.
   *
   * @param points those at which something has failed, with the way to each
   */
  record Inherited(Outdated outdated, List<KnownPoint> points) implements Entry {}

  /**
   * The search begins with what a release up to 0.12.0 has concluded, which saved no trials.
   *
   * @param state as that release wrote it. Only this and the layout are saved
   */
  record Converted(Map<String, Object> state, Layout layout, Conclusions conclusions)
      implements Entry {}

  /** The search takes over the whole list of one of its shards. */
  record OfShard(List<Entry> entries) implements Entry {}

  /** Something that happens during a call. */
  sealed interface Event extends Entry {}

  /**
   * A run has ended.
   *
   * @param number names the finding that it may begin. Later runs refer to that, so it must stay
   *     the same if a later release finds more or less in the runs before it
   * @param past what its cluster had seen before
   * @param wasAlone whether no other job ran meanwhile
   * @param hasFixedJobs whether the user has chosen the number of clusters
   */
  record Ran(
      int number,
      Job job,
      List<Job.Step> past,
      boolean wasAlone,
      boolean hasFixedJobs,
      Result result)
      implements Event {}

  /** A cluster did not start. */
  record NotStarted(Observations.FailedStart start, Remedy remedy) implements Event {

    /** What the search does without from then on. */
    public enum Remedy {
      NONE,
      ONE_CLUSTER,
      NO_SUPERVISORS
    }
  }

  /**
   * The end of a call has stopped a run. It proves nothing, and its work stays open.
   *
   * @param name of the job, for people
   * @param struck the attempts of the plan whose faults had begun
   * @param result what the run had shown by then
   */
  record Stopped(String name, List<Attempt> struck, Result result) implements Event {}

  /** A job has used some of the time of its share. */
  record Spent(Attempt.Share share, long millis) implements Event {}
}
