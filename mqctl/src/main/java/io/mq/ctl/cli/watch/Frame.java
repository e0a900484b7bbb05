package io.mq.ctl.cli.watch;

import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.explain.EventText;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.Resources;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;

/** Formats a {@link Snapshot} as lines of text. A pure function. */
final class Frame {

  /** The last line of a frame with a selected node. A narrow screen loses the first ones. */
  private static final List<String> KEYS =
      List.of(
          "1-9 select",
          "k kill",
          "r restart",
          "p pause",
          "i isolate",
          "h heal",
          "? help",
          "q quit");

  /** The columns that a narrow screen loses, in this order. A cut number would be a wrong one. */
  private static final List<String> OPTIONAL =
      List.of("APPLIED", "VOTE", "LAST", "PID", "QUEUE", "COMMIT", "LAG", "FAULTS", "TERM");

  private static final AttributedStyle PLAIN = AttributedStyle.DEFAULT;
  private static final AttributedStyle BOLD = PLAIN.bold();
  private static final AttributedStyle GREEN = PLAIN.foreground(AttributedStyle.GREEN);
  private static final AttributedStyle YELLOW = PLAIN.foreground(AttributedStyle.YELLOW);
  private static final AttributedStyle RED = PLAIN.foreground(AttributedStyle.RED);
  private static final AttributedStyle DIM = PLAIN.faint();

  private static final String UNKNOWN = "-";
  private static final int SPARKS = 30;

  /** The width of the line of rates without its sparklines. */
  private static final int RATES_WIDTH = 31;

  private static final int MIN_EVENTS = 3;
  private static final int MAX_FAULTS = 3;

  private final Snapshot snapshot;
  private final Vocabulary words;
  private final int width;
  private final long commit;

  private Frame(Snapshot snapshot, int width) {
    this.width = width;
    this.snapshot = snapshot;
    this.words = snapshot.words();
    this.commit = snapshot.health().states().mapToLong(AdminState::commitIndex).max().orElse(0);
  }

  /**
   * Returns the lines of a frame that fits into a screen. Omits the links first, then the oldest
   * events.
   */
  static List<AttributedString> of(Snapshot snapshot, int width, int height) {
    List<AttributedString> lines = new Frame(snapshot, width).lines(height);
    return lines.stream().limit(height).map(line -> cut(line, width)).toList();
  }

  /** Returns the page that explains the keys, columns and marks. */
  static List<AttributedString> help(int width, int height) {
    return Resources.text(Frame.class, "help.txt")
        .lines()
        .limit(height)
        .map(line -> cut(new AttributedString(line), width))
        .toList();
  }

  private static AttributedString cut(AttributedString line, int width) {
    return line.columnLength() <= width
        ? line
        : new AttributedStringBuilder()
            .append(line.columnSubSequence(0, Math.max(0, width - 1)))
            .append("…")
            .toAttributedString();
  }

  /** Replaces control characters, which would move the cursor. */
  private static String printable(String text) {
    return text.replaceAll("\\p{Cc}", " ");
  }

  private List<AttributedString> lines(int height) {
    List<AttributedString> top = new ArrayList<>();
    top.add(headline());
    top.add(AttributedString.EMPTY);
    top.addAll(nodes());
    top.addAll(faults());
    if (words.hasQueues()) {
      top.add(AttributedString.EMPTY);
      top.add(traffic());
    }
    List<AttributedString> bottom = keys();
    List<AttributedString> links = links();
    // Two lines are needed for an empty line and the heading of the events.
    int room = height - top.size() - bottom.size() - 2;
    if (room - links.size() - 1 >= MIN_EVENTS) {
      top.add(AttributedString.EMPTY);
      top.addAll(links);
      room -= links.size() + 1;
    }
    if (room > 0) {
      top.add(AttributedString.EMPTY);
      top.add(new AttributedString("EVENTS", BOLD));
      List<AttributedString> events = events(room);
      top.addAll(events);
      if (!bottom.isEmpty()) {
        for (int i = events.size(); i < room; i++) {
          top.add(AttributedString.EMPTY);
        }
      }
    }
    // However low the screen is, it says how to quit.
    List<AttributedString> lines =
        new ArrayList<>(top.subList(0, Math.clamp(height - bottom.size(), 0, top.size())));
    lines.addAll(bottom);
    return lines;
  }

  private List<AttributedString> faults() {
    List<String> lines = new ArrayList<>(words.renamer().in(snapshot.faults()));
    if (lines.size() > MAX_FAULTS) {
      int more = lines.size() - MAX_FAULTS + 1;
      lines.subList(MAX_FAULTS - 1, lines.size()).clear();
      lines.add(more + " more; see mqctl fault list");
    }
    return lines.stream().map(line -> new AttributedString("! " + printable(line), RED)).toList();
  }

  private AttributedString headline() {
    List<NodeHealth> nodes = snapshot.health().nodes();
    long up = nodes.stream().filter(node -> node.condition() == Condition.UP).count();
    Optional<NodeHealth> leader = snapshot.health().leader();
    AttributedStringBuilder line = new AttributedStringBuilder();
    line.append(snapshot.cluster(), BOLD).append("   ");
    if (words.hasRoles()) {
      String leads = leader.map(Vocabulary::leads).orElse("there is no leader");
      line.append(words.renamer().in(leads), leader.isPresent() ? GREEN : RED).append("   ");
    }
    line.append(up + " of " + nodes.size() + " nodes up   " + snapshot.clock());
    return line.toAttributedString();
  }

  private List<AttributedString> nodes() {
    List<List<Cell>> rows = new ArrayList<>();
    List<Cell> heading = new ArrayList<>();
    if (snapshot.selected().isPresent()) {
      heading.add(Cell.left(""));
    }
    for (String name : List.of("NODE", "STATE", "ROLE")) {
      heading.add(Cell.left(name).in(BOLD));
    }
    heading.add(Cell.right("TERM").in(BOLD));
    heading.add(Cell.left("VOTE").in(BOLD));
    for (String name : List.of("LAST", "COMMIT", "APPLIED", "LAG", "QUEUE", "FAULTS", "PID")) {
      heading.add(Cell.right(name).in(BOLD));
    }
    rows.add(heading);
    snapshot.health().nodes().forEach(node -> rows.add(row(node)));
    for (String name : OPTIONAL) {
      int column = heading.stream().map(Cell::text).toList().indexOf(name);
      boolean isUnknown =
          rows.stream().skip(1).allMatch(row -> row.get(column).text().equals(UNKNOWN));
      if (isUnknown && !words.hasQueues()) {
        rows.forEach(row -> row.remove(column));
      }
    }
    if (!words.hasRoles()) {
      remove("ROLE", rows);
    }
    for (String name : OPTIONAL) {
      if (align(rows).getFirst().columnLength() > width) {
        remove(name, rows);
      }
    }
    return align(rows);
  }

  private static void remove(String heading, List<List<Cell>> rows) {
    int column = rows.getFirst().stream().map(Cell::text).toList().indexOf(heading);
    if (column >= 0) {
      rows.forEach(row -> row.remove(column));
    }
  }

  private Cell name(NodeId node) {
    return Cell.left(words.name(node.toString())).in(BOLD);
  }

  private List<Cell> row(NodeHealth node) {
    List<Cell> row = new ArrayList<>();
    snapshot
        .selected()
        .ifPresent(selected -> row.add(Cell.left(selected.equals(node.id()) ? ">" : " ")));
    row.add(name(node.id()));
    row.add(Cell.left(node.condition().word()).in(style(node.condition())));
    row.add(Cell.left(node.role()).in(style(node.role())));
    row.add(
        figure(
            node.replication()
                .map(NodeStatus.State::term)
                .filter(term -> term > 0 || words.hasQueues())));
    row.add(
        Cell.left(
            node.state().flatMap(state -> Optional.ofNullable(state.vote())).orElse(UNKNOWN)));
    row.add(figure(node, AdminState::lastIndex));
    row.add(figure(node, AdminState::commitIndex));
    row.add(figure(node.appliedIndex()));
    row.add(figure(node, state -> commit - state.appliedIndex()));
    row.add(figure(node, AdminState::messages));
    Cell faults = figure(node.faults());
    boolean faulty = !faults.text().equals("0") && !faults.text().equals(UNKNOWN);
    row.add(faulty ? faults.in(RED) : faults);
    row.add(
        Cell.right(
            node.condition() == Condition.DOWN
                ? UNKNOWN
                : node.node()
                    .process()
                    .map(ProcessIdentity::pid)
                    .map(String::valueOf)
                    .orElse(UNKNOWN)));
    return row;
  }

  private static Cell figure(NodeHealth node, ToLongFunction<AdminState> figure) {
    return figure(node.state().map(figure::applyAsLong));
  }

  private static Cell figure(Optional<Long> value) {
    return Cell.right(value.map(String::valueOf).orElse(UNKNOWN));
  }

  private static AttributedStyle style(Condition condition) {
    return switch (condition) {
      case UP -> PLAIN;
      case PAUSED -> YELLOW;
      case SILENT, DOWN, UNREACHABLE -> RED;
    };
  }

  private static AttributedStyle style(String role) {
    return switch (role) {
      case "leader" -> GREEN;
      case "candidate", "pre-candidate" -> YELLOW;
      default -> PLAIN;
    };
  }

  private AttributedString traffic() {
    AttributedStringBuilder line = new AttributedStringBuilder();
    rate(line, "puts/s", snapshot.traffic().puts());
    line.append("   ");
    rate(line, "gets/s", snapshot.traffic().gets());
    return line.toAttributedString();
  }

  private void rate(AttributedStringBuilder line, String name, List<Double> rates) {
    int sparks = Math.clamp((width - RATES_WIDTH) / 2, 0, SPARKS);
    String bars = Traffic.sparkline(rates, sparks);
    line.append(name, BOLD)
        .append(String.format(Locale.ROOT, " %6.0f ", Traffic.last(rates)))
        .append(bars + " ".repeat(sparks - bars.length()), GREEN);
  }

  /** Shows o for a link that works, x for one that does not, and a dot if it is unknown. */
  private List<AttributedString> links() {
    List<NodeId> ids = snapshot.health().ids();
    List<List<Cell>> rows = new ArrayList<>();
    List<Cell> heading = new ArrayList<>(List.of(Cell.left("FROM \\ TO").in(BOLD)));
    ids.forEach(id -> heading.add(name(id)));
    rows.add(heading);
    for (NodeId from : ids) {
      List<Cell> row = new ArrayList<>(List.of(name(from)));
      ids.forEach(to -> row.add(link(from, to)));
      rows.add(row);
    }
    List<AttributedString> lines = new ArrayList<>(align(rows));
    // Of another program, mqctl knows only the faults that it has injected.
    String open = words.hasQueues() ? "o works" : "o not cut";
    AttributedString legend = new AttributedString(open + "  x cut  . unknown", DIM);
    AttributedString beside =
        AttributedString.join(new AttributedString("    "), lines.getFirst(), legend);
    if (beside.columnLength() <= width) {
      lines.set(0, beside);
    } else {
      lines.add(legend);
    }
    return lines;
  }

  private Cell link(NodeId from, NodeId to) {
    if (from.equals(to) || !answers(from) || !answers(to)) {
      return Cell.left(from.equals(to) ? " " : ".").in(DIM);
    }
    return snapshot.connections().passes(from, to)
        ? Cell.left("o").in(GREEN)
        : Cell.left("x").in(RED);
  }

  private boolean answers(NodeId id) {
    return snapshot.health().node(id).filter(NodeHealth::answers).isPresent();
  }

  private List<AttributedString> events(int room) {
    List<TimedEvent> events = snapshot.events();
    int end = Math.max(Math.min(room, events.size()), events.size() - snapshot.scrolledBack());
    return events.subList(Math.max(0, end - room), end).stream().map(this::event).toList();
  }

  private AttributedString event(TimedEvent event) {
    AttributedStyle style =
        switch (event.event().type()) {
          case ACTION -> BOLD;
          case FAULT, PROCESS, STORAGE -> YELLOW;
          default -> DIM;
        };
    EventText text = new EventText(words);
    return new AttributedStringBuilder()
        .append(text.margin(event), style)
        .append(printable(text.text(event)))
        .toAttributedString();
  }

  private List<AttributedString> keys() {
    if (snapshot.selected().isEmpty()) {
      return List.of();
    }
    List<String> keys = KEYS;
    while (keys.size() > 1 && String.join("  ", keys).length() > width) {
      keys = keys.subList(1, keys.size());
    }
    return List.of(
        new AttributedString(printable(words.renamer().in(snapshot.message())), BOLD),
        new AttributedString(String.join("  ", keys), DIM));
  }

  private record Cell(String text, AttributedStyle style, boolean right) {

    static Cell left(String text) {
      return new Cell(text, PLAIN, false);
    }

    static Cell right(String text) {
      return new Cell(text, PLAIN, true);
    }

    Cell in(AttributedStyle other) {
      return new Cell(text, other, right);
    }
  }

  /** Formats a table with aligned columns. */
  private static List<AttributedString> align(List<List<Cell>> rows) {
    int[] widths = new int[rows.stream().mapToInt(List::size).max().orElse(0)];
    for (List<Cell> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(widths[i], row.get(i).text().length());
      }
    }
    return rows.stream().map(row -> line(row, widths)).toList();
  }

  private static AttributedString line(List<Cell> row, int[] widths) {
    AttributedStringBuilder line = new AttributedStringBuilder();
    for (int i = 0; i < row.size(); i++) {
      Cell cell = row.get(i);
      String padding = " ".repeat(widths[i] - cell.text().length());
      line.append(i == 0 ? "" : "  ");
      line.append(cell.right() ? padding : "");
      line.append(cell.text(), cell.style());
      line.append(cell.right() ? "" : padding);
    }
    return line.toAttributedString();
  }
}
