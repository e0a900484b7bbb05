package io.mq.shared.check;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * Finds for every put u the put v that overtakes it first: of all v called after u was
 * acknowledged, the one whose get returned first. Its return is the deadline D(u) of {@code
 * package-info.java}.
 */
final class Overtaking {

  private static final int NONE = -1;

  private final TopicHistory history;

  /** By put, the one whose get returned first among it and all later puts. */
  private final int[] firstDeliveredFrom;

  Overtaking(TopicHistory history) {
    this.history = history;
    int puts = history.puts.size();
    firstDeliveredFrom = new int[puts + 1];
    firstDeliveredFrom[puts] = NONE;
    for (int v = puts - 1; v >= 0; v--) {
      int later = firstDeliveredFrom[v + 1];
      // A get that ended before its put began is wrong by itself, and proves nothing about others.
      boolean isSound = history.getReturn[v] > history.putCall[v];
      firstDeliveredFrom[v] = isSound && history.getReturn[v] < returnOf(later) ? v : later;
    }
  }

  /** Returns the put that overtakes this one first, or -1. */
  int overtaker(int u) {
    int returned = history.putReturn[u];
    return returned == TopicHistory.NEVER
        ? NONE
        : firstDeliveredFrom[history.firstPutCalledAfter(returned)];
  }

  /** Returns D(u): the position before which the get of this put must have been called. */
  int deadline(int u) {
    return returnOf(overtaker(u));
  }

  /**
   * Returns the undelivered puts that have a deadline, sorted by deadline. Each number holds the
   * deadline in its upper half and the put in its lower half.
   *
   * @param otherDeadlines more deadlines by put; the earlier one counts
   */
  long[] undeliveredByDeadline(IntUnaryOperator otherDeadlines) {
    long[] found = new long[history.puts.size()];
    int count = 0;
    for (int u = 0; u < history.puts.size(); u++) {
      if (history.undelivered(u)) {
        int deadline = Math.min(deadline(u), otherDeadlines.applyAsInt(u));
        if (deadline != TopicHistory.NEVER) {
          found[count++] = (long) deadline << 32 | u;
        }
      }
    }
    Arrays.sort(found, 0, count);
    return Arrays.copyOf(found, count);
  }

  private int returnOf(int overtaker) {
    return overtaker == NONE ? TopicHistory.NEVER : history.getReturn[overtaker];
  }
}
