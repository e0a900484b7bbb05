package io.mq.ctl.search.loop;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Remark;
import io.mq.ctl.search.model.Service;
import java.util.Optional;

/**
 * One service with one outage, and what is known about it.
 *
 * @param finding present if that is where its outcome comes from
 * @param twin the equal replica on which it was tried in the place of this one, if any
 * @param spentMillis the time of its trials
 * @param isAccepted whether the team has accepted its finding or its doubt
 */
public record Cell(
    Service service,
    Outage outage,
    Outcome outcome,
    Optional<Suspicion> finding,
    Optional<Service> twin,
    long spentMillis,
    boolean isAccepted) {

  public Cell accepted() {
    return new Cell(service, outage, outcome, finding, twin, spentMillis, true);
  }

  /** Returns the same cell, whose only trial was stopped before its end. */
  public Cell stopped() {
    return new Cell(service, outage, Outcome.STOPPED, finding, twin, spentMillis, isAccepted);
  }

  /** Returns its name as {@code --only} takes it. */
  public String name() {
    return service.cell(outage).name();
  }

  public boolean is(Outcome.Kind kind) {
    return outcome.kind() == kind;
  }

  public boolean hasMetFault() {
    return is(Outcome.Kind.BACK) || is(Outcome.Kind.BLOCKED) || finding.isPresent() || isOdd();
  }

  public boolean isViolation() {
    return !isAccepted && finding.filter(Suspicion::isProven).isPresent();
  }

  /** Of the trials that fill a cell, the one with the highest weight is shown. */
  public int weight() {
    if (isAccepted) {
      return 2;
    }
    if (finding.isPresent()) {
      return isViolation() ? 6 : 5;
    }
    return switch (outcome.kind()) {
      case BLOCKED, DOUBT, FAILED -> 4;
      case UNTRIED -> 3;

      case BACK -> 1;
      case IDLE -> 0;
    };
  }

  /** Returns true if the system came back, but a test has failed although it met no error. */
  public boolean isOdd() {
    return outcome.is(Remark.Why.QUESTION);
  }
}
