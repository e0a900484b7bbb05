package io.mq.ctl.cli;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ClusterException;
import io.mq.ctl.cluster.ClusterExport;
import io.mq.ctl.cluster.ClusterFolder;
import io.mq.ctl.cluster.ClusterState;
import io.mq.ctl.cluster.OfflineBackup;
import io.mq.ctl.cluster.StateHome;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.config.ClusterFile;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code mqctl cluster}, except {@link ClusterUpCommand}. The class itself is
 * the group.
 */
@Command(
    name = "cluster",
    description = "Manage clusters",
    footer = {"  mqctl cluster up -n 5", "  mqctl cluster scale 7", "  mqctl cluster down --purge"})
final class ClusterCommands extends CommandGroup {

  @Command(
      name = "down",
      description = "Stop all nodes but keep their data",
      footer = {"  mqctl cluster down", "  mqctl cluster down --purge --cluster demo"})
  static final class Down extends BaseCommand {

    @Option(names = "--purge", description = "Also remove the cluster with all its data")
    boolean purge;

    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      String name = cluster.folder().name();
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
      List<NodeId> stopped = cluster.down(purge, NodeCommands.STOP_MILLIS, progress());
      note(
          (stopped.isEmpty() ? "No node of " + name + " was running" : "Stopped " + names(stopped))
              + (purge ? "; removed cluster " + name + "." : "."));
      if (purge) {
        forgetMissingCluster();
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "List all clusters, running or not",
      footer = {"  mqctl cluster list", "  mqctl cluster list -o json"})
  static final class ListClusters extends BaseCommand {

    @Override
    ExitCode run() {
      forgetMissingCluster();
      StateHome home = context().clusters().home();
      String inUse = home.inUse().map(ClusterFolder::name).orElse("");
      Table table = new Table("cluster", "in_use", "nodes", "running", "folder");
      for (ClusterFolder folder : home.folders()) {
        folder
            .load()
            .ifPresent(
                state ->
                    table.add(
                        folder.name(),
                        inUse.equals(folder.name()),
                        state.nodes().size(),
                        running(state),
                        folder.path().toString()));
      }
      printer().rows(table);
      return ExitCode.OK;
    }

    private static long running(ClusterState state) {
      return state.host().alive(state.nodes()).size();
    }
  }

  @Command(
      name = "use",
      description = {
        "Set or show the default cluster",
        "",
        "Applies to commands in all sessions that name no cluster. --cluster and",
        "MQ_CLUSTER override it."
      },
      footer = {
        "  mqctl cluster use demo",
        "  mqctl cluster use -       the previous default",
        "  mqctl cluster use -o json"
      })
  static final class Use extends BaseCommand {

    @Parameters(
        arity = "0..1",
        paramLabel = "CLUSTER|-",
        description = "Name, or - for the previous default")
    String name;

    @Override
    ExitCode run() {
      if (isClusterNamed()) {
        throw ClusterException.usage("cluster use takes the name without --cluster.");
      }
      StateHome home = context().clusters().home();
      if (name == null) {
        forgetMissingCluster();
        show(home.selection());
        return ExitCode.OK;
      }
      ClusterFolder chosen = name.equals("-") ? home.usePrevious() : home.use(name);
      context().useDefaultCluster();
      note("The default cluster is now " + chosen.name() + ".");
      noteOverride(chosen.name());
      return ExitCode.OK;
    }

    private void show(StateHome.Selection selection) {
      Map<String, Object> record = new LinkedHashMap<>();
      record.put("cluster", selection.current().orElse(null));
      record.put("previous", selection.previous().orElse(null));
      printer().record(record);
      if (selection.current().isEmpty()) {
        note("No default cluster is set; mqctl cluster use NAME sets one.");
      }
      noteOverride(selection.current().orElse(""));
    }

    private void noteOverride(String defaultName) {
      clusterName()
          .filter(name -> !name.equals(defaultName))
          .ifPresent(name -> note("MQ_CLUSTER or --cluster overrides it with " + name + "."));
    }
  }

  @Command(
      name = "backup",
      description = {
        "Save all topics and messages of a cluster",
        "",
        "The file contains everything that was acknowledged before the backup began and",
        "not taken. Leased messages are saved as waiting; sessions are not saved. Later",
        "versions of mq can read the file. Restore it with mqctl cluster up --from FILE."
      },
      footer = {"  mqctl cluster backup orders.backup", "  mqctl cluster up --from orders.backup"})
  static final class Backup extends BaseCommand {

    @Parameters(paramLabel = "FILE", description = "File to write")
    Path file;

    @Option(names = "--force", description = "Replace the file if it exists")
    boolean force;

    @Option(
        names = "--offline",
        description = "Read the files of the stopped nodes; exit code 5 if messages may be missing")
    boolean offline;

    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        description = "How long to look for a leader and retry (default: 60s)")
    TimeSpan timeout = TimeSpan.parse("60s");

    @Override
    ExitCode run() {
      if (Files.isDirectory(file)) {
        throw ClusterException.usage(file + " is a folder; expected a file.");
      }
      if (Files.exists(file) && !Files.isRegularFile(file)) {
        throw ClusterException.usage(file + " is a device or pipe; expected a file.");
      }
      if (!force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw ClusterException.usage(file + " exists; use --force to replace it.");
      }
      if (!offline) {
        print(cluster().backup(file, timeout.millis(), progress()), Map.of());
        return ExitCode.OK;
      }
      OfflineBackup saved = cluster().backupOffline(file);
      saved.findings().forEach(finding -> warn(finding + "."));
      print(
          saved.summary(),
          Json.object("complete", saved.isComplete(), "findings", saved.findings()));
      return saved.isComplete() ? ExitCode.OK : ExitCode.UNDECIDED;
    }

    private void print(BackupSummary saved, Map<String, Object> moreFields) {
      if (isTable()) {
        note("Saved " + describe(saved) + " in " + file + ".");
        return;
      }
      Map<String, Object> record = new LinkedHashMap<>();
      record.put("file", file.toString());
      record.put("created_at", saved.createdAt());
      record.put("topics", saved.topics());
      record.put("messages", saved.messages());
      record.put("message_bytes", saved.messageBytes());
      record.putAll(moreFields);
      printer().record(record);
    }

    /** Returns a summary such as "2 messages in 1 topic". */
    static String describe(BackupSummary backup) {
      return count(backup.messages(), "message") + " in " + count(backup.topics(), "topic");
    }
  }

  @Command(
      name = "export",
      description = {
        "Print a file that recreates the cluster",
        "",
        "yaml is a cluster file with nodes, ports and settings. rrmq lists only the",
        "nodes' addresses, in the format of the RRMQ course, for other clients. Neither",
        "contains secrets."
      },
      footer = {
        "  mqctl cluster export > demo.yaml",
        "  mqctl cluster export --format rrmq > addresses.json"
      })
  static final class Export extends BaseCommand {

    /** File formats. */
    enum Format {
      YAML,
      RRMQ
    }

    @Option(names = "--format", paramLabel = "FORMAT", description = "yaml or rrmq (default: yaml)")
    Format format = Format.YAML;

    @Override
    ExitCode run() {
      ClusterState state = cluster().state();
      String text =
          switch (format) {
            case YAML -> ClusterExport.yaml(state);
            case RRMQ -> ClusterExport.rrmq(state);
          };
      out().print(text);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "restart",
      description = "Stop all nodes gracefully and start them again",
      footer = "  mqctl cluster restart --rolling")
  static final class Restart extends BaseCommand {

    @Option(
        names = "--rolling",
        description =
            "Restart one node at a time, the leader last, so that the cluster keeps serving")
    boolean rolling;

    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        description = "Timeout per node (default: 60s)")
    TimeSpan timeout = TimeSpan.parse("60s");

    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      if (rolling) {
        List<NodeId> restarted =
            cluster.restartRolling(NodeCommands.STOP_MILLIS, timeout.millis(), progress());
        note("Restarted " + names(restarted) + ", one at a time.");
      } else {
        List<NodeId> all = cluster.state().nodeIds();
        cluster.stop(all, NodeCommands.STOP_MILLIS, progress());
        cluster.start(all, timeout.millis(), progress());
        note("Restarted " + names(all) + ".");
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "add",
      description = {
        "Add nodes to a running cluster",
        "",
        "New nodes catch up as learners, then get a vote. The cluster keeps serving. If",
        "interrupted, run the command again to finish."
      },
      footer = {"  mqctl cluster add", "  mqctl cluster add -n 2"})
  static final class Add extends BaseCommand {

    @Option(
        names = {"-n", "--nodes"},
        paramLabel = "K",
        description = "Number of nodes to add (default: 1)")
    int count = 1;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
    TimeSpan timeout = TimeSpan.parse("10m");

    @Override
    ExitCode run() {
      requireRange("-n", count, 1, Integer.MAX_VALUE);
      note("Added " + names(cluster().add(count, timeout.millis(), progress())) + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "remove",
      description = {
        "Remove nodes from the cluster and delete their data",
        "",
        "Nodes that are down can be removed, too. Ids of removed nodes are not reused."
      },
      footer = "  mqctl cluster remove n4 n5")
  static final class Remove extends NodesCommand {

    @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 60s)")
    TimeSpan timeout = TimeSpan.parse("60s");

    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      cluster.remove(selected, NodeCommands.STOP_MILLIS, timeout.millis(), progress());
      note("Removed " + names(selected) + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "scale",
      description = {
        "Add or remove nodes until the cluster has N voters",
        "",
        "Removes nodes that are down first, then those with the highest numbers."
      },
      footer = "  mqctl cluster scale 7")
  static final class Scale extends BaseCommand {

    @Parameters(paramLabel = "N", description = "Number of nodes")
    int wanted;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
    TimeSpan timeout = TimeSpan.parse("10m");

    @Override
    ExitCode run() {
      requireRange("N", wanted, 1, ClusterFile.MAX_NODES);
      Cluster.Scaled done =
          cluster().scale(wanted, NodeCommands.STOP_MILLIS, timeout.millis(), progress());
      if (!done.removed().isEmpty()) {
        note("Removed " + names(done.removed()) + ".");
      }
      if (!done.added().isEmpty()) {
        note("Added " + names(done.added()) + ".");
      }
      note("The cluster has " + count(wanted, "node") + ".");
      return ExitCode.OK;
    }
  }
}
