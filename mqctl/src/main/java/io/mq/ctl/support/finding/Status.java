package io.mq.ctl.support.finding;

/** The verdict on a test, or on one finding. */
public enum Status {
  /** No violation, although faults had an effect. */
  OK,
  VIOLATION,
  /** No violation, but too little evidence for OK. */
  UNDECIDED
}
