package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/**
 * Faults of several nodes that a person sees as one, such as the five blocks of a partition.
 *
 * <p>The nodes do not know which command has injected a fault. So this describes the links that are
 * blocked now: two blocks that together cut off a node are a partition, too.
 *
 * @param remainingMillis until the first part of it ends
 * @param id empty for blocked links, which consist of several faults
 */
public record FaultSummary(
    String text,
    boolean isPartition,
    long remainingMillis,
    Optional<FaultEvidence> evidence,
    Optional<String> id) {

  /** The kinds of faults whose effects have another name in the admin API. */
  private static final Map<String, String> KINDS =
      Map.of(
          "reset",
          "link-reset",
          "slow-force",
          "disk-slow",
          "fail-force",
          "disk-fail",
          "full-disk",
          "disk-full");

  private static final Pattern MILLIS = Pattern.compile("(\\d{1,18}) ms\\b|(?<= \\+-)(\\d{1,18})");

  /**
   * Writes the kind and the times in the description of a fault as people type them. The
   * description itself keeps the admin API's words, because programs read it from JSON and TSV.
   */
  public static String forPeople(String description) {
    String effect = description.split(" ", 2)[0];
    return MILLIS
        .matcher(KINDS.getOrDefault(effect, effect) + description.substring(effect.length()))
        .replaceAll(it -> Durations.exact(Long.parseLong(it.group(it.group(1) == null ? 2 : 1))));
  }

  /** A fault that lets nothing pass on some links between nodes. */
  private record Cut(NodeId node, FaultView fault, SortedSet<NodeId> peers, SortedSet<Link> links) {

    static Cut of(NodeId node, FaultView fault, Collection<NodeId> all) {
      FaultSpec spec = fault.spec();
      SortedSet<NodeId> peers = new TreeSet<>(spec.peers().isEmpty() ? all : spec.peers());
      peers.removeIf(
          peer -> peer.equals(node) || !(all.contains(peer) || peer.equals(NodeId.CLIENT)));
      return new Cut(
          node,
          fault,
          peers,
          spec.direction() == Direction.IN
              ? Link.between(peers, List.of(node), false)
              : Link.between(List.of(node), peers, spec.direction() == Direction.BOTH));
    }

    String text() {
      String others = NodeNames.join(" ", peers);
      return switch (fault.spec().direction()) {
        case BOTH -> node + " <-> " + others + " blocked";
        case OUT -> node + " -> " + others + " blocked";
        case IN -> others + " -> " + node + " blocked";
      };
    }
  }

  /**
   * Sums up faults: a partition first, then other blocked links, then all other faults.
   *
   * @param faults those of each node that has answered
   */
  public static List<FaultSummary> of(Map<NodeId, List<FaultView>> faults, List<NodeId> all) {
    List<Cut> cuts = new ArrayList<>();
    List<FaultSummary> others = new ArrayList<>();
    new TreeMap<>(faults)
        .forEach((node, active) -> {
          for (FaultView fault : active) {
            Cut cut = Cut.of(node, fault, all);
            if (fault.spec().cutsAllTraffic() && !cut.links.isEmpty()) {
              cuts.add(cut);
            } else {
              others.add(
                  new FaultSummary(
                      node + ": " + describe(fault.spec(), all.size()),
                      false,
                      fault.remainingMillis(),
                      fault.evidence(),
                      Optional.of(fault.id())));
            }
          }
        });
    Map<Link, Long> blockedMillis = new TreeMap<>();
    for (Cut cut : cuts) {
      cut.links.forEach(link -> blockedMillis.merge(link, cut.fault.remainingMillis(), Math::max));
    }
    cuts.sort(Comparator.comparingInt(cut -> -cut.links.size()));

    List<FaultSummary> summaries = new ArrayList<>();
    Partition partition = sides(blockedMillis.keySet(), faults.keySet(), all);
    if (partition.groups().size() > 1) {
      summaries.add(
          take("partition " + partition.describe(), true, partition.links(), cuts, blockedMillis));
    }
    while (!cuts.isEmpty()) {
      summaries.add(
          take(cuts.getFirst().text(), false, cuts.getFirst().links, cuts, blockedMillis));
    }
    summaries.addAll(others);
    return summaries;
  }

  /** Returns the links on which a fault lets nothing pass. */
  static Set<Link> cutLinks(NodeId node, FaultView fault, List<NodeId> all) {
    return fault.spec().cutsAllTraffic() ? Cut.of(node, fault, all).links : Set.of();
  }

  /** Says "all" for a long list of all peers, which would not fit on a line. */
  private static String describe(FaultSpec spec, int nodes) {
    String text = forPeople(spec.describe());
    boolean isAll = spec.peers().size() == nodes - 1 && !spec.peers().contains(NodeId.CLIENT);
    return isAll ? text.replaceFirst("( n\\d+){3,}", " all") : text;
  }

  /** Sums up the cuts that block nothing but these links, and removes them from their list. */
  private static FaultSummary take(
      String text,
      boolean isPartition,
      Set<Link> links,
      List<Cut> cuts,
      Map<Link, Long> blockedMillis) {
    List<Cut> parts = cuts.stream().filter(cut -> links.containsAll(cut.links)).toList();
    cuts.removeAll(parts);
    long remaining =
        links.stream()
            .filter(blockedMillis::containsKey)
            .mapToLong(blockedMillis::get)
            .min()
            .orElse(0);
    return new FaultSummary(
        text,
        isPartition,
        remaining,
        FaultView.total(parts.stream().map(Cut::fault).toList()),
        Optional.empty());
  }

  /** Returns the groups between which no message passes in either direction. */
  private static Partition sides(Set<Link> blocked, Set<NodeId> answering, List<NodeId> all) {
    BiPredicate<NodeId, NodeId> isCut =
        (a, b) -> blocked.containsAll(List.of(new Link(a, b), new Link(b, a)));
    // Nothing is known of the link between two silent nodes, except how the others treat them.
    BiPredicate<NodeId, NodeId> isJoined =
        (a, b) ->
            (answering.contains(a) || answering.contains(b))
                ? !isCut.test(a, b)
                : answering.stream().allMatch(it -> isCut.test(it, a) == isCut.test(it, b));
    return Partition.of(all, isJoined);
  }
}
