package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;

/**
 * An operation that a client is asked to perform.
 *
 * @param key the topic, register or set
 * @param argument a JSON value, or null
 */
public record Request(Call call, String key, Object argument) {

  /** Returns what the operation does to a queue or register. */
  public Operation.Kind kind() {
    return Operation.Kind.of(call.type());
  }
}
