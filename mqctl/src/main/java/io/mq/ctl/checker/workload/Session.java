package io.mq.ctl.checker.workload;

/** A client whose operations enter the history. For one thread. */
public interface Session {

  /**
   * Performs an operation. Never throws: without an answer the outcome is unknown.
   *
   * @param argument a JSON value, or null
   */
  Reply perform(Call call, String key, Object argument);

  /** Performs an operation that need not enter the history, on a key that nothing else uses. */
  default Reply tryOut(Call call, String key, Object argument) {
    return perform(call, key, argument);
  }

  default boolean supports(ClientFeature feature) {
    return false;
  }

  /** Returns a text that no client of the run has used. */
  String uniqueValue();
}
