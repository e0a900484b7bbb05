package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.tests.TestCase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the failures that a command without a report lists for people. They say nothing about the
 * cases that have passed, and only keep one error from explaining all of them.
 */
final class PlainReport {

  /** Runners that print a failure as it comes list them all again after such a line. */
  private static final Pattern LIST =
      Pattern.compile(
          "\\x{2716} failing tests:|\\s+[0-9]+ failing|Summary of all failing tests|Failures:"
              + "|There w(as|ere) [0-9]+ (failure|error)s?:");

  /** The headings of Go, node --test, Jest and Rust. */
  private static final Pattern HEADING =
      Pattern.compile(
          "\\s*--- FAIL: (\\S+).*|\\x{2716} (.+) \\([0-9.]+ms\\)|  \\x{25CF} ((?!Console$).+)"
              + "|---- (.+) stdout ----");

  /** Those of Mocha, RSpec and PHPUnit, which count only in such a list. */
  private static final Pattern NUMBERED = Pattern.compile("\\s*([0-9]+\\) \\S.*)");

  /** That of unittest has a rule below it. In a script, such a line is the whole failure. */
  private static final Pattern FAIL = Pattern.compile("(?:FAIL|ERROR): (\\S+).*");

  private static final int MAX_FAILURES = 1_000;

  private PlainReport() {}

  /** Returns the failures, if there are several. */
  static List<TestCase> failures(List<String> output) {
    int start = output.size() - 1;
    while (start >= 0 && !LIST.matcher(output.get(start)).matches()) {
      start--;
    }
    Map<String, List<String>> failures = new LinkedHashMap<>();
    List<String> lines = new ArrayList<>();
    for (int i = start + 1; i < output.size() && failures.size() < MAX_FAILURES; i++) {
      String line = output.get(i);
      boolean hasRule = i + 1 < output.size() && output.get(i + 1).startsWith("-----");
      Matcher heading =
          (hasRule ? FAIL : start >= 0 && NUMBERED.matcher(line).matches() ? NUMBERED : HEADING)
              .matcher(line);
      if (heading.matches()) {
        lines = new ArrayList<>();
        failures.put(name(heading), lines);
      } else if (line.startsWith("FAIL: ")) {
        failures.put(line, new ArrayList<>(List.of(line)));
      } else if (!line.isBlank()) {
        lines.add(line);
      }
    }
    // A parent fails with its subtests, and says nothing itself.
    failures.values().removeIf(List::isEmpty);
    if (failures.size() < 2) {
      return List.of();
    }
    return failures.entrySet().stream()
        .map(it ->
            TestCase.failed(it.getKey().replaceFirst("^[0-9]+\\) |^FAIL: .*", ""), it.getValue()))
        .toList();
  }

  private static String name(Matcher heading) {
    int group = 1;
    while (heading.group(group) == null) {
      group++;
    }
    return heading.group(group);
  }
}
