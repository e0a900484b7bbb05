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
 * @param shown the indexes of the entries, ascending
 * @param isReadable whether the user may read the message of a put
 */
record EntryTable(List<Column> columns, List<Long> shown, Predicate<LogEntry> isReadable) {

  /**
   * One node.
   *
   * @param role or the reason why it has no log here, such as {@code down}
   */
  record Column(String node, String role, Optional<Part> log) {}

  /**
   * What a node has said about its log, or what its disk holds.
   *
   * @param commit empty for a disk, which does not store it
   * @param last empty if damage hides the end of the log
   */
  record Part(long term, Optional<Long> commit, Optional<Long> last, LogExcerpt excerpt) {
    boolean isFromDisk() {
      return commit.isEmpty();
    }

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
        columns.stream()
            .filter(column -> column.log.map(Part::isFromDisk).orElse(true))
            .map(Column::node)
            .toList();
    for (Column column : columns) {
      for (long index : shown) {
        Optional<LogEntry> found = column.log.flatMap(log -> log.at(index));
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
              column.log.get().commit.map(commit -> index <= commit).orElse(null),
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
    return shown.stream().mapToLong(Long::longValue);
  }

  /** Leaves out the indexes at which all nodes agree that a session opens or closes. */
  EntryTable withoutSessions() {
    List<Long> rest = shown.stream().filter(index -> !isOfSession(index)).toList();
    return new EntryTable(columns, rest, isReadable);
  }

  private boolean isOfSession(long index) {
    return !differs(index)
        && logs()
            .flatMap(log -> log.at(index).stream())
            .anyMatch(entry -> List.of("open", "close").contains(entry.command()));
  }

  /** Keeps only the last indexes. */
  EntryTable last(int count) {
    List<Long> rest = shown.subList(Math.max(0, shown.size() - count), shown.size());
    return new EntryTable(columns, rest, isReadable);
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
