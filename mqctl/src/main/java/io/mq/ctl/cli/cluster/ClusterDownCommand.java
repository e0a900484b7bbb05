package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster down}. */
@Command(
    name = "down",
    description = "Stop all nodes and end all faults, but keep the data",
    footer = {
      "  mqctl cluster down",
      "  mqctl cluster down demo --purge",
      "  mqctl cluster down demo --purge --if-exists"
    })
final class ClusterDownCommand extends BaseCommand implements Destructive {

  @Option(names = "--purge", description = "Also remove the cluster with all its data")
  boolean purge;

  @Option(names = "--if-exists", description = "Succeed if the named cluster does not exist")
  boolean ifExists;

  @Parameters(arity = "0..1", paramLabel = "CLUSTER", description = "Name of the cluster")
  String argument;

  @Override
  public boolean destroys(Cluster cluster) {
    return purge;
  }

  @Override
  public void requirePossible(Cluster cluster) {
    String name = cluster.folder().name();
    if (!cluster.host().can(Ability.PROCESSES)) {
      throw ClusterException.usage(
          ("cluster %s is attached, so mqctl neither stops its nodes nor deletes their data; mqctl"
                  + " cluster detach %s forgets it.")
              .formatted(name, name));
    }
    if (purge) {
      cluster.host().require(Ability.DELETE_DATA, "purge the cluster");
    }
  }

  @Override
  protected Optional<String> clusterName() {
    return clusterArgument(argument).or(super::clusterName);
  }

  @Override
  protected ExitCode run() {
    if (ifExists && isMissing()) {
      note("There is no cluster " + clusterName().orElseThrow() + ", so nothing was done.");
      return ExitCode.OK;
    }
    Cluster cluster = cluster();
    String name = cluster.folder().name();
    requirePossible(cluster);
    if (purge) {
      List<String> elsewhere =
          cluster.folder().dataElsewhere(cluster.state()).stream().map(Path::toString).toList();
      confirm(
          "Remove cluster "
              + name
              + " with all its messages"
              + (elsewhere.isEmpty()
                  ? ""
                  : ", including its files in " + String.join(", ", elsewhere))
              + "?");
    }
    // Their holders would start nodes again later, unless they find the cluster gone.
    boolean hadHeldFaults = !purge && !HeldFault.endAll(cluster.folder()).isEmpty();
    boolean hadFaults = hadHeldFaults || hasFaults(cluster);
    List<NodeId> stopped = cluster.down(purge, STOP_MILLIS, briefProgress());
    note(
        (stopped.isEmpty() ? "No node of " + name + " was running" : "Stopped " + names(stopped))
            + (purge ? "; removed cluster " + name + "." : "."));
    if (hadFaults && !purge) {
      note("Ended all faults; the next cluster up starts without any.");
    }
    if (purge) {
      forgetMissingCluster();
    }
    return ExitCode.OK;
  }

  /** Asks no node, because some may hang. */
  private static boolean hasFaults(Cluster cluster) {
    boolean hasTimer =
        cluster.state().nodeIds().stream()
            .anyMatch(node -> OutageTimer.isSet(cluster.folder(), node));
    try {
      return hasTimer
          || new FaultFile(cluster.folder())
              .read().stream().anyMatch(fault -> fault.status() != RecordedFault.Status.CLEARED);
    } catch (ClusterException e) {
      return true; // This command is the way to get rid of a damaged record.
    }
  }

  /** Needs a name, because the same command would otherwise mean the next cluster when repeated. */
  private boolean isMissing() {
    String name =
        clusterName()
            .orElseThrow(() ->
                ClusterException.usage(
                    "--if-exists needs the name of a cluster, as in mqctl cluster down default"
                        + " --if-exists."));
    return !context().clusters().home().folder(name).exists();
  }
}
