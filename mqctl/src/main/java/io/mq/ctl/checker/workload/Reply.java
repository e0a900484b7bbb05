package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;

/**
 * The outcome of an operation.
 *
 * @param outcome {@code FAIL} only if the operation had no effect and never will
 * @param value the result as a JSON value, or null
 * @param node that answered or was asked, or null
 * @param status the HTTP status, or 0
 * @param error why it failed or is unknown, or null
 * @param code the number of its error in the protocol of client programs, or 0
 */
public record Reply(
    Operation.Outcome outcome, Object value, String node, int status, String error, long code) {

  /** The code of a node that refuses a request, so that another node may be asked. */
  public static final long UNAVAILABLE = 11;

  public Reply(Operation.Outcome outcome, Object value, String node, int status, String error) {
    this(outcome, value, node, status, error, 0);
  }

  /** Returns the reply for an error of that protocol. */
  public static Reply error(Operation.Outcome outcome, String node, long code, String text) {
    return new Reply(outcome, null, node, 0, "error " + code + ": " + text, code);
  }

  /** Returns the reply of a node that has certainly not carried out a request. */
  public static Reply unavailable(String node, String reason) {
    return error(Operation.Outcome.FAIL, node, UNAVAILABLE, reason);
  }

  /** Returns true if the operation was acknowledged. */
  public boolean isOk() {
    return outcome == Operation.Outcome.OK;
  }
}
