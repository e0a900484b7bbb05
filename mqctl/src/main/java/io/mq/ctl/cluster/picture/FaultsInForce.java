package io.mq.ctl.cluster.picture;

import io.mq.ctl.cluster.events.ClusterEvent.Part;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The faults of links, disks and clocks that have begun and not ended. */
final class FaultsInForce {

  /** More than a page can show. The oldest are forgotten first. */
  private static final int MAX_PARTS = 4_096;

  private record Held(NodeId node, FaultSpec spec, long endNanos) {

    /** The node chooses the seed, and may renew the lease. */
    boolean is(Part part) {
      FaultSpec other = part.spec();
      return node.equals(part.node())
          && spec.effect().equals(other.effect())
          && spec.direction() == other.direction()
          && spec.peers().equals(other.peers())
          && spec.messages().equals(other.messages())
          && spec.port() == other.port();
    }
  }

  private final List<Held> held = new ArrayList<>();

  void add(Part part, long endNanos) {
    held.add(new Held(part.node(), part.spec(), endNanos));
    if (held.size() > MAX_PARTS) {
      held.removeFirst();
    }
  }

  boolean has(Part part) {
    return held.stream().anyMatch(it -> it.is(part));
  }

  /** Removes a part once, because the same fault may have been injected twice. */
  void remove(Part part) {
    held.stream().filter(it -> it.is(part)).findFirst().ifPresent(held::remove);
  }

  void heal(Collection<NodeId> nodes) {
    held.removeIf(it -> nodes.contains(it.node()));
  }

  void clear() {
    held.clear();
  }

  /** Removes the faults that end with the process of a node. */
  void endProcess(NodeId node) {
    held.removeIf(it -> it.node().equals(node) && !it.spec().effect().isLasting());
  }

  /** Takes the peers of a part out of the blocks of its node. */
  void unblock(Part opened) {
    for (Held block : List.copyOf(held)) {
      if (block.node().equals(opened.node()) && block.spec().effect() instanceof Effect.Block) {
        Set<NodeId> rest = new TreeSet<>(block.spec().peers());
        rest.removeAll(opened.spec().peers());
        held.remove(block);
        if (!rest.isEmpty()) {
          held.add(new Held(block.node(), block.spec().between(rest), block.endNanos()));
        }
      }
    }
  }

  OptionalLong nextEndNanos() {
    return held.stream().mapToLong(Held::endNanos).min();
  }

  void expire(long nanos) {
    held.removeIf(it -> it.endNanos() <= nanos);
  }

  /** Returns the directions that are cut, or else those with any other fault. */
  List<String> directions(Collection<NodeId> nodes, boolean cut) {
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    held.forEach(it -> specs.computeIfAbsent(it.node(), _ -> new ArrayList<>()).add(it.spec()));
    return new FaultPlan(specs).directions(nodes, cut);
  }

  /** Returns the first fault of a node's disk or clock in a word or two; empty if it has none. */
  String ofNode(NodeId node) {
    return held.stream()
        .filter(it -> it.node().equals(node))
        .map(it -> it.spec().effect())
        .filter(effect -> !(effect instanceof Effect.NetworkEffect))
        .findFirst()
        .map(Effect::describe)
        .orElse("");
  }
}
