package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.TestCase.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the Test Anything Protocol. */
public final class TapReport {

  private static final Pattern PLAN = Pattern.compile("1\\.\\.([0-9]+)( +#.*)?");
  private static final Pattern ANY_PLAN = Pattern.compile("((?: {4})*)1\\.\\.([0-9]{1,9})( +#.*)?");
  private static final Pattern VERSION = Pattern.compile("TAP version [0-9]+");
  private static final Pattern RESULT =
      Pattern.compile(
          "( *)(not )?ok(?: +([0-9]+))?(?: +-)?(?: +(.*?))??(?i: *(?<!\\\\)# *(skip|todo).*)?");
  private static final Pattern FIELD = Pattern.compile("(code|name|error|message): '?(.*?)'?");

  private static final Pattern BAIL_OUT = Pattern.compile("(?i) *Bail out! *(.*)");
  private static final int MAX_DETAIL_LINES = 200;

  /** A case, and how far its line is indented. */
  private record Nested(int depth, TestCase test) {}

  private TapReport() {}

  /** Returns the cases in some lines. If none has failed, missing results are a failure. */
  public static List<TestCase> read(List<String> lines) {
    List<TestCase> cases = reported(lines);
    if (cases.stream().anyMatch(TestCase::hasFailed) || OutputTail.isCut(lines)) {
      return cases;
    }
    return Stream.concat(cases.stream(), gap(lines).map(TestCase::missing).stream()).toList();
  }

  /**
   * Returns what is missing. A command may print several streams, so their sums are compared. More
   * results than planned are no mistake, since any program may print a line with "ok".
   */
  private static Optional<String> gap(List<String> lines) {
    Map<String, Long> planned = new TreeMap<>();
    Map<String, Long> reported = new HashMap<>();
    for (String line : lines) {
      Matcher plan = ANY_PLAN.matcher(line);
      Matcher result = RESULT.matcher(line);
      if (plan.matches()) {
        planned.merge(plan.group(1), Long.valueOf(plan.group(2)), Long::sum);
      } else if (result.matches()) {
        reported.merge(result.group(1), 1L, Long::sum);
      }
    }
    long plans = lines.stream().filter(PLAN.asMatchPredicate()).count();
    if (plans < lines.stream().filter(VERSION.asMatchPredicate()).count()) {
      return Optional.of("the TAP stream ended before its plan");
    }
    return planned.keySet().stream()
        .filter(indent -> plans > 0 && reported.getOrDefault(indent, 0L) < planned.get(indent))
        .findFirst()
        .map(indent ->
            "the TAP plan announced %d tests, but %d reported a result"
                .formatted(planned.get(indent), reported.getOrDefault(indent, 0L)));
  }

  /** Returns no cases unless the lines have a plan, or give up before it. */
  private static List<TestCase> reported(List<String> lines) {
    if (lines.stream().noneMatch(PLAN.asMatchPredicate().or(BAIL_OUT.asMatchPredicate()))) {
      return List.of();
    }
    List<Nested> cases = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Matcher result = RESULT.matcher(lines.get(i));
      Matcher bail = BAIL_OUT.matcher(lines.get(i));
      if (result.matches()) {
        add(cases, result, details(lines, i));
      } else if (bail.matches()) {
        cases.add(
            new Nested(
                0,
                new TestCase(
                    "Bail out!", Status.FAILED, bail.group(1), List.of(), Optional.empty())));
        break;
      }
    }
    return cases.isEmpty() && lines.stream().anyMatch(line -> line.startsWith("1..0"))
        ? List.of(TestCase.of("all", Status.SKIPPED))
        : cases.stream().map(Nested::test).toList();
  }

  /** A line after deeper ones sums up those subtests, and may have a failure of its own. */
  private static void add(List<Nested> cases, Matcher result, List<String> details) {
    int depth = result.group(1).length();
    int first = cases.size();
    while (first > 0 && cases.get(first - 1).depth() > depth) {
      first--;
    }
    List<Nested> subtests = cases.subList(first, cases.size());
    TestCase own = read(result, details);
    boolean isTodo = "todo".equalsIgnoreCase(result.group(5));
    boolean hasFailedSubtest = subtests.stream().anyMatch(each -> each.test().hasFailed());
    boolean hasOwnReason =
        own.status() == Status.FAILED_CHECK || !own.message().matches("(?i)|.*\\bsubtests?\\b.*");
    boolean counts = subtests.isEmpty() || (own.hasFailed() && (!hasFailedSubtest || hasOwnReason));
    // What is not expected to work yet may fail in its parts, too.
    subtests.replaceAll(each ->
        new Nested(
            depth,
            isTodo && each.test().hasFailed()
                ? TestCase.of(each.test().name(), Status.SKIPPED)
                : each.test()));
    if (counts) {
      cases.add(new Nested(depth, own));
    }
  }

  /** Returns true for the end of a report whose first results are missing. */
  static boolean lacksFirstResult(List<String> lines) {
    return lines.stream().anyMatch(PLAN.asMatchPredicate())
        && lines.stream().noneMatch(line -> line.matches("TAP version.*"));
  }

  private static List<String> details(List<String> lines, int result) {
    return lines.subList(result + 1, lines.size()).stream()
        .takeWhile(RESULT.asMatchPredicate().or(PLAN.asMatchPredicate()).negate())
        .filter(line -> !line.strip().startsWith("# Subtest"))
        .limit(MAX_DETAIL_LINES)
        .toList();
  }

  private static TestCase read(Matcher result, List<String> details) {
    String name =
        Objects.requireNonNullElse(
            result.group(4), "test " + Objects.requireNonNullElse(result.group(3), ""));
    if (result.group(2) == null || result.group(5) != null) {
      return TestCase.of(
          Printable.name(name), result.group(5) == null ? Status.PASSED : Status.SKIPPED);
    }
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i < details.size(); i++) {
      Matcher field = FIELD.matcher(details.get(i).strip());
      if (field.matches()) {
        fields.putIfAbsent(
            field.group(1), field.group(2).startsWith("|") ? block(details, i) : field.group(2));
      }
    }
    return new TestCase(
        Printable.name(name),
        Status.ofFailure(fields.getOrDefault("code", ""), fields.getOrDefault("name", "")),
        fields.getOrDefault("error", fields.getOrDefault("message", "")),
        details,
        Optional.empty());
  }

  /** Returns the text of YAML that is indented below a line. */
  private static String block(List<String> lines, int heading) {
    String indent = lines.get(heading).replaceFirst("\\S.*", " ");
    return lines.stream()
        .skip(heading + 1L)
        .takeWhile(line -> line.isBlank() || line.startsWith(indent))
        .map(String::strip)
        .collect(Collectors.joining("\n"));
  }
}
