package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer;
import io.mq.ctl.cluster.OutageTimer.Ending;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The option {@code --for} of the commands that stop or pause nodes. */
final class OutageTime {

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "Bring the nodes back after this time (default: never, maximum: 168h)")
  TimeSpan time;

  /**
   * Runs a fault that returns the nodes that it has hit, and sets their timer. A selected node that
   * is down for a time already gets the new time, and counts as hit.
   */
  List<NodeId> limit(
      Cluster cluster, List<NodeId> selected, Ending ending, Supplier<List<NodeId>> fault) {
    if (time == null) {
      HeldFault.endOn(cluster.folder(), selected);
      return fault.get();
    }
    long millis = time.ofFault().millis();
    if (!cluster.host().can(Ability.LOCAL_FILES)) {
      throw ClusterException.usage(
          "only nodes on this machine come back by themselves; leave out --for.");
    }
    HeldFault.endOn(cluster.folder(), selected);
    // The fault cancels these timers, so they are read first.
    SortedSet<NodeId> nodes = new TreeSet<>(selected);
    nodes.removeIf(
        node -> ending != Ending.START || !OutageTimer.willStart(cluster.folder(), node));
    nodes.addAll(fault.get());
    List<NodeId> hit = List.copyOf(nodes);
    if (!hit.isEmpty()) {
      new OutageTimer(cluster, System.currentTimeMillis() + millis).set(hit, ending);
    }
    return hit;
  }

  /** Returns the end of a sentence about the fault. */
  String words() {
    return time == null ? "" : " for " + time;
  }
}
