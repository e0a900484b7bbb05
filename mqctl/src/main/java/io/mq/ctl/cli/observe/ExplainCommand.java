package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    Map<NodeId, List<FaultView>> active;
    try (Faults faults = new Faults(state)) {
      active = faults.list().succeeded();
    }
    Vocabulary words = Vocabulary.of(state);
    Diagnosis diagnosis = Diagnosis.of(health, active, words);
    if (isTable()) {
      List<String> reasons = new ArrayList<>(diagnosis.reasonsWithout(active, words));
      for (FaultSummary fault : FaultSummary.of(active, state.nodeIds())) {
        reasons.add(
            "The fault \"%s\" ends in %s; mqctl heal clears it."
                .formatted(
                    words.names().in(fault.text()), Durations.readable(fault.remainingMillis())));
      }
      out().println(style().sentence(diagnosis.verdict(), 0));
      reasons.forEach(reason -> out().println("- " + style().sentence(reason, 2)));
    } else {
      printer().record(Json.fields(diagnosis));
    }
    return diagnosis.serves() ? ExitCode.OK : ExitCode.UNREACHABLE;
  }
}
