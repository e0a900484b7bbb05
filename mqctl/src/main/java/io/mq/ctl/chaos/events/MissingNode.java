package io.mq.ctl.chaos.events;

/**
 * A node that is not up.
 *
 * @param hasExited whether its process has ended
 * @param isUnreachable whether it runs elsewhere, and the way to it may be what is broken
 * @param isExcused whether it is missing through no fault of the system
 * @param lastOutput the line that most likely says why it exited, or empty
 */
public record MissingNode(
    long time,
    String node,
    boolean hasExited,
    boolean isUnreachable,
    boolean isExcused,
    String lastOutput)
    implements Observation {}
