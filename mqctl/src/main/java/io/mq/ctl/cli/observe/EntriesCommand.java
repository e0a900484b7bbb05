package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl entries}. */
@Command(
    name = "entries",
    description = {
      "Show the last Raft entries of all nodes side by side",
      "",
      "\"t2 put\" is a put of term 2. A new leader begins with a no-op, and a client",
      "with the opening of its session. Parentheses mean that the node has not",
      "committed the entry, and * that the nodes have different entries at this index.",
      "A missing entry is shown as -, and one of a node that does not answer as ?."
    },
    footer = {"  mqctl entries", "  mqctl entries -n 30 leader n2"})
public final class EntriesCommand extends BaseCommand {

  /** As many as a node returns at once. */
  private static final int MAX_ENTRIES = 100;

  @Parameters(
      arity = "0..*",
      paramLabel = "NODE",
      description = "Nodes or selectors (default: all)")
  List<String> nodes = List.of("all");

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Number of entries (default: 10, maximum: 100)")
  int count = 10;

  @Override
  protected ExitCode run() {
    requireRange("-n", count, 1, MAX_ENTRIES);
    Cluster cluster = cluster();
    if (!Vocabulary.of(cluster.state()).hasQueues()) {
      throw ClusterException.usage(
          "the nodes of this cluster do not report their Raft entries; try mqctl logs all.");
    }
    List<NodeId> selected = select(cluster, nodes);
    List<NodeHealth> asked =
        cluster.health().nodes().stream().filter(node -> selected.contains(node.id())).toList();
    long last =
        asked.stream()
            .flatMap(node -> node.state().stream())
            .mapToLong(AdminState::lastIndex)
            .max()
            .orElse(0);
    long after = Math.max(0, last - count);
    EntryTable table;
    try (AdminClient admin = new AdminClient(cluster.state())) {
      table =
          new EntryTable(
              asked.stream().map(node -> read(admin, node, after)).toList(), after + 1, last);
    }
    if (table.columns().stream().allMatch(column -> column.log().isEmpty())) {
      throw ClusterException.unreachable(
          "no entries could be read from "
              + String.join(", ", nodes).replace("all", "any node")
              + ".");
    }
    printer().rows(isTable() ? table.sideBySide() : table.rows());
    if (isTable() && !table.legend().isEmpty()) {
      out().println(table.legend());
    }
    return ExitCode.OK;
  }

  /** The commit index was read first, so an entry that is shown as committed really is. */
  private EntryTable.Column read(AdminClient admin, NodeHealth node, long after) {
    String name = node.id().toString();
    if (node.state().isEmpty()) {
      return new EntryTable.Column(name, node.condition().word(), Optional.empty());
    }
    AdminState state = node.state().get();
    try {
      return new EntryTable.Column(
          name,
          node.role(),
          Optional.of(
              new EntryTable.Part(
                  state.term(),
                  state.commitIndex(),
                  state.lastIndex(),
                  admin.log(node.node(), after, count))));
    } catch (IOException e) {
      warn("cannot read the entries of " + name + ": " + e.getMessage() + ".");
      return new EntryTable.Column(name, node.role(), Optional.empty());
    }
  }
}
