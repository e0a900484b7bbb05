package io.mq.ctl.cluster.fault;

import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/** One direction of the connection between two nodes. */
public record Link(NodeId from, NodeId to) implements Comparable<Link> {

  /** Returns the links from each node of the first group to each node of the second. */
  public static SortedSet<Link> between(
      Collection<NodeId> from, Collection<NodeId> to, boolean bothWays) {
    TreeSet<Link> links = new TreeSet<>();
    for (NodeId one : from) {
      for (NodeId other : to) {
        if (!one.equals(other)) {
          links.add(new Link(one, other));
          if (bothWays) {
            links.add(new Link(other, one));
          }
        }
      }
    }
    return links;
  }

  @Override
  public int compareTo(Link other) {
    return Comparator.comparing(Link::from).thenComparing(Link::to).compare(this, other);
  }

  @Override
  public String toString() {
    return from + " to " + to;
  }
}
