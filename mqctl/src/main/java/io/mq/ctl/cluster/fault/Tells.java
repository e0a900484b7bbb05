package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Who learns at once that a machine is gone, because its connections with them are closed. */
public enum Tells {
  NOBODY,
  /** The clients' host, and the container in which the tests run. */
  CLIENTS,
  /** As after a kill. */
  ALL;

  /** Returns those hosts of a cluster; empty for all. */
  Optional<List<NodeId>> hosts(ClusterState state) {
    return switch (this) {
      case NOBODY -> Optional.of(List.of());
      case CLIENTS ->
          Optional.of(
              Stream.concat(Stream.of(NodeId.CLIENT), Containers.ofTests(state).stream()).toList());
      case ALL -> Optional.empty();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
