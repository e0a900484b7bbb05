package io.mq.ctl.support.finding;

import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A result for people. With one finding it fits a screen, because the evidence gets only the rows
 * that the rest leaves. No line is wrapped or cut, so that commands can be copied and verdicts
 * found.
 *
 * @param before the lines above the findings
 * @param findings in the order in which they are printed
 */
public record ResultText(
    Status verdict, List<String> before, List<Finding> findings, List<String> after) {

  public static final int COLUMNS = 100;

  private static final int ROWS = 30;
  private static final int ROWS_OF_FURTHER = 8;
  private static final int MIN_EVIDENCE_ROWS = 3;
  private static final int MAX_FINDINGS = 8;
  private static final int MAX_PLACES = 6;
  private static final String INDENT = "  ";

  /** Returns the lines, and if verbose, all findings with all their evidence. */
  public List<String> lines(boolean isVerbose) {
    List<Finding> shown =
        findings.stream()
            .sorted(
                Comparator.comparing((Finding it) -> it.status() != verdict)
                    .thenComparing(it -> it.status() == Status.OK)
                    .thenComparing(it -> it.accepted().isPresent()))
            .limit(isVerbose ? findings.size() : MAX_FINDINGS)
            .toList();
    List<String> lines = new ArrayList<>(before);
    // One row is for the folder before the verdict of a run.
    int room = ROWS - 1 - rows(before) - rows(after);
    for (Finding finding : findings.stream().filter(shown::contains).toList()) {
      String headline = finding.label(verdict) + " " + finding.reason();
      int own =
          (finding.equals(shown.getFirst()) ? room : ROWS_OF_FURTHER) - rows(List.of(headline));
      lines.add(headline);
      (isVerbose ? finding.details() : brief(finding, own))
          .forEach(line -> lines.add(INDENT + line));
    }
    if (shown.size() < findings.size()) {
      lines.add("The report has " + (findings.size() - shown.size()) + " more findings.");
    }
    lines.addAll(after);
    return lines;
  }

  private static List<String> brief(Finding finding, int room) {
    if (finding.status() == Status.OK && finding.evidence().brief().isEmpty()) {
      return List.of();
    }
    List<String> end = new ArrayList<>(finding.repeat());
    if (finding.places().size() > 1) {
      end.addFirst(oneRow("shown by: ", finding.places()));
    }
    List<String> all = finding.evidence().brief();
    List<String> lines = new ArrayList<>(all);
    int left = Math.max(MIN_EVIDENCE_ROWS, room - rows(end));
    // The last line tends to say what to do, so lines go from before it.
    for (int kept = Math.min(all.size() - 2, left); kept > 0 && rows(lines) > left; kept--) {
      lines = new ArrayList<>(all.subList(0, kept));
      lines.addAll(List.of("[" + (all.size() - kept - 1) + " more with -v]", all.getLast()));
    }
    lines.addAll(end);
    return lines;
  }

  /** Returns a line with as many names as fit into a row, but at least one. */
  public static String oneRow(String start, List<String> names) {
    int count = MAX_PLACES;
    while (count > 1 && rows(List.of(start + Excerpt.some(names, count) + ".")) > 1) {
      count--;
    }
    return start + Excerpt.some(names, count);
  }

  /** Returns how many rows of a terminal some lines take, even if they are indented. */
  public static int rows(List<String> lines) {
    return lines.stream()
        .mapToInt(line -> Math.ceilDiv(INDENT.length() + line.length(), COLUMNS))
        .sum();
  }

  /** Returns the lines of a table, whose first row has the headings. */
  public static List<String> table(List<List<String>> rows) {
    String format =
        IntStream.range(0, rows.isEmpty() ? 0 : rows.getFirst().size())
            .mapToObj(
                column ->
                    "%-"
                        + rows.stream()
                            .mapToInt(row -> row.get(column).length())
                            .reduce(1, Math::max)
                        + "s")
            .collect(Collectors.joining("  "));
    return IntStream.range(0, rows.size())
        .mapToObj(
            i -> {
              String line = format.formatted(rows.get(i).toArray()).stripTrailing();
              return i == 0 ? line.toUpperCase(Locale.ROOT) : line;
            })
        .toList();
  }
}
