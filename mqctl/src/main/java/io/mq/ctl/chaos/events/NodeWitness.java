package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Set;

/** Reports the nodes that have exited or do not answer. */
public final class NodeWitness implements Witness {

  /**
   * A node that is not up.
   *
   * @param hasExited whether its process has ended
   * @param isUnreachable whether it runs elsewhere, and the way to it may be what is broken
   * @param isExcused whether it is missing through no fault of the system
   * @param lastOutput the line that most likely says why it exited, or empty
   */
  public record MissingNode(
      long time,
      String node,
      boolean hasExited,
      boolean isUnreachable,
      boolean isExcused,
      String lastOutput)
      implements Observation {}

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
