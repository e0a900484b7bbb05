package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.FileCommands;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.MemberCommands;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.host.DetachedServer;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.DataFolder;
import io.mq.ctl.cluster.state.MemberStatus;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Changes the members of another program with the commands of its cluster file. A node keeps its
 * name and address: it is removed, loses its data, and is added again.
 *
 * <p>A command that fails may have taken effect all the same. So a change is never undone, but
 * repeated until it succeeds, and {@link MemberStatus} records the last step that is certain. A
 * node starts on an empty disk only after its removal has succeeded: under its old identity it
 * would break its earlier promises, and the system would be blamed for that.
 */
public final class ProgramMembership {

  private static final long COMMAND_MILLIS = 30_000;
  private static final long RETRY_MILLIS = 1_000;

  private final Cluster cluster;
  private final MemberCommands commands;

  /** Selects the member that a command asks, so that one that is cut off is not asked forever. */
  private int failures;

  private ProgramMembership(Cluster cluster, MemberCommands commands) {
    this.cluster = cluster;
    this.commands = commands;
  }

  /** Returns the members of a cluster whose file has commands to change them. */
  public static Optional<ProgramMembership> of(Cluster cluster) {
    return cluster
        .state()
        .program()
        .flatMap(other -> other.program().description().find(Fields.MEMBERS))
        .map(commands -> new ProgramMembership(cluster, commands));
  }

  public MemberStatus status(NodeId node) {
    return MemberStatus.of(cluster.folder(), node);
  }

  /** Returns the nodes whose change is not complete. */
  public List<NodeId> unsettled() {
    return cluster.state().nodeIds().stream().filter(node -> !status(node).isSettled()).toList();
  }

  /** Kills nodes and deletes their data. They do not start until {@link #rejoin} adds them. */
  public void wipe(List<NodeId> nodes) {
    nodes.forEach(node -> data(node).requireErasable(cluster.nameOf(node)));
    cluster.actions().record(Verb.WIPE, nodes);
    nodes.forEach(node -> save(node, MemberStatus.WIPED));
    nodes.forEach(this::erase);
  }

  /**
   * Removes a node while it runs, then kills it and deletes its data. Does nothing if it has been
   * removed.
   *
   * @throws ClusterException if that fails; {@link #status} tells whether the change has begun
   */
  public void remove(NodeId node) {
    MemberStatus status = status(node);
    if (!status.isSettled() && status != MemberStatus.LEAVING && status != MemberStatus.WIPED) {
      return;
    }
    NodeId other = otherMember(node);
    if (status.isSettled()) {
      data(node).requireErasable(cluster.nameOf(node));
      save(node, MemberStatus.LEAVING);
    }
    run("remove", commands.remove(), node, other);
    save(node, MemberStatus.WIPED);
    erase(node);
    save(node, MemberStatus.REMOVED);
  }

  /**
   * Takes the remaining steps that make a node a member again. Does not wait for the node.
   *
   * @throws ClusterException if a step fails, or the node does not answer yet; call it again then
   */
  public void rejoin(NodeId node) {
    if (status(node).isSettled()) {
      return;
    }
    remove(node);
    if (status(node) == MemberStatus.REMOVED) {
      // Systems may refuse to grow while they miss a member, and these will never be back.
      unsettled().stream().filter(each -> status(each) == MemberStatus.WIPED).forEach(this::remove);
    }
    if (status(node) != MemberStatus.JOINING) {
      if (commands.startsFirst()) {
        save(node, MemberStatus.STARTING);
        cluster.launch(List.of(node));
      }
      run("add", commands.add(), node, otherMember(node));
      save(node, MemberStatus.JOINING);
    }
    // Also if it ran before: a new node may exit when it cannot reach the others.
    cluster.launch(List.of(node));
    if (answering().stream().noneMatch(each -> each.id().equals(node))) {
      String output = String.join("", cluster.log(node).tail(0, 1));
      throw ClusterException.unreachable(
          cluster.nameOf(node)
              + " has been added, but does not answer"
              + (output.isEmpty() ? "." : "; its last log line: " + output));
    }
    save(node, MemberStatus.REJOINED);
  }

  /**
   * Replaces a node by an empty one, or completes that, and waits until it answers.
   *
   * @throws ClusterException if that takes too long; the same call continues then
   */
  public void replace(NodeId node, long timeoutMillis, Progress progress) {
    cluster.actions().record(Verb.REJOIN, List.of(node));
    if (status(node).isSettled()) {
      remove(node);
    }
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    MemberStatus reported = MemberStatus.FOUNDER;
    while (true) {
      try {
        rejoin(node);
        return;
      } catch (ClusterException e) {
        if (System.nanoTime() - end >= 0) {
          throw ClusterException.unknown(
              "%s has not rejoined within %s ms: %s\nmqctl node rejoin %s continues."
                  .formatted(node, timeoutMillis, e.getMessage(), node));
        }
        if (status(node) != reported) {
          reported = status(node);
          progress.note("Still trying: " + e.getMessage());
        }
      }
      Threads.sleep(RETRY_MILLIS);
    }
  }

  private void erase(NodeId node) {
    cluster.kill(List.of(node));
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      ClusterState state = cluster.state();
      if (DetachedServer.serves(state, node)) {
        throw ClusterException.failed(
            "the server of %s kept running, because it has detached from its command; run it in the foreground."
                .formatted(cluster.nameOf(node)));
      }
      if (state.disks().isSupervised()) {
        SupervisorClient.sync(state, node); // A later power loss must not bring old files back.
      }
      data(node).erase(cluster.nameOf(node));
    }
  }

  private DataFolder data(NodeId node) {
    return new DataFolder(cluster.folder(), cluster.state(), node);
  }

  /** Fails without a leader, because a command would only wait, and hold up other faults. */
  private NodeId otherMember(NodeId node) {
    List<NodeStatus> answering = answering();
    List<NodeId> others =
        answering.stream()
            .map(NodeStatus::id)
            .filter(each -> !each.equals(node) && status(each).isSettled())
            .toList();
    if (others.isEmpty() || answering.stream().noneMatch(NodeStatus::claimsToLead)) {
      throw ClusterException.unreachable(
          "cannot change the members: "
              + (others.isEmpty() ? "no other member answers." : "there is no leader."));
    }
    return others.get(failures % others.size());
  }

  private List<NodeStatus> answering() {
    return SystemStatus.of(cluster.health()).nodes().stream()
        .filter(each -> each.condition() == Condition.UP)
        .toList();
  }

  private void run(String name, List<String> command, NodeId node, NodeId other) {
    try {
      FileCommands.changeMember(name, command, cluster, node, other, COMMAND_MILLIS);
    } catch (ClusterException e) {
      failures++;
      throw ClusterException.unknown(
          "cannot %s %s: %s"
              .formatted(name, cluster.nameOf(node), e.getMessage().replaceAll("\\s+", " ")));
    }
  }

  private void save(NodeId node, MemberStatus status) {
    status.save(cluster.folder(), node);
  }
}
