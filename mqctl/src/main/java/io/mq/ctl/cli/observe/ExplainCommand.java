package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.MemberStatus;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code mqctl explain}. */
@Command(
    name = "explain",
    description = {
      "Explain why the cluster can or cannot serve requests",
      "",
      "Shows which nodes respond, which can reach each other, active faults, and nodes",
      "whose log is behind. Exit code 3 unless a leader, or without roles a ready node,",
      "reaches a majority of the nodes."
    },
    footer = {"  mqctl explain", "  mqctl explain -o json"})
public final class ExplainCommand extends BaseCommand {
  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    ClusterHealth health = cluster.health();
    ClusterState state = cluster.state();
    FaultList faults = FaultList.of(cluster, health, cluster.admin());
    Vocabulary words = Vocabulary.of(state);
    Diagnosis diagnosis =
        Diagnosis.of(health, faults.enforced(), words, wiped(cluster, health)).with(faults, words);
    if (isTable()) {
      out().println(style().sentence(advising(diagnosis.verdict()), 0));
      diagnosis
          .reasons()
          .forEach(reason -> out().println("- " + style().sentence(advising(reason), 2)));
    } else {
      printer().record(Json.fields(diagnosis));
    }
    return diagnosis.serves() ? ExitCode.OK : ExitCode.UNREACHABLE;
  }

  /** Returns the nodes that are down, and that a start would refuse for their lost data. */
  private static Set<NodeId> wiped(Cluster cluster, ClusterHealth health) {
    if (cluster.state().attachment().isPresent()) {
      return Set.of(); // Their disks are elsewhere.
    }
    ClusterFolder folder = cluster.folder();
    return health.nodes().stream()
        .filter(node -> node.condition() == NodeHealth.Condition.DOWN)
        .map(NodeHealth::node)
        .filter(node ->
            node.servesAdminApi()
                ? node.hasData() && isEmpty(folder.dataFolder(node.id()))
                : !MemberStatus.of(folder, node.id()).mayRun())
        .map(NodeRecord::id)
        .collect(Collectors.toSet());
  }

  private static boolean isEmpty(Path data) {
    String[] files = data.toFile().list();
    return files == null ? Files.notExists(data) : files.length == 0;
  }
}
