package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Parameters;

/** The two arguments of {@code block} and {@code unblock}. */
final class LinkEnds {

  @Parameters(index = "0", paramLabel = "NODE", description = NodesCommand.SELECTORS)
  String node;

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "NODE", description = "Its peers")
  List<String> peers;

  /**
   * Returns the links between the node and its peers, in both directions.
   *
   * @param blocked whether a selector must pick the end of a blocked link, or of an open one
   */
  SortedSet<Link> links(Cluster cluster, NodeSelector selectors, boolean blocked) {
    List<NodeId> named = selectors.reserve(peers);
    List<NodeId> ends = new ArrayList<>(named.isEmpty() ? cluster.state().nodeIds() : named);
    selectors.only(it ->
        ends.stream()
            .anyMatch(end -> !end.equals(it) && Faults.blocks(cluster, it, end) == blocked));
    List<NodeId> first = selectors.resolve(List.of(node));
    ends.clear(); // The peers are picked by their links to the first node.
    ends.addAll(first);
    SortedSet<Link> links = Link.between(first, selectors.resolve(peers), true);
    if (links.isEmpty()) {
      throw ClusterException.usage(
          "%s and %s are the same node; name two different ones."
              .formatted(node, peers.getFirst()));
    }
    return links;
  }

  /** Returns a text such as {@code n1 <-> n2, n1 <-> n3}. */
  static String describe(SortedSet<Link> links) {
    return links.stream()
        .filter(link -> link.from().compareTo(link.to()) < 0)
        .map(link -> link.from() + " <-> " + link.to())
        .collect(Collectors.joining(", "));
  }
}
