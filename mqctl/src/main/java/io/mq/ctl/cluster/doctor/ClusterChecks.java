package io.mq.ctl.cluster.doctor;

import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.PortOwners.Owner;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.host.ThisMachine;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Checks the files, processes and faults of all clusters. */
final class ClusterChecks {

  private static final String LOOPBACK = "127.0.0.1";
  private static final List<String> SECRET_FILES =
      List.of("cluster.json", "cluster.json.new", "proxies.json", "proxies.json.new", "users.yaml");

  private ClusterChecks() {}

  static CheckResult stateFolder(StateHome home) {
    Path existing = MachineChecks.existing(home.clusters());
    return stateFolder(home.clusters(), existing, Files.isWritable(existing));
  }

  static CheckResult stateFolder(Path folder, Path existing, boolean writable) {
    if (!writable) {
      return CheckResult.problem(
          "state folder",
          existing + " is not writable, so " + folder + " cannot hold clusters",
          "make it writable, or set XDG_STATE_HOME to another directory");
    }
    return CheckResult.ok(
        "state folder",
        folder + (existing.equals(folder) ? "" : " (the first cluster creates it)"));
  }

  static List<CheckResult> secrets(StateHome home) {
    List<CheckResult> failures = new ArrayList<>();
    int files = 0;
    for (ClusterFolder cluster : home.entries()) {
      for (String name : SECRET_FILES) {
        Path file = cluster.path().resolve(name);
        if (Files.exists(file)) {
          files++;
          try {
            secret(file, Files.getPosixFilePermissions(file)).ifPresent(failures::add);
          } catch (IOException | UnsupportedOperationException e) {
            failures.add(
                CheckResult.warning(
                    "secrets",
                    "cannot read the permissions of " + file + ": " + e.getMessage(),
                    ""));
          }
        }
      }
    }
    return CheckResult.orOk(
        failures,
        "secrets",
        files == 0
            ? "there are no files with secrets"
            : "only you can read the files with secrets (" + files + ")");
  }

  static Optional<CheckResult> secret(Path file, Set<PosixFilePermission> permissions) {
    return LocalFiles.PRIVATE_FOLDER.containsAll(permissions)
        ? Optional.empty()
        : Optional.of(
            CheckResult.problem(
                "secrets",
                "%s contains secrets, but other users have access (%s)"
                    .formatted(file, PosixFilePermissions.toString(permissions)),
                "chmod 600 " + file));
  }

  /**
   * The port of a stopped process.
   *
   * @param part n1, n2, ... or "the sidecar"
   */
  record Pinned(String cluster, String part, String ip, int port) {}

  static List<CheckResult> pinnedPorts(List<ClusterState> clusters) {
    List<Pinned> pinned = new ArrayList<>();
    List<CheckResult> failures = new ArrayList<>();
    for (ClusterState cluster : clusters) {
      for (Pinned port : pinned(cluster)) {
        pinned.add(port);
        ThisMachine.busyPort(cluster, port.ip(), port.port())
            .ifPresent(busy -> failures.add(portInUse(port, busy.owner())));
      }
    }
    return CheckResult.orOk(
        failures,
        "pinned ports",
        pinned.isEmpty()
            ? "no node is down"
            : "the ports of nodes that are down are free (" + pinned.size() + ")");
  }

  private static List<Pinned> pinned(ClusterState cluster) {
    List<Pinned> pinned = new ArrayList<>();
    for (NodeRecord node : cluster.nodes()) {
      if (!Host.of(cluster).isAlive(node)) {
        String part = node.id().toString();
        pinned.add(new Pinned(cluster.name(), part, node.ip(), node.port()));
        pinned.add(new Pinned(cluster.name(), part, node.ip(), node.internalPort()));
      }
    }
    cluster
        .program()
        .filter(program -> !SidecarProcess.isRunning(program))
        .ifPresent(program -> {
          pinned.add(new Pinned(cluster.name(), "the sidecar", LOOPBACK, program.controlPort()));
          for (ProgramState.Proxy proxy : program.proxies()) {
            String ip = cluster.isSandboxed() ? LOOPBACK : cluster.node(proxy.to()).ip();
            pinned.add(new Pinned(cluster.name(), "the sidecar", ip, proxy.port()));
          }
        });
    return pinned;
  }

  static CheckResult portInUse(Pinned port, Optional<Owner> owner) {
    return CheckResult.problem(
        "pinned ports",
        "port %s of %s in cluster %s, which is down, is used by %s"
            .formatted(
                port.port(),
                port.part(),
                port.cluster(),
                owner.map(Owner::describe).orElse("an unknown process")),
        owner
            .map(process -> "stop it before the node starts: kill " + process.pid())
            .orElse("find it (as root: ss -ltnp) and stop it before the node starts"));
  }

  static List<CheckResult> states(StateHome home) {
    List<CheckResult> failures = new ArrayList<>();
    List<ClusterFolder> folders = home.entries();
    for (ClusterFolder folder : folders) {
      if (folder.isBeingChanged()) {
        failures.add(
            CheckResult.warning(
                "states",
                "another mqctl is changing cluster " + folder.name(),
                "wait until it is done"));
        continue;
      }
      try {
        Host.load(folder)
            .ifPresentOrElse(
                state -> addCrashed(folder, state, failures),
                () -> failures.add(withoutState(folder)));
      } catch (ClusterException e) {
        failures.add(unreadable(folder, e.getMessage()));
      }
    }
    return CheckResult.orOk(
        failures, "states", "the states of all clusters are correct (" + folders.size() + ")");
  }

  private static void addCrashed(
      ClusterFolder folder, ClusterState state, List<CheckResult> failures) {
    Host host = Host.of(state);
    for (NodeRecord node : state.nodes()) {
      if (node.process().isPresent()
          && !host.isAlive(node)
          && new ExitFile(folder, node.id()).exists()) {
        failures.add(crashed(state.name(), node.id().toString(), node.process().get().pid()));
      }
    }
    state
        .program()
        .filter(program -> !SidecarProcess.isRunning(program))
        .flatMap(ProgramState::process)
        .ifPresent(gone -> failures.add(crashed(state.name(), "the sidecar", gone.pid())));
  }

  static CheckResult crashed(String cluster, String part, long pid) {
    return CheckResult.warning(
        "states",
        "%s of cluster %s was not stopped, but is down: pid %s is gone"
            .formatted(part, cluster, pid),
        "check its output with mqctl logs all --cluster %s, and start it with mqctl cluster up --name %1$s"
            .formatted(cluster));
  }

  static CheckResult withoutState(ClusterFolder folder) {
    return CheckResult.warning(
        "states",
        folder.path() + " has no cluster.json, because it was not completely created or deleted",
        "if no process of it runs and you do not need its files: rm -r " + folder.path());
  }

  static CheckResult unreadable(ClusterFolder folder, String message) {
    return CheckResult.problem(
        "states",
        message.replaceAll("\\.$", ""),
        "restore " + folder.path().resolve("cluster.json") + " from a copy");
  }

  static List<CheckResult> leftovers(StateHome home) {
    List<CheckResult> failures = new ArrayList<>();
    for (ClusterFolder folder : home.entries()) {
      List<ProcessIdentity> processes =
          folder.isBeingChanged() ? List.of() : ThisMachine.leftovers(folder);
      if (!processes.isEmpty()) {
        failures.add(
            CheckResult.problem(
                "leftovers",
                "processes of cluster " + folder.name() + " run that are not in its state",
                "stop them: " + ProcessIdentity.killCommand(processes)));
      }
    }
    return CheckResult.orOk(failures, "leftovers", "there are no orphaned processes");
  }

  /** Finds faults that were not cleared and nodes that do not answer. */
  static List<CheckResult> faults(List<ClusterState> clusters) {
    List<CheckResult> failures = new ArrayList<>();
    for (ClusterState cluster : clusters) {
      if (Host.mayRun(cluster)) {
        addFaults(cluster, failures);
      }
    }
    return CheckResult.orOk(failures, "faults", "no faults are active, and no node is paused");
  }

  private static void addFaults(ClusterState cluster, List<CheckResult> failures) {
    String name = cluster.name();
    Faults.Outcome listed;
    try (AdminClient admin = new AdminClient(cluster)) {
      listed = Faults.list(cluster, admin);
    }
    listed
        .succeeded()
        .forEach((node, faults) -> faults.forEach(each -> failures.add(active(name, node, each))));
    Map<NodeId, RunState> states = Host.of(cluster).states(cluster.nodes());
    for (NodeRecord node : cluster.nodes()) {
      RunState state = states.get(node.id());
      String failure = listed.failed().get(node.id());
      if (state == RunState.PAUSED) {
        failures.add(paused(name, node.id()));
      } else if (state != RunState.DOWN && failure != null) {
        failures.add(silent(name, node.id(), failure));
      }
    }
  }

  static CheckResult active(String cluster, NodeId node, FaultView fault) {
    return CheckResult.warning(
        "faults",
        "%s of cluster %s: %s, for another %s s"
            .formatted(
                node,
                cluster,
                fault.spec().describe(),
                TimeUnit.MILLISECONDS.toSeconds(fault.remainingMillis())),
        "mqctl heal --cluster " + cluster);
  }

  static CheckResult paused(String cluster, NodeId node) {
    return CheckResult.warning(
        "faults",
        node + " of cluster " + cluster + " is paused",
        "mqctl resume " + node + " --cluster " + cluster);
  }

  static CheckResult silent(String cluster, NodeId node, String reason) {
    return CheckResult.warning(
        "faults",
        node + " of cluster " + cluster + " does not answer: " + reason,
        "mqctl explain --cluster " + cluster);
  }
}
