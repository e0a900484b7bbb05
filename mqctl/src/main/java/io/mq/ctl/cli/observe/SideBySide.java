package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.observe.EntryTable.Column;
import io.mq.ctl.cli.observe.EntryTable.Part;
import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cli.output.TextWidth;
import io.mq.ctl.cluster.admin.LogEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lays out the logs of nodes for people, with a row for each index. If they are too wide, it cuts
 * long messages, then merges the columns of nodes that agree, and at last makes several tables.
 */
final class SideBySide {

  /** More columns than these are hard to compare, however wide the terminal is. */
  private static final int MAX_UNMERGED = 7;

  /** Columns are merged rather than messages cut to fewer characters. */
  private static final int AMPLE_ROOM = 24;

  /** Several tables are made rather than messages cut to fewer characters. */
  private static final int LEAST_ROOM = 8;

  private static final int GAP = 2;

  /** Nodes that share a column. */
  private record Group(List<String> nodes, Column column) {}

  private final EntryTable logs;
  private final int width;
  private final boolean namesTopics;
  private final boolean showsLast;
  private final List<Object> labels = new ArrayList<>();

  SideBySide(EntryTable logs, int width) {
    this.logs = logs;
    this.width = width;
    this.namesTopics =
        logs.puts()
                .filter(logs.isReadable())
                .flatMap(put -> put.topic().stream())
                .distinct()
                .count()
            > 1;
    long first = logs.indexes().min().orElse(0);
    this.showsLast = logs.logs().flatMap(log -> log.last().stream()).anyMatch(last -> last < first);
    logs.indexes().forEach(labels::add);
    labels.addAll(showsLast ? List.of("commit", "last") : List.of("commit"));
    labels.addAll(List.of("term", "role"));
  }

  /** Returns one table, or several if the nodes differ too much for the width. */
  List<Table> tables() {
    List<Group> apart =
        logs.columns().stream().map(column -> new Group(List.of(column.node()), column)).toList();
    List<Group> merged = merged();
    return (apart.size() > MAX_UNMERGED ? Optional.<Table>empty() : fitted(apart, AMPLE_ROOM))
        .or(() -> fitted(merged, LEAST_ROOM))
        .map(List::of)
        .orElseGet(() -> split(merged));
  }

  /** Merges only what looks the same uncut, so that a cut never hides a difference. */
  private List<Group> merged() {
    Map<List<String>, Group> groups = new LinkedHashMap<>();
    for (Column column : logs.columns()) {
      groups
          .computeIfAbsent(
              cells(column, Integer.MAX_VALUE), _ -> new Group(new ArrayList<>(), column))
          .nodes()
          .add(column.node());
    }
    return List.copyOf(groups.values());
  }

  /** Returns the table with the longest messages that fit. */
  private Optional<Table> fitted(List<Group> groups, int leastRoom) {
    for (int room = LogEntry.MAX_TEXT + 1; room >= leastRoom; room--) {
      if (width(groups, room) <= width) {
        return Optional.of(table(groups, room));
      }
    }
    return Optional.empty();
  }

  private List<Table> split(List<Group> groups) {
    List<Table> tables = new ArrayList<>();
    int start = 0;
    while (start < groups.size()) {
      int end = start + 1;
      while (end < groups.size() && width(groups.subList(start, end + 1), LEAST_ROOM) <= width) {
        end++;
      }
      List<Group> part = groups.subList(start, end);
      tables.add(fitted(part, LEAST_ROOM).orElseGet(() -> table(part, LEAST_ROOM)));
      start = end;
    }
    return tables;
  }

  private int width(List<Group> groups, int room) {
    int total = widest(labels.stream().map(String::valueOf));
    for (Group group : groups) {
      total +=
          GAP
              + widest(
                  Stream.concat(Stream.of(heading(group)), cells(group.column, room).stream()));
    }
    return total;
  }

  private static int widest(Stream<String> cells) {
    return cells.mapToInt(TextWidth::of).max().orElse(0);
  }

  private Table table(List<Group> groups, int room) {
    Table table = new Table("index");
    labels.forEach(table::add);
    for (Group group : groups) {
      table = table.with(heading(group), cells(group.column, room));
    }
    return table;
  }

  /** Returns the names of the nodes, with a range for three or more in a row: n1,n2,n4-n9. */
  private static String heading(Group group) {
    List<String> nodes = group.nodes;
    List<String> parts = new ArrayList<>();
    int start = 0;
    while (start < nodes.size()) {
      int end = start;
      while (end + 1 < nodes.size() && number(nodes.get(end + 1)) == number(nodes.get(end)) + 1) {
        end++;
      }
      parts.add(
          nodes.get(start) + (end == start ? "" : (end == start + 1 ? "," : "-") + nodes.get(end)));
      start = end + 1;
    }
    return String.join(",", parts);
  }

  private static int number(String node) {
    return Integer.parseInt(node.substring(1));
  }

  /** Returns a cell for each label. A message or a topic takes at most {@code room} columns. */
  private List<String> cells(Column column, int room) {
    Optional<Part> log = column.log();
    List<Optional<?>> cells = new ArrayList<>();
    logs.indexes().forEach(index -> cells.add(log.map(part -> cell(part, index, room))));
    cells.add(log.flatMap(Part::commit));
    if (showsLast) {
      cells.add(log.flatMap(Part::last));
    }
    cells.add(log.map(Part::term));
    cells.add(Optional.of(column.role()));
    return cells.stream().map(cell -> cell.map(Object::toString).orElse("?")).toList();
  }

  private String cell(Part log, long index, int room) {
    return log.at(index)
        .map(entry -> "t" + entry.term() + " " + entry.command() + content(entry, room))
        .map(text ->
            log.commit()
                .map(commit -> index <= commit ? text : "(" + text + ")")
                .orElse("[" + text + "]"))
        .map(text -> logs.differs(index) ? "*" + text : text)
        .orElse(index <= log.excerpt().after() ? "snapshot" : log.last().isPresent() ? "-" : "?");
  }

  private String content(LogEntry entry, int room) {
    if (entry.message().isEmpty() || !logs.isReadable().test(entry)) {
      return "";
    }
    LogEntry.Message message = entry.message().get();
    String text = message.text().isEmpty() ? "\"\"" : message.text();
    return " "
        + (message.binary() ? "<binary>" : cut(text + (message.truncated() ? "…" : ""), room))
        + (message.count() > 1 ? " +" + (message.count() - 1) : "")
        + (namesTopics ? entry.topic().map(topic -> " to " + cut(topic, room)).orElse("") : "");
  }

  private static String cut(String text, int room) {
    return TextWidth.cut(Style.inOneLine(text), room);
  }

  /** Explains the signs that the tables use, in lines that fit. */
  List<String> legend() {
    List<String> parts = new ArrayList<>();
    if (logs.logs()
        .anyMatch(log ->
            logs.indexes().anyMatch(i -> i > log.commit().orElse(i) && log.at(i).isPresent()))) {
      parts.add("( ) not committed on this node");
    }
    if (logs.logs().anyMatch(Part::isFromDisk)) {
      parts.add("[ ] read from the disk, which does not say what is committed");
    }
    if (logs.indexes().anyMatch(logs::differs)) {
      parts.add("* the nodes differ at this index");
    }
    if (logs.puts()
        .filter(logs.isReadable())
        .anyMatch(put -> put.message().orElseThrow().count() > 1)) {
      parts.add("+2 means two more messages in that put");
    }
    List<String> lines = new ArrayList<>();
    for (String part : parts) {
      boolean fits = !lines.isEmpty() && (lines.getLast() + "    " + part).length() <= width;
      lines.add(fits ? lines.removeLast() + "    " + part : part);
    }
    return lines;
  }
}
