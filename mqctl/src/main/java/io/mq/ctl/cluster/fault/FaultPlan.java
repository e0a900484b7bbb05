package io.mq.ctl.cluster.fault;

import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The faults that each node injects into itself. */
public record FaultPlan(SortedMap<NodeId, List<FaultSpec>> specs) {

  /**
   * Options of faults.
   *
   * @param messages the types of messages that a network fault affects; empty for all
   * @param seed of random decisions; empty lets the nodes choose
   */
  public record Options(Set<MessageType> messages, OptionalLong seed, long leaseMillis) {

    /** Returns the default options with a lease. */
    public static Options lease(long leaseMillis) {
      return new Options(Set.of(), OptionalLong.empty(), leaseMillis);
    }
  }

  /**
   * Returns a plan in which some nodes have the same fault. Between two of them only the sender
   * injects it, so that a delay applies once. Both keep a block, which cannot add up.
   */
  public static FaultPlan of(FaultSpec spec, Collection<NodeId> nodes, Collection<NodeId> all) {
    boolean addsUp =
        spec.effect() instanceof NetworkEffect
            && !(spec.effect() instanceof Block)
            && spec.direction() == Direction.BOTH;
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    for (NodeId node : nodes) {
      TreeSet<NodeId> peers = new TreeSet<>(spec.peers().isEmpty() ? all : spec.peers());
      peers.remove(node);
      TreeSet<NodeId> incoming = new TreeSet<>(peers);
      if (addsUp && spec.touches(Direction.OUT, node)) {
        incoming.removeAll(nodes);
      }
      if (incoming.equals(peers) && spec.peers().isEmpty()) {
        specs.put(node, List.of(spec));
      } else if (incoming.equals(peers) && !peers.isEmpty()) {
        specs.put(node, List.of(spec.between(peers)));
      } else if (!peers.isEmpty()) {
        FaultSpec out = spec.with(Direction.OUT).between(peers);
        specs.put(
            node,
            incoming.isEmpty()
                ? List.of(out)
                : List.of(out, spec.with(Direction.IN).between(incoming)));
      }
    }
    return new FaultPlan(specs);
  }

  /**
   * Returns a plan for a block between some nodes and the peers that it names. Both ends of each
   * link hold it, so it also begins while one of them is down.
   */
  public static FaultPlan onBothEnds(FaultSpec block, Collection<NodeId> nodes) {
    SortedSet<Link> links =
        block.direction() == Direction.IN
            ? Link.between(block.peers(), nodes, false)
            : Link.between(nodes, block.peers(), block.direction() == Direction.BOTH);
    Options options = new Options(block.messages(), block.seed(), block.leaseMillis());
    return ofLinks(new Block(), links, options).onPort(block.port());
  }

  /** Returns a plan for a fault of disks or clocks. */
  public static FaultPlan ofNodes(Effect effect, Collection<NodeId> nodes, Options options) {
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    for (NodeId node : nodes) {
      specs.put(node, List.of(spec(effect, Direction.BOTH, List.of(), options)));
    }
    return new FaultPlan(specs);
  }

  /**
   * Returns a plan for a network fault. Only senders inject it, so that delays do not add up. A
   * block is injected by receivers too, so that it continues while the sender restarts. The
   * clients' host injects nothing, so the nodes inject the faults of both of its directions.
   */
  public static FaultPlan ofLinks(NetworkEffect effect, Collection<Link> links, Options options) {
    TreeMap<NodeId, TreeSet<NodeId>> outgoing = new TreeMap<>();
    TreeMap<NodeId, TreeSet<NodeId>> incoming = new TreeMap<>();
    for (Link link : links) {
      if (!link.from().equals(NodeId.CLIENT)) {
        outgoing.computeIfAbsent(link.from(), _ -> new TreeSet<>()).add(link.to());
      }
      if (link.from().equals(NodeId.CLIENT)
          || (effect instanceof Block && !link.to().equals(NodeId.CLIENT))) {
        incoming.computeIfAbsent(link.to(), _ -> new TreeSet<>()).add(link.from());
      }
    }
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    outgoing.forEach((node, peers) -> {
      // One fault does for both directions if they have the same peers.
      Direction direction = incoming.remove(node, peers) ? Direction.BOTH : Direction.OUT;
      specs.put(node, new ArrayList<>(List.of(spec(effect, direction, peers, options))));
    });
    incoming.forEach((node, peers) ->
        specs
            .computeIfAbsent(node, _ -> new ArrayList<>())
            .add(spec(effect, Direction.IN, peers, options)));
    return new FaultPlan(specs);
  }

  private static FaultSpec spec(
      Effect effect, Direction direction, Collection<NodeId> peers, Options options) {
    return new FaultSpec(
        effect,
        direction,
        new TreeSet<>(peers),
        new TreeSet<>(options.messages()),
        0,
        options.seed(),
        options.leaseMillis());
  }

  /** Returns the longest lease. */
  long longestMillis() {
    return specs.values().stream()
        .flatMap(List::stream)
        .mapToLong(FaultSpec::leaseMillis)
        .max()
        .orElse(0);
  }

  /** Returns the nodes all of whose effects pass a test. */
  List<NodeId> nodesWithOnly(Predicate<Effect> test) {
    return specs.keySet().stream()
        .filter(node -> specs.get(node).stream().map(FaultSpec::effect).allMatch(test))
        .toList();
  }

  /** Returns true if all its faults are states that last, and none happens only once. */
  public boolean isLasting() {
    return nodesWithOnly(Effect::isLasting).size() == specs.size();
  }

  /** Returns the same plan for the packets from or to one port; for all traffic if that is 0. */
  public FaultPlan onPort(int port) {
    TreeMap<NodeId, List<FaultSpec>> narrowed = new TreeMap<>(specs);
    narrowed.replaceAll((_, faults) -> faults.stream().map(spec -> spec.onPort(port)).toList());
    return new FaultPlan(narrowed);
  }

  /**
   * Returns the directions between these nodes that the plan affects, such as {@code n1>n2}.
   *
   * @param cut whether to return those on which no message passes, or the others
   */
  public List<String> directions(Collection<NodeId> nodes, boolean cut) {
    SortedSet<Link> links = Link.between(nodes, nodes, true);
    links.removeIf(link ->
        !affects(link.from(), Direction.OUT, link.to(), cut)
            && !affects(link.to(), Direction.IN, link.from(), cut));
    return links.stream().map(link -> link.from() + ">" + link.to()).toList();
  }

  private boolean affects(NodeId node, Direction way, NodeId peer, boolean cut) {
    return specs.getOrDefault(node, List.of()).stream()
        .filter(spec -> spec.touches(way, peer))
        .anyMatch(spec -> cut == spec.cutsAllTraffic());
  }

  /**
   * Returns those of the failed nodes whose faults are missing. A blocked link needs only one of
   * its ends.
   */
  public List<NodeId> missing(Set<NodeId> failed) {
    return failed.stream()
        .filter(node ->
            specs.get(node).stream()
                .anyMatch(spec ->
                    !(spec.effect() instanceof Block)
                        || spec.peers().contains(NodeId.CLIENT)
                        || !Collections.disjoint(spec.peers(), failed)))
        .toList();
  }
}
