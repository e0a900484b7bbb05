package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.judge.Cause.Label;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Topology;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Says which failures in a trial may be wrong answers. Only repeats on new clusters convict. */
record WrongAnswers(Knowledge known, List<Attempt> attempts, Result result) {

  /** Returns the failures that are worth an experiment even if their cases were not trusted. */
  List<SeenFailure> suspects() {
    Topology topology = known.baseline.topology();
    // The work of a service that no request waits for may only be late.
    boolean hasNoWorker = topology.isKnown() && topology.background().isEmpty();
    boolean breaksOneRequest =
        attempts.stream()
            .allMatch(it -> it.aimed() >= 0 && !it.isCounted() && it.outage().has(Open.RESET));
    return failures()
        .filter(it ->
            !mayReportOutage(it)
                && !known.trust.hasFlaky(it.names())
                && !Trust.hasDiskError(Attempt.moves(attempts))
                && !isOfWorker(it))
        .filter(it ->
            (it.sign() == Sign.ANSWERED && (hasNoWorker || breaksOneRequest))
                || (breaksOneRequest
                    && it.absence() == Absence.AWAITED
                    && it.sign() != Sign.UNCLEAR
                    && isBelieved(it)))
        .toList();
  }

  /**
   * Returns true for a failure that met no error, and so stays a question unless it is convicted.
   */
  boolean isQuestion(SeenFailure failure) {
    return failure.sign().isAnswered() && !isOfWorker(failure);
  }

  /** Returns true if trusted cases have failed, but all in ways that a sound system can cause. */
  boolean areAllUnproven() {
    return result.outcome().shows(Symptom.Kind.TEST_FAILS::equals)
        && known.layout.load() == Layout.Load.TESTS
        && failures().findAny().isPresent()
        && suspects().isEmpty()
        && (!attempts.getLast().expectsTestsToPass() || failures().noneMatch(this::isBelieved));
  }

  /**
   * Returns true if this trial has failed in the very words of a finding, on answers during the
   * outage. Such answers start no finding, but the first trial has already shown that these words
   * also come otherwise.
   */
  boolean repeatWordsOf(Outcome finding) {
    List<String> lines =
        failures()
            .filter(it ->
                it.absence() == Absence.THROUGHOUT
                    && it.sign().isAnswered()
                    && !it.quote().isEmpty())
            .flatMap(it -> Oddities.lines(Label.TEST_FAILS, it).stream())
            .toList();
    // A finding has either such lines, or the signature of a trial that has failed.
    return !lines.isEmpty()
        && Stream.concat(lines.stream(), result.outcome().signature().stream())
            .anyMatch(line -> Label.TEST_FAILS.isOf(line) && finding.signature().contains(line));
  }

  private static boolean mayReportOutage(SeenFailure failure) {
    return failure.absence() == Absence.THROUGHOUT || failure.absence() == Absence.LATE_WORK;
  }

  private Stream<SeenFailure> failures() {
    return result.tests().failures().stream().filter(it -> !it.sign().isExcuse());
  }

  private boolean isOfWorker(SeenFailure failure) {
    return failure.absence() != Absence.NONE
        && known.baseline.topology().background().containsAll(attempts.getLast().nodes());
  }

  private boolean isBelieved(SeenFailure failure) {
    long outageMillis = known.pace().forMillis();
    // A case that has ridden out the plain outage may be too quick for a longer one.
    boolean isLonger =
        Attempt.moves(attempts).stream().anyMatch(it -> it.forMillis() > outageMillis);
    // Nor has it ridden that out if it only seemed to fail for the error of another case.
    boolean isImpatient =
        Set.of(Sign.WAITED, Sign.GAVE_UP).contains(failure.sign())
            && failure.absence() != Absence.AWAITED
            && known.oddities.cameWithError(failure);
    return !mayReportOutage(failure)
        && !isImpatient
        && switch (failure.sign()) {

          // An error that one service passes on looks like any other answer.
          case UNREAD, DISTURBED ->
              known.targets().stream().noneMatch(known.baseline.topology()::isCalled);
          // It must have been patient enough for a whole outage, and for the slowest comeback.
          case GAVE_UP ->
              result.tests().longestMillis()
                  > known.pace().usualMillis()
                      + known.slowestMillis()
                      + Math.max(outageMillis, attempts.getLast().moves().getFirst().forMillis());
          default -> !isLonger || failure.absence() == Absence.NONE;
        };
  }
}
