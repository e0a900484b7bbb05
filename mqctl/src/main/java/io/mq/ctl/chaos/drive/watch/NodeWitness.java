package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Set;

/** Reports the nodes that have exited or do not answer. */
public final class NodeWitness implements Witness {

  @Override
  public void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    missing(system, clock).forEach(log::add);
  }

  /** Returns the nodes that are not up now. */
  public static List<MissingNode> missing(SystemUnderTest system, RunClock clock) {
    Set<NodeId> absent = system.absent();
    return system.status().nodes().stream()
        .filter(node -> node.condition() != Condition.UP)
        .map(
            node ->
                new MissingNode(
                    clock.nanos(),
                    node.id().toString(),
                    node.condition() == Condition.DOWN,
                    node.condition() == Condition.UNREACHABLE,
                    absent.contains(node.id()),
                    node.condition() == Condition.DOWN ? system.lastOutput(node.id()) : ""))
        .toList();
  }
}
