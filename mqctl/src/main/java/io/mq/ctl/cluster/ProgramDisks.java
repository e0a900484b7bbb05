package io.mq.ctl.cluster;

import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.config.DiskSettings;
import io.mq.ctl.power.DiskRecord;
import io.mq.ctl.power.FileDamage;
import io.mq.ctl.power.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;

/** The disks of nodes that run another program: power losses, and damage to their files. */
public final class ProgramDisks {

  /** Marks a node whose files were damaged. Whether it has repaired them is unknown. */
  private static final String DAMAGED = "damaged";

  private final Cluster cluster;

  /** Returns the disks of a cluster that runs another program. */
  public ProgramDisks(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns what the cluster file says about disks. */
  public DiskSettings settings() {
    return cluster.state().disks();
  }

  /**
   * Cuts the power of nodes, all at the same time.
   *
   * @param seed chooses a part of the unsynced data to drop; without one, all of it is dropped
   * @return what those nodes that ran have lost
   */
  public Map<NodeId, PowerLoss> losePower(Collection<NodeId> nodes, OptionalLong seed) {
    ClusterState state = cluster.state();
    Map<NodeId, CompletableFuture<Optional<PowerLoss>>> cuts = new TreeMap<>();
    for (NodeId node : nodes) {
      cuts.put(
          node,
          CompletableFuture.supplyAsync(
              () -> SupervisorClient.losePower(state, node, seed),
              task -> Thread.ofPlatform().start(task)));
    }
    Map<NodeId, PowerLoss> losses = new TreeMap<>();
    try {
      CompletableFuture.allOf(cuts.values().toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ClusterException cause ? cause : e;
    }
    cuts.forEach((node, cut) -> cut.join().ifPresent(loss -> losses.put(node, loss)));
    return losses;
  }

  /** Counts all that a node has written so far as synced. */
  public void sync(NodeId node) {
    SupervisorClient.sync(cluster.state(), node);
  }

  /** Returns what has happened on a node's disk since a time, in milliseconds since the epoch. */
  public DiskRecord record(NodeId node, long sinceMillis) {
    return SupervisorClient.record(cluster.state(), node, sinceMillis);
  }

  /** Returns the nodes whose files have been damaged. */
  public List<NodeId> damaged() {
    return cluster.state().nodeIds().stream().filter(node -> Files.exists(mark(node))).toList();
  }

  private Path mark(NodeId node) {
    return cluster.folder().nodeFolder(node).resolve(DAMAGED);
  }

  /**
   * Damages one file of each node, and returns what was done to those that have a matching one.
   *
   * @throws ClusterException if a node runs, or more than a minority would be damaged
   */
  public Map<NodeId, String> damage(
      Collection<NodeId> nodes, FileDamage damage, RandomGenerator random) {
    String glob =
        settings()
            .damage()
            .orElseThrow(
                () ->
                    ClusterException.usage(
                        damage
                            + " needs a cluster file with the fields command and damage, such as"
                            + " damage: \"**/*.wal\"."));
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      requireStoppedMinority(nodes, damage);
      Map<NodeId, String> done = new TreeMap<>();
      for (NodeId node : nodes) {
        Optional<String> what = damage.apply(cluster.folder().dataFolder(node), glob, random);
        if (what.isPresent()) {
          ClusterFolder.writePrivately(mark(node), what.get() + "\n");
          done.put(node, what.get());
        }
      }
      if (done.isEmpty()) {
        throw ClusterException.failed(
            "no file with data matches damage: \"%s\"; the pattern is relative to the data folder."
                .formatted(glob));
      }
      return done;
    } catch (IOException e) {
      throw ClusterException.failed("cannot damage a file: " + e.getMessage() + ".");
    }
  }

  private void requireStoppedMinority(Collection<NodeId> nodes, FileDamage damage) {
    ClusterState state = cluster.state();
    Set<NodeId> all = new TreeSet<>(nodes);
    all.addAll(damaged());
    if (2 * all.size() >= state.nodes().size()) {
      throw ClusterException.usage(
          "%s may damage only a minority of the nodes, but that would make %d of %d: %s."
              .formatted(
                  damage,
                  all.size(),
                  state.nodes().size(),
                  String.join(", ", all.stream().map(NodeId::toString).toList())));
    }
    for (NodeId node : nodes) {
      if (Host.of(state).isAlive(state.node(node))) {
        throw ClusterException.usage(
            "%s damages only stopped nodes; run mqctl kill %s first.".formatted(damage, node));
      }
    }
  }
}
