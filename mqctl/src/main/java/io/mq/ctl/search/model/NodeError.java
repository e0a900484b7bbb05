package io.mq.ctl.search.model;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One kind of error in the logs of the nodes, and how often it came.
 *
 * @param kind its messages without their numbers and ids
 * @param messages of its first occurrence: the line that begins it, and its causes
 * @param frame its first one in the user's code, or else its first one; empty without a trace
 * @param nodes the ids of those that logged it
 * @param runs in how many it came
 * @param cameWithoutFault whether a node logged it on a cluster that had not had any fault
 * @param log the file with its first occurrence, within the folder of the search
 */
public record NodeError(
    String kind,
    boolean isException,
    List<String> messages,
    String frame,
    List<String> nodes,
    long count,
    int runs,
    boolean cameWithoutFault,
    String log) {
  /**
   * Faults break connections on purpose, so these words are no surprise. They only order a list.
   */
  private static final Pattern OF_CONNECTION =
      Pattern.compile(
          "(?i)connect|timeout|timed out|deadline|refused|reset|broken pipe|closed|unreachable"
              + "|unavailable|socket|\\bEOF|\\bECONN|no route|unknownhost");

  /** Exceptions come first, and among them those that a broken connection does not explain. */
  public static final Comparator<NodeError> MOST_NOTABLE_FIRST =
      Comparator.comparing((NodeError it) -> !it.isException())
          .thenComparing(NodeError::isRoutine)
          .thenComparing(it -> OF_CONNECTION.matcher(it.kind()).find())
          .thenComparingLong(it -> -it.count());

  /** Returns true for a line that is no exception, and that the system also logs without faults. */
  public boolean isRoutine() {
    return !isException && cameWithoutFault;
  }

  /** Adds the occurrences of another run. */
  public NodeError plus(NodeError later) {
    return new NodeError(
        kind,
        isException,
        messages,
        frame,
        Stream.concat(nodes.stream(), later.nodes.stream()).distinct().sorted().toList(),
        count + later.count,
        runs + later.runs,
        cameWithoutFault || later.cameWithoutFault,
        log);
  }
}
