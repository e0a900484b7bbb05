package io.mq.ctl.chaos.workload;

/** A client whose operations enter the history. For one thread. */
public interface Session {

  /**
   * Performs an operation. Never throws: without an answer the outcome is unknown.
   *
   * @param argument a JSON value, or null
   */
  Reply perform(Call call, String key, Object argument);

  /** Returns a text that no client of the run has used. */
  String uniqueValue();
}
