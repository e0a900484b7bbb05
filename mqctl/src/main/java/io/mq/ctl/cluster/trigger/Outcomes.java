package io.mq.ctl.cluster.trigger;

/**
 * How many operations of a chaos run have ended in each way. For the user's tests, an operation is
 * one run of a command.
 */
public record Outcomes(long acknowledged, long failed, long unknown) {

  public static final Outcomes NONE = new Outcomes(0, 0, 0);
}
