package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.change.Adoption;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster adopt}. */
@Command(
    name = "adopt",
    hidden = true,
    description = "Add running nodes to the state of a cluster (deprecated)",
    footer = {"  mqctl cluster adopt", "  mqctl cluster adopt 4711 4712 4713 --as mine"})
final class ClusterAdoptCommand extends BaseCommand {

  @Parameters(
      arity = "0..*",
      paramLabel = "CLUSTER|PID",
      description = "Clusters or pids (default: all clusters)")
  List<String> words = List.of();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "Name for a cluster that was started by hand")
  String name;

  @Override
  protected ExitCode run() {
    List<Long> pids = words.stream().filter(ClusterAdoptCommand::isPid).map(Long::valueOf).toList();
    if (name != null && (pids.isEmpty() || pids.size() < words.size())) {
      throw ClusterException.usage("--as needs the pids of all nodes, and nothing else.");
    }
    Table table = new Table("cluster", "part", "pid");
    List<Long> left = new ArrayList<>(pids);
    for (ClusterFolder folder : folders()) {
      for (Adoption.Adopted adopted : Adoption.adopt(folder, pids, name != null)) {
        table.add(folder.name(), adopted.node().toString(), adopted.pid());
        left.removeIf(pid -> pid == adopted.pid());
      }
    }
    if (table.objects().isEmpty() && isTable()) {
      note("There is nothing to adopt.");
    } else {
      printer().rows(table);
    }
    if (!left.isEmpty()) {
      throw ClusterException.usage(
          "pid "
              + left.getFirst()
              + " is no mqnode, is known already, or was started by hand and needs --as NAME.");
    }
    return ExitCode.OK;
  }

  private static boolean isPid(String word) {
    return word.matches("[0-9]{1,18}");
  }

  private List<ClusterFolder> folders() {
    StateHome home = context().clusters().home();
    if (name != null) {
      return List.of(home.folder(name));
    }
    List<String> names =
        words.isEmpty()
            ? clusterName().stream().toList()
            : words.stream().filter(word -> !isPid(word)).toList();
    for (String cluster : names) {
      if (!Files.exists(home.folder(cluster).path())) {
        throw ClusterException.usage(
            "there is no cluster " + cluster + "; mqctl doctor lists what is left.");
      }
    }
    return names.isEmpty() ? home.entries() : names.stream().map(home::folder).toList();
  }
}
