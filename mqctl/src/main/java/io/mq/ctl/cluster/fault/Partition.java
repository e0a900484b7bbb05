package io.mq.ctl.cluster.fault;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/** A partition of the network into groups of nodes. */
public record Partition(List<List<NodeId>> groups) {

  /** Selects all nodes that are in no other group. */
  public static final String REST = "rest";

  /**
   * Parses a partition such as {@code n1 n2 | n3 n4 n5}.
   *
   * @param selectors resolves the words of a group
   * @throws ClusterException unless every node is in exactly one group
   */
  public static Partition parse(
      String text,
      Collection<NodeId> allNodes,
      Function<Collection<String>, List<NodeId>> selectors) {
    TreeSet<NodeId> free = new TreeSet<>(allNodes);
    List<List<NodeId>> groups = new ArrayList<>();
    int restAt = -1;
    for (String part : text.split("\\|", -1)) {
      List<String> words = List.of(part.strip().split("[\\s,]+"));
      if (words.equals(List.of(REST)) && restAt < 0) {
        restAt = groups.size();
        groups.add(List.of());
        continue;
      }
      List<NodeId> group = words.equals(List.of("")) ? List.of() : selectors.apply(words);
      if (group.isEmpty()) {
        throw invalid("a group is empty", text);
      }
      for (NodeId node : group) {
        if (!free.remove(node)) {
          throw invalid(node + " is in two groups", text);
        }
      }
      groups.add(group);
    }
    if (restAt >= 0) {
      groups.set(restAt, List.copyOf(free));
    }
    if (groups.size() < 2 || groups.stream().anyMatch(List::isEmpty)) {
      throw invalid("at least two groups are needed", text);
    }
    if (restAt < 0 && !free.isEmpty()) {
      throw invalid("these nodes are in no group: " + free, text);
    }
    return new Partition(List.copyOf(groups));
  }

  /**
   * Returns the groups of nodes that are joined, directly or not, in the order of their first
   * nodes. There may be only one.
   */
  public static Partition of(Collection<NodeId> nodes, BiPredicate<NodeId, NodeId> isJoined) {
    List<List<NodeId>> groups = new ArrayList<>();
    for (NodeId node : nodes) {
      List<List<NodeId>> joined =
          groups.stream()
              .filter(group -> group.stream().anyMatch(it -> isJoined.test(it, node)))
              .toList();
      groups.removeAll(joined);
      groups.add(
          Stream.concat(Stream.of(node), joined.stream().flatMap(List::stream)).sorted().toList());
    }
    groups.sort(Comparator.comparing(List::getFirst));
    return new Partition(groups);
  }

  /** Returns the ids and selectors in all groups of a partition. */
  public static List<String> selectors(String text) {
    return Stream.of(text.split("[\\s,|]+"))
        .filter(it -> !it.isEmpty() && !it.equals(REST))
        .toList();
  }

  /** Returns the faults that block all links between the groups. */
  public FaultPlan plan(long leaseMillis) {
    return FaultPlan.ofLinks(new Block(), links(), FaultPlan.Options.lease(leaseMillis));
  }

  /** Returns the links between the groups. */
  SortedSet<Link> links() {
    TreeSet<Link> links = new TreeSet<>();
    for (List<NodeId> one : groups) {
      groups.stream()
          .filter(other -> !other.equals(one))
          .forEach(other -> links.addAll(Link.between(one, other, false)));
    }
    return links;
  }

  /** Returns the partition in the format that {@link #parse} accepts. */
  public String describe() {
    return String.join(" | ", groups.stream().map(group -> NodeNames.join(" ", group)).toList());
  }

  private static ClusterException invalid(String reason, String text) {
    return ClusterException.usage(
        ("invalid partition \"%s\": %s. Every node must be in one group, as in \"n1 "
                + "n2 | n3 n4 n5\" or \"leader | rest\".")
            .formatted(text, reason));
  }
}
