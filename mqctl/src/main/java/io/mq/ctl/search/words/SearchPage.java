package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.Escape;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.page.PageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The report of a search: its verdict with its story, its tables, and its other findings. */
record SearchPage(SearchResult summary) {

  /** Writes the page, which works offline. */
  void write(Path file) throws IOException {
    StringBuilder html = new StringBuilder(section(summary.verdict()));
    html.append("<div class=\"sides\"><div><table>\n<tr><th>outage</th>");
    List<Service> services = summary.table.services();
    services.forEach(service -> html.append(element("th", service.name())));
    for (Outage outage : summary.table.outages(true)) {
      html.append("</tr>\n<tr><td class=\"PLAIN\">" + outage.word() + "</td>");
      services.forEach(service -> html.append(cell(service, outage)));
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

  private String cell(Service service, Outage outage) {
    Optional<Cell> cell = summary.table.cell(service, outage);
    String folder = cell.map(it -> it.outcome().run().folder()).orElse("");
    String look = cell.map(SearchPage::look).orElse("UNTRIED");
    return "<td class=\""
        + look
        + "\">"
        + link(summary.table.text(service, outage), folder)
        + "</td>";
  }

  /** Returns the class of a cell in the page's style. Where no fault has acted, it is UNTRIED. */
  private static String look(Cell cell) {
    if (cell.isAccepted()) {
      return "PLAIN";
    }
    if (cell.is(Outcome.Kind.DOUBT) || cell.finding().isPresent()) {
      return cell.isViolation() ? "VIOLATION" : "UNDECIDED";
    }
    return cell.is(Outcome.Kind.BACK) ? "PASSED" : "UNTRIED";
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
        .formatted(section.label(summary.verdict().status()), Escape.html(section.reason()));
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
