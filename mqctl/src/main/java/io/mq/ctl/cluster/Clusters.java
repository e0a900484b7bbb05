package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Needs;
import io.mq.ctl.cluster.host.NodeProgram;
import io.mq.ctl.cluster.host.ThisMachine;
import io.mq.ctl.cluster.state.AppliedTopics;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.DataFolder;
import io.mq.ctl.cluster.state.NodeSetup;
import io.mq.ctl.cluster.state.NodeUser;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates and starts clusters on this machine. */
public final class Clusters {

  /** The number of nodes of a new cluster by default. */
  public static final int DEFAULT_SIZE = 3;

  private static final long DISCARD_MILLIS = 5_000;

  private final PeerPortFinder peerPorts = new PeerPortFinder(this);
  private final StateHome home;
  private final Map<String, String> environment;

  /** Uses the state directory that the environment names. */
  public Clusters(Map<String, String> environment) {
    this.home = StateHome.from(environment);
    this.environment = environment;
  }

  /** Returns the directory that holds the clusters. */
  public StateHome home() {
    return home;
  }

  /** Returns an existing cluster. */
  public Cluster open(ClusterFolder folder) {
    return new Cluster(folder, environment);
  }

  /**
   * Starts all nodes of a cluster that are down, and waits for a leader that has committed. Creates
   * the cluster if it does not exist.
   *
   * @param file the settings of a new cluster; an existing one must have the same number of nodes
   * @param backup the queues of a new cluster, which the caller has verified; or a folder with the
   *     data folders of another program
   * @throws ClusterException if the cluster does not start; nodes that were started keep running
   */
  public Cluster up(
      String name,
      Optional<ClusterFile> file,
      Optional<Path> backup,
      long timeoutMillis,
      Progress progress) {
    return up(name, file, backup, true, timeoutMillis, progress);
  }

  /** Does the same, or without {@code awaitsLeader} returns as soon as the nodes answer. */
  public Cluster up(
      String name,
      Optional<ClusterFile> file,
      Optional<Path> backup,
      boolean awaitsLeader,
      long timeoutMillis,
      Progress progress) {
    ClusterFolder folder = home.folder(name);
    if (awaitsLeader
        && backup.isEmpty()
        && !folder.exists()
        && file.filter(PeerPortFinder::isNeeded).isPresent()) {
      if (file.get().isTemporary()) {
        return peerPorts.start(name, file.get(), timeoutMillis, progress);
      }
      Optional<ClusterFile> whole =
          file.map(it -> peerPorts.completed(it, timeoutMillis, progress));
      return up(folder, folder::disown, whole, backup, true, timeoutMillis, progress);
    }
    return file.filter(ClusterFile::isTemporary).isPresent()
        ? new TemporaryClusters(this)
            .start(
                folder,
                claim -> up(folder, claim, file, backup, awaitsLeader, timeoutMillis, progress))
        : up(folder, folder::disown, file, backup, awaitsLeader, timeoutMillis, progress);
  }

  private Cluster up(
      ClusterFolder folder,
      Runnable setOwner,
      Optional<ClusterFile> file,
      Optional<Path> backup,
      boolean awaitsLeader,
      long timeoutMillis,
      Progress progress) {
    String name = folder.name();
    try (ClusterLock _ = ClusterLock.take(folder)) {
      Optional<ClusterState> existing = Host.load(folder);
      check(name, existing, file, backup);
      if (existing.isEmpty()) {
        checkNew(folder, file, backup);
        setOwner.run();
        // Fails before anything is written if the program is missing.
        NodeProgram.find(environment, file.flatMap(ClusterFile::program));
        file.flatMap(ClusterFile::program).ifPresent(Needs::requireModules);
        ClusterFile settings = file.orElse(ClusterFile.ofSize(DEFAULT_SIZE));
        if (settings.description().get(Fields.SANDBOX)) {
          Needs.requireSandbox();
          var _ = NodeUser.inSandbox(settings.program().orElseThrow());
        }
        ClusterState state =
            completed(new NewCluster(home).create(name, settings), settings, folder);
        checkNew(folder, state);
        ClusterUsers.prepare(folder, state);
        file.ifPresent(folder::writeInitial);
        backup.filter(it -> !Files.isDirectory(it)).ifPresent(folder::keepBackup);
        folder.write(state);
        if (state.runsMqnode()) {
          new AppliedTopics(folder).write(Map.of());
        }
        backup
            .filter(Files::isDirectory)
            .ifPresent(data -> SeededData.fill(data, folder, state, progress));
      }
      Cluster cluster = open(folder);
      start(cluster, awaitsLeader, timeoutMillis, progress);
      if (!awaitsLeader) {
        return cluster; // Only a commit shows that the files below are no longer needed.
      }
      folder.dropBackup();
      OldData.deleteKeptFiles(cluster, progress);
      file.ifPresent(settings -> DeclaredTopics.apply(cluster, settings, timeoutMillis, progress));
      return cluster;
    }
  }

  /** Checks the arguments for a new cluster, in a dry run as in a real one. */
  private static void checkNew(
      ClusterFolder folder, Optional<ClusterFile> file, Optional<Path> backup) {
    requireNoLeftovers(folder);
    // A backup or the log of a node may bring the topics that the settings name.
    file.filter(settings -> backup.isEmpty() && hasNoLogs(settings))
        .ifPresent(DeclaredTopics::checkNew);
  }

  /** Checks the layout of a new cluster, in a dry run as in a real one. */
  private void checkNew(ClusterFolder folder, ClusterState state) {
    NodeProcesses.requireOwnSharedPort(state);
    DataFolder.requireUnused(state, home.folders());
    ClusterUsers.check(folder, state);
  }

  /** Refuses the topics that {@link #up} would refuse, if the cluster has a leader to ask. */
  public void checkTopics(ClusterFolder folder, ClusterFile file) {
    DeclaredTopics.check(open(folder), file);
  }

  private static void start(
      Cluster cluster, boolean awaitsLeader, long timeoutMillis, Progress progress) {
    Progress named =
        new Progress() {
          @Override
          public void note(String what) {
            progress.note(what);
          }

          // Services start slowly and one by one, so their steps count as notes.
          @Override
          public void node(NodeId node, String what) {
            String name = cluster.nameOf(node);
            if (name.equals(node.toString())) {
              progress.node(node, what);
            } else {
              note(name + " " + what);
            }
          }

          @Override
          public void deleted(String sentence) {
            progress.deleted(sentence);
          }
        };
    new NodeProcesses(cluster, named)
        .startCluster(cluster.state().nodes(), awaitsLeader, timeoutMillis);
  }

  /** Returns a name that no cluster has, so that removing a temporary cluster removes no other. */
  public String unusedName(String wanted) {
    String name = wanted;
    for (int i = 2; Files.exists(home.folder(name).path()); i++) {
      name = wanted + "-" + i;
    }
    return name;
  }

  /**
   * Returns what {@link #up} would start, without changing anything.
   *
   * @throws ClusterException if {@code up} would refuse the arguments
   */
  public UpPlan plan(String name, Optional<ClusterFile> file, Optional<Path> backup) {
    ClusterFolder folder = home.folder(name);
    Optional<ClusterState> existing = Host.load(folder);
    check(name, existing, file, backup);
    ClusterFile settings = file.orElse(ClusterFile.ofSize(DEFAULT_SIZE));
    ClusterState state =
        existing.orElseGet(() -> completed(NewCluster.draft(name, settings), settings, folder));
    if (existing.isEmpty()) {
      checkNew(folder, file, backup);
      checkNew(folder, state);
    }
    NodeProgram program = NodeProgram.find(environment, state.program().map(ProgramState::program));
    state.program().map(ProgramState::program).ifPresent(Needs::requireModules);
    return new UpPlan.Planner(folder, state, program, environment)
        .plan(
            existing.isPresent() ? Optional.empty() : Optional.of(settings),
            backup.filter(it -> !Files.isDirectory(it)).isPresent());
  }

  /** Refuses the arguments that {@link #up} would refuse for the kind, size or TLS of a cluster. */
  public void check(String name, Optional<ClusterFile> file, Optional<Path> backup) {
    check(name, Host.load(home.folder(name)), file, backup);
  }

  /** Gives a new cluster its TLS files, and the variables of mqctl that it remembers. */
  private ClusterState completed(ClusterState state, ClusterFile file, ClusterFolder folder) {
    return folder
        .tls()
        .with(state.with(NodeSetup.of(file, environment)), file.description().get(Fields.TLS));
  }

  private static void checkTls(Optional<ClusterState> existing, ClusterFile file) {
    Tls wanted = file.description().get(Fields.TLS);
    if (wanted != Tls.OFF && file.program().isPresent()) {
      throw ClusterException.usage(
          file.program().get().isMqnode()
              ? "--tls does not work in a sandbox; remove sandbox: true from the file."
              : "--tls only applies to mqnode, but the file sets command.");
    }
    if (existing.isPresent() && existing.get().access().tls().compareTo(wanted) < 0) {
      throw ClusterException.usage(
          "cluster %s exists with TLS %s; change that with mqctl tls enable%s."
              .formatted(
                  existing.get().name(),
                  existing.get().access().tls().word(),
                  wanted == Tls.MUTUAL ? " --mutual" : ""));
    }
  }

  private static void check(
      String name,
      Optional<ClusterState> existing,
      Optional<ClusterFile> file,
      Optional<Path> backup) {
    if (existing.isPresent() && !Host.of(existing.get()).can(Ability.PROCESSES)) {
      throw ClusterException.usage(
          "cannot start cluster %s, which is attached; choose another --name for one on this machine."
              .formatted(name));
    }
    file.ifPresent(settings -> checkTls(existing, settings));
    if (backup.isPresent() && existing.isPresent()) {
      throw ClusterException.usage(
          ("cluster %1$s exists, but a backup can only start a new cluster: choose another --name,"
                  + " or delete it and its data with mqctl cluster down %1$s --purge.")
              .formatted(name));
    }
    if (backup.filter(Files::isDirectory).isPresent()) {
      SeededData.check(backup.orElseThrow(), file);
    } else if (backup.isPresent() && file.filter(settings -> !canRestore(settings)).isPresent()) {
      throw ClusterException.usage(
          "--from cannot be combined with a file that sets command, sandbox or the log of a node.");
    }
    if (existing.isPresent()
        && file.isPresent()
        && file.get().nodes().size() != existing.get().nodes().size()) {
      throw ClusterException.usage(
          ("cluster %1$s exists with %2$s nodes, not %3$s: choose another --name, change the number"
                  + " with mqctl cluster scale %3$s --cluster %1$s, or delete the cluster and its"
                  + " data with mqctl cluster down %1$s --purge.")
              .formatted(name, existing.get().nodes().size(), file.get().nodes().size()));
    }
  }

  private static boolean canRestore(ClusterFile file) {
    return file.program().isEmpty() && hasNoLogs(file);
  }

  private static boolean hasNoLogs(ClusterFile file) {
    return file.nodes().stream().allMatch(node -> node.initial().isEmpty());
  }

  private static void requireNoLeftovers(ClusterFolder folder) {
    List<ProcessIdentity> running = ThisMachine.leftovers(folder);
    if (!running.isEmpty()) {
      throw ClusterException.failed(
          "%s has no cluster.json, but its processes are still running; stop them first: %s."
              .formatted(folder.path(), ProcessIdentity.killCommand(running)));
    }
  }

  /** Stops and deletes a temporary cluster, unless its start has failed before it existed. */
  public void discard(String name) {
    ClusterFolder folder = home().folder(name);
    if (folder.read().isPresent()) {
      open(folder).down(true, DISCARD_MILLIS, Progress.NONE);
    }
  }
}
