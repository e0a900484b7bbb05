package io.mq.ctl.cluster.fault;

import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.FileDamage;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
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

/**
 * The disks of nodes that cannot inject faults themselves. This class has the rules, and a subclass
 * says how to reach the disk of one node. Methods throw a {@link ClusterException} if they fail.
 */
public abstract class Disks {

  /** Returns all nodes. */
  protected abstract List<NodeId> nodes();

  /** Returns the name by which users know a node. */
  protected String nameOf(NodeId node) {
    return node.toString();
  }

  /** Returns true if the nodes run under supervisors. */
  protected abstract boolean isSupervised();

  /** Cuts the power of a node, and returns what it has lost if it ran. Must be thread-safe. */
  protected abstract Optional<PowerLoss> losePowerOf(NodeId node, OptionalLong seed, Tells tells);

  protected abstract void syncOf(NodeId node);

  protected abstract DiskRecord recordOf(NodeId node, long sinceMillis);

  /** Damages a file of a node and remembers that. Returns what was done, if it has such a file. */
  protected abstract Optional<String> damageOf(
      NodeId node, FileDamage damage, RandomGenerator random) throws IOException;

  /** Refuses to damage a node that runs, where a user may ask for that. */
  protected void requireStopped(NodeId node, FileDamage damage) {}

  protected abstract boolean isDamaged(NodeId node);

  /** Returns the sentence for nodes that have no file to damage. */
  protected abstract String noFiles();

  /**
   * Cuts the power of nodes, all at the same time, and returns what those that ran have lost.
   *
   * @param seed chooses a part of the unsynced data to drop; without one, all of it is dropped
   * @param tells has no effect outside a sandbox, where all connections are closed
   */
  public final Map<NodeId, PowerLoss> losePower(
      Collection<NodeId> nodes, OptionalLong seed, Tells tells) {
    Map<NodeId, CompletableFuture<Optional<PowerLoss>>> cuts = new TreeMap<>();
    for (NodeId node : nodes) {
      cuts.put(
          node,
          CompletableFuture.supplyAsync(
              () -> losePowerOf(node, seed, tells), task -> Thread.ofPlatform().start(task)));
    }
    try {
      CompletableFuture.allOf(cuts.values().toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ClusterException cause ? cause : e;
    }
    Map<NodeId, PowerLoss> losses = new TreeMap<>();
    cuts.forEach((node, cut) -> cut.join().ifPresent(loss -> losses.put(node, loss)));
    return losses;
  }

  /** Returns the data folder of a node, if it has one on this machine. */
  public Optional<Path> folderOf(NodeId node) {
    return Optional.empty();
  }

  /** Counts all that the nodes have written so far as synced. */
  public final void sync() {
    supervised().forEach(this::syncOf);
  }

  /** Returns what has happened since a time of the wall clock; empty without a supervisor. */
  public final Map<NodeId, DiskRecord> records(long sinceMillis) {
    Map<NodeId, DiskRecord> records = new TreeMap<>();
    supervised().forEach(node -> records.put(node, recordOf(node, sinceMillis)));
    return records;
  }

  private List<NodeId> supervised() {
    return isSupervised() ? nodes() : List.of();
  }

  /**
   * Returns the nodes whose files have ever been damaged. Whether they repaired them is unknown.
   */
  public final Set<NodeId> damaged() {
    return new TreeSet<>(nodes().stream().filter(this::isDamaged).toList());
  }

  /**
   * Damages one file of each of these stopped nodes, and returns what was done to those that have
   * one. Refuses to damage more than a {@link Minority}.
   */
  public Map<NodeId, String> damage(
      Collection<NodeId> nodes, FileDamage damage, RandomGenerator random) {
    new Minority(nodes().size(), damaged(), this::nameOf).require(nodes, "damaged");
    nodes.forEach(node -> requireStopped(node, damage));
    Map<NodeId, String> done = new TreeMap<>();
    try {
      for (NodeId node : nodes) {
        damageOf(node, damage, random).ifPresent(what -> done.put(node, what));
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot damage a file: " + e.getMessage() + ".");
    }
    if (done.isEmpty()) {
      throw ClusterException.failed(noFiles());
    }
    return done;
  }
}
