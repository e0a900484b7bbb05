package io.mq.ctl.cluster.state;

import io.mq.shared.fault.Direction;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.fault.RecordedFault.Status;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides which faults a new node gets, so that it is no way around them. Pure.
 *
 * <ul>
 *   <li>It joins the largest side of a partition, which alone can have the majority that adds it.
 *       If no side is the largest, it joins none.
 *   <li>A fault of all links from a node, or of all links to it, also affects the new link.
 * </ul>
 *
 * <p>The new node enforces both directions itself, because the others may be down or cut off.
 *
 * @param nodes those that were there before it
 */
record InheritedFaults(List<NodeId> nodes, List<RecordedFault> faults) {

  /** The key of all blocks, of which several together may cut off a node. No injection has it. */
  private static final long BLOCKS = -1;

  /** Returns the faults of a new node, without ids. */
  List<RecordedFault> of(NodeId node) {
    Map<Long, List<RecordedFault>> groups =
        faults.stream()
            .filter(fault -> fault.status() != Status.CLEARED)
            .collect(
                Collectors.groupingBy(
                    fault -> fault.spec().cutsAllTraffic() ? BLOCKS : fault.injection(),
                    LinkedHashMap::new,
                    Collectors.toList()));
    List<RecordedFault> inherited = new ArrayList<>();
    groups.forEach((key, group) -> {
      for (NodeId peer : nodes) {
        Collection<NodeId> others = key == BLOCKS ? standIns(peer, group) : outside(Set.of(peer));
        for (Direction way : List.of(Direction.IN, Direction.OUT)) {
          source(group, peer, way, others).ifPresent(it -> add(inherited, node, it, way, peer));
        }
      }
    });
    return withBothWays(inherited);
  }

  /** Returns the nodes whose links to a peer decide whether the new node's link to it is cut. */
  private Collection<NodeId> standIns(NodeId peer, List<RecordedFault> blocks) {
    Set<NodeId> side = side(peer, blocks);
    List<NodeId> beyond = outside(side);
    boolean isLargest = beyond.stream().allMatch(it -> side(it, blocks).size() < side.size());
    return isLargest ? outside(Set.of(peer)) : beyond;
  }

  private List<NodeId> outside(Set<NodeId> some) {
    return nodes.stream().filter(node -> !some.contains(node)).toList();
  }

  /** Returns the nodes that are joined to this one, directly or not, in at least one direction. */
  private Set<NodeId> side(NodeId node, List<RecordedFault> blocks) {
    List<NodeId> side = new ArrayList<>(List.of(node));
    for (int i = 0; i < side.size(); i++) {
      NodeId one = side.get(i);
      for (NodeId other : outside(Set.copyOf(side))) {
        if (longest(blocks, one, other).isEmpty() || longest(blocks, other, one).isEmpty()) {
          side.add(other);
        }
      }
    }
    return Set.copyOf(side);
  }

  /**
   * If faults affect the links between a peer and all of some others, returns the one with which
   * that ends.
   *
   * @param way as seen from those others
   */
  private static Optional<RecordedFault> source(
      List<RecordedFault> group, NodeId peer, Direction way, Collection<NodeId> others) {
    List<RecordedFault> covering =
        others.stream()
            .map(it -> way == Direction.OUT ? longest(group, it, peer) : longest(group, peer, it))
            .flatMap(Optional::stream)
            .toList();
    return covering.size() < others.size()
        ? Optional.empty()
        : covering.stream().min(Comparator.comparingLong(RecordedFault::endMillis));
  }

  private static Optional<RecordedFault> longest(
      List<RecordedFault> group, NodeId from, NodeId to) {
    return group.stream()
        .filter(fault ->
            fault.node().equals(from)
                ? fault.spec().touches(Direction.OUT, to)
                : fault.node().equals(to) && fault.spec().touches(Direction.IN, from))
        .max(Comparator.comparingLong(RecordedFault::endMillis));
  }

  /** Adds a link, to the fault for the same injection and direction if there is one. */
  private static void add(
      List<RecordedFault> inherited,
      NodeId node,
      RecordedFault source,
      Direction way,
      NodeId peer) {
    Set<NodeId> peers = new TreeSet<>(Set.of(peer));
    find(inherited, source, way)
        .ifPresent(earlier -> {
          peers.addAll(earlier.spec().peers());
          inherited.remove(earlier);
        });
    inherited.add(
        new RecordedFault(
            node,
            FaultFile.NEXT_ID,
            source.spec().with(way).between(peers),
            source.endMillis(),
            source.injection(),
            Status.INHERITED));
  }

  private static Optional<RecordedFault> find(
      List<RecordedFault> inherited, RecordedFault source, Direction way) {
    return inherited.stream()
        .filter(it -> it.injection() == source.injection() && it.spec().direction() == way)
        .findFirst();
  }

  /** One fault does for both directions if they have the same peers. */
  private static List<RecordedFault> withBothWays(List<RecordedFault> inherited) {
    List<RecordedFault> joined = new ArrayList<>();
    for (RecordedFault fault : inherited) {
      boolean isIncoming = fault.spec().direction() == Direction.IN;
      boolean hasTwin =
          find(inherited, fault, isIncoming ? Direction.OUT : Direction.IN)
              .filter(twin -> twin.spec().peers().equals(fault.spec().peers()))
              .isPresent();
      if (!hasTwin) {
        joined.add(fault);
      } else if (isIncoming) {
        joined.add(fault.replacedBy(fault.id(), fault.spec().with(Direction.BOTH)));
      }
    }
    return joined;
  }
}
