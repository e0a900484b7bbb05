package io.mq.node.sim.faults;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.sim.plan.FaultKind;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Starts nodes on the wrong disk: an empty one, an old copy of their own, or a copy of another
 * node's (lesson 26). It stays within what mq promises to survive.
 *
 * <p>A node that all others have met gets its own disk back after a while, so a majority can be
 * without theirs, and the cluster must still have everything in the end. Any other node loses its
 * disk for good, and only while a majority stays intact.
 */
final class DiskSwaps {

  private final SimCluster sim;
  private final DiskDamage damage;
  private final Map<NodeId, SimDisk> copies = new TreeMap<>();

  DiskSwaps(SimCluster sim, DiskDamage damage) {
    this.sim = sim;
    this.damage = damage;
  }

  /** Returns false if the victim must be spared. */
  boolean inject(FaultKind kind, SimNode victim, long nanos, RandomGenerator random) {
    if (!victim.isUp() || !DiskDamage.isIntact(victim)) {
      return false;
    }
    return switch (kind) {
      case LOST_DISK -> lose(victim, nanos, random);
      case OLD_COPY -> revert(victim, nanos);
      case OTHER_DISK -> confuse(victim, nanos, random);
      default -> throw new IllegalArgumentException(kind + " swaps no disk");
    };
  }

  private boolean lose(SimNode victim, long nanos, RandomGenerator random) {
    if (!isKnownToAll(victim)) {
      boolean mayLose = damage.mayHarm(victim) && haveAllMetOrJoined(victim);
      if (mayLose) {
        victim.swapDisk(victim.disk().blank());
      }
      return mayLose;
    }
    if (sim.bootstrap != Bootstrap.ALL || sim.nodes.stream().anyMatch(SimNode::isSwapped)) {
      return damage.mayHarm(victim) && swap(victim, victim.disk().blank(), nanos);
    }
    // With the settings of servers, one surviving disk is enough, and its node may be down.
    SimNode survivor = sim.nodes.get(random.nextInt(sim.nodes.size()));
    List<SimNode> victims =
        sim.nodes.stream()
            .filter(node -> node != survivor && DiskDamage.isIntact(node) && isKnownToAll(node))
            .filter(node -> node == victim || random.nextInt(4) != 0)
            .toList();
    if (survivor.isUp() && random.nextInt(4) != 0) {
      survivor.stop(false, "killed", true);
      sim.scheduler.after(random.nextLong(nanos), survivor::start);
    }
    victims.forEach(node -> swap(node, node.disk().blank(), nanos));
    return !victims.isEmpty();
  }

  /**
   * Without the settings of servers, an empty disk and a node that has no entry found a cluster.
   */
  private boolean haveAllMetOrJoined(SimNode victim) {
    return sim.nodes.stream()
        .filter(node -> node != victim && node.hasStarted())
        .allMatch(node -> knows(node, victim) || node.written().lastIndex() > 0);
  }

  /**
   * Copies a disk the first time. A copy can be told only by a later start that peers have seen.
   */
  private boolean revert(SimNode victim, long nanos) {
    SimDisk copy = copies.get(victim.id());
    if (copy == null) {
      sim.crashed(victim, false, "stopped for a copy of its disk");
      copies.put(victim.id(), victim.disk().copy());
      return true;
    }
    return isKnownToAll(victim)
        && sim.nodes.stream()
            .allMatch(other ->
                other == victim || sim.admissions.tellsApart(other.disk(), victim.id(), copy))
        && damage.mayHarm(victim)
        && swap(victim, copy.copy(), nanos);
  }

  private boolean confuse(SimNode victim, long nanos, RandomGenerator random) {
    SimNode other = sim.nodes.get(random.nextInt(sim.nodes.size()));
    return other != victim
        && other.isUp()
        && DiskDamage.isIntact(other)
        && swap(victim, other.disk().copy(), nanos);
  }

  private boolean isKnownToAll(SimNode node) {
    return node.isUp()
        && sim.nodes.stream()
            .allMatch(other ->
                other == node || (other.isUp() && !other.isSwapped() && knows(other, node)));
  }

  private boolean knows(SimNode node, SimNode peer) {
    return sim.admissions.knows(node.disk(), peer.id(), peer.disk());
  }

  private boolean swap(SimNode victim, SimDisk wrong, long nanos) {
    Runnable undo = victim.swapDisk(wrong);
    sim.scheduler.after(nanos, undo);
    return true;
  }
}
