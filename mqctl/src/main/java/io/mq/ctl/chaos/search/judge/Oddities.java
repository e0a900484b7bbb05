package io.mq.ctl.chaos.search.judge;

import io.mq.ctl.chaos.evidence.Course.TestFailure;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.search.model.Attempt;
import io.mq.ctl.chaos.search.model.Outcome;
import io.mq.ctl.chaos.search.model.Result;
import io.mq.ctl.os.point.StableText;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The failures of the tests that convict no one, but are unlike those of a plain outage. Each may
 * be a bug, so the search quotes it and is not OK. Bounded.
 */
public final class Oddities {

  private static final int MAX_USUAL = 1_000;
  private static final int MAX_ODD = 100;

  /**
   * One such failure.
   *
   * @param cause the same for all that differ only in numbers and ids
   * @param outcome of the first trial that showed it
   */
  public record Oddity(String cause, Outcome outcome) {}

  /**
   * The saved form.
   *
   * @param usual the causes of the failures in plain outages, and without any fault
   */
  public record Saved(List<String> usual, List<Oddity> odd) {}

  private final Set<String> usual;
  private final Map<String, Oddity> odd = new LinkedHashMap<>();

  Oddities(Saved saved) {
    usual = new LinkedHashSet<>(saved.usual());
    saved.odd().forEach(each -> odd.put(each.cause(), each));
  }

  public Saved saved() {
    return new Saved(List.copyOf(usual), List.copyOf(odd.values()));
  }

  List<Outcome> all() {
    return odd.values().stream().map(Oddity::outcome).toList();
  }

  /** Returns those whose words no violation quotes. */
  public List<Outcome> beside(List<Finding> findings) {
    List<String> quoted =
        findings.stream()
            .filter(Finding::isProven)
            .map(it -> StableText.of(it.outcome().reason()))
            .toList();
    return odd.values().stream()
        .filter(it -> quoted.stream().noneMatch(reason -> reason.contains(it.cause())))
        .map(Oddity::outcome)
        .toList();
  }

  /**
   * Returns true for a failure that a plain outage does not explain, although it came in one. An
   * outage fails each run in the same way, or leaves a request without a good answer.
   */
  static boolean isLoneWrongAnswer(TestFailure failure) {
    return failure.wasAnswered() && failure.runs() == 1;
  }

  /**
   * Resets lose replies, so one of them may meet the very bug that a trial at a point looks for. If
   * only one run has failed, its words must not excuse that trial.
   */
  private static boolean mayBeLuck(Attempt cell, TestFailure failure) {
    return cell.outage().has(Open.RESET) && failure.runs() == 1;
  }

  /** Takes a trial after which the system came back. */
  void survived(Attempt attempt, Result result) {
    for (TestFailure failure : result.tests().failures()) {
      String cause = StableText.of(failure.quote());
      if (attempt.isCell() && !isLoneWrongAnswer(failure)) {
        if (!mayBeLuck(attempt, failure)) {
          addUsual(failure);
        }
      } else if (!usual.contains(cause) && odd.size() < MAX_ODD) {
        Outcome doubt =
            result
                .outcome()
                .doubted(reason(attempt, failure))
                .signed(List.of(Outcome.line("doubt", failure.name(), failure.quote())));
        odd.merge(
            cause,
            new Oddity(cause, doubt),
            (first, _) -> new Oddity(cause, first.outcome().alsoSigned(doubt)));
      }
    }
  }

  void addUsual(TestFailure failure) {
    String cause = StableText.of(failure.quote());
    if (usual.size() < MAX_USUAL) {
      usual.add(cause);
      odd.remove(cause);
    }
  }

  private static String reason(Attempt attempt, TestFailure failure) {
    return "In the trial %s, %s failed %s: \"%s\". If a fault may cause that, name it with --tolerate."
        .formatted(
            attempt.place(),
            failure.name().isEmpty() ? "the test" : failure.name(),
            failure.wasAnswered()
                ? "although each request got a good answer"
                : "as in no plain outage",
            failure.quote().replace('"', '\''));
  }
}
