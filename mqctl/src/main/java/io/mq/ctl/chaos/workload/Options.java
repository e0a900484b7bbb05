package io.mq.ctl.chaos.workload;

import java.util.Map;

/** The names of the options of workloads, in {@code chaos run} and in the header of a history. */
public final class Options {

  public static final String CONSISTENCY = "consistency";
  public static final String MAX_TXN_LENGTH = "max-txn-length";
  public static final String MAX_WRITES_PER_KEY = "max-writes-per-key";
  public static final String TOPOLOGY = "topology";

  /** Marks a history that has only the ends of its operations, and so no order in real time. */
  public static final String COMPLETIONS_ONLY = "completions-only";

  /**
   * Marks a history of an at-least-once queue whose clients acknowledge a message before they
   * report it, so that a get of unknown outcome may have taken one for good.
   */
  public static final String GETS_ACKNOWLEDGE = "gets-acknowledge";

  private Options() {}

  /** Returns a number that the command line has validated. */
  static int number(Map<String, String> options, String name, int otherwise) {
    return options.containsKey(name) ? Integer.parseInt(options.get(name)) : otherwise;
  }
}
