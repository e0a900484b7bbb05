package io.mq.ctl.chaos.report;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.shared.page.PageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The report of a search: its findings, and then its table. Both link to the reports of their runs.
 *
 * @param sections the verdict first
 * @param tables further ones, each with its headings first
 */
public record SearchPage(
    List<String> columns,
    List<List<Cell>> rows,
    String legend,
    List<Section> sections,
    List<List<List<String>>> tables) {

  /**
   * A cell of the table.
   *
   * @param link a relative path, or empty
   */
  public record Cell(String text, String link, boolean isBad) {

    public static Cell plain(String text) {
      return new Cell(text, "", false);
    }
  }

  /**
   * A verdict in one line, and its evidence.
   *
   * @param link the relative path of the report of its trial, or empty
   */
  public record Section(String title, List<String> lines, String link) {}

  private static final int MAX_COLUMNS = 7;

  /** Splits the columns of a wide table into parts, each of which begins with the first. */
  public static List<List<Integer>> parts(int columns) {
    return IntStream.range(1, columns)
        .boxed()
        .gather(Gatherers.windowFixed(MAX_COLUMNS))
        .map(part -> Stream.concat(Stream.of(0), part.stream()).toList())
        .toList();
  }

  /** Writes the page, which works offline. */
  public void write(Path file) throws IOException {
    StringBuilder html = new StringBuilder();
    for (Section section : sections) {
      html.append(element("h2", section.title()));
      if (!section.lines().isEmpty()) {
        html.append(element("pre", String.join("\n", section.lines())));
      }
      if (!section.link().isEmpty()) {
        html.append(
            "<p><a href=\""
                + Report.url(section.link())
                + "\">The trial, with its timeline and output</a></p>");
      }
      html.append('\n');
    }
    for (List<Integer> part : parts(columns.size())) {
      html.append("<table>\n<tr>");
      part.forEach(column -> html.append(element("th", columns.get(column))));
      html.append("</tr>\n");
      for (List<Cell> row : rows) {
        html.append("<tr>");
        part.forEach(column -> html.append(html(row.get(column))));
        html.append("</tr>\n");
      }
      html.append("</table>\n");
    }
    html.append(element("p", legend));

    for (List<List<String>> table : tables) {
      html.append("\n<table>");
      for (int i = 0; i < table.size(); i++) {
        String tag = i == 0 ? "th" : "td";
        html.append("\n<tr>");
        table.get(i).forEach(text -> html.append(element(tag, text)));
        html.append("</tr>");
      }
      html.append("\n</table>");
    }
    RunFolder.write(file, PageFile.of("search.html", Map.of()).replace("<table></table>", html));
  }

  private static String html(Cell cell) {
    String text = Report.html(cell.text());
    return (cell.isBad() ? "<td class=\"bad\">" : "<td>")
        + (cell.link().isEmpty()
            ? text
            : "<a href=\"" + Report.url(cell.link()) + "\">" + text + "</a>")
        + "</td>";
  }

  private static String element(String name, String text) {
    return "<" + name + ">" + Report.html(text) + "</" + name + ">";
  }
}
