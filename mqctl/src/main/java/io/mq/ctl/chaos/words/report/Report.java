package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.support.Escape;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.page.PageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes {@code report.html}, which contains its data and scripts and works offline. */
public final class Report {

  private Report() {}

  /**
   * Writes the report of a run from the other files in its folder.
   *
   * @throws IOException if the files cannot be read or written
   */
  public static void write(RunFolder folder) throws IOException {
    ReportData data = ReportData.read(folder);
    Map<String, String> embedded =
        Map.of("journal", inScript(data.journal()), "data", inScript(data.run()));
    LocalFiles.writeResult(folder.report(), PageFile.of("report.html", embedded));
  }

  /**
   * Writes the page with the grades of many programs.
   *
   * @param grades the cells of each row; the last one is the path of a report, or empty
   * @throws IOException if the file cannot be written
   */
  public static void writeGrades(Path file, List<Map<String, Object>> grades) throws IOException {
    StringBuilder rows = new StringBuilder("<tbody>\n");
    for (Map<String, Object> grade : grades) {
      rows.append("<tr>");
      grade.forEach((name, value) -> {
        String text = value.toString();
        String link = "<a href=\"" + Escape.url(text) + "\">report</a>";
        boolean isLink = name.equals("report") && !text.isEmpty();
        rows.append("<td>").append(isLink ? link : Escape.html(text)).append("</td>");
      });
      rows.append("</tr>\n");
    }
    LocalFiles.writeResult(file, PageFile.of("grades.html", Map.of()).replace("<tbody>", rows));
  }

  /** Escapes JSON, in which only strings contain this sign, so that no text ends its element. */
  private static String inScript(String json) {
    return json.replace("<", "\\u003c");
  }
}
