package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.Host.Signal;
import io.mq.ctl.cluster.state.AddressMapping;
import io.mq.ctl.cluster.state.AddressMapping.Address;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.client.Dialer;
import io.mq.shared.id.NodeId;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Nodes that somebody else runs. mqctl knows their HTTP endpoints and nothing else. */
public class AttachedHost implements Host {
  /** Enough for a handshake with another continent, or one lost packet. */
  private static final int EXTRA_MILLIS = 1_000;

  private final String cluster;
  private final List<AddressMapping> mappings;
  private final boolean isForTesting;

  /** Returns the host of a cluster that has an attachment. */
  public AttachedHost(ClusterState state) {
    this.cluster = state.name();
    this.mappings = state.attachment().orElseThrow().mappings();
    this.isForTesting = state.attachment().orElseThrow().forTesting();
  }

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
    return !isForTesting;
  }

  @Override
  public Dialer dialer() {
    return dialer(mappings);
  }

  /** Returns a dialer that applies mappings. */
  public static Dialer dialer(List<AddressMapping> mappings) {
    if (mappings.isEmpty()) {
      return Dialer.DIRECT;
    }
    return (host, port) -> {
      Address target = AddressMapping.apply(mappings, new Address(host, port));
      return new InetSocketAddress(target.host(), target.port());
    };
  }

  @Override
  public int extraMillis() {
    return EXTRA_MILLIS;
  }

  @Override
  public boolean followsMembers() {
    return true;
  }

  @Override
  public Map<NodeId, RunState> states(Collection<NodeRecord> nodes) {
    return nodes.stream().collect(Collectors.toMap(NodeRecord::id, _ -> RunState.UNKNOWN));
  }

  @Override
  public ClusterState recover(ClusterFolder folder, ClusterState saved) {
    return saved;
  }

  @Override
  public NodeRecord start(
      ClusterFolder folder, ClusterState state, NodeRecord node, Map<String, String> environment) {
    throw unable("start " + node.id());
  }

  @Override
  public boolean signal(NodeRecord node, Signal signal) {
    throw unable("send SIG" + signal + " to " + node.id());
  }

  @Override
  public boolean awaitEnd(NodeRecord node, long timeoutMillis) {
    throw unable("wait for the end of " + node.id());
  }

  @Override
  public void deleteData(
      ClusterFolder folder, ClusterState state, Collection<NodeId> nodes, Progress progress) {
    throw unable("delete data");
  }

  @Override
  public List<NodeRecord> place(ClusterState state, List<NodeId> ids, Set<Integer> takenPorts) {
    throw ClusterException.usage(
        ("cannot start new nodes: cluster %s is attached; start %s with mqnode --join, then run"
                + " mqctl cluster add with its URL.")
            .formatted(cluster, ids.getFirst()));
  }

  private ClusterException unable(String action) {
    return ClusterException.usage("cannot " + action + ": cluster " + cluster + " is attached.");
  }
}
