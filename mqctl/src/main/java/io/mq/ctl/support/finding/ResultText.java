package io.mq.ctl.support.finding;

import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A result for people. A finding is never shortened. No line is wrapped or cut, so that commands
 * can be copied and verdicts found.
 *
 * @param before the lines above the findings
 * @param findings in the order in which they are printed
 */
public record ResultText(
    Status verdict, List<String> before, List<Finding> findings, List<String> after) {

  public static final int COLUMNS = 100;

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
    for (Finding finding : findings.stream().filter(shown::contains).toList()) {
      if (lines.size() > before.size() && lines.getLast().startsWith(INDENT)) {
        lines.add("");
      }
      String label = finding.label(verdict);
      lines.add(label + (label.equals(verdict.name()) ? " " : ": ") + finding.reason());
      (isVerbose ? finding.details() : brief(finding))
          .forEach(line -> lines.add(line.isEmpty() ? "" : INDENT + line));
    }
    if (shown.size() < findings.size()) {
      lines.add("The report has " + (findings.size() - shown.size()) + " more findings.");
    }
    lines.addAll(after);
    return lines;
  }

  private static List<String> brief(Finding finding) {
    if (finding.status() == Status.OK && finding.evidence().brief().isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(finding.evidence().brief());
    if (finding.places().size() > 1) {
      lines.add(oneRow("shown by: ", finding.places()));
    }
    lines.addAll(finding.evidence().repeat());
    return List.copyOf(lines);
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
            .mapToObj(column ->
                "%-"
                    + rows.stream().mapToInt(row -> row.get(column).length()).reduce(1, Math::max)
                    + "s")
            .collect(Collectors.joining("  "));
    return IntStream.range(0, rows.size())
        .mapToObj(i -> {
          String line = format.formatted(rows.get(i).toArray()).stripTrailing();
          return i == 0 ? line.toUpperCase(Locale.ROOT) : line;
        })
        .toList();
  }
}
