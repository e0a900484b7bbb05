package io.mq.ctl.systems;

import io.mq.ctl.chaos.FaultKind;
import io.mq.ctl.chaos.SystemUnderTest;
import io.mq.ctl.chaos.SystemUnderTest.Traits;
import io.mq.ctl.chaos.workload.QueueWorkload;
import io.mq.ctl.chaos.workload.Workload;
import io.mq.ctl.chaos.workload.Workloads;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ClusterException;
import io.mq.ctl.cluster.ProgramState;
import io.mq.shared.config.OtherProgram;
import io.mq.shared.config.OtherSystem;
import java.util.List;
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
    if (program.flatMap(OtherProgram::system).isPresent()) {
      return AnySystem.traits(nodes, program.get());
    }
    if (!workload.isOfQueues() || (workload.equals(QueueWorkload.SQS) && program.isPresent())) {
      throw ClusterException.usage(
          "the workload "
              + workload.name()
              + " needs a cluster file with a client; mqnode and RRMQ programs have only queues.");
    }
    return program
        .map(other -> RrmqProgram.traits(nodes, other))
        .orElseGet(
            () ->
                workload.equals(QueueWorkload.SQS)
                    ? MqnodeSqs.traits(nodes)
                    : Mqnode.traits(nodes));
  }

  /**
   * Returns the workload of runs that name none.
   *
   * @throws ClusterException if the cluster file names an unknown one
   */
  public static Workload defaultWorkload(Optional<OtherProgram> program) {
    String name =
        program
            .flatMap(OtherProgram::system)
            .flatMap(OtherSystem::workload)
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
    Optional<OtherProgram> program = cluster.state().program().map(ProgramState::program);
    Traits traits = traits(cluster.state().nodes().size(), program, workload);
    if (program.isEmpty()) {
      return workload.equals(QueueWorkload.SQS) ? MqnodeSqs.open(cluster) : new Mqnode(cluster);
    }
    return program.get().system().isPresent()
        ? new AnySystem(cluster, traits)
        : new RrmqProgram(cluster);
  }

  /** Returns the names of all faults that some system supports. */
  public static List<String> faults() {
    return Mqnode.traits(1).faults().stream().map(FaultKind::name).toList();
  }
}
