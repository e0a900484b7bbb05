package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.support.ClusterException;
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

  /** Returns the links between the node and its peers, in both directions. */
  SortedSet<Link> links(NodeSelector selectors) {
    SortedSet<Link> links =
        Link.between(selectors.resolve(List.of(node)), selectors.resolve(peers), true);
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
