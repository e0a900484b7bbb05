package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.tests.TestCase.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the Test Anything Protocol. */
final class TapReport {

  private static final Pattern PLAN = Pattern.compile("1\\.\\.([0-9]+)( +#.*)?");
  private static final Pattern RESULT =
      Pattern.compile(
          "( *)(not )?ok(?: +([0-9]+))?(?: +-)?(?: +(.*?))??(?i: *(?<!\\\\)# *(skip|todo).*)?");
  private static final Pattern FIELD = Pattern.compile("(code|name|error|message): '?(.*?)'?");

  private TapReport() {}

  /** Returns the cases in some lines; none unless they have a plan. */
  static List<TestCase> read(List<String> lines) {
    if (lines.stream().noneMatch(PLAN.asMatchPredicate())) {
      return List.of();
    }
    List<TestCase> cases = new ArrayList<>();
    int lastDepth = 0;
    int failedDepth = -1;
    for (int i = 0; i < lines.size(); i++) {
      Matcher result = RESULT.matcher(lines.get(i));
      if (!result.matches()) {
        continue;
      }
      int depth = result.group(1).length();
      TestCase next = read(result, details(lines, i));
      // A line after deeper ones sums up its subtests, unless it has failed and they have not.
      if (depth >= lastDepth || (next.hasFailed() && failedDepth <= depth)) {
        cases.add(next);
      }
      failedDepth = next.hasFailed() ? depth : Math.min(failedDepth, depth);
      lastDepth = depth;
    }
    return cases.isEmpty() && lines.stream().anyMatch(line -> line.startsWith("1..0"))
        ? List.of(new TestCase("all", Status.SKIPPED, "", List.of(), Optional.empty()))
        : cases;
  }

  private static List<String> details(List<String> lines, int result) {
    return lines.subList(result + 1, lines.size()).stream()
        .takeWhile(RESULT.asMatchPredicate().or(PLAN.asMatchPredicate()).negate())
        .filter(line -> !line.strip().startsWith("# Subtest"))
        .toList();
  }

  private static TestCase read(Matcher result, List<String> details) {
    String name =
        Objects.requireNonNullElse(
            result.group(4), "test " + Objects.requireNonNullElse(result.group(3), ""));
    if (result.group(2) == null || result.group(5) != null) {
      Status status = result.group(5) == null ? Status.PASSED : Status.SKIPPED;
      return new TestCase(OutputTail.name(name), status, "", List.of(), Optional.empty());
    }
    Map<String, String> fields = new HashMap<>();
    details.stream()
        .map(line -> FIELD.matcher(line.strip()))
        .filter(Matcher::matches)
        .filter(field -> !field.group(2).startsWith("|"))
        .forEach(field -> fields.putIfAbsent(field.group(1), field.group(2)));
    return new TestCase(
        OutputTail.name(name),
        Status.ofFailure(fields.getOrDefault("code", ""), fields.getOrDefault("name", "")),
        fields.getOrDefault("error", fields.getOrDefault("message", "")),
        details,
        Optional.empty());
  }
}
