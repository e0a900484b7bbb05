package io.mq.node.raft;

import io.mq.shared.id.NodeId;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The quorum rule: a majority of {@code incoming} and, during a membership change, also a majority
 * of {@code outgoing} (Raft §6). Immutable.
 *
 * @param incoming the voters; without any there is never a quorum
 * @param outgoing the old voters during a change, otherwise empty
 */
public record Quorum(SortedSet<NodeId> incoming, SortedSet<NodeId> outgoing) {

  /**
   * Returns the highest value that a quorum has reached, as for the commit index (Raft §5.3);
   * {@link Long#MIN_VALUE} without voters.
   *
   * @param reached the value of each voter
   */
  public long agreed(ToLongFunction<NodeId> reached) {
    if (incoming.isEmpty()) {
      return Long.MIN_VALUE;
    }
    long agreed = agreed(incoming, reached);
    return outgoing.isEmpty() ? agreed : Math.min(agreed, agreed(outgoing, reached));
  }

  /** Returns true if the nodes that match {@code member} form a quorum. */
  public boolean has(Predicate<NodeId> member) {
    return agreed(node -> member.test(node) ? 1 : 0) == 1;
  }

  private static long agreed(SortedSet<NodeId> voters, ToLongFunction<NodeId> reached) {
    long[] values = new long[voters.size()];
    int count = 0;
    for (NodeId voter : voters) {
      values[count++] = reached.applyAsLong(voter);
    }
    Arrays.sort(values);
    return values[(values.length - 1) / 2];
  }
}
