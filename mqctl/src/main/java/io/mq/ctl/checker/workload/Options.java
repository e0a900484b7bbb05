package io.mq.ctl.checker.workload;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import java.util.Map;

/** The names of the options of workloads, in {@code chaos run} and in the header of a history. */
public final class Options {

  public static final String CONSISTENCY = "consistency";
  public static final String MAX_TXN_LENGTH = "max-txn-length";
  public static final String MAX_WRITES_PER_KEY = "max-writes-per-key";
  public static final String TOPOLOGY = "topology";
  public static final String TOTAL = "total";
  public static final String NEGATIVE_BALANCES = "negative-balances";
  public static final String LINEARIZABLE = "linearizable";

  /** What every register contains at first, as JSON. */
  public static final String INITIAL = "initial";

  /**
   * Marks a history that Jepsen or Maelstrom recorded. Its operations mean what they mean there,
   * and it does not say with which settings it was meant to be checked.
   */
  public static final String JEPSEN = "jepsen";

  /** Marks a history that has only the ends of its operations, and so no order in real time. */
  public static final String COMPLETIONS_ONLY = "completions-only";

  /**
   * Marks a history of an at-least-once queue whose clients acknowledge a message before they
   * report it, so that a get of unknown outcome may have taken one for good.
   */
  public static final String GETS_ACKNOWLEDGE = "gets-acknowledge";

  private Options() {}

  /** Returns the value of {@link #INITIAL}, or null. What is not JSON is taken for a string. */
  static Object initial(Map<String, String> options) {
    String text = options.getOrDefault(INITIAL, "null");
    try {
      return Json.parseAny(text);
    } catch (JsonException e) {
      return text;
    }
  }

  /** Returns a number that the command line has validated. */
  static int number(Map<String, String> options, String name, int otherwise) {
    return options.containsKey(name) ? Integer.parseInt(options.get(name)) : otherwise;
  }
}
