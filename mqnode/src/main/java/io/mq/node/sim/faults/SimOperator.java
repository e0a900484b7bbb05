package io.mq.node.sim.faults;

import io.mq.node.raft.Configuration;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.Replica;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Machine;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** An operator who transfers leadership and changes members, often at bad moments. */
final class SimOperator {

  private static final int MIN_VOTERS = 3;

  private final SimCluster sim;
  private final RandomGenerator extra;
  private int joined;

  SimOperator(SimCluster sim) {
    this.sim = sim;
    this.extra = sim.seeds.of("operator's haste");
    this.joined = sim.firstMembers.members().size();
  }

  /** Requests a leadership transfer. Returns false if there is no leader. */
  boolean transfer(Optional<NodeId> target) {
    List<SimNode> leaders = leaders();
    for (SimNode leader : leaders) {
      Consumer<AdminOutcome<NodeId>> told =
          outcome ->
              sim.trace(
                  "op", () -> leader.id() + ": " + outcome.describe(to -> "hands over to " + to));
      leader.process().event(() -> leader.replica().transfer(target, told));
    }
    return !leaders.isEmpty();
  }

  /** Requests a valid membership change. Returns false if there is none, or no leader. */
  boolean changeMembers(RandomGenerator random) {
    List<SimNode> leaders = leaders();
    boolean requested = false;
    for (SimNode leader : leaders) {
      requested |= requestChange(leader, random);
      if (extra.nextBoolean()) {
        long soon = extra.nextLong(5 * Scheduler.MILLIS);
        sim.scheduler.after(soon, () -> requestAnotherChange(leader));
      }
    }
    return requested;
  }

  /** Sometimes requests a change before a new leader has committed an entry (lesson 1). */
  void elected(SimNode leader) {
    if (extra.nextBoolean()) {
      sim.scheduler.after(0, () -> requestAnotherChange(leader));
    }
  }

  private void requestAnotherChange(SimNode leader) {
    if (leader.leads()) {
      requestChange(leader, extra);
    }
  }

  private boolean requestChange(SimNode leader, RandomGenerator random) {
    List<MemberChange> changes = validChanges(leader.replica().core().configuration(), random);
    if (!changes.isEmpty()) {
      request(leader, changes.get(random.nextInt(changes.size())));
    }
    return !changes.isEmpty();
  }

  /** Returns several nodes while an old leader has not stepped down yet. */
  private List<SimNode> leaders() {
    return sim.nodes.stream().filter(SimNode::leads).toList();
  }

  private List<MemberChange> validChanges(Configuration now, RandomGenerator random) {
    List<MemberChange> changes = new ArrayList<>();
    if (joined < sim.nodes.size()) {
      SortedMap<NodeId, MemberAddress> fresh = new TreeMap<>();
      fresh.put(new NodeId(joined + 1), Machine.address(new NodeId(joined + 1)));
      changes.add(new MemberChange.Add(fresh));
    }
    if (!now.learners().isEmpty()) {
      SortedSet<NodeId> some = now.learners();
      changes.add(new MemberChange.Promote(random.nextBoolean() ? some : first(some)));
    }
    List<NodeId> members = List.copyOf(now.members());
    NodeId leaving = members.get(random.nextInt(members.size()));
    if (!now.isVoter(leaving) || now.voters().size() > MIN_VOTERS) {
      changes.add(new MemberChange.Remove(new TreeSet<>(List.of(leaving))));
    }
    return changes;
  }

  private static SortedSet<NodeId> first(SortedSet<NodeId> nodes) {
    return new TreeSet<>(List.of(nodes.first()));
  }

  private void request(SimNode leader, MemberChange change) {
    if (change instanceof MemberChange.Add) {
      joined++;
      sim.nodes.get(joined - 1).start();
    }
    sim.trace("op", () -> "request to " + leader.id() + ": " + change.describe());
    changeMembers(leader, change, outcome -> sim.trace("op", () -> leader.id() + ": " + outcome));
  }

  /** Asks a node to change the members, and tells the outcome in words. */
  static void changeMembers(SimNode node, MemberChange change, Consumer<String> told) {
    Replica replica = node.replica();
    node.process()
        .event(() ->
            replica.changeMembers(
                change,
                outcome -> told.accept(outcome.describe(now -> "done: " + now.describe()))));
  }
}
