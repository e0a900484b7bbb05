package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.faults.FaultDetails;
import java.util.List;

/**
 * A fault has begun. The {@link FaultOutcome} with the same number records its end.
 *
 * @param time when it began, as in the history
 * @param op its number, as in the history
 * @param name of its kind, as the schedule has it
 * @param point the name of the point before which it struck, or empty
 */
public record FaultInjected(
    long time, long op, String name, List<String> victims, FaultDetails details, String point)
    implements Observation {}
