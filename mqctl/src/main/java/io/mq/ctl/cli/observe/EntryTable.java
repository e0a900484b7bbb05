package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.shared.journal.JournalEvent.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The same part of the Raft logs of several nodes.
 *
 * @param first the index of the first entry shown
 */
record EntryTable(List<Column> columns, long first, long last) {

  /**
   * One node.
   *
   * @param role or the reason why it has no log here, such as {@code down}
   */
  record Column(String node, String role, Optional<Part> log) {}

  /** What a node has said about its log. */
  record Part(long term, long commit, long last, LogExcerpt excerpt) {
    Optional<Cell> at(long index) {
      long offset = index - excerpt.after() - 1;
      return offset >= 0 && offset < excerpt.entries().size()
          ? Optional.of(excerpt.entries().get((int) offset))
          : Optional.empty();
    }
  }

  /** Returns a column for each node, and a row for each index. */
  Table sideBySide() {
    Table table =
        new Table(
            Stream.concat(Stream.of("index"), columns.stream().map(Column::node))
                .toArray(String[]::new));
    indexes()
        .forEach(
            index ->
                add(table, index, column -> column.log.map(log -> cell(log, index)).orElse("?")));
    add(table, "commit", column -> column.log.map(log -> "" + log.commit).orElse("?"));
    if (logs().anyMatch(log -> log.last < first)) {
      add(table, "last", column -> column.log.map(log -> "" + log.last).orElse("?"));
    }
    add(table, "term", column -> column.log.map(log -> "" + log.term).orElse("?"));
    add(table, "role", Column::role);
    return table;
  }

  private void add(Table table, Object label, Function<Column, String> cell) {
    table.add(Stream.concat(Stream.of(label), columns.stream().map(cell)).toArray());
  }

  private String cell(Part log, long index) {
    return log.at(index)
        .map(entry -> "t" + entry.term() + " " + command(entry))
        .map(text -> (differs(index) ? "*" : "") + (index <= log.commit ? text : "(" + text + ")"))
        .orElse(index <= log.excerpt.after() ? "snapshot" : "-");
  }

  /** Explains the signs that the table uses. */
  String legend() {
    List<String> parts = new ArrayList<>();
    if (logs().anyMatch(log -> indexes().anyMatch(i -> i > log.commit && log.at(i).isPresent()))) {
      parts.add("( ) not committed on this node");
    }
    if (indexes().anyMatch(this::differs)) {
      parts.add("* the nodes differ at this index");
    }
    return String.join("    ", parts);
  }

  /** Returns a row for each entry of each node, for programs. */
  Table rows() {
    Table table = new Table("node", "index", "term", "command", "committed", "differs");
    for (Column column : columns) {
      column.log.ifPresent(
          log ->
              indexes()
                  .forEach(
                      index ->
                          log.at(index)
                              .ifPresent(
                                  entry ->
                                      table.add(
                                          column.node,
                                          index,
                                          entry.term(),
                                          command(entry),
                                          index <= log.commit,
                                          differs(index)))));
    }
    return table;
  }

  private LongStream indexes() {
    return LongStream.rangeClosed(first, last);
  }

  private Stream<Part> logs() {
    return columns.stream().flatMap(column -> column.log.stream());
  }

  /** Entries with the same index and term are the same (Raft 5.3). */
  private boolean differs(long index) {
    return logs().flatMap(log -> log.at(index).stream()).map(Cell::term).distinct().count() > 1;
  }

  /** Nodes of all releases describe the rarer commands only in a few words. */
  private static String command(Cell entry) {
    String text = entry.text();
    return switch (entry.kind()) {
      case "term" -> "no-op";
      case "note" ->
          text.startsWith("change to format")
              ? "format"
              : switch (text.split(" ", 2)[0]) {
                case "new" -> "members";
                case "remove" -> "expire";
                case String verb -> verb;
              };
      default -> entry.kind();
    };
  }
}
