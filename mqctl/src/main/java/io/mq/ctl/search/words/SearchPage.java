package io.mq.ctl.search.words;

import io.mq.ctl.support.Escape;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.page.PageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The report of a search: its verdict with its story, its tables, and its other findings. */
public record SearchPage(SearchResult summary) {
  /** The class of a cell in the page's style. */
  public enum Look {
    PLAIN,
    PASSED,
    /** No fault has acted there, so nothing is known. */
    UNTRIED,
    UNDECIDED,
    VIOLATION
  }

  /** A cell of the table, with the folder of its trial if it has one. */
  public record Cell(String text, String folder, Look look) {
    public static Cell plain(String text) {
      return new Cell(text, "", Look.PLAIN);
    }
  }

  /** Writes the page, which works offline. */
  void write(Path file) throws IOException {
    List<List<Cell>> rows = summary.table.rows();
    StringBuilder html = new StringBuilder(section(summary.verdict()));
    html.append("<div class=\"sides\"><div><table>\n<tr>");
    rows.getFirst().forEach(cell -> html.append(element("th", cell.text())));
    for (List<Cell> row : rows.subList(1, rows.size())) {
      html.append("</tr>\n<tr>");
      row.forEach(
          cell ->
              html.append(
                  "<td class=\""
                      + cell.look()
                      + "\">"
                      + link(cell.text(), cell.folder())
                      + "</td>"));
    }
    html.append("</tr>\n</table>\n");
    Stream.concat(summary.table.legend(true).stream(), summary.scope(true).stream())
        .forEach(line -> html.append(element("p", line)));
    html.append("</div><div>\n");
    summary.all().stream().skip(1).map(this::section).forEach(html::append);
    html.append("</div></div>").append(element("pre", String.join("\n", summary.seen.lines(true))));
    LocalFiles.writeResult(
        file,
        PageFile.of("search.html", Map.of())
            .replace(
                "{question}",
                summary.storms.isEmpty() ? "Does it come back?" : "Do the replicas agree?")
            .replace("<table></table>", html));
  }

  private String section(Finding finding) {
    Finding.Evidence evidence = finding.evidence();
    StringBuilder html = new StringBuilder(heading(finding));
    if (!evidence.brief().isEmpty()) {
      html.append(
          element(
              "pre",
              String.join("\n", evidence.brief()) + "\n" + String.join("\n", evidence.repeat())));
    }
    if (!evidence.folder().isEmpty()) {
      html.append(
          "<p>"
              + link("The trial, with its timeline and the logs of all nodes", evidence.folder())
              + "</p>\n");
    }
    if (!finding.details().isEmpty()) {
      html.append(
          "<details><summary>All evidence</summary>"
              + element("pre", String.join("\n", finding.details()))
              + "</details>\n");
    }
    return html.toString();
  }

  private String heading(Finding section) {
    return "<h2><b class=\"%s\">%1$s</b> %s</h2>\n"
        .formatted(
            section.label(summary.verdict().status()).replace(":", ""),
            Escape.html(section.reason()));
  }

  private static String link(String text, String folder) {
    return folder.isEmpty()
        ? Escape.html(text)
        : "<a href=\"" + Escape.url(folder + "/report.html") + "\">" + Escape.html(text) + "</a>";
  }

  private static String element(String name, String text) {
    return "<" + name + ">" + Escape.html(text) + "</" + name + ">";
  }
}
