package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Nodes that mqctl does not run. mqctl knows their HTTP endpoints and nothing else. */
record AttachedHost(String cluster, Attachment attachment) implements Host {

  @Override
  public String name() {
    return "attached";
  }

  @Override
  public Optional<String> lacks(Ability ability) {
    String what =
        switch (ability) {
          case PROCESSES, PAUSE -> "processes";
          case DELETE_DATA, LOCAL_FILES -> "files";
          case LOGS -> "logs";
        };
    return Optional.of(
        "cluster %s is attached, so mqctl has no access to its %s; do that where the nodes run"
            .formatted(cluster, what));
  }

  @Override
  public boolean mayBeInProduction() {
    return !attachment.forTesting();
  }

  @Override
  public Route route() {
    return Route.remote(attachment.mappings());
  }

  @Override
  public NodeRunner runner() {
    throw ClusterException.usage(
        "cannot start or stop nodes: cluster " + cluster + " is attached.");
  }

  @Override
  public Scaling scaling() {
    return Scaling.BY_OPERATOR;
  }

  @Override
  public Map<NodeId, RunState> states(Collection<NodeRecord> nodes) {
    return nodes.stream().collect(Collectors.toMap(NodeRecord::id, _ -> RunState.UNKNOWN));
  }
}
