package io.mq.node.sim.operator;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.SimProcess;
import io.mq.node.storage.Divergence;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Watches the clusters that boot scripts found beside the right one. No node can refuse such an
 * order, so both may serve, but only until they meet.
 */
final class SecondFoundings {

  /** Several attempts to dial, and longer than a leader outlasts its quorum. */
  private static final long GRACE_NANOS = Scheduler.SECONDS;

  private final Site site;
  private final ServerCluster cluster;
  private List<SimProcess> rivals = List.of();
  private long sinceNanos;

  SecondFoundings(Site site, ServerCluster cluster) {
    this.site = site;
    this.cluster = cluster;
  }

  /** Checks that no two nodes keep serving for different clusters while they greet each other. */
  void watch() {
    List<SimProcess> now = findRivals();
    if (now.isEmpty() || !now.equals(rivals)) {
      rivals = now;
      sinceNanos = site.scheduler.nowNanos();
    }
    check(
        site.scheduler.nowNanos() - sinceNanos < GRACE_NANOS,
        OperatorInvariants.ONE_STOPS,
        () -> String.join("; ", now.stream().map(it -> it.core().status().describe()).toList()));
  }

  private List<SimProcess> findRivals() {
    for (Server second : cluster.servers) {
      for (Server first : cluster.servers) {
        if (second.mounted().isOfOrderedCluster
            && !first.mounted().isOfOtherCluster
            && (site.network.reaches(first.id(), second.id())
                || site.network.reaches(second.id(), first.id()))
            && second.serves()
            && first.serves()
            // A founder that has committed nothing yet may still follow the first cluster.
            && !first.process().core().leader().equals(second.process().core().leader())) {
          return List.of(first.process(), second.process());
        }
      }
    }
    return List.of();
  }

  /**
   * Deletes the file {@code diverged} from a right disk, as the manual says. Only a cluster that
   * has no more voters than it was founded with can have given way to a second one.
   */
  void reinstate(Server server) {
    Volume own = server.own;
    if (own.isOfOtherCluster || !own.disk.settledFiles().contains(Divergence.FILE)) {
      return;
    }
    check(
        own.votersWhenDisplaced <= cluster.founders().size(),
        OperatorInvariants.ONE_STOPS,
        () -> server.id() + " of the larger cluster has stopped");
    server.mount(own);
    try {
      Divergence.write(own.disk, Optional.empty());
    } catch (IOException e) {
      throw new IllegalStateException("a disk without faults has failed", e);
    }
  }
}
