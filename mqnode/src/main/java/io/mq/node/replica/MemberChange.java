package io.mq.node.replica;

import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A membership change requested by an operator. */
public sealed interface MemberChange {

  /**
   * Adds nodes as learners, which receive the log but do not vote.
   *
   * @param learners with node numbers never used before in this cluster (lesson 26)
   */
  record Add(SortedMap<NodeId, MemberAddress> learners) implements MemberChange {
    /** Copies the map. */
    public Add {
      learners = Collections.unmodifiableSortedMap(new TreeMap<>(learners));
    }
  }

  /** Makes learners that have caught up voters (lesson 31). */
  record Promote(SortedSet<NodeId> nodes) implements MemberChange {
    /** Copies the set. */
    public Promote {
      nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    }
  }

  /** Removes members permanently. */
  record Remove(SortedSet<NodeId> nodes) implements MemberChange {
    /** Copies the set. */
    public Remove {
      nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    }
  }

  /** Records new addresses of members. */
  record Move(SortedMap<NodeId, MemberAddress> addresses) implements MemberChange {

    /** Copies the map. */
    public Move {
      addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }
  }

  /** Returns a short description for logs and traces. */
  default String describe() {
    return switch (this) {
      case Add(SortedMap<NodeId, MemberAddress> learners) -> "add " + learners.keySet();
      case Promote(SortedSet<NodeId> nodes) -> "promote " + nodes;
      case Remove(SortedSet<NodeId> nodes) -> "remove " + nodes;
      case Move(SortedMap<NodeId, MemberAddress> addresses) -> "move " + addresses.keySet();
    };
  }
}
