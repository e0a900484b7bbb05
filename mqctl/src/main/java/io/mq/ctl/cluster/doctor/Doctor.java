package io.mq.ctl.cluster.doctor;

import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs all checks. */
public final class Doctor {

  private Doctor() {}

  /** Checks this machine and the clusters in the state directory that the environment names. */
  public static List<CheckResult> run(Map<String, String> environment) {
    Optional<Path> project =
        Optional.of(System.getProperty("mq.home", ""))
            .filter(home -> !home.isEmpty())
            .map(Path::of);
    StateHome home = StateHome.from(environment);
    List<ClusterState> clusters = readable(home);
    List<CheckResult> results = new ArrayList<>();
    results.add(InstallationChecks.java(project));
    results.add(InstallationChecks.build(project, environment));
    results.addAll(InstallationChecks.caches(project));
    results.add(ClusterChecks.stateFolder(home));
    results.addAll(ClusterChecks.secrets(home));
    results.addAll(AccessChecks.certificates(home, clusters));
    results.addAll(MachineChecks.diskSpeed(home, clusters));
    results.addAll(MachineChecks.diskSpace(home, clusters));
    results.add(MachineChecks.openFiles());
    results.add(SandboxChecks.run(clusters.stream().anyMatch(ClusterState::isSandboxed)));
    results.addAll(SandboxChecks.containers(environment, false));
    results.addAll(ClusterChecks.pinnedPorts(clusters));
    results.addAll(ClusterChecks.states(home));
    results.addAll(ClusterChecks.leftovers(home));
    results.addAll(AccessChecks.users(clusters));
    results.addAll(ClusterChecks.faults(clusters));
    return results;
  }

  private static List<ClusterState> readable(StateHome home) {
    List<ClusterState> clusters = new ArrayList<>();
    for (ClusterFolder folder : home.entries()) {
      try {
        Host.load(folder).ifPresent(clusters::add);
      } catch (ClusterException e) {
        // Reported by the check of the states.
      }
    }
    return clusters;
  }
}
