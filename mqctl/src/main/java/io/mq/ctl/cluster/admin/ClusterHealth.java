package io.mq.ctl.cluster.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sidecar.ProgramStatus;
import io.mq.ctl.os.sidecar.StatusFeed.Answer;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.client.CallThreads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The status of all nodes of a cluster, sorted by id. */
public record ClusterHealth(List<NodeHealth> nodes) {

  /** Asks all nodes, over connections of its own. */
  public static ClusterHealth of(ClusterState cluster) {
    try (AdminClient admin = new AdminClient(cluster)) {
      return of(cluster, admin);
    }
  }

  /** Asks all nodes in parallel. */
  public static ClusterHealth of(ClusterState cluster, AdminClient admin) {
    return of(cluster, admin, _ -> Optional.empty());
  }

  /** Asks only the nodes whose answers are not known from the sidecar. */
  public static ClusterHealth of(
      ClusterState cluster, AdminClient admin, Function<NodeId, Optional<Answer>> known) {
    Map<NodeId, Optional<ProgramStatus>> answers = new HashMap<>();
    for (NodeRecord node : cluster.nodes()) {
      known.apply(node.id()).ifPresent(it -> answers.put(node.id(), it.status()));
    }
    Function<NodeRecord, Optional<ProgramStatus>> said =
        node -> answers.getOrDefault(node.id(), Optional.empty());
    Map<NodeId, RunState> states =
        Host.of(cluster)
            .states(cluster.nodes().stream().filter(it -> said.apply(it).isEmpty()).toList());
    List<CompletableFuture<NodeHealth>> views = new ArrayList<>();
    try (ExecutorService threads = CallThreads.open()) {
      for (NodeRecord node : cluster.nodes()) {
        RunState state = states.get(node.id());
        if (said.apply(node).isPresent()) {
          views.add(
              completedFuture(
                  new NodeHealth(node, Condition.UP, Optional.empty(), said.apply(node), "")));
        } else if (state == RunState.DOWN) {
          views.add(withoutAnswer(node, Condition.DOWN, "not running"));
        } else if (state == RunState.PAUSED) {
          views.add(withoutAnswer(node, Condition.PAUSED, "paused"));
        } else if (answers.containsKey(node.id())) {
          views.add(withoutAnswer(node, Condition.SILENT, "does not answer"));
        } else {
          views.add(CompletableFuture.supplyAsync(() -> ask(cluster, node, state, admin), threads));
        }
      }
    }
    return new ClusterHealth(views.stream().map(CompletableFuture::join).toList());
  }

  private static CompletableFuture<NodeHealth> withoutAnswer(
      NodeRecord node, Condition condition, String trouble) {
    return completedFuture(new NodeHealth(node, condition, Optional.empty(), trouble));
  }

  private static NodeHealth ask(
      ClusterState cluster, NodeRecord node, RunState state, AdminClient admin) {
    Condition without = state == RunState.UNKNOWN ? Condition.UNREACHABLE : Condition.SILENT;
    try {
      if (!node.servesAdminApi()) {
        return new NodeHealth(
            node, Condition.UP, Optional.empty(), Optional.of(admin.programStatus(node)), "");
      }
      AdminState said = admin.state(node);
      // Where others hand out the addresses, a successor or a stranger may have this one by now.
      if (cluster.attachment().isPresent()
          && !(said.node().equals(node.id().toString())
              && said.clusterId().equals(cluster.clusterId()))) {
        String other = "%s of cluster %s has its address".formatted(said.node(), said.clusterId());
        return new NodeHealth(node, without, Optional.empty(), other);
      }
      return new NodeHealth(node, Condition.UP, Optional.of(said), "");
    } catch (IOException e) {
      return new NodeHealth(node, without, Optional.empty(), e.getMessage());
    }
  }

  /**
   * Returns the leader: of the nodes that claim to lead, the one with the highest term. One that
   * has diverged comes last, because its term may be that of another founding.
   */
  public Optional<NodeHealth> leader() {
    return nodes.stream()
        .filter(NodeHealth::claimsToLead)
        .max(
            Comparator.comparing((NodeHealth node) -> !node.hasDiverged())
                .thenComparingLong(NodeHealth::term));
  }

  public List<NodeId> ids() {
    return nodes.stream().map(NodeHealth::id).toList();
  }

  /** Returns the nodes that have reported their status. */
  public List<NodeId> answering() {
    return nodes.stream().filter(NodeHealth::answers).map(NodeHealth::id).toList();
  }

  public Optional<NodeHealth> node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  /** Returns what the nodes of mqnode that answer say about themselves. */
  public Stream<AdminState> states() {
    return nodes.stream().flatMap(node -> node.state().stream());
  }

  /** Returns the id of the founding, if all nodes that know one agree. */
  public Optional<String> foundingId() {
    List<String> ids =
        nodes.stream().flatMap(node -> node.foundingId().stream()).distinct().toList();
    return ids.size() == 1 ? Optional.of(ids.getFirst()) : Optional.empty();
  }

  /** Returns true if the nodes that answer are empty, and found a cluster only on an order. */
  public boolean awaitsInit() {
    return states().anyMatch(AdminState::awaitsInit)
        && states().allMatch(state -> state.lastTerm() == 0);
  }

  /**
   * Returns true if no leader has answered, but enough nodes run to elect one. Silent nodes count,
   * because on a busy machine they may only have been late.
   */
  public boolean mayElect() {
    long running =
        nodes.stream()
            .filter(
                node -> node.condition() == Condition.UP || node.condition() == Condition.SILENT)
            .count();
    return leader().isEmpty() && 2 * running > nodes.size();
  }

  /** Returns what waits for the upgrade of which nodes, if they run different versions. */
  public Optional<String> pendingUpgrade() {
    Optional<AdminState> upgraded =
        nodes.stream()
            .filter(node -> formats(node).isPresent())
            .max(Comparator.comparingInt(node -> formats(node).get().newest()))
            .flatMap(NodeHealth::state);
    if (upgraded.isEmpty()) {
      return Optional.empty();
    }
    int newest = Formats.parse(upgraded.get().version()).orElseThrow().newest();
    String tooOld = names(NodeHealth::isBeforeLastRelease);
    if (newest >= Formats.OF_LAST_RELEASE && !tooOld.isEmpty()) {
      return Optional.of(
          "The release on %s is too old to run beside mq %s; stop all nodes, then start them with the new version."
              .formatted(tooOld, upgraded.get().version()));
    }
    int current =
        nodes.stream()
            .flatMap(node -> formats(node).stream())
            .mapToInt(Formats::current)
            .max()
            .getAsInt();
    // The version of a node that does not answer is unknown, and most often the same.
    String others = names(node -> formats(node).map(Formats::newest).orElse(newest) < newest);
    String refused = names(node -> formats(node).map(Formats::newest).orElse(newest) < current);
    if (others.isEmpty()) {
      String missing = names(node -> formats(node).isEmpty());
      return leader().isPresent() && current < newest && !missing.isEmpty()
          ? Optional.of(
              "New features of mq %s wait until the leader has heard from %s."
                  .formatted(upgraded.get().version(), missing))
          : Optional.empty();
    }
    return Optional.of(
        refused.isEmpty()
            ? "New features of mq %s wait until it runs on %s."
                .formatted(upgraded.get().version(), others)
            : "The cluster refuses %s until it runs mq %s."
                .formatted(refused, upgraded.get().version()));
  }

  private static Optional<Formats> formats(NodeHealth node) {
    return node.state().flatMap(state -> Formats.parse(state.version()));
  }

  private String names(Predicate<NodeHealth> which) {
    return NodeNames.join(" ", nodes.stream().filter(which).map(NodeHealth::id).toList());
  }

  /**
   * Returns the leader.
   *
   * @throws ClusterException if the cluster has no leader
   */
  public NodeHealth requireLeader() {
    return leader().orElseThrow(() -> ClusterException.unreachable("there is no leader."));
  }
}
