package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine.Severity;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An error in the log of a node, with the stack trace that belongs to it. It never decides whether
 * a run is a violation.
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

  private static final Pattern EXCEPTION =
      Pattern.compile("\\w(Error|Exception)\\b|\\b(Error|Exception|panic):");
  private static final Pattern FAILURE =
      Pattern.compile(
          "(?i)\\b(err(or)?|exception|fatal|panic(ked)?|crit(ical)?|fail(ed|ure)?|refused|cannot"
              + "|can't|could not|unable|timed out|giving up|gave up|exhausted)\\b"
              + "|(?-i)\\bE(CONN[A-Z]+|TIMEDOUT|PIPE|NOTFOUND|HOSTUNREACH)\\b");

  /** The words in a path or in an empty field say nothing about how a request has ended. */
  private static final Pattern NEUTRAL =
      Pattern.compile("(?i)[ \"]/[^ \"]*|err(or)?\"?[=:] ?(null|<nil>|none|false|\"\")");

  /** A failed health check and a retry only report an outage, and a supervisor's note is ours. */
  private static final Pattern ROUTINE =
      Pattern.compile(
          "(?i)/_?(health\\w*|ready|readyz|readiness|livez?|liveness|ping)(?![\\w.])|health.?check|(?<!not"
              + " )\\b(retrying|reconnecting|trying again|will retry|retry in)\\b|^mqctl: ");

  /** How Java, Python and Rust announce the exception that has ended a thread or a task. */
  private static final Pattern UNCAUGHT =
      Pattern.compile(
          "Exception in thread .*|.*Task exception was never retrieved|thread '.*'.* panicked at"
              + " .*");

  /** A line of an access log, in the common format or in that of morgan, with a good status. */
  private static final Pattern SERVED =
      Pattern.compile("(?:\"[A-Z]{3,7} \\S+ HTTP/[\\d.]+\"|^[A-Z]{3,7} /\\S*) [123]\\d\\d(?: |$)");

  private static final Pattern TIME =
      Pattern.compile("^\\[?\\d{4}[-/]\\d\\d[-/]\\d\\d[T ][\\d:.,]+(Z|[-+][\\d:]+| UTC)?]? +");
  private static final int MAX_CHARS = 1_000;

  /** Returns the errors among the lines of one node. */
  public static List<LoggedError> all(List<TimedLine> whole) {
    // Other threads serve requests while one prints its trace, so their lines fall into it.
    List<TimedLine> log = whole.stream().filter(it -> !reportsSuccess(it.text())).toList();
    List<LoggedError> errors = new ArrayList<>();
    for (int next = 0; next < log.size(); ) {
      TimedLine head = log.get(next++);
      List<String> lines = new ArrayList<>();
      lines.add(TIME.matcher(Excerpt.of(head.text(), MAX_CHARS)).replaceFirst(""));
      boolean awaitsMessage =
          head.text().endsWith(TRACEBACK)
              || (UNCAUGHT.matcher(head.text()).matches() && head.text().endsWith(":"));
      for (;
          next < log.size() && (awaitsMessage || continues(lines, head, log.get(next)));
          next++) {
        String text = log.get(next).text();
        lines.add(text);
        // Python prints the message of an exception below its frames.
        awaitsMessage = text.endsWith(TRACEBACK) || (awaitsMessage && text.startsWith(" "));
      }
      if (isError(lines.getFirst())
          && (lines.stream().anyMatch(Frame::isFrame) || !ROUTINE.matcher(head.text()).find())) {
        errors.add(new LoggedError(head.nanos(), head.node(), lines));
      }
    }
    return errors;
  }

  private static boolean reportsSuccess(String line) {
    return SERVED.matcher(line).find()
        && !THROWN.matcher(line).matches()
        && level(line).filter(ERROR_LEVELS::contains).isEmpty();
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
    return text.startsWith(CAUSE) || (OF_TRACE.matcher(text).matches() && level(text).isEmpty());
  }

  private static boolean isError(String line) {
    String words = NEUTRAL.matcher(line).replaceAll(" ");
    return level(line)
        .map(ERROR_LEVELS::contains)
        .orElseGet(() ->
            line.endsWith(TRACEBACK)
                || EXCEPTION.matcher(words).find()
                || FAILURE.matcher(words).find());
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
    return StableText.of(String.join(" ", messages()), MAX_CHARS);
  }

  /**
   * Returns its message, its root cause, and its innermost frame in the user's code.
   *
   * @param isSource tests whether the user has a source file such as {@code org/shop/Cart.java}
   */
  public List<String> shrunk(Predicate<String> isSource) {
    return Stream.concat(messages().stream(), ownFrame(isSource).stream())
        .map(String::strip)
        .toList();
  }

  /** Returns true if it has a stack trace, or names an exception or a panic. */
  public boolean isException() {
    return lines.stream().anyMatch(Frame::isFrame)
        || messages().stream().anyMatch(EXCEPTION.asPredicate());
  }

  /** Returns its innermost frame in the user's code, or else its innermost one. */
  public Optional<String> firstFrame(Predicate<String> isSource) {
    return ownFrame(isSource).or(() -> frame(_ -> true));
  }

  private Optional<String> ownFrame(Predicate<String> isSource) {
    return frame(
        it -> it.form() == Frame.Form.JVM ? isSource.test(it.source()) : !it.isInLibrary());
  }

  private Optional<String> frame(Predicate<Frame> test) {
    return Frame.innermost(lines, test).map(String::strip);
  }

  /** Returns it as evidence: its exception or else its line, and its place outside of libraries. */
  public NewError asEvidence(Predicate<String> isSource) {
    Severity severity = isException() ? Severity.EXCEPTION : Severity.ERROR;
    return new NewError(
        nanos,
        nanos,
        node,
        node + " " + kind(),
        UNCAUGHT.matcher(lines.getFirst()).matches() ? Severity.UNCAUGHT : severity,
        messages().stream()
            .filter(it -> !it.startsWith(CAUSE))
            .reduce(lines.getFirst(), (_, later) -> later)
            .strip(),
        ownFrame(isSource).or(() -> frame(it -> !it.isInLibrary())).orElse(""),
        1);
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
    boolean isOfPython = lines.stream().anyMatch(it -> it.endsWith(TRACEBACK));
    List<String> chain = isOfPython ? thrown.reversed() : thrown;
    String root = (isOfPython && chain.size() > 1 ? CAUSE : "") + chain.getLast();
    return Stream.of(
            lines.getFirst(), chain.getFirst().startsWith(CAUSE) ? root : chain.getFirst(), root)
        .filter(it -> !it.equals(TRACEBACK))
        .distinct()
        .toList();
  }
}
