package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.backup.Backup;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.ServersFile;
import io.mq.ctl.cluster.state.ServerFiles;
import io.mq.ctl.cluster.state.ServerFiles.Rotation;
import io.mq.ctl.cluster.state.ServerNames;
import io.mq.shared.config.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster configure}. */
@Command(
    name = "configure",
    description = {
      "Write the files for a cluster on servers",
      "",
      "Writes a folder for each node, with its configuration, certificates, secrets",
      "and users, to be copied to /etc/mqnode on its server. Run it again after a",
      "change: it keeps the secrets and the CA, and renews the certificates."
    },
    footer = {
      "  mqctl cluster configure prod.yaml prod",
      "  mqctl cluster configure prod.yaml prod --rotate start",
      "  mqctl cluster configure prod.yaml restored --from orders.backup"
    })
final class ClusterConfigureCommand extends BaseCommand {

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "Cluster file with the ip of each server")
  Path file;

  @Parameters(index = "1", paramLabel = "DIR", description = "Folder to write")
  Path folder;

  @Option(
      names = "--rotate",
      paramLabel = "STEP",
      description = "New cluster secret and admin token: start or finish")
  Rotation rotation;

  @Option(
      names = "--from",
      paramLabel = "FILE",
      description = "Begin a new cluster with this backup")
  Path backup;

  @Override
  protected ExitCode run() throws ConfigException {
    ServersFile servers = ServersFile.read(requireFile(file), new ServerNames(folder, this::note));
    ServerFiles files = new ServerFiles(folder, servers);
    if (backup != null) {
      var _ = Backup.verify(requireFile(backup));
    }
    List<ServerFiles.Written> written =
        files.write(Optional.ofNullable(rotation), Optional.ofNullable(backup));
    files
        .retireOthers()
        .forEach((node, place) ->
            note("%s is no longer in %s; its folder is now %s.".formatted(node, file, place)));
    Table table = new Table("node", "url", "joins", "folder");
    written.forEach(each ->
        table.add(
            each.node().id().toString(),
            each.node().clientUrl(),
            each.joins(),
            each.folder().toString()));
    printer().rows(table);
    if (!servers.cluster().description().get(Fields.TOPICS).isEmpty()) {
      warn("topics is ignored for servers; create them with mqctl topic create.");
    }
    if (servers.servers().stream()
        .anyMatch(each -> !Path.of(each.data()).startsWith(ServersFile.DATA))) {
      note("For data outside of " + ServersFile.DATA + ", the systemd unit needs ReadWritePaths.");
    }
    String attach =
        "  mqctl cluster attach %s %s %s"
            .formatted(
                files.name(),
                written.getFirst().node().adminUrl(),
                String.join(" ", files.attachOptions()));
    if (files.isRotating()) {
      note(
          "The nodes get both the old and the new secrets. Copy each folder to its server, and"
              + " restart one node at a time.");
      note("When all have restarted, run this command with --rotate finish.");
    } else if (rotation == Rotation.FINISH) {
      note("The admin token has changed. Give it to all who use it, and run");
      note(attach);
      note("Then copy each folder to its server, and restart one node at a time.");
    } else {
      note("Copy each folder to /etc/mqnode on its server, start the nodes, and run");
      if (!files.isFounded()) {
        note("  mqctl cluster init " + folder + "    # only if the cluster is new");
      }
      note(attach);
    }
    if (written.stream().anyMatch(ServerFiles.Written::joins)) {
      note(
          "A node that joins becomes a member with mqctl cluster add URL, or mqctl node rejoin. If"
              + " the cluster has never run, write its files into a new folder instead, and empty"
              + " the data directories.");
    }
    return ExitCode.OK;
  }
}
