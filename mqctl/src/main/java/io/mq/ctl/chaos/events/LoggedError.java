package io.mq.ctl.chaos.events;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An error in the log of a node, with the stack trace that belongs to it. It only explains, and
 * never decides a verdict.
 *
 * <p>A line that states its level is taken at its word, so a warning with a stack trace is no
 * error.
 *
 * @param lines the line that begins it, and then its trace
 */
public record LoggedError(long nanos, String node, List<String> lines) {
  /** A word further to the right is part of the message, and not its level. */
  private static final int LEVEL_COLUMNS = 160;

  private static final Pattern LEVEL =
      Pattern.compile(
          "\\b(TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|SEVERE|FATAL|CRITICAL|PANIC)\\b"
              + "|(?:\\blevel\\W{1,4}|\\[)(trace|debug|info|notice|warn|warning|error|fatal|critical|panic)\\b");
  private static final Set<String> ERROR_LEVELS =
      Set.of("error", "severe", "fatal", "critical", "panic");
  private static final Pattern THROWN =
      Pattern.compile("[\\w.$]*(Exception|Error|Throwable)(:.*)?");
  private static final String TRACEBACK = "Traceback (most recent call last):";
  private static final String CAUSE = "Caused by: ";

  /** The lines of a trace in Java, Node.js, Python and Go, apart from its messages. */
  private static final Pattern OF_TRACE =
      Pattern.compile(
          "| .*|[}\\])]|During handling of .*|The above exception .*|goroutine \\d.*|created by"
              + " .*|[\\w./*()-]+\\(.*\\)");

  private static final Pattern JVM_FRAME =
      Pattern.compile(
          " +at (?:\\S*/)?([\\w.$]*\\.)?[\\w$]+\\.[\\w$<>-]+\\((\\w+\\.\\w+):\\d+\\).*");
  private static final Pattern FRAME_WITH_PATH =
      Pattern.compile(" +(at .*/.*:\\d+:\\d+.*|File \"[^<].*|/\\S+\\.go:\\d+.*)");

  /** Returns the errors among the lines of one node. */
  public static List<LoggedError> all(List<TimedLine> log) {
    List<LoggedError> errors = new ArrayList<>();
    for (int next = 0; next < log.size(); ) {
      TimedLine head = log.get(next++);
      List<String> lines = new ArrayList<>(List.of(LogLine.plain(head.text())));
      boolean awaitsMessage = head.text().endsWith(TRACEBACK);
      for (;
          next < log.size() && (awaitsMessage || continues(lines, head, log.get(next)));
          next++) {
        String text = log.get(next).text();
        lines.add(text);
        // Python prints the message of an exception below its frames.
        awaitsMessage = text.endsWith(TRACEBACK) || (awaitsMessage && text.startsWith(" "));
      }
      if (isError(lines.getFirst())) {
        errors.add(new LoggedError(head.nanos(), head.node(), lines));
      }
    }
    return errors;
  }

  private static boolean continues(List<String> lines, TimedLine head, TimedLine next) {
    String text = next.text();
    if (text.equals(TRACEBACK) || THROWN.matcher(text).matches()) {
      // A logger writes its line and the trace at once. One that was seen later stands alone.
      boolean isOfLogger =
          lines.size() == 1
              && next.nanos() == head.nanos()
              && (isError(head.text())
                  || level(head.text()).filter(it -> it.startsWith("warn")).isPresent());
      boolean isChained =
          lines.size() > 2 && lines.get(lines.size() - 2).matches("(During handling|The above) .*");
      return isOfLogger || isChained;
    }
    return isOfTrace(text);
  }

  /** Returns true for a line that continues a stack trace. */
  static boolean isOfTrace(String text) {
    return text.startsWith(CAUSE) || (OF_TRACE.matcher(text).matches() && level(text).isEmpty());
  }

  private static boolean isError(String line) {
    return level(line)
        .map(ERROR_LEVELS::contains)
        .orElseGet(
            () ->
                line.endsWith(TRACEBACK)
                    || LogLine.severity(line).compareTo(LogLine.Severity.ERROR) >= 0);
  }

  private static Optional<String> level(String line) {
    return LEVEL
        .matcher(line)
        .region(0, Math.min(line.length(), LEVEL_COLUMNS))
        .results()
        .findFirst()
        .map(it -> Objects.requireNonNullElse(it.group(1), it.group(2)).toLowerCase(Locale.ROOT));
  }

  /** Returns what all errors share that differ only in their numbers and ids. */
  public String kind() {
    return LogLine.kind(String.join(" ", messages()));
  }

  /**
   * Returns its message, its root cause, and its innermost frame in the user's code.
   *
   * @param isSource tests whether the user has a source file such as {@code org/shop/Cart.java}
   */
  public List<String> shrunk(Predicate<String> isSource) {
    Stream<String> frame =
        (isOfPython() ? lines.reversed() : lines)
            .stream().filter(it -> isOwnFrame(it, isSource)).limit(1);
    return Stream.concat(messages().stream(), frame).map(String::strip).toList();
  }

  /** Returns true if it has a stack trace, or names an exception or a panic. */
  public boolean isException() {
    return firstFrame(_ -> false).isPresent()
        || messages().stream().anyMatch(it -> LogLine.severity(it) == LogLine.Severity.EXCEPTION);
  }

  /** Returns its innermost frame in the user's code, or else its innermost one. */
  public Optional<String> firstFrame(Predicate<String> isSource) {
    List<String> frames =
        (isOfPython() ? lines.reversed() : lines)
            .stream()
                .filter(
                    it -> JVM_FRAME.matcher(it).matches() || FRAME_WITH_PATH.matcher(it).matches())
                .toList();
    return frames.stream()
        .filter(it -> isOwnFrame(it, isSource))
        .findFirst()
        .or(() -> frames.stream().findFirst())
        .map(String::strip);
  }

  private boolean isOfPython() {
    return lines.stream().anyMatch(it -> it.endsWith(TRACEBACK));
  }

  /** Returns the line that begins it, and the messages of its exception and its root cause. */
  public List<String> messages() {
    List<String> thrown =
        lines.stream()
            .skip(1)
            .filter(it -> !it.equals(TRACEBACK) && !OF_TRACE.matcher(it).matches())
            .toList();
    if (thrown.isEmpty()) {
      return lines.subList(0, 1);
    }
    // Python prints the root cause first, and Java prints it last.
    List<String> chain = isOfPython() ? thrown.reversed() : thrown;
    String root = (isOfPython() && chain.size() > 1 ? CAUSE : "") + chain.getLast();
    return Stream.of(
            lines.getFirst(), chain.getFirst().startsWith(CAUSE) ? root : chain.getFirst(), root)
        .filter(it -> !it.equals(TRACEBACK))
        .distinct()
        .toList();
  }

  static boolean isOwnFrame(String line, Predicate<String> isSource) {
    Matcher frame = JVM_FRAME.matcher(line);
    return frame.matches()
        ? isSource.test(Objects.toString(frame.group(1), "").replace('.', '/') + frame.group(2))
        : FRAME_WITH_PATH.matcher(line).matches() && !LogLine.isInLibrary(line);
  }
}
