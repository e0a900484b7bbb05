package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.ctl.cluster.admin.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The same part of the Raft logs of several nodes.
 *
 * @param first the index of the first entry shown
 * @param isReadable whether the user may read the message of a put
 */
record EntryTable(List<Column> columns, long first, long last, Predicate<LogEntry> isReadable) {

  /**
   * One node.
   *
   * @param role or the reason why it has no log here, such as {@code down}
   */
  record Column(String node, String role, Optional<Part> log) {}

  /** What a node has said about its log. */
  record Part(long term, long commit, long last, LogExcerpt excerpt) {
    Optional<LogEntry> at(long index) {
      long offset = index - excerpt.after() - 1;
      return offset >= 0 && offset < excerpt.entries().size()
          ? Optional.of(excerpt.entries().get((int) offset))
          : Optional.empty();
    }
  }

  /** Returns a row for each entry of each node, for programs. */
  Table rows() {
    Table table =
        new Table(
                "node",
                "index",
                "term",
                "command",
                "committed",
                "differs",
                "topic",
                "message",
                "truncated",
                "count",
                "unanswered")
            .fieldsFrom("topic");
    List<String> unanswered =
        columns.stream().filter(column -> column.log.isEmpty()).map(Column::node).toList();
    for (Column column : columns) {
      for (long index = first; index <= last && column.log.isPresent(); index++) {
        Optional<LogEntry> found = column.log.get().at(index);
        if (found.isPresent()) {
          LogEntry entry = found.get();
          Optional<LogEntry> readable = found.filter(isReadable);
          Optional<LogEntry.Message> message = readable.flatMap(LogEntry::message);
          Optional<LogEntry.Message> text = message.filter(it -> !it.binary());
          table.add(
              column.node,
              index,
              entry.term(),
              entry.command(),
              index <= column.log.get().commit,
              differs(index),
              readable.flatMap(LogEntry::topic).orElse(null),
              text.map(LogEntry.Message::text).orElse(null),
              text.map(LogEntry.Message::truncated).orElse(false),
              message.map(LogEntry.Message::count).filter(count -> count > 0).orElse(null),
              unanswered);
        }
      }
    }
    return table;
  }

  LongStream indexes() {
    return LongStream.rangeClosed(first, last);
  }

  Stream<Part> logs() {
    return columns.stream().flatMap(column -> column.log.stream());
  }

  /** Returns the puts that have a message, once for each node. */
  Stream<LogEntry> puts() {
    return logs()
        .flatMap(log -> indexes().mapToObj(log::at).flatMap(Optional::stream))
        .filter(entry -> entry.message().isPresent());
  }

  /** Entries with the same index and term are the same (Raft 5.3). */
  boolean differs(long index) {
    return logs().flatMap(log -> log.at(index).stream()).map(LogEntry::term).distinct().count() > 1;
  }
}
