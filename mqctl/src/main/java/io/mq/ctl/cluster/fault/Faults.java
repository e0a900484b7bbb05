package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.MissedFaults;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.events.Actions;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.FaultEnded;
import io.mq.ctl.cluster.events.ClusterEvent.Healed;
import io.mq.ctl.cluster.events.ClusterEvent.Reason;
import io.mq.ctl.cluster.events.ClusterEvent.Request;
import io.mq.ctl.cluster.events.ClusterEvent.Unblocked;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.CallThreads;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultJson.Renewal;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Injects and clears the faults of a cluster, on its nodes and in its {@link FaultFile}.
 *
 * <p>A fault is recorded after its node has confirmed it, and marked as cleared before its node is
 * asked to clear it. So a fault that is on record but missing on its node has lapsed.
 */
public final class Faults implements AutoCloseable {

  private final Supplier<ClusterState> cluster;
  private final FaultFile file;
  private final AdminClient admin;
  private final Optional<Actions> actions;

  /** Waits for slow nodes, and records each change of the faults in the cluster's timeline. */
  public Faults(Cluster cluster) {
    this(
        cluster.folder(),
        cluster::state,
        Optional.of(cluster.actions()),
        new AdminClient(cluster.state()));
  }

  /** Gives a node only a moment to answer, and leaves the timeline to the caller. */
  public Faults(ClusterFolder folder, Supplier<ClusterState> cluster) {
    this(folder, cluster, Optional.empty(), new AdminClient(cluster.get()).forPolling());
  }

  private Faults(
      ClusterFolder folder,
      Supplier<ClusterState> cluster,
      Optional<Actions> actions,
      AdminClient admin) {
    this.cluster = cluster;
    this.file = new FaultFile(folder);
    this.actions = actions;
    this.admin = admin;
  }

  /**
   * The outcome of a request to several nodes.
   *
   * @param succeeded the faults that each node returned
   * @param failed the reason of each failure
   * @param refused the failed nodes that answered
   * @param deferred those that succeeded only in the record, because they are paused or down
   */
  public record Outcome(
      Map<NodeId, List<FaultView>> succeeded,
      Map<NodeId, String> failed,
      Set<NodeId> refused,
      Set<NodeId> deferred) {

    /** Returns the number of faults that all nodes returned. */
    public int count() {
      return succeeded.values().stream().mapToInt(List::size).sum();
    }

    private void defer(NodeId node, List<RecordedFault> faults) {
      long now = System.currentTimeMillis();
      succeeded.put(node, faults.stream().filter(of(node)).map(fault -> fault.view(now)).toList());
      deferred.add(node);
    }
  }

  private static Predicate<RecordedFault> of(NodeId node) {
    return fault -> fault.node().equals(node);
  }

  /** Returns the mqnodes of this machine that cannot be asked now, but will follow the record. */
  static Set<NodeId> absent(ClusterState state, Map<NodeId, RunState> states) {
    boolean isLocal = Host.of(state).can(Ability.LOCAL_FILES);
    return state.nodes().stream()
        .filter(node -> isLocal && node.servesAdminApi())
        .map(NodeRecord::id)
        .filter(node -> states.get(node) == RunState.PAUSED || states.get(node) == RunState.DOWN)
        .collect(Collectors.toSet());
  }

  /** Asks no other host, which would take long, because only local nodes can be {@link #absent}. */
  private static Map<NodeId, RunState> localStates(ClusterState state) {
    Host host = Host.of(state);
    return host.can(Ability.LOCAL_FILES)
        ? host.states(state.nodes().stream().filter(NodeRecord::servesAdminApi).toList())
        : Map.of();
  }

  private static boolean isStopped(Map<NodeId, RunState> states) {
    return states.values().stream().allMatch(state -> state == RunState.DOWN);
  }

  /** Returns the number of an injection, by which its faults are renewed and cleared. */
  public static long newInjection() {
    return ThreadLocalRandom.current().nextLong(1L << 53);
  }

  /** Injects faults into all nodes at the same time. */
  public Outcome apply(FaultPlan plan) {
    return apply(plan, newInjection());
  }

  /**
   * Does the same under a number. A node that is paused or down gets its faults when it runs again,
   * unless the whole cluster is down.
   */
  public Outcome apply(FaultPlan plan, long injection) {
    ClusterState state = cluster.get();
    boolean isLocal = Host.of(state).can(Ability.LOCAL_FILES);
    if (!isLocal && plan.longestMillis() > FaultSpec.MAX_REMOTE_LEASE_MILLIS) {
      throw ClusterException.usage(
          "--for must be at most 60m on a cluster that does not run on this machine; got %s."
              .formatted(Durations.exact(plan.longestMillis())));
    }
    Map<NodeId, RunState> states = localStates(state);
    Set<NodeId> waiting = new TreeSet<>(isStopped(states) ? Set.of() : absent(state, states));
    waiting.retainAll(plan.nodesWithOnly(Effect::isLasting));
    if (actions.isPresent()) {
      record(planned(plan), FaultBegan::new);
    }
    var _ = file.add(List.of()); // It tells a node that is cut off of the newest members.
    long begin = System.currentTimeMillis();
    Outcome outcome =
        onAll(
            nodesExcept(plan.specs().keySet(), waiting),
            node -> admin.addFaults(node, plan.specs().get(node.id())));
    List<RecordedFault> faults = new ArrayList<>();
    outcome
        .succeeded()
        .forEach((node, own) ->
            own.forEach(it -> faults.add(asked(node, it.id(), it.spec(), begin, injection))));
    if (outcome.succeeded().isEmpty() && !outcome.failed().isEmpty()) {
      waiting.clear(); // The command fails, and must leave nothing behind.
    }
    for (NodeId node : waiting) {
      for (FaultSpec spec : plan.specs().get(node)) {
        faults.add(
            asked(node, nextId(states.get(node)), withPeers(spec, node, state), begin, injection));
      }
    }
    List<RecordedFault> recorded = file.add(faults);
    waiting.forEach(node -> outcome.defer(node, recorded));
    return noting(Request.FAULT, outcome);
  }

  private static String nextId(RunState state) {
    return state == RunState.DOWN ? FaultFile.NEXT_ID : FaultFile.NEXT_WAITING_ID;
  }

  private static RecordedFault asked(
      NodeId node, String id, FaultSpec spec, long beginMillis, long injection) {
    return new RecordedFault(
        node, id, spec, beginMillis + spec.leaseMillis(), injection, RecordedFault.Status.ASKED);
  }

  /** Names all other nodes if a fault of links names none, as a node would. */
  private static FaultSpec withPeers(FaultSpec spec, NodeId node, ClusterState state) {
    return spec.effect() instanceof Effect.NetworkEffect && spec.peers().isEmpty()
        ? spec.between(state.nodeIds().stream().filter(peer -> !peer.equals(node)).toList())
        : spec;
  }

  private static Map<NodeId, List<FaultView>> planned(FaultPlan plan) {
    Map<NodeId, List<FaultView>> planned = new TreeMap<>();
    plan.specs()
        .forEach((node, specs) ->
            planned.put(
                node, specs.stream().map(it -> new FaultView("", it, it.leaseMillis())).toList()));
    return planned;
  }

  private interface FaultEvent {
    ClusterEvent of(String text, long millis, List<ClusterEvent.Part> parts);
  }

  /** Records one event for all blocked links, and one for each other fault. */
  private void record(Map<NodeId, List<FaultView>> faults, FaultEvent event) {
    Map<NodeId, List<FaultView>> cuts = new TreeMap<>();
    List<Map<NodeId, List<FaultView>>> groups = new ArrayList<>(List.of(cuts));
    new TreeMap<>(faults)
        .forEach((node, views) -> {
          cuts.put(node, views.stream().filter(it -> it.spec().cutsAllTraffic()).toList());
          views.stream()
              .filter(it -> !it.spec().cutsAllTraffic())
              .forEach(it -> groups.add(Map.of(node, List.of(it))));
        });
    for (Map<NodeId, List<FaultView>> group : groups) {
      List<FaultSummary> summaries = FaultSummary.of(group, cluster.get().nodeIds());
      List<ClusterEvent.Part> parts = new ArrayList<>();
      group.forEach(
          (node, views) -> views.forEach(it -> parts.add(new ClusterEvent.Part(node, it.spec()))));
      if (!summaries.isEmpty()) {
        String text = String.join(", ", summaries.stream().map(FaultSummary::text).toList());
        record(event.of(text, summaries.getFirst().remainingMillis(), parts));
      }
    }
  }

  private void record(ClusterEvent action) {
    actions.ifPresent(log -> log.record(action));
  }

  /** Records the nodes that have failed, except for those that are down. */
  private Outcome noting(Request request, Outcome outcome) {
    if (actions.isPresent() && !outcome.failed().isEmpty()) {
      Host.of(cluster.get())
          .alive(nodes(outcome.failed().keySet()))
          .forEach(node -> actions.get().record(new Unconfirmed(node.id(), request)));
    }
    return outcome;
  }

  /** Clears all faults of some nodes. */
  public Outcome heal(Collection<NodeId> nodes) {
    record(new Healed(List.copyOf(nodes), nodes.containsAll(cluster.get().nodeIds())));
    List<RecordedFault> marked = file.clear(fault -> nodes.contains(fault.node()));
    return clear(
        nodes,
        marked,
        node ->
            nodes.contains(node.id())
                ? admin.clearFaults(node)
                : clearById(node, ids(marked, node.id())));
  }

  /** Clears some faults, as the {@link FaultList} has them. */
  public Outcome clear(Map<NodeId, List<FaultView>> faults) {
    if (actions.isPresent()) {
      record(faults, (text, _, parts) -> new FaultEnded(text, Reason.CLEARED, parts));
    }
    List<RecordedFault> marked =
        file.clear(it -> faults.getOrDefault(it.node(), List.of()).stream().anyMatch(it::matches));
    return clear(
        faults.keySet(),
        marked,
        node ->
            clearById(
                node,
                faults.containsKey(node.id())
                    ? faults.get(node.id()).stream().map(FaultView::id).toList()
                    : ids(marked, node.id())));
  }

  /**
   * Clears the faults of an injection. Nodes that cannot be reached clear them when they expire.
   */
  public Outcome clear(long injection) {
    List<RecordedFault> marked = file.clear(fault -> fault.injection() == injection);
    return clear(Set.of(), marked, node -> clearById(node, ids(marked, node.id())));
  }

  /** Makes a request of some nodes, and of those whose faults have been marked as cleared. */
  private Outcome clear(Collection<NodeId> named, List<RecordedFault> marked, Call request) {
    ClusterState state = cluster.get();
    Map<NodeId, RunState> states = localStates(state);
    Set<NodeId> all = new TreeSet<>(named);
    marked.forEach(fault -> all.add(fault.node()));
    Set<NodeId> waiting = new TreeSet<>(absent(state, states));
    waiting.retainAll(isStopped(states) && marked.isEmpty() ? Set.of() : all);
    Outcome outcome = onAll(nodesExcept(all, waiting), request);
    file.forget(fault ->
        marked.contains(fault)
            && (outcome.succeeded().containsKey(fault.node())
                || states.get(fault.node()) == RunState.DOWN));
    waiting.forEach(node -> outcome.defer(node, marked));
    return noting(Request.REPAIR, outcome);
  }

  private static List<String> ids(List<RecordedFault> faults, NodeId node) {
    return faults.stream().filter(of(node)).map(RecordedFault::id).toList();
  }

  private List<FaultView> clearById(NodeRecord node, List<String> ids) throws IOException {
    List<FaultView> cleared = new ArrayList<>();
    for (String id : ids) {
      cleared.addAll(admin.clearFault(node, id));
    }
    return cleared;
  }

  /** Ends the blocks of some links, which come in both directions, and returns those blocks. */
  public Outcome unblock(Set<Link> links) {
    List<NodeId> ends =
        nodes(links.stream().map(Link::from).toList()).stream().map(NodeRecord::id).toList();
    FaultSpec block = FaultSpec.network(new Effect.Block(), FaultSpec.DEFAULT_LEASE_MILLIS);
    record(
        new Unblocked(
            links.stream()
                .filter(link -> ends.contains(link.from()))
                .map(link -> new ClusterEvent.Part(link.from(), block.between(List.of(link.to()))))
                .toList()));
    ClusterState state = cluster.get();
    Map<NodeId, RunState> states = localStates(state);
    Set<NodeId> waiting = new TreeSet<>(absent(state, states));
    waiting.retainAll(ends);
    List<RecordedFault> opened =
        file.read().stream()
            .filter(it -> it.status() != RecordedFault.Status.CLEARED)
            .filter(it -> blocksAny(it.node(), it.spec(), links))
            .toList();
    opened.forEach(file::clearOnly);
    Outcome outcome = onAll(nodesExcept(ends, waiting), node -> unblock(node, links, opened));
    // What the nodes have not narrowed themselves is narrowed in the record.
    for (RecordedFault fault : opened) {
      boolean isNarrowed =
          outcome.succeeded().getOrDefault(fault.node(), List.of()).stream()
              .anyMatch(fault::matches);
      if (!isNarrowed) {
        rest(fault.node(), fault.spec(), links)
            .ifPresent(rest ->
                file.add(List.of(fault.replacedBy(nextId(states.get(fault.node())), rest))));
      }
    }
    file.forget(fault ->
        opened.stream().map(RecordedFault::cleared).anyMatch(fault::equals)
            && (outcome.succeeded().containsKey(fault.node())
                || states.get(fault.node()) == RunState.DOWN));
    if (!isStopped(states) || !opened.isEmpty()) {
      waiting.forEach(node -> outcome.defer(node, opened));
    } else {
      waiting.forEach(node -> outcome.failed().put(node, "is down"));
    }
    return noting(Request.REPAIR, outcome);
  }

  /** A block of several peers is replaced by one of the others, before it is cleared. */
  private List<FaultView> unblock(NodeRecord node, Set<Link> links, List<RecordedFault> opened)
      throws IOException {
    List<FaultView> cleared = new ArrayList<>();
    for (FaultView fault : admin.faults(node)) {
      if (blocksAny(node.id(), fault.spec(), links)) {
        Optional<FaultSpec> rest = rest(node.id(), fault.spec(), links);
        if (rest.isPresent()) {
          FaultSpec remaining = rest.get().lasting(Math.max(1, fault.remainingMillis()));
          FaultView added = admin.addFaults(node, List.of(remaining)).getFirst();
          var _ =
              file.add(
                  opened.stream()
                      .filter(of(node.id()).and(it -> it.matches(fault)))
                      .map(it -> it.replacedBy(added.id(), added.spec()))
                      .toList());
        }
        cleared.addAll(admin.clearFault(node, fault.id()));
      }
    }
    return cleared;
  }

  private static boolean blocksAny(NodeId node, FaultSpec spec, Set<Link> links) {
    return spec.effect() instanceof Effect.Block
        && spec.peers().stream().anyMatch(peer -> links.contains(new Link(node, peer)));
  }

  /** Returns a block without some links, unless it has no others. */
  private Optional<FaultSpec> rest(NodeId node, FaultSpec block, Set<Link> links) {
    List<NodeId> peers =
        MissedFaults.withoutFormerPeers(block, cluster.get()).peers().stream()
            .filter(peer -> !links.contains(new Link(node, peer)))
            .toList();
    return peers.isEmpty() ? Optional.empty() : Optional.of(block.between(peers));
  }

  /** Renews the leases of the faults of an injection, and returns those that nodes enforce. */
  public Outcome renew(long injection, long leaseMillis) {
    List<RecordedFault> faults = file.renew(injection, System.currentTimeMillis() + leaseMillis);
    ClusterState state = cluster.get();
    return onAll(
        nodesExcept(
            faults.stream().map(RecordedFault::node).toList(), absent(state, localStates(state))),
        node -> admin.renewFaults(node, new Renewal(ids(faults, node.id()), leaseMillis)));
  }

  /** Clears all faults of all nodes. */
  public Outcome heal() {
    return heal(cluster.get().nodeIds());
  }

  /** Asks all nodes for the faults that they enforce. {@link FaultList} has all others too. */
  public static Outcome list(ClusterState cluster, AdminClient admin) {
    return onAll(cluster.nodes(), admin::faults);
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

  private List<NodeRecord> nodesExcept(Collection<NodeId> wanted, Set<NodeId> others) {
    return nodes(wanted).stream().filter(node -> !others.contains(node.id())).toList();
  }

  interface Call {
    List<FaultView> on(NodeRecord node) throws IOException;
  }

  /** Sends all requests in parallel, so that an unresponsive node does not delay the others. */
  static Outcome onAll(List<NodeRecord> nodes, Call call) {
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
    return new Outcome(succeeded, failed, refused, new TreeSet<>());
  }

  @Override
  public void close() {
    admin.close();
  }
}
