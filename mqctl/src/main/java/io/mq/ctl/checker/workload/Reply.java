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
 */
public record Reply(
    Operation.Outcome outcome, Object value, String node, int status, String error) {

  /** Returns true if the operation was acknowledged. */
  public boolean isOk() {
    return outcome == Operation.Outcome.OK;
  }
}
