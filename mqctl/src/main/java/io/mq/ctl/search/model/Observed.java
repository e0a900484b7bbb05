package io.mq.ctl.search.model;

import io.mq.ctl.chaos.judge.RaftCoverage;
import java.util.List;
import java.util.Optional;

/**
 * What a run has shown beside its verdict. No verdict depends on it.
 *
 * @param errors one for each kind; none if the run was a violation, whose story quotes them
 * @param silence present if a run was stopped while nothing had succeeded for a while
 * @param raft present if any rule of Raft could be checked
 */
public record Observed(
    List<NodeError> errors,
    List<Lag> lags,
    Optional<Silence> silence,
    Optional<RaftCoverage> raft,
    Optional<Forgotten> forgotten) {
  public static final Observed NOTHING =
      new Observed(List.of(), List.of(), Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * A node has come back from a restart without a term, a vote or entries that it had reported.
   *
   * @param sentence about the first such restart
   * @param folder of its run, within that of the search
   * @param runs how many have had such a restart
   */
  public record Forgotten(String sentence, String folder, int runs) {}

  /**
   * A replica that stayed behind the others for long, and then caught up.
   *
   * @param millis the part of that time in which no fault was active
   * @param applied what it had applied when it fell behind
   * @param folder of the run, within that of the search
   */
  public record Lag(String node, long millis, long applied, long othersApplied, String folder) {}

  /**
   * The time at the end of a run in which no request succeeded, or no run of the tests passed.
   *
   * @param faultlessMillis how much of it came after the last fault had ended
   */
  public record Silence(long millis, long faultlessMillis) {}
}
