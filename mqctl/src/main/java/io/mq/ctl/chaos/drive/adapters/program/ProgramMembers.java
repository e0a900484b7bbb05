package io.mq.ctl.chaos.drive.adapters.program;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.system.Members;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.ProgramMembership;
import io.mq.ctl.cluster.fault.Minority;
import io.mq.ctl.cluster.fault.ProgramDisks;
import io.mq.ctl.cluster.state.MemberStatus;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The members of another program during a chaos run. One thread changes them.
 *
 * <p>A node that is no member promises nothing: it may serve an empty database of its own. So what
 * it says from the beginning of its removal until it has rejoined is never used as evidence.
 */
final class ProgramMembers implements Members {

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Cluster cluster;
  private final ProgramMembership membership;
  private final AtomicLong nextTenure = new AtomicLong();

  /** Has a number for each full member, which is new each time that it has rejoined. */
  private final Map<String, Long> tenures = new ConcurrentHashMap<>();

  private Optional<Obstacle> problem = Optional.empty();
  private long retryNanos = System.nanoTime();

  ProgramMembers(Cluster cluster, ProgramMembership membership) {
    this.cluster = cluster;
    this.membership = membership;
    cluster.state().nodeIds().forEach(this::update);
  }

  private void update(NodeId node) {
    if (membership.status(node).isSettled()) {
      tenures.putIfAbsent(node.toString(), nextTenure.incrementAndGet());
    }
  }

  /** Returns true if a node is a full member. Thread-safe. */
  boolean isMember(String node) {
    return tenures.containsKey(node);
  }

  boolean mayRun(NodeId node) {
    return membership.status(node).mayRun();
  }

  @Override
  public void wipe(List<NodeId> nodes) {
    leave(nodes, "wiped", () -> membership.wipe(nodes));
  }

  @Override
  public void remove(NodeId node) {
    leave(List.of(node), "removed", () -> membership.remove(node));
  }

  private void leave(List<NodeId> nodes, String done, Runnable change) {
    Set<NodeId> lacking = new TreeSet<>(membership.unsettled());
    for (NodeId node : nodes) {
      if (lacking.contains(node)) {
        throw ClusterException.failed(
            "not %s: %s has not rejoined yet.".formatted(done, cluster.nameOf(node)));
      }
    }
    lacking.addAll(new ProgramDisks(cluster).damaged());
    new Minority(cluster.state().nodes().size(), lacking, cluster::nameOf).require(nodes, done);
    nodes.forEach(node -> tenures.remove(node.toString()));
    try {
      change.run();
    } finally {
      nodes.forEach(this::update);
    }
  }

  @Override
  public Set<NodeId> wiped() {
    return absent();
  }

  @Override
  public Set<NodeId> absent() {
    return Set.copyOf(membership.unsettled());
  }

  @Override
  public boolean mayBeMember(NodeId node) {
    return membership.status(node) == MemberStatus.LEAVING;
  }

  @Override
  public void rejoin(NodeId node) {
    membership.rejoin(node);
    update(node);
  }

  @Override
  public void replace(NodeId removed) {
    rejoin(removed);
  }

  @Override
  public NodeId add() {
    throw ClusterException.usage(NO_NEW_NODES + ".");
  }

  /** Continues all changes, at most once a second, and returns why one is not complete. */
  Optional<Obstacle> settle() {
    if (System.nanoTime() - retryNanos >= 0 || problem.isEmpty()) {
      problem = Optional.empty();
      for (NodeId node : membership.unsettled()) {
        try {
          rejoin(node);
        } catch (ClusterException e) {
          problem =
              problem.or(
                  () -> Optional.of(Obstacle.ofNode(node, "has not rejoined: " + e.getMessage())));
        }
      }
      retryNanos = System.nanoTime() + RETRY_NANOS;
    }
    return problem;
  }

  /** Returns a client that asks its node only while that is a full member. */
  Client guard(String node, Client client) {
    return new Client() {
      @Override
      public Reply invoke(Request request, int timeoutMillis) {
        Long tenure = tenures.get(node);
        if (tenure == null) {
          return Reply.unavailable(node, node + " is no member");
        }
        Reply reply = client.invoke(request, timeoutMillis);
        return tenure.equals(tenures.get(node))
            ? reply
            : new Reply(Outcome.UNKNOWN, null, node, 0, node + " left before it answered");
      }

      @Override
      public boolean supports(ClientFeature feature) {
        return client.supports(feature);
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }
}
