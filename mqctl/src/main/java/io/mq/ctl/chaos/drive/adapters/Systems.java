package io.mq.ctl.chaos.drive.adapters;

import io.mq.ctl.chaos.drive.adapters.base.ClusterSystem;
import io.mq.ctl.chaos.drive.adapters.mqnode.Mqnode;
import io.mq.ctl.chaos.drive.adapters.mqnode.MqnodeQueues;
import io.mq.ctl.chaos.drive.adapters.mqnode.MqnodeSqs;
import io.mq.ctl.chaos.drive.adapters.program.AnySystem;
import io.mq.ctl.chaos.drive.adapters.program.RrmqProgram;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workload.Feature;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.support.ClusterException;
import java.util.Optional;

/** Chooses the system under test by the program that the nodes of a cluster run. */
public final class Systems {

  private Systems() {}

  /**
   * Returns the traits of a cluster, which need not exist yet.
   *
   * @throws ClusterException if it does not support the workload
   */
  public static Traits traits(int nodes, Optional<OtherProgram> program, Workload workload) {
    return traits(nodes, NodeKind.of(program), workload);
  }

  private static Traits traits(int nodes, NodeKind kind, Workload workload) {
    boolean isSqs = workload.equals(QueueWorkload.SQS);
    boolean fitsQueues = workload.has(Feature.QUEUES) || workload.name().equals(TestsWorkload.NAME);
    return switch (kind) {
      case NodeKind.WithClient other -> ClusterSystem.traitsOf(nodes, other.program());
      case NodeKind.Rrmq other when fitsQueues && !isSqs ->
          ClusterSystem.traitsOf(nodes, other.program());
      case NodeKind.Mqnode _ when fitsQueues ->
          isSqs ? MqnodeSqs.traits(nodes) : Mqnode.traits(nodes);
      case NodeKind.Rrmq other when isSqs && other.program().isMqnode() ->
          throw ClusterException.usage(
              "the workload sqs does not work in a sandbox; remove sandbox: true from the cluster"
                  + " file.");
      case NodeKind.Rrmq _, NodeKind.Mqnode _ ->
          throw ClusterException.usage(
              "the workload "
                  + workload.name()
                  + " needs a cluster file with a client; mqnode and RRMQ programs have only"
                  + " queues.");
    };
  }

  /**
   * Returns the workload of runs that name none.
   *
   * @throws ClusterException if the cluster file names an unknown one
   */
  public static Workload defaultWorkload(Optional<OtherProgram> program) {
    String name =
        program
            .flatMap(other -> other.description().find(Fields.WORKLOAD))
            .orElse(QueueWorkload.QUEUE.name());
    if (!Workloads.names().contains(name)) {
      throw ClusterException.usage(
          "workload in the cluster file must be one of %s; got \"%s\"."
              .formatted(String.join(", ", Workloads.names()), name));
    }
    return Workloads.named(name);
  }

  /** Opens a running cluster. */
  public static SystemUnderTest open(Cluster cluster, Workload workload) {
    NodeKind kind = cluster.currentState().kind();
    Traits traits = traits(cluster.state().nodes().size(), kind, workload);
    return switch (kind) {
      case NodeKind.Mqnode _ ->
          workload.equals(QueueWorkload.SQS)
              ? MqnodeSqs.open(cluster, traits)
              : new Mqnode(cluster, traits);
      case NodeKind.Rrmq other when other.program().isMqnode() -> new MqnodeQueues(cluster, traits);
      case NodeKind.Rrmq _ -> new RrmqProgram(cluster, traits);
      case NodeKind.WithClient _ -> new AnySystem(cluster, traits);
    };
  }
}
