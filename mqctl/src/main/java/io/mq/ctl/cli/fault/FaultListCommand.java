package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.fault.FaultList.State;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.PacketCount;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl fault list}. */
@Command(
    name = "list",
    description = {
      "List faults, and nodes that are paused or down",
      "",
      "A fault is active if its node enforces it, waiting while its node is paused or",
      "down, and lapsed if its node has lost it, as a pod does when it restarts.",
      "A partition or a blocked link is one row. -v and -o list the part of each node.",
      "mqctl fault clear NODE --id ID clears one fault."
    },
    footer = {"  mqctl fault list", "  mqctl fault list --links -o json"})
final class FaultListCommand extends BaseCommand {

  @Option(names = "--links", description = "List the packets on each link of a sandbox instead")
  boolean byLink;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    FaultList list = FaultList.of(cluster);
    boolean isStopped = list.isOfStoppedCluster();
    if (byLink) {
      printer().rows(links(list));
    } else if (isTable() && !isVerbose()) {
      printer().rows(summary(isStopped ? List.of() : list.rows(), Vocabulary.of(cluster.state())));
    } else {
      printer().rows(parts(list, isStopped ? List.of() : list.absences()));
    }
    list.unreachable().forEach((node, why) -> warn("cannot reach " + node + ": " + why + "."));
    if (isStopped) {
      warn(
          "no node of cluster " + cluster.folder().name() + " runs; mqctl cluster up starts them.");
    }
    return list.answered().isEmpty() ? ExitCode.UNREACHABLE : ExitCode.OK;
  }

  private static Table summary(List<FaultList.Row> rows, Vocabulary words) {
    Table table = new Table("fault", "ends_in", "affected");
    for (FaultList.Row row : rows) {
      table.add(
          words.renamer().in(row.text()),
          row.remainingMillis().isEmpty()
              ? null
              : Durations.readable(row.remainingMillis().getAsLong()),
          row.evidence().map(FaultEvidence::describe).orElse(null));
    }
    if (rows.stream().anyMatch(row -> row.state() != State.ACTIVE)) {
      table = table.with("state", rows.stream().map(row -> row.state().toString()).toList());
    }
    return rows.stream().allMatch(row -> row.id().isEmpty())
        ? table
        : table.with("id", rows.stream().map(row -> row.id().orElse(null)).toList());
  }

  private Table parts(FaultList list, List<FaultList.Absence> absences) {
    String duration = isTable() ? "for_ms" : "lease_ms";
    Table table =
        new Table("node", "id", "effect", "fault", duration, "remaining_ms", "evidence", "state");
    for (FaultList.Part part : list.parts()) {
      FaultView fault = part.fault();
      table.add(
          part.node().toString(),
          fault.id(),
          fault.spec().effect().type().toString(),
          isTable() ? FaultSummary.forPeople(fault.spec().describe()) : fault.spec().describe(),
          fault.spec().leaseMillis(),
          fault.remainingMillis(),
          fault.evidence().map(FaultEvidence::describe).orElse(null),
          part.state().toString());
    }
    for (HeldFault fault : list.held()) {
      OptionalLong remaining = OptionalLong.of(fault.remainingMillis());
      fault.nodes().forEach(node -> addWithoutId(table, node, fault.kind(), remaining));
    }
    absences.forEach(
        it -> addWithoutId(table, it.node().toString(), it.word(), it.remainingMillis()));
    return table.optional(duration, "effect");
  }

  private static void addWithoutId(Table table, String node, String word, OptionalLong remaining) {
    Long millis = remaining.isPresent() ? remaining.getAsLong() : null;
    table.add(node, null, word, word, null, millis, null, State.ACTIVE.toString());
  }

  private static Table links(FaultList list) {
    Table table =
        new Table("node", "id", "effect", "from", "to", "seen", "affected", "overflowed", "missed");
    list.parts().forEach(part -> addLinks(table, part.node(), part.fault()));
    return table;
  }

  private static void addLinks(Table table, NodeId node, FaultView fault) {
    FaultEvidence evidence = fault.evidence().orElse(FaultEvidence.NONE);
    for (PacketCount link : evidence.links()) {
      table.add(
          node.toString(),
          fault.id(),
          fault.spec().effect().type().toString(),
          link.from(),
          link.to(),
          link.seen(),
          link.affected(),
          link.overflowed(),
          evidence.missed());
    }
  }
}
