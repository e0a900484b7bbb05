package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FileOptions;
import io.mq.ctl.cli.base.ScriptCluster;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.observe.StatusCommand;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.ChangedSettings;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ClusterUsers;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.UpPlan;
import io.mq.ctl.cluster.admin.AccessFindings;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.backup.Backup;
import io.mq.ctl.cluster.change.HelmInstall;
import io.mq.ctl.cluster.change.PodRestore;
import io.mq.ctl.cluster.change.RollingRestart;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.state.AppliedTopics;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeSetup;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster up}. */
@Command(
    name = "up",
    description = {
      "Start a cluster and wait until its leader has committed",
      "",
      "Leaves running nodes alone, unless they must get users, so the command can be",
      "repeated. Without options, it starts the default cluster, or the only one."
    },
    footer = {
      "  mqctl cluster up -n 5",
      "  mqctl cluster up demo -f examples/clusters/five.yaml",
      "  mqctl cluster up -f examples/clusters/figure7.yaml --dry-run",
      "  mqctl cluster up --from orders.backup --name restored",
      "  mqctl cluster up -n 5 --kube kind-test/shop --name orders"
    })
final class ClusterUpCommand extends BaseCommand {

  private static final long LONG_ELECTION_MILLIS = 10_000;

  @Parameters(arity = "0..1", paramLabel = "CLUSTER", description = "Name of the cluster")
  String argument;

  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "N",
      description = "Number of nodes (default: 3)")
  Integer nodes;

  @Mixin FileOptions files = new FileOptions();

  @Option(
      names = "--from",
      paramLabel = "FILE",
      description = "Start a new cluster with a backup, or with a copy of the data of a finding")
  Path backup;

  @Option(names = "--tls", description = "Encrypt all traffic, with a new CA and certificates")
  boolean tls;

  @Option(names = "--name", paramLabel = "NAME", description = "The same as CLUSTER")
  String name;

  @Option(
      names = "--users",
      paramLabel = "FILE",
      arity = "0..1",
      fallbackValue = ClusterFile.OWN_USERS,
      description = "Serve only users: those in FILE, or those that mqctl user adds")
  String users;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Timeout (default: 60s; on Kubernetes 5m)")
  TimeSpan timeout;

  @Option(
      names = "--temporary",
      description = "In a script or shell: select this cluster, and remove it at the end")
  boolean temporary;

  @Option(
      names = "--dry-run",
      description = "Show what would be started, with which settings, and change nothing")
  boolean dryRun;

  @Option(
      names = "--election-timeout",
      paramLabel = "TIME",
      description = "Followers wait this long for a silent leader, or up to twice (default: 300ms)")
  TimeSpan electionTimeout;

  @Option(names = "--no-wait", description = "Return once the nodes answer, even without a leader")
  boolean noWait;

  @Mixin KubeOptions kube = new KubeOptions();

  @Override
  protected ExitCode run() throws ConfigException {
    if (temporary && !dryRun && context().isTyped()) {
      // If this fails, the rest of a pasted demo must not hit the cluster that was selected.
      context().setCluster(Optional.of(context().clusters().unusedName("temporary")));
    }
    Optional<ClusterFile> settings = settings();
    String cluster = chooseName(settings);
    Optional<HelmRelease> release = kube.release(folder(cluster));
    boolean hasTopics =
        settings.filter(it -> !it.description().get(Fields.TOPICS).isEmpty()).isPresent();
    if (!hasTopics && files.source().isPresent() && hadTopics(cluster)) {
      // Unlike -n, a file without topics says that it has none.
      settings = settings.map(file -> file.with(Fields.TOPICS, Map.of()));
      hasTopics = true;
    }
    if (noWait && (release.isPresent() || backup != null || hasTopics)) {
      throw ClusterException.usage(
          "--from, --kube and the topics of a cluster file need a leader; leave out --no-wait.");
    }
    if (release.isPresent()) {
      return upOnKubernetes(release.get());
    }
    if (electionTimeout != null) {
      settings = Optional.of(orPlain(settings, cluster).with(Fields.TIMING, timing()));
    }
    if (tls) {
      settings = Optional.of(orPlain(settings, cluster).withTls());
    }
    if (!temporary) {
      requireSameSettings(cluster, settings);
    }
    Optional<Path> from = Optional.ofNullable(backup);
    Optional<BackupSummary> restored =
        from.filter(it -> !Files.isDirectory(it)).map(Backup::verify);
    if (restored.isPresent() && wouldOpen(restored.get(), settings)) {
      users = ClusterFile.OWN_USERS;
      noteWrapped(
          "The backup's cluster may have had users, so the new one serves only mqctl and those whom"
              + " mqctl user adds. To serve anyone, restore it with MQ_OPEN=true.");
    }
    settings = withUsers(cluster, settings);
    if (temporary) {
      settings = Optional.of(orPlain(settings, cluster).temporary());
    }
    if (dryRun) {
      return showPlan(cluster, settings);
    }

    if (temporary) {
      useTemporary(cluster);
    }
    start(cluster, settings, restored);
    if (temporary) {
      context().scriptCluster().ifPresent(ScriptCluster::offer);
    }
    return ExitCode.OK;
  }

  private boolean hadTopics(String cluster) {
    return !new AppliedTopics(folder(cluster)).read().orElse(Map.of()).isEmpty();
  }

  /** Returns true if anyone could read messages that may have needed credentials before. */
  private boolean wouldOpen(BackupSummary restored, Optional<ClusterFile> settings) {
    Description wanted = settings.map(ClusterFile::description).orElse(Description.DEFAULT);
    return !restored.isOpen()
        && users == null
        && wanted.get(Fields.USERS).isEmpty()
        && wanted.get(Fields.TLS) != Tls.MUTUAL
        && !mayBeOpen();
  }

  private boolean mayBeOpen() {
    return OpenAccess.isAllowed(context().environment().get(OpenAccess.VARIABLE));
  }

  private void start(
      String cluster, Optional<ClusterFile> settings, Optional<BackupSummary> restored) {
    ClusterFolder folder = folder(cluster);
    boolean existed = folder.exists();
    if (existed && mayBeOpen()) {
      ClusterUsers.allowOpen(folder);
    }
    boolean wasRunning = existed && StateHome.isRunning(folder);
    long firstElection = electionTimeout == null ? 0 : timing().electionMaxMillis();
    if (firstElection > LONG_ELECTION_MILLIS && !existed && !noWait) {
      noteWrapped(
          "The first election may take up to %s; --no-wait does not wait for it."
              .formatted(Durations.exact(firstElection)));
    }
    long millis =
        timeout != null
            ? timeout.millis()
            : settings
                .flatMap(given -> given.description().find(Fields.START_TIMEOUT))
                .orElse(timeoutMillis("60s") + firstElection);
    Cluster started = up(cluster, settings, millis);
    boolean wantsUsers =
        users != null || settings.flatMap(it -> it.description().get(Fields.USERS)).isPresent();
    if (wasRunning && wantsUsers) {
      closeToStrangers(started, millis);
    }
    ClusterHealth health = started.health();
    printer().rows(StatusCommand.table(started, health, isTable()));
    AccessFindings.of(started.state(), health).forEach(finding -> warn(finding.sentence()));
    started
        .state()
        .sharedUrl()
        .ifPresent(
            url -> note("Clients and AWS SDKs for SQS reach any running node at " + url + "."));
    started.state().credentials().ca().ifPresent(ca -> note("Clients must trust " + ca + "."));
    restored.ifPresent(this::noteRestored);
    if (!wasRunning && !temporary) {
      noteNextCluster(cluster);
    }
  }

  private void noteWrapped(String sentences) {
    note(style().sentence(sentences, 0));
  }

  private void noteNextCluster(String started) {
    NextCluster.describe(context(), started).ifPresent(this::noteWrapped);
  }

  /** Without this, a user who has changed the file would take the old cluster for the new one. */
  private void requireSameSettings(String cluster, Optional<ClusterFile> settings) {
    ClusterFolder folder = folder(cluster);
    if (!folder.exists()) {
      return;
    }
    context().clusters().check(cluster, settings, Optional.ofNullable(backup));
    ClusterState state = context().clusters().open(folder).layout();
    List<String> changed = List.of();
    if (files.source().isPresent()) {
      changed = ChangedSettings.of(settings.orElseThrow(), state, folder);
    } else if (electionTimeout != null && ChangedSettings.hasOtherTiming(state, timing())) {
      changed = List.of("--election-timeout");
    }
    if (!changed.isEmpty()) {
      throw ClusterException.usage(
          ("cluster %1$s exists, and cannot change these settings: %2$s. To start it as it is, run"
                  + " mqctl cluster up --name %1$s; to use them, choose another --name, or first"
                  + " delete the cluster and its data with mqctl cluster down %1$s --purge.")
              .formatted(cluster, String.join(", ", changed)));
    }
    if (state.runsMqnode() && hasOtherKey(state.setup()) && StateHome.isRunning(folder)) {
      throw ClusterException.usage(
          ("cluster %s is running, so its nodes would not get %s. Unset the variable; to require"
                  + " credentials, add --users.")
              .formatted(cluster, NodeSetup.SQS_VARIABLE));
    }
    settings.ifPresent(file -> context().clusters().checkTopics(folder, file));
  }

  /** A node reads its key for SQS only when it starts. The key of a cluster file comes first. */
  private boolean hasOtherKey(NodeSetup setup) {
    String given = context().environment().getOrDefault(NodeSetup.SQS_VARIABLE, "");
    return !given.isEmpty()
        && setup.sqsCredentials().isEmpty()
        && !given.equals(setup.environment().get(NodeSetup.SQS_VARIABLE));
  }

  /** A node reads its option for users only when it starts. */
  private void closeToStrangers(Cluster cluster, long millis) {
    if (cluster.health().nodes().stream()
        .anyMatch(node -> node.state().flatMap(AdminState::users).isEmpty())) {
      List<NodeId> restarted = new RollingRestart(cluster, STOP_MILLIS, millis, progress()).run();
      note("Restarted " + names(restarted) + ", one at a time, so that they serve only users.");
    }
  }

  private Cluster up(String cluster, Optional<ClusterFile> settings, long millis) {
    Supplier<Cluster> up =
        () ->
            context()
                .clusters()
                .up(
                    cluster,
                    settings,
                    Optional.ofNullable(backup),
                    !noWait,
                    millis,
                    briefProgress());
    // The script removes a temporary cluster.
    return temporary ? up.get() : tellingInterrupt(up, () -> leftRunning(cluster));
  }

  private Cluster tellingInterrupt(Supplier<Cluster> up, Supplier<String> left) {
    try (ShutdownGuard _ = new ShutdownGuard()) {
      try {
        return up.get();
      } finally {
        if (Thread.currentThread().isInterrupted()) {
          Threads.finish(() -> warn("interrupted; " + left.get()));
        }
      }
    }
  }

  private String leftRunning(String cluster) {
    ClusterFolder folder = folder(cluster);
    Optional<ClusterState> state = Host.load(folder);
    if (state.isEmpty()) {
      return "no cluster was created.";
    }
    Map<NodeId, RunState> states = Host.of(state.get()).states(state.get().nodes());
    List<String> running = new ArrayList<>();
    state.get().nodeIds().stream()
        .filter(node -> states.get(node) != RunState.DOWN)
        .forEach(node -> running.add(Containers.nameOf(state.get(), node)));
    if (state.get().program().filter(SidecarProcess::isRunning).isPresent()) {
      running.add("the sidecar");
    }
    return ("still running in cluster %1$s: %2$s. To continue, run mqctl cluster up --name %1$s;"
            + " to stop, run mqctl cluster down --cluster %1$s.")
        .formatted(cluster, running.isEmpty() ? "nothing" : String.join(", ", running));
  }

  private void noteRestored(BackupSummary data) {
    note(
        "Restored %s, saved at %s."
            .formatted(ClusterBackupCommand.describe(data), data.createdAt()));
  }

  private long timeoutMillis(String byDefault) {
    return (timeout == null ? TimeSpan.parse(byDefault) : timeout).millis();
  }

  private ExitCode upOnKubernetes(HelmRelease release) {
    if (files.source().isPresent() || temporary || dryRun || electionTimeout != null) {
      throw ClusterException.usage(
          "-f, --election-timeout, --temporary and --dry-run are for clusters on this machine, not in %s."
              .formatted(release.place()));
    }
    if (users != null && !users.equals(ClusterFile.OWN_USERS)) {
      throw ClusterException.usage(
          "on Kubernetes, the users are in a Secret, not in %s; name it with --set existingSecrets.users=NAME."
              .formatted(users));
    }
    HelmInstall.Settings settings = kube.settings(Optional.ofNullable(nodes));
    Optional<PodRestore.Source> from =
        Optional.ofNullable(backup).map(path -> new PodRestore.Source(path, Backup.verify(path)));
    long millis = timeoutMillis("5m");
    boolean existed = folder(release.name()).exists();
    Cluster started =
        tellingInterrupt(
            () -> HelmInstall.up(context().clusters(), release, settings, from, millis, progress()),
            () -> leftInstalled(release));
    printer().rows(StatusCommand.table(started.health(), isTable()));
    note(
        "Clients in Kubernetes reach it at https://%s.%s.svc:%d."
            .formatted(release.objectName(), release.namespace(), Pods.CLIENT_PORT));
    from.map(PodRestore.Source::summary).ifPresent(this::noteRestored);
    if (!existed) {
      noteNextCluster(release.name());
    }
    return ExitCode.OK;
  }

  private String leftInstalled(HelmRelease release) {
    if (!folder(release.name()).exists()) {
      return "nothing was installed.";
    }
    return ("what Helm has installed of release %1$s stays in %2$s. To continue, run mqctl cluster"
            + " up --name %1$s; to stop, run mqctl cluster down --cluster %1$s.")
        .formatted(release.name(), release.place());
  }

  /** Hands a new cluster to the script or shell, which removes it at its end. */
  private void useTemporary(String cluster) {
    if (folder(cluster).exists()) {
      throw ClusterException.usage(
          "cluster " + cluster + " exists; --temporary only works with a new cluster.");
    }
    context()
        .scriptCluster()
        .orElseThrow(() ->
            ClusterException.usage(
                "--temporary only works in a script (mqctl run FILE), or in the shell."))
        .use(cluster);
  }

  private Optional<ClusterFile> settings() throws ConfigException {
    requireSize(nodes, files.first());
    if (electionTimeout != null && files.source().isPresent()) {
      throw ClusterException.usage(
          "--election-timeout and -f exclude each other; set timing in the file.");
    }
    return files.source().isPresent()
        ? Optional.of(readCluster(files.source().orElseThrow()))
        : Optional.ofNullable(nodes).map(ClusterFile::ofSize);
  }

  private NodeTiming timing() {
    return NodeTiming.withElectionTimeout(electionTimeout.millis())
        .orElseThrow(() ->
            ClusterException.usage(
                "--election-timeout must be 110ms to 10m; got " + electionTimeout + "."));
  }

  /** Without settings, a cluster keeps its size, and a new one has the default size. */
  private ClusterFile orPlain(Optional<ClusterFile> settings, String cluster) {
    return settings.orElseGet(() ->
        ClusterFile.ofSize(
            folder(cluster).read().map(it -> it.nodes().size()).orElse(Clusters.DEFAULT_SIZE)));
  }

  private ClusterFolder folder(String cluster) {
    return context().clusters().home().folder(cluster);
  }

  /**
   * Gives an existing cluster the users that the options or the file name, or else the settings.
   */
  private Optional<ClusterFile> withUsers(String cluster, Optional<ClusterFile> settings) {
    Optional<String> wanted =
        users == null
            ? settings.flatMap(read -> read.description().get(Fields.USERS))
            : Optional.of(ClusterFile.usersAt(context().expandHome(users), Path.of("")));
    if (wanted.isEmpty()) {
      return settings;
    }
    ClusterFolder folder = folder(cluster);
    if (!folder.exists()) {
      return Optional.of(
          settings.orElse(ClusterFile.ofSize(Clusters.DEFAULT_SIZE)).with(Fields.USERS, wanted));
    }
    if (dryRun && !temporary) {
      ClusterUsers.checkAdding(folder, wanted.get());
    } else if (!temporary && backup == null) {
      ClusterUsers.add(folder, wanted.get());
    }
    return settings;
  }

  private String chooseName(Optional<ClusterFile> settings) {
    if (clusterArgument(argument).isPresent()) {
      return checkedArgument();
    }
    if (name != null) {
      return name;
    }
    if (temporary) {
      return context()
          .clusters()
          .unusedName("script-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX));
    }
    return settings
        .flatMap(ClusterFile::name)
        .or(this::clusterName)
        .or(this::defaultCluster)
        .orElse(StateHome.DEFAULT_NAME);
  }

  /** A forgotten option must not start a cluster with the name 5, or five.yaml. */
  private String checkedArgument() {
    if (name != null && !name.equals(argument)) {
      throw ClusterException.usage("name only one cluster; got " + argument + " and " + name + ".");
    }
    boolean isNumber = argument.matches("[0-9]+");
    boolean exists = ClusterFolder.isName(argument) && folder(argument).exists();
    if (!exists && (isNumber || argument.matches("(?i).*\\.(ya?ml|json)"))) {
      throw ClusterException.usage(
          "%s looks like a %s; write %s before it, or --name if it is the name of a cluster."
              .formatted(argument, isNumber ? "number of nodes" : "file", isNumber ? "-n" : "-f"));
    }
    return argument;
  }

  private Optional<String> defaultCluster() {
    if (files.source().isPresent()) {
      return Optional.empty(); // A file describes its own cluster, even if it has no name.
    }
    if (!dryRun) {
      forgetMissingCluster();
    }
    StateHome home = context().clusters().home();
    List<ClusterFolder> all = nodes == null && backup == null ? home.lasting() : List.of();
    return home.current()
        .or(() -> all.size() == 1 ? Optional.of(all.getFirst()) : Optional.empty())
        .map(ClusterFolder::name);
  }

  private ExitCode showPlan(String cluster, Optional<ClusterFile> settings) {
    UpPlan plan = context().clusters().plan(cluster, settings, Optional.ofNullable(backup));
    Table table = new Table(plan.nodes().getFirst().fields().keySet().toArray(String[]::new));
    plan.nodes().forEach(node -> table.add(node.fields().values().toArray()));
    if (isTable()) {
      for (Map<String, Object> node : table.objects()) {
        printer().record(node);
        out().println();
      }
    } else {
      printer().rows(table);
    }
    out().flush();
    if (plan.needsSidecar()) {
      note("The sidecar would be started first.");
    }
    List<NodeId> starts = plan.toBeStarted();
    note(
        "Cluster "
            + plan.name()
            + (plan.isNew() ? " would be created; " : " exists; ")
            + (starts.isEmpty() ? "nothing" : names(starts))
            + " would be started.");
    if (plan.trouble().isPresent()) {
      throw plan.trouble().get();
    }
    return ExitCode.OK;
  }
}
