package io.mq.ctl.cluster;

import io.mq.ctl.cluster.ProcessIdentity.Signal;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** An existing cluster. Not thread-safe. */
public final class Cluster {

  private static final long POLL_MILLIS = 10;

  /** Longer than the default election timeout, so that clients are served between two attempts. */
  private static final long TRANSFER_RETRY_MILLIS = 1_000;

  /** Enough for several split votes. */
  private static final long ELECTION_WAIT_MILLIS = 3_000;

  /** Enough to reach several nodes before the first of them starts its election. */
  private static final long ELECTION_DELAY_MILLIS = 300;

  private final ClusterFolder folder;
  private final Map<String, String> environment;
  private AdminClient admin;

  Cluster(ClusterFolder folder, Map<String, String> environment) {
    this.folder = folder;
    this.environment = environment;
  }

  /** Returns the cluster's files. */
  public ClusterFolder folder() {
    return folder;
  }

  /**
   * Returns the saved state.
   *
   * @throws ClusterException if the cluster has been removed
   */
  public ClusterState state() {
    return folder
        .load()
        .orElseThrow(
            () -> ClusterException.failed("cluster " + folder.name() + " no longer exists."));
  }

  Host host() {
    return state().host();
  }

  StateHome home() {
    return StateHome.from(environment);
  }

  NodeProgram program() {
    return NodeProgram.find(environment, state().program().map(ProgramState::program));
  }

  /** Returns the output of a node. */
  public NodeLog log(NodeId node) {
    return new NodeLog(folder.logFile(state().node(node).id()));
  }

  /** Asks all nodes for their status. */
  public ClusterHealth health() {
    ClusterState state = state();
    return ClusterHealth.of(state, admin(state));
  }

  /**
   * Returns the leader. Waits briefly if an election may be in progress.
   *
   * @throws ClusterException if no leader is elected in time
   */
  public NodeHealth leader() {
    return Threads.poll(
            POLL_MILLIS,
            ELECTION_WAIT_MILLIS,
            () -> Optional.of(health()).filter(now -> !now.mayElect()))
        .orElseGet(this::health)
        .requireLeader();
  }

  /** Returns true if the node serves linearizable reads. */
  public boolean servesReads(NodeHealth node) {
    return admin(state()).servesReads(node.node());
  }

  /**
   * Transfers leadership and waits for the new leader.
   *
   * @param target the next leader; empty lets the current leader choose
   * @return the new leader
   * @throws ClusterException if there is no leader, it refuses, or the transfer times out
   */
  public NodeHealth transferLeader(Optional<NodeId> target, long timeoutMillis) {
    ClusterState state = state();
    target.ifPresent(state::node);
    NodeHealth before = leader();
    if (target.equals(Optional.of(before.id()))) {
      return before;
    }
    NodeId next;
    try {
      next = admin(state).transfer(before.node(), target);
    } catch (IOException e) {
      throw ClusterException.failed(
          before.id() + " does not transfer leadership: it " + e.getMessage() + ".");
    }
    NodeHealth leader =
        awaitSuccessor(before, next, timeoutMillis)
            .orElseThrow(
                () ->
                    ClusterException.failed(
                        "%s has not taken over from %s within %s ms."
                            .formatted(next, before.id(), timeoutMillis)));
    if (target.isPresent() && !target.get().equals(leader.id())) {
      throw ClusterException.failed(
          "another election came first: the leader is %s, not %s."
              .formatted(leader.id(), target.get()));
    }
    return leader;
  }

  /** Retries the transfer, because the leader gives up if the target is slow to catch up. */
  private Optional<NodeHealth> awaitSuccessor(NodeHealth leader, NodeId next, long timeoutMillis) {
    for (long leftMillis = timeoutMillis; ; leftMillis -= TRANSFER_RETRY_MILLIS) {
      Optional<NodeHealth> successor =
          Threads.poll(
              POLL_MILLIS,
              Math.min(leftMillis, TRANSFER_RETRY_MILLIS),
              () -> health().leader().filter(now -> now.term() > leader.term()));
      if (successor.isPresent() || leftMillis <= TRANSFER_RETRY_MILLIS) {
        return successor;
      }
      try {
        admin(state()).transfer(leader.node(), Optional.of(next));
      } catch (IOException e) {
        // It may have stepped down just now, which the next poll shows.
      }
    }
  }

  /**
   * Restarts all nodes one by one, the leader last, while the cluster keeps serving. Each node must
   * catch up before the next one is restarted.
   *
   * @return the nodes in the order of their restarts
   * @throws ClusterException if a node does not come back; the remaining nodes are not restarted
   */
  public List<NodeId> restartRolling(long graceMillis, long timeoutMillis, Progress progress) {
    return new RollingRestart(this, graceMillis, timeoutMillis, progress).run();
  }

  /**
   * Adds nodes, and completes earlier additions that were interrupted. Returns when all are voters.
   *
   * @return the new voters
   * @throws ClusterException if there is no leader, or a node does not catch up in time; the same
   *     call continues then
   */
  public List<NodeId> add(int count, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      MembershipChange change = change(timeoutMillis, progress);
      leader();
      change.plan(count);
      return change.complete();
    }
  }

  /**
   * Removes nodes and deletes their data.
   *
   * @throws ClusterException if there is no leader or the removal is refused
   */
  public void remove(List<NodeId> nodes, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      change(timeoutMillis, progress).remove(nodes, graceMillis);
    }
  }

  /** The result of {@link #scale}. */
  public record Scaled(List<NodeId> added, List<NodeId> removed) {}

  /** Adds or removes nodes. Removes nodes that are down first, then those with high numbers. */
  public Scaled scale(int size, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      leader();
      int missing = size - state().nodes().size();
      List<NodeId> removed = List.of();
      if (missing < 0) {
        MembershipChange change = change(timeoutMillis, progress);
        removed = change.surplus(size);
        change.remove(removed, graceMillis);
      }
      MembershipChange change = change(timeoutMillis, progress);
      if (missing > 0) {
        change.plan(missing);
      }
      return new Scaled(change.complete(), removed);
    }
  }

  /**
   * Replaces a node by a new one with an empty disk and a new number (lesson 26).
   *
   * @return the new node
   */
  public NodeId rejoin(NodeId node, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      NodeRecord record = state().node(node);
      if (state().nodes().size() == 1) {
        throw ClusterException.usage(
            node + " is the only node, so no other node could restore its data.");
      }
      change(timeoutMillis, progress).removeMembers(List.of(node));
      new NodeProcesses(this, progress).stop(List.of(node), graceMillis);
      host().deleteData(this, List.of(node), progress);
      MembershipChange change = change(timeoutMillis, progress);
      NodeId replacement = change.planReplacement(record);
      change.complete();
      return replacement;
    }
  }

  /**
   * Continues a {@link #rejoin} that timed out.
   *
   * @param node the old node, which is no longer part of the cluster
   * @return the new node; empty if there is nothing to continue
   */
  public Optional<NodeId> resumeRejoin(NodeId node, long timeoutMillis, Progress progress) {
    if (node.number() > state().lastNumber()
        || state().nodes().stream().anyMatch(record -> record.id().equals(node))) {
      return Optional.empty();
    }
    try (ClusterLock _ = ClusterLock.take(folder)) {
      return change(timeoutMillis, progress).complete().stream().findFirst();
    }
  }

  private MembershipChange change(long timeoutMillis, Progress progress) {
    requireMqnode("add or remove nodes");
    return new MembershipChange(this, admin(state()), timeoutMillis, progress);
  }

  private void requireMqnode(String action) {
    if (!state().kind().isMqnode()) {
      throw ClusterException.usage(
          "cannot %s: cluster %s runs another program, and only mqnode supports this."
              .formatted(action, folder.name()));
    }
  }

  /**
   * Saves all queues in a file, which appears only when it is complete.
   *
   * @param timeoutMillis how long to look for a leader and retry
   */
  public BackupSummary backup(Path file, long timeoutMillis, Progress progress) {
    requireMqnode("back up the queues");
    ClusterState state = state();
    return new Backup(state, admin(state), progress).save(file, timeoutMillis);
  }

  /** Saves what the data directories of the stopped nodes still have. */
  public OfflineBackup backupOffline(Path file) {
    requireMqnode("back up the queues");
    try (ClusterLock _ = ClusterLock.take(folder)) {
      return OfflineBackup.save(this, file);
    }
  }

  /**
   * Starts nodes that are down and waits until they answer.
   *
   * @throws ClusterException if a node does not start
   */
  public void start(Collection<NodeId> nodes, long timeoutMillis, Progress progress) {
    locked(progress, each -> each.start(records(nodes), timeoutMillis));
  }

  /**
   * Starts nodes that are down, without waiting until they answer.
   *
   * @throws ClusterException if a node does not start
   */
  public void launch(Collection<NodeId> nodes) {
    locked(Progress.NONE, each -> each.launch(records(nodes)));
  }

  /**
   * Stops nodes with SIGTERM, and with SIGKILL after the grace period.
   *
   * @return the nodes that ran
   */
  public List<NodeId> stop(Collection<NodeId> nodes, long graceMillis, Progress progress) {
    return locked(progress, each -> each.stop(nodes, graceMillis));
  }

  /** Kills nodes (SIGKILL), waits until they are gone, and returns those that ran. */
  public List<NodeId> kill(Collection<NodeId> nodes) {
    return locked(Progress.NONE, each -> each.signal(nodes, Signal.KILL));
  }

  /** Pauses nodes (SIGSTOP) and returns those that ran. */
  public List<NodeId> pause(Collection<NodeId> nodes) {
    return locked(Progress.NONE, each -> each.pause(nodes, admin(state())));
  }

  /** Resumes nodes (SIGCONT) and returns those that ran. */
  public List<NodeId> resume(Collection<NodeId> nodes) {
    return locked(Progress.NONE, each -> each.signal(nodes, Signal.CONT));
  }

  /**
   * Simulates a power loss: the nodes halt and lose all writes that were not fsynced.
   *
   * @return the nodes that ran
   * @throws ClusterException if a node does not halt, for example because it is paused
   */
  public List<NodeId> losePower(Collection<NodeId> nodes) {
    return locked(Progress.NONE, each -> each.losePower(nodes, admin(state())));
  }

  /** Kills nodes and deletes their data. They refuse to start then. */
  public void wipe(Collection<NodeId> nodes, Progress progress) {
    kill(nodes);
    try (ClusterLock _ = ClusterLock.take(folder)) {
      host().deleteData(this, nodes, progress);
    }
  }

  /**
   * Makes nodes start an election, all at the same time.
   *
   * @return the nodes that refused, with the reason
   */
  public Map<NodeId, String> startElections(Collection<NodeId> nodes) {
    ClusterState state = state();
    Map<NodeId, String> failures = new TreeMap<>();
    long begin = System.nanoTime();
    for (NodeId id : nodes) {
      long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      long delay = nodes.size() == 1 ? 0 : Math.max(0, ELECTION_DELAY_MILLIS - elapsed);
      try {
        admin(state).startElection(state.node(id), delay);
      } catch (IOException e) {
        failures.put(id, e.getMessage());
      }
    }
    return failures;
  }

  /**
   * Stops all nodes.
   *
   * @param purge whether to delete the cluster
   * @return the nodes that ran
   */
  public List<NodeId> down(boolean purge, long graceMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      List<NodeId> all = state().nodeIds();
      List<NodeId> stopped = new NodeProcesses(this, progress).stop(all, graceMillis);
      host().stopProxies(this);
      if (purge) {
        host().deleteData(this, all, progress);
        folder.delete(progress);
      }
      return stopped;
    }
  }

  private <T> T locked(Progress progress, Function<NodeProcesses, T> action) {
    try (ClusterLock _ = ClusterLock.take(folder)) {
      return action.apply(new NodeProcesses(this, progress));
    }
  }

  private List<NodeRecord> records(Collection<NodeId> nodes) {
    return nodes.stream().map(state()::node).toList();
  }

  /** Shared by all requests of this object; its idle connections close by themselves. */
  private AdminClient admin(ClusterState state) {
    if (admin == null) {
      admin = new AdminClient(state);
    }
    return admin;
  }
}
