package io.mq.ctl.chaos.events;

import io.mq.ctl.os.point.StableText;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the lines of a service's log. It only explains, and never decides a verdict. */
public final class LogLine {

  /** How plainly a line says that something has gone wrong. */
  public enum Severity {
    NONE,
    WARNING,
    ERROR,
    EXCEPTION
  }

  private static final int MAX_CHARS = 1_000;
  private static final int MAX_FRAMES = 200;

  private static final Pattern EXCEPTION =
      Pattern.compile("\\w(Error|Exception)\\b|\\b(Error|Exception|panic):");
  private static final Pattern ERROR =
      Pattern.compile(
          "(?i)\\b(err(or)?|exception|fatal|panic(ked)?|crit(ical)?|fail(ed|ure)?|refused|cannot|can't|could"
              + " not|unable|timed"
              + " out)\\b|(?-i)\\bE(CONN[A-Z]+|TIMEDOUT|PIPE|NOTFOUND|HOSTUNREACH)\\b");
  private static final Pattern WARNING =
      Pattern.compile(
          "(?i)\\b(warn(ing)?|timeout|lost|closed|disconnected|unavailable|giving up|gave"
              + " up|exhausted)\\b");

  /** The words in a path or in an empty field say nothing about how a request has ended. */
  private static final Pattern NEUTRAL =
      Pattern.compile("(?i)[ \"]/[^ \"]*|err(or)?\"?[=:] ?(null|<nil>|none|false|\"\")");

  private static final Pattern HEALTH_CHECK =
      Pattern.compile(
          "(?i)/_?(health\\w*|ready|readyz|readiness|livez?|liveness|ping)(?![\\w.])|health.?check");

  /** What stands around an exception: its frames, its source, and Python's headings. */
  private static final Pattern TRIMMING =
      Pattern.compile(
          "\\s++(?![\\w.]*(Error|Exception)\\b).*|During handling of.*|The above exception.*|mqctl:"
              + " .*");

  private static final Pattern FRAME = Pattern.compile("\\s+(at .*|File \".*)");
  private static final Pattern LIBRARY =
      Pattern.compile(
          "node_modules|node:|/go[-.0-9]*/src/|/pkg/mod/|(at"
              + " |[(])<anonymous>|/lib/python|-packages/|at (java|jdk|sun)\\.");

  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;?]*[A-Za-z]");
  private static final Pattern TIME =
      Pattern.compile("^\\[?\\d{4}[-/]\\d\\d[-/]\\d\\d[T ][\\d:.,]+(Z|[-+][\\d:]+| UTC)?]? +");

  private static final Pattern CONTROL = Pattern.compile("\\p{C}");

  private LogLine() {}

  /** Returns a line without its colours and control characters. */
  public static String printable(String line) {
    return CONTROL.matcher(withoutColours(line)).replaceAll(" ").stripTrailing();
  }

  public static String withoutColours(String line) {
    return COLOUR.matcher(line).replaceAll("");
  }

  /** Returns true for a frame of a runtime or of an installed package. */
  public static boolean isInLibrary(String frame) {
    return LIBRARY.matcher(frame).find();
  }

  /** Returns a line without its colours, control characters and leading time. */
  public static String plain(String line) {
    String start = line.substring(0, Math.min(line.length(), MAX_CHARS));
    return TIME.matcher(COLOUR.matcher(start).replaceAll(""))
        .replaceFirst("")
        .replaceAll("\\p{C}", " ");
  }

  public static boolean isHealthCheck(String line) {
    return HEALTH_CHECK.matcher(line).find();
  }

  public static Severity severity(String line) {
    String words = NEUTRAL.matcher(line).replaceAll(" ");
    Severity severity =
        EXCEPTION.matcher(words).find()
            ? Severity.EXCEPTION
            : ERROR.matcher(words).find()
                ? Severity.ERROR
                : WARNING.matcher(words).find() ? Severity.WARNING : Severity.NONE;
    return severity == Severity.NONE || isHealthCheck(line) || TRIMMING.matcher(line).matches()
        ? Severity.NONE
        : severity;
  }

  /** Returns what all lines share that differ only in their numbers and ids. */
  public static String kind(String line) {
    return StableText.of(line, MAX_CHARS);
  }

  /**
   * Returns the first frame of an exception or its causes in the user's code. If the user's sources
   * have none of them, returns the first one outside the runtime; or else an empty text.
   *
   * @param isSource see {@link LoggedError#shrunk}
   */
  public static String place(List<String> lines, int error, Predicate<String> isSource) {
    // Python prints its frames above the error, and the innermost one last.
    Stream<String> above =
        lines.subList(0, error).reversed().stream()
            .limit(MAX_FRAMES)
            .takeWhile(line -> line.startsWith(" "))
            .filter(line -> line.contains("File \""));
    Stream<String> below =
        lines.stream().skip(error + 1L).limit(MAX_FRAMES).takeWhile(LoggedError::isOfTrace);
    List<String> trace = Stream.concat(above, below).toList();
    return trace.stream()
        .filter(line -> LoggedError.isOwnFrame(line, isSource))
        .findFirst()
        .or(
            () ->
                trace.stream()
                    .filter(line -> FRAME.matcher(line).matches() && !isInLibrary(line))
                    .findFirst())
        .orElse("")
        .strip();
  }
}
