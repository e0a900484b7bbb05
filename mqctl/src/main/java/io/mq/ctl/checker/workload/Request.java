package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;
import java.util.Map;

/**
 * An operation that a client is asked to perform.
 *
 * @param key the topic, register or set
 * @param argument a JSON value, or null
 * @param extras the fields of its {@link ClientFeature}s, which no history has
 */
public record Request(Call call, String key, Object argument, Map<String, Object> extras) {

  public static final String PADDING = "padding";

  public Request(Call call, String key, Object argument) {
    this(call, key, argument, Map.of());
  }

  /** Returns what the operation does to a queue or register. */
  public Operation.Kind kind() {
    return Operation.Kind.of(call.type());
  }
}
