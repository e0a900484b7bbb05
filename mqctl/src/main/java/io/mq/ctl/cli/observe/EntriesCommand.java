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
import java.util.stream.LongStream;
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
      "with a no-op. Parentheses mean that the node has not committed the entry, and *",
      "that the nodes have different entries at this index. A missing entry is shown",
      "as -, and an unknown one as ?. The log of a node that is down or paused is read",
      "from its disk, and shown in brackets. Nodes that agree may share a column."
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

  @Option(names = "--sessions", description = "Also show where clients open and close sessions")
  boolean sessions;

  @Override
  protected ExitCode run() {
    requireRange("-n", count, 1, MAX_ENTRIES);
    Cluster cluster = cluster();
    if (!Vocabulary.of(cluster.state()).hasQueues()) {
      throw ClusterException.usage(
          "the nodes of this cluster do not report their Raft entries; try mqctl logs all.");
    }
    List<NodeId> selected = select(cluster, nodes);
    List<NodeHealth> all = cluster.health().nodes();
    List<NodeHealth> asked = all.stream().filter(node -> selected.contains(node.id())).toList();
    Map<NodeId, EntryTable.Part> disks = DiskLogs.read(cluster, asked, this::warn);
    long last =
        LongStream.concat(
                asked.stream()
                    .flatMap(node -> node.state().stream())
                    .mapToLong(AdminState::lastIndex),
                disks.values().stream()
                    .mapToLong(log -> log.excerpt().after() + log.excerpt().entries().size()))
            .max()
            .orElse(0);
    long after = Math.max(0, last - MAX_ENTRIES);
    try (AdminClient admin = new AdminClient(cluster.state())) {
      List<EntryTable.Column> columns =
          asked.stream().map(node -> read(admin, node, after, disks)).toList();
      if (columns.stream().allMatch(column -> column.log().isEmpty())) {
        throw ClusterException.unreachable(
            "no entries could be read from "
                + String.join(", ", nodes).replace("all", "any node")
                + ".");
      }
      List<Long> indexes = LongStream.rangeClosed(after + 1, last).boxed().toList();
      EntryTable whole = new EntryTable(columns, indexes, rights(cluster, admin, all));
      EntryTable table = (sessions || !isTable() ? whole : whole.withoutSessions()).last(count);
      print(table);
      List<Long> shown = table.shown();
      if (!shown.isEmpty() && last - shown.getFirst() >= shown.size()) {
        note("The indexes that are left out hold sessions; --sessions shows them.");
      }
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
  private Predicate<LogEntry> rights(Cluster cluster, AdminClient admin, List<NodeHealth> all) {
    String token = context().environment().getOrDefault("MQ_TOKEN", "").strip();
    List<NodeHealth> answering = all.stream().filter(node -> node.state().isPresent()).toList();
    boolean hasUsers =
        cluster.state().setup().users().isPresent()
            || answering.stream().anyMatch(node -> node.state().get().users().isPresent());
    if (token.isEmpty() || !hasUsers) {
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
  private EntryTable.Column read(
      AdminClient admin, NodeHealth node, long after, Map<NodeId, EntryTable.Part> disks) {
    String name = node.id().toString();
    if (node.state().isEmpty()) {
      return new EntryTable.Column(
          name, node.condition().word(), Optional.ofNullable(disks.get(node.id())));
    }
    AdminState state = node.state().get();
    try {
      return new EntryTable.Column(
          name,
          node.role(),
          Optional.of(
              new EntryTable.Part(
                  state.term(),
                  Optional.of(state.commitIndex()),
                  Optional.of(state.lastIndex()),
                  admin.log(node.node(), after, MAX_ENTRIES))));
    } catch (IOException e) {
      warn("cannot read the entries of " + name + ": " + e.getMessage() + ".");
      return new EntryTable.Column(name, node.role(), Optional.empty());
    }
  }
}
