package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.shared.json.Json;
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
    Diagnosis diagnosis;
    ClusterHealth health = cluster.health();
    try (Faults faults = new Faults(cluster.state())) {
      diagnosis = Diagnosis.of(health, faults.list().succeeded(), Vocabulary.of(cluster.state()));
    }
    if (isTable()) {
      out().println(style().sentence(diagnosis.verdict(), 0));
      diagnosis.reasons().forEach(reason -> out().println("- " + style().sentence(reason, 2)));
    } else {
      printer().record(Json.fields(diagnosis));
    }
    return diagnosis.serves() ? ExitCode.OK : ExitCode.UNREACHABLE;
  }
}
