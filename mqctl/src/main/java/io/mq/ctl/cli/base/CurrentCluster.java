package io.mq.ctl.cli.base;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.support.ClusterException;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** What help and checks need to know about the cluster that a command line applies to. */
public record CurrentCluster(Traits traits) {

  private static final int DEFAULT_NODES = 3;

  /** Describes the selected cluster, or the default of {@code cluster up} if none exists. */
  public static CurrentCluster of(CommandSpec command) {
    Root root = (Root) command.root().userObject();
    Context context = root.context();
    try {
      Optional<String> name = Optional.ofNullable(root.cluster).or(context::cluster);
      Cluster cluster = context.clusters().open(context.clusters().home().choose(name));
      try (SystemUnderTest system = Systems.open(cluster, QueueWorkload.QUEUE)) {
        return new CurrentCluster(system.traits());
      }
    } catch (ClusterException e) {
      // The next command reports what is wrong with the cluster.
      return new CurrentCluster(
          Systems.traits(DEFAULT_NODES, Optional.empty(), QueueWorkload.QUEUE));
    }
  }
}
