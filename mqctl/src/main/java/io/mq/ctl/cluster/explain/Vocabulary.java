package io.mq.ctl.cluster.explain;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Renamer;
import io.mq.shared.id.NodeId;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What a view may say about the nodes of a cluster, and what it calls them.
 *
 * @param hasRoles false if mqctl only knows which nodes are ready. Each of those counts as a leader
 *     for selectors and clients, which no view should repeat
 * @param hasQueues whether the nodes report their logs, links and queues
 */
public record Vocabulary(NodeNames names, boolean hasRoles, boolean hasQueues) {

  public static Vocabulary of(ClusterState state) {
    Map<String, String> names =
        state.nodeIds().stream()
            .collect(Collectors.toMap(NodeId::toString, id -> Containers.nameOf(state, id)));
    boolean hasRoles = !isProbed(state) || !state.description().get(Fields.LEADER).isEmpty();
    return new Vocabulary(new NodeNames(names), hasRoles, state.kind().isMqnode());
  }

  /** Returns true if mqctl only probes the nodes, and so knows neither a term nor a protocol. */
  public static boolean isProbed(ClusterState state) {
    return state.description().find(Fields.READY).isPresent()
        || state.description().get(Fields.CONTAINERS).stream().anyMatch(it -> !it.usesReady());
  }

  /** Returns the name of a node's service, or else its id. */
  public String name(String node) {
    return names.name(node);
  }

  /** Returns what puts those names into a finished text. */
  public Renamer renamer() {
    return new Renamer(names);
  }

  /** Returns the length of the longest name, and at least that of {@code n10}. */
  public int nameWidth() {
    return names.byNode().values().stream().mapToInt(String::length).reduce(3, Math::max);
  }

  /** Returns true if the nodes elect their leader in terms, so that majorities matter. */
  public boolean hasElections(ClusterHealth health) {
    return hasQueues || health.nodes().stream().anyMatch(node -> node.term() > 0);
  }

  /** Returns a phrase such as "n1 leads term 3", without a term if the program has none. */
  public static String leads(NodeHealth leader) {
    return leader.id() + (leader.term() > 0 ? " leads term " + leader.term() : " leads");
  }
}
