package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.faults.FaultDetails;

/**
 * What a fault has done.
 *
 * @param time when it began, as in the history
 * @param point the name of the point before which it struck, or empty
 */
public record FaultInjected(long time, FaultDetails details, String point) implements Observation {}
