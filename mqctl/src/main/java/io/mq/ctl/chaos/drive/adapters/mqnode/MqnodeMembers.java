package io.mq.ctl.chaos.drive.adapters.mqnode;

import io.mq.ctl.chaos.drive.system.Members;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.Membership;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tracks the members of the cluster while faults add, remove and replace nodes. Changes that other
 * faults interrupted are completed by {@link #restore}. For one thread.
 */
final class MqnodeMembers implements Members {

  private static final long STOP_MILLIS = 2_000;

  /** Short, since another fault may block a change, and cannot end while this thread waits. */
  private static final long CHANGE_MILLIS = 15_000;

  /** As long as for the first nodes. On a busy machine, the start is nearly all of an addition. */
  private static final long START_MILLIS = 60_000;

  private final Cluster cluster;
  private final Membership membership;
  private final int initialSize;
  private final Map<NodeId, NodeId> replacements = new TreeMap<>();
  private final Set<NodeId> everMembers = new TreeSet<>();
  private final Set<NodeId> wiped = new TreeSet<>();
  private final Set<NodeId> leaving = new TreeSet<>();
  private Optional<NodeId> joining = Optional.empty();
  private final Consumer<List<NodeRecord>> listener;
  private boolean changed;

  /** Calls the listener with the current nodes, now and after every change. */
  MqnodeMembers(Cluster cluster, Consumer<List<NodeRecord>> listener) {
    this.cluster = cluster;
    this.membership = new Membership(cluster, OptionalLong.of(START_MILLIS));
    this.listener = listener;
    everMembers.addAll(all());
    initialSize = everMembers.size();
    fillGaps();
    listener.accept(cluster.state().nodes());
  }

  /** Schedules name the nodes from n1 on, also in a cluster where some have been replaced. */
  private void fillGaps() {
    Iterator<NodeId> later = all().stream().filter(node -> node.number() > initialSize).iterator();
    for (int number = 1; later.hasNext(); number++) {
      if (!everMembers.contains(new NodeId(number))) {
        replacements.put(new NodeId(number), later.next());
      }
    }
  }

  int initialSize() {
    return initialSize;
  }

  List<NodeId> all() {
    return cluster.state().nodeIds();
  }

  /** Returns all nodes that have been members since the run began. */
  Set<NodeId> everMembers() {
    return Set.copyOf(everMembers);
  }

  /** Returns those nodes that are still members and have their data. */
  List<NodeId> startable(List<NodeId> nodes) {
    List<NodeId> members = all();
    return nodes.stream().filter(members::contains).filter(node -> !wiped.contains(node)).toList();
  }

  /**
   * Translates a selector of a schedule: the name of a node that is gone selects its replacement,
   * or any node until it is replaced.
   */
  String current(String selector) {
    Optional<NodeId> named = NodeId.parse(selector);
    if (named
        .filter(node -> everMembers.contains(node) || replacements.containsKey(node))
        .isEmpty()) {
      return selector;
    }
    List<NodeId> members = all();
    NodeId node = named.get();
    while (!members.contains(node)) {
      if (!replacements.containsKey(node)) {
        return "random";
      }
      node = replacements.get(node);
    }
    return node.toString();
  }

  @Override
  public void wipe(List<NodeId> nodes) {
    changed = true;
    cluster.wipe(nodes, Progress.NONE);
    wiped.addAll(nodes);
  }

  @Override
  public Set<NodeId> wiped() {
    return Set.copyOf(wiped);
  }

  @Override
  public void rejoin(NodeId node) {
    Optional<NodeRecord> before = find(node);
    if (before.isPresent()) {
      try {
        change(() -> membership.rejoin(node, STOP_MILLIS, CHANGE_MILLIS, Progress.NONE));
      } finally {
        if (find(node).isEmpty()) {
          wiped.remove(node);
          String url = before.get().clientUrl();
          cluster.state().nodes().stream()
              .filter(each -> each.clientUrl().equals(url))
              .forEach(each -> replacements.put(node, each.id()));
        }
      }
    }
  }

  @Override
  public NodeId add() {
    List<NodeId> before = all();
    if (joining.isPresent()) {
      change(this::promoteLearners);
    } else {
      try {
        change(() -> membership.add(1, CHANGE_MILLIS, Progress.NONE));
      } finally {
        joining = all().stream().filter(node -> !before.contains(node)).findFirst();
      }
    }
    NodeId added = joining.orElseThrow();
    joining = Optional.empty();
    return added;
  }

  private void promoteLearners() {
    membership.scale(all().size(), STOP_MILLIS, CHANGE_MILLIS, Progress.NONE);
  }

  @Override
  public void remove(NodeId node) {
    if (find(node).isPresent()) {
      // Fails without a leader, before anything has been requested that restore() must complete.
      var _ = cluster.health().requireLeader();
      leaving.add(node);
      change(() -> membership.remove(List.of(node), STOP_MILLIS, CHANGE_MILLIS, Progress.NONE));
    }
    leaving.remove(node);
    wiped.remove(node);
  }

  @Override
  public void replace(NodeId removed) {
    if (!replacements.containsKey(removed)) {
      replacements.put(removed, add());
    }
  }

  private void change(Runnable change) {
    changed = true;
    try {
      change.run();
    } finally {
      everMembers.addAll(all());
      listener.accept(cluster.state().nodes());
    }
  }

  private Optional<NodeRecord> find(NodeId node) {
    return cluster.state().nodes().stream().filter(each -> each.id().equals(node)).findFirst();
  }

  /**
   * Completes pending changes and restores the initial number of nodes, all of them voters.
   *
   * @return why that failed; empty if it succeeded or nothing had changed
   */
  Optional<String> restore() {
    if (!changed) {
      return Optional.empty();
    }
    try {
      List.copyOf(leaving).forEach(this::remove);
      List.copyOf(wiped).forEach(this::rejoin);
      Optional<String> difference = difference();
      if (difference.isPresent()) {
        change(this::promoteLearners);
        change(() -> membership.scale(initialSize, STOP_MILLIS, CHANGE_MILLIS, Progress.NONE));
        joining = Optional.empty();
        difference = difference();
      }
      return difference;
    } catch (ClusterException e) {
      return Optional.of(e.getMessage());
    }
  }

  private Optional<String> difference() {
    AdminState leader = cluster.health().requireLeader().state().orElseThrow();
    List<String> expected = all().stream().map(NodeId::toString).toList();
    List<String> voters =
        leader.members().stream()
            .filter(member -> member.suffrage().equals("voter"))
            .map(AdminState.Member::node)
            .toList();
    return voters.size() == initialSize
            && expected.size() == initialSize
            && expected.containsAll(voters)
        ? Optional.empty()
        : Optional.of(
            "the voters are "
                + voters.stream().sorted().collect(Collectors.joining(" "))
                + "; expected "
                + initialSize);
  }
}
