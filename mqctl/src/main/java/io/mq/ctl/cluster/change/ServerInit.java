package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.FoundingFindings;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.state.ServerFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Founds a cluster on servers. It asks every node of the folder, also those that join later: after
 * a cluster has grown, they may be the only ones that still have its data.
 */
public final class ServerInit {

  private static final long POLL_MILLIS = 200;

  private final ServerFolder folder;
  private boolean hasOrdered;

  public ServerInit(ServerFolder folder) {
    this.folder = folder;
  }

  /**
   * Waits until all nodes are up and empty, gives the order, and waits for a leader.
   *
   * @throws ClusterException if the cluster has been founded before, or the time is over
   */
  public ClusterHealth run(long timeoutMillis) {
    folder.requireUnfounded();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    try (AdminClient admin = new AdminClient(folder.cluster())) {
      while (true) {
        ClusterHealth health = ClusterHealth.of(folder.cluster(), admin);
        List<String> obstacles = step(health, admin);
        if (obstacles.isEmpty()) {
          return health;
        }
        if (System.nanoTime() - end >= 0) {
          throw ClusterException.unreachable(
              "timed out after %s ms; run the command again when this is corrected:\n  %s"
                  .formatted(timeoutMillis, String.join("\n  ", obstacles)));
        }
        Threads.sleep(POLL_MILLIS);
      }
    }
  }

  /** Returns what keeps the cluster from serving; nothing if it serves. */
  private List<String> step(ClusterHealth health, AdminClient admin) {
    List<NodeHealth> withData =
        health.nodes().stream()
            .filter(node -> node.state().filter(state -> state.lastTerm() > 0).isPresent())
            .toList();
    if (withData.isEmpty()) {
      List<String> obstacles = obstacles(health);
      return obstacles.isEmpty() ? order(health, admin) : obstacles;
    }
    folder.recordFounding(health.foundingId());
    if (!hasOrdered) {
      throw ClusterException.failed(
          "cluster %s is already founded: %s has its data. Nothing was changed."
              .formatted(folder.cluster().clusterId(), withData.getFirst().id()));
    }
    boolean serves =
        health
            .leader()
            .flatMap(NodeHealth::state)
            .filter(it -> it.commitIndex() >= it.firstIndex())
            .isPresent();
    boolean allCount =
        health.nodes().stream()
            .filter(node -> folder.isFirst(node.id()))
            .flatMap(node -> node.state().flatMap(AdminState::founding).stream())
            .allMatch(AdminState.Founding::joined);
    return serves && allCount
        ? List.of()
        : List.of("The cluster is founded, but does not serve on all nodes; see mqctl explain.");
  }

  private List<String> obstacles(ClusterHealth health) {
    List<String> obstacles = new ArrayList<>(FoundingFindings.brokenLinks(health));
    for (NodeHealth node : health.nodes()) {
      if (node.state().isEmpty()) {
        obstacles.add(
            "%s does not answer at %s: %s."
                .formatted(node.id(), node.node().adminUrl(), node.trouble()));
      } else if (folder.isFirst(node.id())
          && !node.state().get().links().stream().allMatch(AdminState.Link::outgoing)) {
        obstacles.add(node.id() + " is not connected to all other nodes.");
      }
    }
    return obstacles;
  }

  private List<String> order(ClusterHealth health, AdminClient admin) {
    List<String> obstacles = new ArrayList<>();
    for (NodeHealth node : health.nodes()) {
      if (folder.isFirst(node.id()) && node.state().isPresent()) {
        try {
          admin.init(node.node());
        } catch (IOException e) {
          obstacles.add(node.id() + " " + e.getMessage() + ".");
        }
      }
    }
    hasOrdered = true;
    obstacles.add(
        "No leader is elected. If a server was set up again during the first election, empty the"
            + " data directories of all, which hold no messages yet.");
    return obstacles;
  }
}
