package io.mq.ctl.cli.output;

import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.Yaml;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints results on stdout in one of the formats of {@code --output}. */
public abstract class Printer {

  final PrintWriter out;
  final Style style;

  private Printer(PrintWriter out, Style style) {
    this.out = out;
    this.style = style;
  }

  /** The formats of {@code --output}. */
  public enum Format {
    TABLE,
    JSON,
    YAML,
    TSV;

    public Printer printer(PrintWriter out, Style style) {
      return switch (this) {
        case TABLE -> new TablePrinter(out, style);
        case JSON -> new DocumentPrinter(out, style, false);
        case YAML -> new DocumentPrinter(out, style, true);
        case TSV -> new TsvPrinter(out, style);
      };
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Prints a list of objects. */
  public abstract void rows(Table table);

  /** Prints one object. */
  public abstract void record(Map<String, Object> record);

  /** Prints one of several objects with the same fields that are not all known yet. */
  public abstract void item(Map<String, Object> item);

  /** Prints texts such as messages, unescaped if the format allows it. */
  public abstract void texts(String field, List<String> texts);

  /** Aligned columns for people. */
  private static final class TablePrinter extends Printer {

    private static final String GAP = Columns.GAP;

    TablePrinter(PrintWriter out, Style style) {
      super(out, style);
    }

    @Override
    public void rows(Table all) {
      Table table = all.withoutFields();
      List<List<String>> lines = new ArrayList<>();
      lines.add(table.columns().stream().map(TablePrinter::heading).toList());
      table.rows().forEach(row -> lines.add(row.stream().map(TablePrinter::text).toList()));
      int[] widths = Columns.fit(lines, table.optional(), style.columns().getAsInt());
      print(lines.getFirst(), null, widths);
      for (int row = 1; row < lines.size(); row++) {
        print(lines.get(row), table.rows().get(row - 1), widths);
      }
    }

    /** Prints a row, on several lines if a cell is too wide. A heading has no values. */
    private void print(List<String> cells, List<Object> values, int[] widths) {
      List<List<String>> parts = new ArrayList<>();
      int height = 1;
      for (int i = 0; i < widths.length; i++) {
        parts.add(widths[i] < 0 ? List.of() : Columns.wrap(cells.get(i), widths[i]));
        height = Math.max(height, parts.get(i).size());
      }
      for (int part = 0; part < height; part++) {
        Line line = new Line();
        int start = 0;
        for (int i = 0; i < widths.length; i++) {
          if (part < parts.get(i).size()) {
            String cell = parts.get(i).get(part);
            int width = TextWidth.of(cell);
            boolean number = values != null && values.get(i) instanceof Number;
            int column = number ? start + Math.max(0, widths[i] - width) : start;
            line.add(
                values == null ? style.heading(cell) : style.state(cell),
                width,
                width > widths[i] ? leftEnough(column, width) : column);
          }
          start += widths[i] < 0 ? 0 : widths[i] + GAP.length();
        }
        line.end();
      }
    }

    /** Returns where an overlong word begins so that it ends within the terminal, if it can. */
    private int leftEnough(int column, int width) {
      return Math.clamp((long) style.columns().getAsInt() - width, 0, column);
    }

    /** A line of a table, which continues on the next one if a cell's place is taken. */
    private final class Line {
      private final StringBuilder text = new StringBuilder();
      private int used;

      void add(String cell, int width, int column) {
        if (cell.isEmpty()) {
          return;
        }
        if (used > 0 && used + GAP.length() > column) {
          end();
        }
        text.append(" ".repeat(column - used)).append(cell);
        used = column + width;
      }

      void end() {
        out.println(text.toString().stripTrailing());
        text.setLength(0);
        used = 0;
      }
    }

    @Override
    public void record(Map<String, Object> record) {
      int start = record.keySet().stream().mapToInt(String::length).max().orElse(0) + GAP.length();
      record.forEach((name, value) -> {
        Line line = new Line();
        line.add(heading(name), name.length(), 0);
        for (String part : Columns.wrap(text(value), style.columns().getAsInt() - start)) {
          int width = TextWidth.of(part);
          line.add(part, width, leftEnough(start, width));
        }
        line.end();
      });
    }

    @Override
    public void item(Map<String, Object> item) {
      out.println(
          String.join(GAP, item.values().stream().map(TablePrinter::text).toList())
              .stripTrailing());
    }

    @Override
    public void texts(String field, List<String> texts) {
      texts.forEach(text -> out.println(style.data(text)));
    }

    private static String heading(String column) {
      // The ids of nodes are written as commands take them.
      return NodeId.parse(column.split("[,-]", 2)[0]).isPresent()
          ? column
          : column.toUpperCase(Locale.ROOT).replace('_', ' ');
    }

    private static String text(Object value) {
      return Style.inOneLine(cell(value));
    }

    private static String element(Object value) {
      return value instanceof Map<?, ?> ? Json.write(value) : String.valueOf(value);
    }

    private static String cell(Object value) {
      // Not a switch over types, because its bootstrap would slow down quick commands.
      if (value == null) {
        return "-";
      }
      if (value instanceof Boolean truth) {
        return truth ? "yes" : "no";
      }
      if (value instanceof Double number) {
        return String.format(Locale.ROOT, "%.3f", number);
      }
      if (value instanceof List<?> list) {
        return String.join(" ", list.stream().map(TablePrinter::element).toList());
      }
      if (value instanceof Map<?, ?> map) {
        return cell(map.keySet().stream().map(key -> key + "=" + element(map.get(key))).toList());
      }
      return value.toString();
    }
  }

  /** JSON on one line, or YAML. */
  private static final class DocumentPrinter extends Printer {

    private final boolean yaml;

    DocumentPrinter(PrintWriter out, Style style, boolean yaml) {
      super(out, style);
      this.yaml = yaml;
    }

    @Override
    public void rows(Table table) {
      print(table.objects());
    }

    @Override
    public void record(Map<String, Object> record) {
      print(record);
    }

    @Override
    public void item(Map<String, Object> item) {
      if (yaml) {
        out.println("---");
      }
      print(item);
    }

    @Override
    public void texts(String field, List<String> texts) {
      print(Map.of(field, texts));
    }

    private void print(Object value) {
      out.print(style.data(yaml ? Yaml.write(value) : Json.write(value) + "\n"));
    }
  }

  /**
   * Tab-separated values with a header. Tabs, line breaks and backslashes in values are escaped as
   * {@code \t}, {@code \n}, {@code \r} and {@code \\}. Unknown values are empty, lists are
   * separated by commas.
   */
  private static final class TsvPrinter extends Printer {

    private boolean headerPrinted;

    TsvPrinter(PrintWriter out, Style style) {
      super(out, style);
    }

    @Override
    public void rows(Table all) {
      Table table = all.withoutFields();
      line(table.columns());
      table.rows().forEach(this::line);
    }

    @Override
    public void record(Map<String, Object> record) {
      line(record.keySet());
      line(record.values());
    }

    @Override
    public void item(Map<String, Object> item) {
      if (!headerPrinted) {
        line(item.keySet());
        headerPrinted = true;
      }
      line(item.values());
    }

    @Override
    public void texts(String field, List<String> texts) {
      line(List.of(field));
      texts.forEach(text -> line(List.of(text)));
    }

    private void line(Collection<?> values) {
      String line = values.stream().map(TsvPrinter::cell).collect(Collectors.joining("\t"));
      out.println(style.data(line));
    }

    private static String cell(Object value) {
      return switch (value) {
        case null -> "";
        case Map<?, ?> map -> escape(Json.write(map));
        case List<?> list -> list.stream().map(TsvPrinter::cell).collect(Collectors.joining(","));
        default -> escape(value.toString());
      };
    }

    private static String escape(String text) {
      return text.replace("\\", "\\\\")
          .replace("\t", "\\t")
          .replace("\n", "\\n")
          .replace("\r", "\\r");
    }
  }
}
