package io.mq.ctl.chaos.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.verdict.Symptom;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What one run has shown, as the rules of its verdict have put it.
 *
 * @param symptom present if the run was a violation
 * @param text a few words for the table
 * @param reason one sentence
 * @param run where its evidence is
 * @param failures runs of the tests, or requests, that failed until the system was back
 * @param backMillis from the end of the last fault until the system was back
 */
public record Outcome(
    Kind kind,
    Optional<Symptom> symptom,
    String text,
    String reason,
    Run run,
    long failures,
    long backMillis) {

  public static final Outcome UNTRIED =
      without(Kind.UNTRIED, "not tried", "It has not been tried.");

  /** The text for an answer in HTTP from a service that speaks TLS or another protocol. */
  public static final String MISFIT = "does not apply";

  public enum Kind {
    UNTRIED,
    BACK,
    /** The fault had nothing to act on: no traffic, or no data. */
    IDLE,
    /** The run proves nothing. */
    DOUBT,
    FAILED
  }

  /**
   * The evidence of a run.
   *
   * @param folder within that of the search; empty if there was no run
   * @param command repeats the run
   * @param details the last lines of the logs and of the tests
   * @param victims the ids of the nodes that its faults have hit
   * @param leads for the last of those faults
   */
  public record Run(
      String folder,
      String command,
      List<String> details,
      List<String> victims,
      List<Lead> leads) {}

  /** A point that a node had just reached when an outage at no point struck it. */
  public record Lead(Outage outage, String node, String point) {}

  /** Returns the outcome of a cell that has no run. */
  public static Outcome without(Kind kind, String text, String reason) {
    return new Outcome(
        kind,
        Optional.empty(),
        text,
        reason,
        new Run("", "", List.of(), List.of(), List.of()),
        0,
        0);
  }

  /** Returns true if it has a symptom of such a kind. */
  public boolean shows(Predicate<Symptom.Kind> test) {
    return symptom.map(Symptom::kind).filter(test).isPresent();
  }

  /** Returns the same run for a service of which the tests say nothing by passing. */
  public Outcome unseen(String service) {
    String why = service + " runs, but no test reaches it, so it may no longer work.";
    return new Outcome(Kind.IDLE, symptom, "no test", why, run, failures, backMillis);
  }

  /** Returns the same run as one that proves nothing. */
  public Outcome doubted(String why) {
    return new Outcome(Kind.DOUBT, Optional.empty(), "unclear", why, run, failures, backMillis);
  }
}
