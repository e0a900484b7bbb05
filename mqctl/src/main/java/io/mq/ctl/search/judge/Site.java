package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.model.Attempt;

/**
 * Where something has gone wrong, in the terms that stay the same in each search.
 *
 * @param attempt the key of the attempt
 * @param point the key of its point, or empty
 */
public record Site(String attempt, String point, Outage outage) {

  public static Site of(Attempt attempt) {
    return new Site(attempt.key(), attempt.point(), attempt.outage());
  }

  public static Site of(Ledger.Tally tally) {
    return new Site(tally.attempt(), tally.point(), tally.outage());
  }
}
