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
 * @param cameWithoutFault whether it came in a run without faults, on a cluster that had had none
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

  /** What the kernel answers to a call that a fault fails, in the words of libc or by its code. */
  private static final Pattern OF_DISK_FAULT =
      Pattern.compile("(?i)no space left on device|input/output error|\\b(ENOSPC|EIO)\\b");

  private static final Pattern OF_LOST_PEER =
      Pattern.compile(
          "(?i)connection (refused|reset)|broken pipe|\\bE(CONNREFUSED|CONNRESET|PIPE)\\b");

  /** Returns true if an error only reports what the moves of its run did on purpose. */
  public static boolean isInjected(List<String> messages, List<Move> moves) {
    String text = String.join("\n", messages);
    return moves.stream()
        .anyMatch(it ->
            (it.outage().error().isPresent() ? OF_DISK_FAULT : OF_LOST_PEER).matcher(text).find());
  }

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
