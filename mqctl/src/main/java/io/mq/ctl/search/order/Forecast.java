package io.mq.ctl.search.order;

import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.plan.Plan;
import java.util.List;
import java.util.OptionalLong;

/**
 * Estimates how long the rest of a search takes: the work that is left, at the rate at which this
 * call has got through its work so far. That rate includes the starts of clusters, the trials side
 * by side and the load of the machine.
 */
public final class Forecast {

  /** The rest of a long outage is spent waiting beside other trials. */
  private static final long MAX_WORK_MILLIS = 10_000;

  private static final long RESTART_MILLIS = 1_000;

  private final Knowledge known;
  private final Plan plan;
  private OptionalLong firstLeftMillis = OptionalLong.empty();
  private long elapsedMillis;
  private long doneMillis;

  /**
   * The work of the trials that have ended since the last tick, and so in no time that is known.
   */
  private long untimedMillis;

  Forecast(Knowledge known, Plan plan) {
    this.known = known;
    this.plan = plan;
  }

  /** Takes the time that is left of the call, which is all that the loop knows of a clock. */
  void tick(long leftMillis, boolean isTrying) {
    if (firstLeftMillis.isEmpty() && isTrying) {
      firstLeftMillis = OptionalLong.of(leftMillis);
    }
    elapsedMillis = firstLeftMillis.orElse(leftMillis) - leftMillis;
    doneMillis += untimedMillis;
    untimedMillis = 0;
  }

  void tried(List<Attempt> attempts) {
    untimedMillis += attempts.stream().mapToLong(this::workMillis).sum();
  }

  /** Returns the time for the trials that are left; empty until some have shown the rate. */
  public OptionalLong leftMillis() {
    List<Attempt> open = plan.attempts().filter(known::isOpen).toList();
    if (doneMillis == 0 || elapsedMillis == 0 || open.isEmpty()) {
      return OptionalLong.empty();
    }
    long millis = open.stream().mapToLong(this::workMillis).sum() * elapsedMillis / doneMillis;
    // The last long outage has nothing left to wait beside.
    return open.stream()
        .flatMap(it -> it.moves().stream())
        .mapToLong(move -> millis + move.forMillis())
        .max();
  }

  private long workMillis(Attempt attempt) {
    long usualMillis = known.pace().usualMillis();
    long millis = 2 * usualMillis;
    for (Move move : attempt.moves()) {
      long each =
          (attempt.isStorm() ? move.forMillis() : Math.min(move.forMillis(), MAX_WORK_MILLIS))
              + (move.outage().stopsNodes() ? RESTART_MILLIS : 0)
              + usualMillis;
      millis += RESTART_MILLIS + move.times() * each;
    }
    return millis;
  }
}
