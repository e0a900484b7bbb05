package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.events.Actions;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.client.CallThreads;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultJson.Renewal;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Injects, lists and clears the faults of a cluster. */
public final class Faults implements AutoCloseable {

  private final Supplier<ClusterState> cluster;
  private final AdminClient admin;
  private final Optional<Actions> actions;

  /** Uses a cluster whose nodes do not change, and gives a node only a moment for its list. */
  public Faults(ClusterState cluster) {
    this(() -> cluster);
  }

  /** Does the same for a cluster whose nodes may change between calls. */
  public Faults(Supplier<ClusterState> cluster) {
    this(cluster, Optional.empty(), new AdminClient(cluster.get()).forPolling());
  }

  /** Waits for slow nodes, and records each change of the faults in the cluster's timeline. */
  public Faults(Cluster cluster) {
    this(cluster::state, Optional.of(cluster.actions()), new AdminClient(cluster.state()));
  }

  private Faults(Supplier<ClusterState> cluster, Optional<Actions> actions, AdminClient admin) {
    this.cluster = cluster;
    this.actions = actions;
    this.admin = admin;
  }

  /**
   * The outcome of a request to several nodes.
   *
   * @param succeeded the faults that each node returned
   * @param failed the reason of each failure
   * @param refused the failed nodes that answered
   */
  public record Outcome(
      Map<NodeId, List<FaultView>> succeeded, Map<NodeId, String> failed, Set<NodeId> refused) {

    /** Returns the number of faults that all nodes returned. */
    public int count() {
      return succeeded.values().stream().mapToInt(List::size).sum();
    }
  }

  /** Injects faults into all nodes at the same time. */
  public Outcome apply(FaultPlan plan) {
    actions.ifPresent(log -> describe(plan).forEach(log::record));
    return noting(
        "has not confirmed the fault",
        onAll(
            nodes(plan.specs().keySet()),
            node -> admin.addFaults(node, plan.specs().get(node.id()))));
  }

  private List<String> describe(FaultPlan plan) {
    Map<NodeId, List<FaultView>> planned = new TreeMap<>();
    plan.specs()
        .forEach((node, specs) ->
            planned.put(
                node, specs.stream().map(it -> new FaultView("", it, it.leaseMillis())).toList()));
    return FaultSummary.of(planned, cluster.get().nodeIds()).stream()
        .map(fault ->
            (fault.id().isPresent() ? "inject " : "")
                + fault.text()
                + " for "
                + Durations.exact(fault.remainingMillis()))
        .toList();
  }

  private void record(String action) {
    actions.ifPresent(log -> log.record(action));
  }

  /** Records the nodes that have failed, except for those that are down and so have no faults. */
  private Outcome noting(String failure, Outcome outcome) {
    if (actions.isPresent() && !outcome.failed().isEmpty()) {
      Host.of(cluster.get())
          .alive(nodes(outcome.failed().keySet()))
          .forEach(node -> actions.get().outcome(node.id(), failure));
    }
    return outcome;
  }

  /** Clears all faults of some nodes. */
  public Outcome heal(Collection<NodeId> nodes) {
    record(
        nodes.containsAll(cluster.get().nodeIds()) ? "heal" : "heal " + NodeNames.join(" ", nodes));
    return noting("has not confirmed the repair", onAll(nodes(nodes), admin::clearFaults));
  }

  /** Clears some faults. Nodes that cannot be reached clear them when they expire. */
  public Outcome clear(Map<NodeId, List<FaultView>> faults) {
    if (actions.isPresent()) {
      FaultSummary.of(faults, cluster.get().nodeIds()).forEach(it -> record("clear " + it.text()));
    }
    return noting(
        "has not confirmed the repair",
        onAll(
            nodes(faults.keySet()),
            node -> {
              List<FaultView> cleared = new ArrayList<>();
              for (FaultView fault : faults.get(node.id())) {
                cleared.addAll(admin.clearFault(node, fault.id()));
              }
              return cleared;
            }));
  }

  /** Ends the blocks of some links, which come in both directions, and returns those blocks. */
  public Outcome unblock(Set<Link> links) {
    List<NodeRecord> ends = nodes(links.stream().map(Link::from).toList());
    record("unblock " + NodeNames.join(" ", ends.stream().map(NodeRecord::id).toList()));
    return noting("has not confirmed the repair", onAll(ends, node -> unblock(node, links)));
  }

  /** A block of several peers is replaced by one of the others, before it is cleared. */
  private List<FaultView> unblock(NodeRecord node, Set<Link> links) throws IOException {
    List<FaultView> cleared = new ArrayList<>();
    for (FaultView fault : admin.faults(node)) {
      FaultSpec old = fault.spec();
      SortedSet<NodeId> rest =
          new TreeSet<>(old.peers().isEmpty() ? cluster.get().nodeIds() : old.peers());
      rest.remove(node.id());
      if (old.effect() instanceof Effect.Block
          && rest.removeIf(peer -> links.contains(new Link(node.id(), peer)))) {
        if (!rest.isEmpty()) {
          long lease = Math.max(1, fault.remainingMillis());
          admin.addFaults(
              node,
              List.of(
                  new FaultSpec(
                      old.effect(),
                      old.direction(),
                      rest,
                      old.messages(),
                      old.port(),
                      old.seed(),
                      lease)));
        }
        cleared.addAll(admin.clearFault(node, fault.id()));
      }
    }
    return cleared;
  }

  /** Renews the leases of faults, given by their ids. */
  public Outcome renew(Map<NodeId, List<String>> ids, long leaseMillis) {
    return onAll(
        nodes(ids.keySet()),
        node -> admin.renewFaults(node, new Renewal(ids.get(node.id()), leaseMillis)));
  }

  /** Clears all faults of all nodes. */
  public Outcome heal() {
    return heal(cluster.get().nodeIds());
  }

  /** Lists the active faults of all nodes. */
  public Outcome list() {
    return onAll(cluster.get().nodes(), admin::faults);
  }

  /** Lists the active faults of some nodes. */
  public Outcome list(Collection<NodeId> nodes) {
    return onAll(nodes(nodes), admin::faults);
  }

  /** Asks all nodes, over connections of its own, and waits for those that are slow. */
  public static Outcome list(ClusterState cluster) {
    try (AdminClient admin = new AdminClient(cluster)) {
      return onAll(cluster.nodes(), admin::faults);
    }
  }

  /** Returns the active faults, without waiting again for an mqnode that has just not answered. */
  public static Map<NodeId, List<FaultView>> active(Cluster cluster, ClusterHealth health) {
    List<NodeRecord> asked =
        health.nodes().stream()
            .filter(node -> node.answers() || !node.node().servesAdminApi())
            .map(NodeHealth::node)
            .toList();
    return onAll(asked, cluster.admin()::faults).succeeded();
  }

  /** Returns true if a node says that it has such a fault. */
  public static boolean has(Cluster cluster, NodeId node, Predicate<FaultSpec> test) {
    try {
      return specs(cluster.admin().faults(cluster.state().node(node))).stream().anyMatch(test);
    } catch (IOException e) {
      return false; // The command that asks will meet the same error, and report it.
    }
  }

  /** Returns true if a node still sends to one of these others. */
  public static boolean reachesAny(Cluster cluster, NodeId node, List<NodeId> others) {
    return others.stream().anyMatch(peer -> !peer.equals(node) && !blocks(cluster, node, peer));
  }

  /** Returns true if a node sends nothing to a peer. */
  public static boolean blocks(Cluster cluster, NodeId node, NodeId peer) {
    return has(cluster, node, it -> it.cutsAllTraffic() && it.touches(Direction.OUT, peer));
  }

  /** Returns what active faults do. */
  public static List<FaultSpec> specs(List<FaultView> active) {
    return active.stream().map(FaultView::spec).toList();
  }

  private List<NodeRecord> nodes(Collection<NodeId> wanted) {
    return cluster.get().nodes().stream().filter(node -> wanted.contains(node.id())).toList();
  }

  private interface Call {
    List<FaultView> on(NodeRecord node) throws IOException;
  }

  /** Sends all requests in parallel, so that an unresponsive node does not delay the others. */
  private static Outcome onAll(List<NodeRecord> nodes, Call call) {
    Map<NodeId, List<FaultView>> succeeded = new ConcurrentSkipListMap<>();
    Map<NodeId, String> failed = new ConcurrentSkipListMap<>();
    Set<NodeId> refused = new ConcurrentSkipListSet<>();
    try (ExecutorService threads = CallThreads.open()) {
      for (NodeRecord node : nodes) {
        threads.execute(() -> {
          try {
            succeeded.put(node.id(), call.on(node));
          } catch (AdminClient.RefusedException e) {
            failed.put(node.id(), e.getMessage());
            refused.add(node.id());
          } catch (IOException e) {
            failed.put(node.id(), e.getMessage());
          }
        });
      }
    }
    return new Outcome(succeeded, failed, refused);
  }

  @Override
  public void close() {
    admin.close();
  }
}
