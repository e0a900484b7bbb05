package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.LogEntry;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl entries}. */
@Command(
    name = "entries",
    description = {
      "Show the last Raft entries of all nodes side by side",
      "",
      "\"t2 put apples\" is a put of term 2, with its first message. A new leader begins",
      "with a no-op, and a client with the opening of its session. Parentheses mean",
      "that the node has not committed the entry, and * that the nodes have different",
      "entries at this index. A missing entry is shown as -, and one of a node that",
      "does not answer as ?. Nodes that agree share a column if room is short."
    },
    footer = {"  mqctl entries", "  mqctl entries -n 30 leader n2"})
public final class EntriesCommand extends BaseCommand {

  /** As many as a node returns at once. */
  private static final int MAX_ENTRIES = 100;

  /** A pipe has no width, but its reader, such as less, usually has this one. */
  private static final int PIPE_WIDTH = 80;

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
    try (AdminClient admin = new AdminClient(cluster.state())) {
      List<EntryTable.Column> columns =
          asked.stream().map(node -> read(admin, node, after)).toList();
      if (columns.stream().allMatch(column -> column.log().isEmpty())) {
        throw ClusterException.unreachable(
            "no entries could be read from "
                + String.join(", ", nodes).replace("all", "any node")
                + ".");
      }
      EntryTable table = new EntryTable(columns, after + 1, last, rights(admin, asked));
      print(table);
      if (!table.puts().allMatch(table.isReadable())) {
        note("Some messages are hidden: MQ_TOKEN needs the right consume on their topics.");
      }
    }
    return ExitCode.OK;
  }

  private void print(EntryTable table) {
    if (!isTable()) {
      printer().rows(table.rows());
      return;
    }
    int columns = style().columns().getAsInt();
    SideBySide layout = new SideBySide(table, columns == Integer.MAX_VALUE ? PIPE_WIDTH : columns);
    List<Table> tables = layout.tables();
    for (int i = 0; i < tables.size(); i++) {
      out().print(i == 0 ? "" : "\n");
      printer().rows(tables.get(i));
    }
    layout.legend().forEach(out()::println);
  }

  /**
   * The admin token may read all messages. With {@code MQ_TOKEN}, mqctl reads as that user, as in
   * {@code peek}.
   */
  private Predicate<LogEntry> rights(AdminClient admin, List<NodeHealth> asked) {
    String token = context().environment().getOrDefault("MQ_TOKEN", "").strip();
    List<NodeHealth> answering = asked.stream().filter(node -> node.state().isPresent()).toList();
    if (token.isEmpty()
        || answering.stream().allMatch(node -> node.state().get().users().isEmpty())) {
      return _ -> true;
    }
    var _ = context().withToken(ClientSettings.DEFAULT); // Rejects a malformed token.
    Map<String, Boolean> byTopic = new HashMap<>();
    Predicate<String> mayPeek = topic -> mayPeek(admin, answering, token, topic);
    return entry ->
        entry.topic().map(topic -> byTopic.computeIfAbsent(topic, mayPeek::test)).orElse(false);
  }

  private static boolean mayPeek(
      AdminClient admin, List<NodeHealth> nodes, String token, String topic) {
    for (NodeHealth node : nodes) {
      try {
        if (node.state().orElseThrow().users().isPresent()) {
          return admin.mayPeek(node.node(), token, topic);
        }
      } catch (IOException e) {
        // The next node has the same users.
      }
    }
    return false;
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
