package io.mq.ctl.chaos.faults;

import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Follows nodes that have lost their data in a restart until they have it back, so that it is fair
 * to kill the next one. A node has caught up when it is in the leader's term and has applied what
 * the others had when it joined. If the program does not tell how much it has applied, the node
 * gets a fixed time instead, and stays unconfirmed. For one thread.
 */
public final class CatchUp {

  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** When a node was first seen in the leader's term, and how much any node had applied then. */
  private record Joined(long nanos, long applied) {}

  private final Supplier<SystemStatus> status;
  private final LongSupplier clock;
  private final Set<NodeId> behind = new TreeSet<>();
  private final Map<NodeId, Joined> joined = new TreeMap<>();
  private final Set<NodeId> unconfirmed = new TreeSet<>();
  private long polledNanos;

  CatchUp(Supplier<SystemStatus> status, LongSupplier clock) {
    this.status = status;
    this.clock = clock;
    this.polledNanos = clock.getAsLong() - POLL_NANOS;
  }

  void restarted(Collection<NodeId> nodes) {
    behind.addAll(nodes);
    nodes.forEach(joined::remove);
  }

  /** Asks the nodes if some are behind and the last answers are old. Call it often. */
  public void poll() {
    if (behind.isEmpty() || clock.getAsLong() - polledNanos < POLL_NANOS) {
      return;
    }
    SystemStatus now = status.get();
    polledNanos = clock.getAsLong();
    long most = now.nodes().stream().mapToLong(NodeStatus::applied).max().orElse(-1);
    for (NodeStatus node : now.nodes()) {
      if (!behind.contains(node.id())) {
        continue;
      }
      if (!followsLeader(node, now.leader())) {
        joined.remove(node.id());
        continue;
      }
      Joined since = joined.computeIfAbsent(node.id(), _ -> new Joined(polledNanos, most));
      if (node.applied() >= 0 && node.applied() >= since.applied()) {
        behind.remove(node.id());
        unconfirmed.remove(node.id());
      } else if (node.applied() < 0 && polledNanos - since.nanos() >= GRACE_NANOS) {
        behind.remove(node.id());
        unconfirmed.add(node.id());
      }
    }
  }

  private static boolean followsLeader(NodeStatus node, Optional<NodeStatus> leader) {
    return node.state().isPresent()
        && !node.isCandidate()
        && leader.filter(known -> known.term() == node.term()).isPresent();
  }

  /** Returns true if no restarted node is still catching up. */
  boolean isDone() {
    return behind.isEmpty();
  }

  /** Returns the nodes that got their time to catch up, but did not show that they had. */
  public List<NodeId> unconfirmed() {
    return List.copyOf(unconfirmed);
  }
}
