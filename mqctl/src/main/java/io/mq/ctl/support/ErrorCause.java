package io.mq.ctl.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Why a program or a test has failed, as its output says: the exception or the failed assertion,
 * and its first frame in the user's code. Findings are shown, grouped and accepted by it.
 *
 * @param message the program's own words, which are never {@link Boilerplate}
 * @param context what sets it apart from other failures with that message, such as {@code in
 *     ledger.py:load}, and the source of an assertion in Python; may be empty. It has no line
 *     number, so that it survives an edit
 */
public record ErrorCause(String message, String context) {

  /** After its error, a program may print so many lines that are no part of it. */
  private static final int MAX_TRAILER = 30;

  private static final int MAX_TRACE_LINES = 200;

  /** A message that announces its values, such as "Expected values to be equal:", has them here. */
  private static final int MAX_FURTHER_LINES = 3;

  private static final int LINES_BEFORE = 3;
  private static final int LAST_LINES = 4;

  private static final Pattern CONTEXT = Pattern.compile(" \\[(in|after|before|one of) (.*]|.*)");

  /** With a long message, the identity still fits into a line of an accepted entry. */
  private static final int MAX_SOURCE_CHARS = 140;

  /** How pytest and Python report a failed assertion. */
  private static final Pattern ASSERTION =
      Pattern.compile("((FAILED|ERROR) \\S+ - )?(assert |AssertionError\\b|Failed: DID NOT ).*");

  /** The source in a context. It ends at the next part of the context, or at its bracket. */
  private static final Pattern SOURCE =
      Pattern.compile(
          "(\\bin \\S+\\.py(?::[^\\s,]+)?), (?!before |one of ).*?"
              + "(?=, before |, one of \\S+ failures|](?: \\[after .*)?$)");

  /** The first line of a message in JUnit's console launcher, pytest, Jest, Go and most others. */
  private static final Pattern OF_RUNNER =
      Pattern.compile(
          "\\s+=> [\\w$]+\\.[\\w.$]+(:.*)?|(FAILED|ERROR) \\S+ -"
              + " .*(?<!\\.{3})|\\s*expect\\(.*\\)\\..*|panic:"
              + " .*|\\s*[\\w.$]*(Assertion\\w*Error|ComparisonFailure)( \\[\\w+])?: .*"
              + "|\\s+[\\w.$]+(Error|Exception) at \\w+\\.\\w+:\\d+");

  /** In the TAP of Node.js, the message follows this line. A suite only counts its failures. */
  private static final Pattern TAP_FAILURE = Pattern.compile(" +failureType: '(?!subtests).*");

  /** Python draws this to the left of the traces in a group of exceptions. */
  private static final Pattern MARGIN = Pattern.compile("^ +\\| ");

  private static final Pattern JEST_HEADING = Pattern.compile("  \\x{25CF} (?!Console$).+");

  /** Without the source between them, the exceptions of a chain follow each other directly. */
  private static final Pattern PYTEST_RAISED =
      Pattern.compile("E +(\\w*(Error|Exception)|[\\w.]+\\.[A-Z]\\w+): .*");

  /** The errors of Go, Ruby, Rust before 1.73 and C, which show in their own line. */
  private static final Pattern OF_RUNTIME =
      Pattern.compile(
          "(panic|fatal error): .*|\\S+:\\d+:in [`'].*': .* \\([A-Z][\\w:]*\\)"
              + "|thread '.*' panicked at '.*|.*: Assertion .* failed\\.|Assertion failed: .*");

  private static final String TRACEBACK = "Traceback (most recent call last):";
  private static final Pattern THROWN = Pattern.compile("(?i)error|exception|throwable");
  private static final Pattern FATAL =
      Pattern.compile("\\b(FATAL|PANIC|CRITICAL|emerg)\\b|level\\W+fatal");
  private static final Pattern COMPLAINT =
      Pattern.compile("(?i)error|exception|fatal|panic|failed|refused");
  private static final Pattern OF_TEST =
      Pattern.compile("(?i)assert|error|expected|_test\\.go:\\d");

  /** What belongs to an error above it: frames, fields, and Go's list of goroutines. */
  private static final Pattern DETAIL =
      Pattern.compile("|\\s.*|[}\\])].*|\\[signal .*|goroutine .*|created by .*|\\S+\\(.*\\)");

  /**
   * What test runners print after the failures, the source that they list, and the fields of an
   * assertion in Node.js. The summary of pytest cuts the assertion off.
   */
  private static final Pattern SUMMARY =
      Pattern.compile(
          "\\s+(expected|code|name): .*[,']|(FAILED|ERROR) .*\\.{3}|=+ .* =+|-+ generated xml"
              + " .*|\\[INFO].*|\\s*>?\\s*[0-9]+ ?\\| .*");

  private static final Pattern FAILED_COUNT =
      Pattern.compile("(?<=\\bfail |failures=)[0-9]+|\\b[0-9]+(?= (tests )?fail(ed|ing))");

  /** Returns the one line that stands for it, such as {@code KeyError: 7 [in ledger.py:load]}. */
  public String identity() {
    return context.isEmpty() ? message : message + " [" + context + "]";
  }

  /** Returns a line without the context of its cause. */
  public static String withoutContext(String line) {
    return CONTEXT.matcher(line).replaceFirst("");
  }

  /** Returns a line without the source of its assertion, as releases up to 0.12.0 wrote it. */
  public static String withoutSource(String line) {
    return SOURCE.matcher(line).replaceFirst("$1");
  }

  /** Returns the cause of an exit, from the last lines that a program has printed. */
  public static Optional<ErrorCause> ofExit(List<String> lines) {
    return positionInLog(lines).map(index -> at(lines, index));
  }

  /** Returns the cause of a failed test, from its output. */
  public static Optional<ErrorCause> ofTest(List<String> lines) {
    return positionInTest(lines)
        .map(index -> {
          ErrorCause cause = at(lines, index);
          cause = new ErrorCause(Excerpt.of(cause.message), cause.context);
          // Only a runner marks its message. Any other line may be about an error that the test
          // has handled, so the test's last words are a part of the identity.
          Optional<Integer> end =
              last(lines, index + 1, it -> isOwnLine(it) && !DETAIL.matcher(it).matches());
          return end.isEmpty() || isOfRunner(lines, index) || cause.quotes(lines.get(end.get()))
              ? cause
              : cause.plus("before " + Excerpt.of(lines.get(end.get()).strip()));
        });
  }

  /** Returns the cause of a case whose report has its message apart from its stack trace. */
  public static ErrorCause ofReport(String message, List<String> trace) {
    return new ErrorCause(message, place(message, trace));
  }

  /**
   * Returns the cause of a failed command whose last line is meant to be its reason. An uncaught
   * exception and a test runner print more after theirs.
   */
  public static Optional<ErrorCause> ofCheck(List<String> lines) {
    int end = last(lines, 0, it -> !it.isBlank()).orElse(-1);
    if (end < 0) {
      return Optional.empty();
    }
    String reason = lines.get(end);
    Optional<Integer> thrown = uncaught(lines.subList(0, end + 1));
    if (Boilerplate.matches(reason)
        || (thrown.isPresent() && (reason.matches("\\s.*") || SUMMARY.matcher(reason).matches()))) {
      // A further test that fails beside an accepted one is another finding.
      int failed =
          lines.stream()
              .filter(Boilerplate::matches)
              .flatMap(it -> FAILED_COUNT.matcher(it).results())
              .mapToInt(it -> it.group().length() > 6 ? 0 : Integer.parseInt(it.group()))
              .max()
              .orElse(0);
      return ofDeadTestFile(lines)
          .or(() -> ofTest(lines))
          .map(it -> failed > 1 ? it.plus("one of " + failed + " failures") : it);
    }
    ErrorCause own = new ErrorCause(reason.strip(), "");
    return Optional.of(
        thrown
            .map(it -> it == end ? at(lines, it) : own.plus(at(lines, it).asEarlier()))
            .orElse(own));
  }

  /** If a test file dies, Node.js says only that it has failed, and has its output in comments. */
  private static Optional<ErrorCause> ofDeadTestFile(List<String> tap) {
    int end = Math.max(0, tap.lastIndexOf("  error: 'test failed'"));
    return ofExit(
        tap.subList(0, end).stream()
            .filter(it -> it.startsWith("# ") && !it.startsWith("# Subtest: "))
            .map(it -> it.substring(2))
            .toList());
  }

  /** Returns the same cause, with the context that its message has in a fuller output. */
  public ErrorCause placedBy(List<String> output) {
    return ofTest(output)
        .filter(it -> it.message.equals(message) && it.context.startsWith("in "))
        .orElse(this);
  }

  /** Returns the context of a failure that has followed this one. */
  public String asEarlier() {
    return ("after " + Excerpt.of(message) + " " + context).strip();
  }

  private ErrorCause plus(String more) {
    return new ErrorCause(message, context.isEmpty() ? more : context + ", " + more);
  }

  private boolean quotes(String line) {
    return message.contains(line.strip());
  }

  /** Returns at most about so many lines: the last ones, or those around the cause and the end. */
  public static List<String> around(List<String> lines, int count) {
    int tail = Math.max(0, lines.size() - count);
    int cause = positionInLog(lines).orElse(tail);
    if (cause >= tail) {
      return lines.subList(tail, lines.size());
    }
    int from = Math.max(0, cause - Math.min(LINES_BEFORE, count / 4));
    int last = Math.min(LAST_LINES, count / 4);
    List<String> some = new ArrayList<>(lines.subList(from, from + count - last - 1));
    some.add("...");
    some.addAll(lines.subList(lines.size() - last, lines.size()));
    return some;
  }

  /** Returns at most so many lines of a failed test, around its message. */
  public static List<String> aroundTest(List<String> output, int count) {
    // Python prints the frame of the failed assertion just above it, where it says which one it is.
    List<String> lines =
        output.stream().filter(it -> isOwnLine(it) || it.strip().startsWith("File \"")).toList();
    int end = Math.min(lines.size(), positionInTest(lines).orElse(0) + count / 2 + 1);
    return lines.subList(Math.max(0, end - count), end);
  }

  private static Optional<Integer> positionInLog(List<String> lines) {
    Optional<Integer> uncaught = uncaught(lines);
    int tail = Math.max(0, lines.size() - MAX_TRAILER);
    Predicate<String> says = Predicate.not(Boilerplate::matches);
    // An error that is handled may be printed in the same form, so a later fatal one wins.
    return last(
            lines,
            Math.max(tail, uncaught.orElse(0)),
            FATAL.asPredicate().and(says).and(DETAIL.asMatchPredicate().negate()))
        .or(() -> uncaught)
        .or(() -> last(lines, tail, COMPLAINT.asPredicate().and(says)))
        .or(() -> last(lines, tail, says).filter(it -> !Boilerplate.isBanner(lines.get(it))));
  }

  private static Optional<Integer> positionInTest(List<String> lines) {
    Optional<Integer> marked = lastIndex(lines, 0, index -> isOfRunner(lines, index));
    if (marked.isPresent()) {
      return marked;
    }
    Optional<Integer> thrown = uncaught(lines);
    Predicate<String> hasWords =
        it ->
            OF_TEST.matcher(it).find()
                && isOwnLine(it)
                && (thrown.isEmpty() || !DETAIL.matcher(it).matches());
    return last(lines, thrown.orElse(0), hasWords)
        .or(() -> thrown)
        .or(() -> last(lines, 0, Predicate.not(Boilerplate::matches)));
  }

  private static boolean isOwnLine(String line) {
    return !Boilerplate.matches(line) && !SUMMARY.matcher(line).matches();
  }

  /** Returns the message of the last error that has the form of a runtime, if little follows it. */
  private static Optional<Integer> uncaught(List<String> lines) {
    int trailer = 0;
    for (int index = lines.size() - 1; index >= 0 && trailer <= MAX_TRAILER; index--) {
      if (isThrown(lines, index)) {
        return Optional.of(index);
      }
      trailer += DETAIL.matcher(lines.get(index)).matches() ? 0 : 1;
    }
    return Optional.empty();
  }

  private static boolean isThrown(List<String> lines, int index) {
    String line = lines.get(index);
    if (line.isEmpty() || Character.isWhitespace(line.charAt(0)) || Boilerplate.matches(line)) {
      return false;
    }
    return OF_RUNTIME.matcher(line).matches()
        || traceStart(lines, index) < index
        || (THROWN.matcher(line).find()
            && (line.startsWith("AssertionError [")
                || (index + 1 < lines.size() && lines.get(index + 1).matches("\\s+at .*"))));
  }

  /** Returns where the trace of a message begins. Python and Rust print frames above it. */
  private static int traceStart(List<String> lines, int index) {
    if (index > 0
        && Frame.of(lines.get(index - 1)).filter(it -> it.form() == Frame.Form.RUST).isPresent()) {
      return index - 1;
    }
    int head = index - 1;
    while (head >= 0 && lines.get(head).startsWith(" ")) {
      head--;
    }
    return head >= 0 && lines.get(head).endsWith(TRACEBACK) ? head : index;
  }

  private static boolean isOfRunner(List<String> lines, int index) {
    String line = lines.get(index);
    if (line.startsWith("E   ")) {
      return index == 0
          || !lines.get(index - 1).matches("E( .*)?")
          || PYTEST_RAISED.matcher(line).matches();
    }
    if (index > 0 && TAP_FAILURE.matcher(lines.get(index - 1)).matches()) {
      return line.strip().startsWith("error: ");
    }
    boolean isBelowHeading =
        !line.isBlank()
            && lines.subList(0, index).reversed().stream()
                .dropWhile(String::isBlank)
                .limit(1)
                .anyMatch(JEST_HEADING.asMatchPredicate());
    return (isBelowHeading || OF_RUNNER.matcher(line).matches()) && !Frame.isFrame(line);
  }

  /** Returns the cause whose message begins at a line. */
  private static ErrorCause at(List<String> lines, int index) {
    String first = lines.get(index).replaceFirst("^(\\s+=> |E   )", "").strip();
    List<String> below = lines.stream().skip(index + 1L).limit(MAX_TRACE_LINES).toList();
    if (first.equals("error: |-")) {
      String indent = " ".repeat(lines.get(index).indexOf(first) + 1);
      List<String> text =
          below.stream().takeWhile(it -> it.isBlank() || it.startsWith(indent)).toList();
      Stream<String> values = values(text.stream().skip(1).toList());
      return ofReport(withValues(text.stream().findFirst().orElse(first).strip(), values), below);
    }
    boolean hasValuesBelow =
        first.endsWith(":") || first.startsWith("expect(") || first.startsWith("assertion `left");
    String message = hasValuesBelow ? withValues(first, values(below)) : first;
    int start = traceStart(lines, index);
    List<String> trace;
    if (start < index) {
      trace = lines.subList(start, index);
    } else if (MARGIN.matcher(lines.get(index)).find()) {
      List<String> bare = lines.stream().map(it -> MARGIN.matcher(it).replaceFirst("")).toList();
      trace = bare.subList(traceStart(bare, index), index);
    } else if (lines.get(index).matches("(E  |FAILED|ERROR) .*") && isOfRunner(lines, index)) {
      // pytest prints frames on both sides of a message. The last ones are of its last failure.
      boolean isLast =
          first.matches("(?!FAILED|ERROR).*")
              || below.stream().noneMatch(it -> it.matches("(FAILED|ERROR) .*"));
      trace =
          lines.stream()
              .filter(it -> isLast && !(it.startsWith(" ") && Frame.isFrame(it)))
              .toList();
    } else if (isOfRunner(lines, index) || isThrown(lines, index)) {
      trace = below;
    } else {
      trace = below.stream().takeWhile(DETAIL.asMatchPredicate()).toList();
    }
    return ofReport(message, trace);
  }

  private static String withValues(String first, Stream<String> values) {
    return values
        .limit(MAX_FURTHER_LINES)
        .map(String::strip)
        .reduce(first, (text, line) -> text + " " + line);
  }

  /** Returns the values below a message. Of a diff, only the lines that differ count. */
  private static Stream<String> values(List<String> below) {
    List<String> text =
        below.stream().dropWhile(String::isBlank).takeWhile(it -> !Frame.isFrame(it)).toList();
    return !text.isEmpty() && Boilerplate.matches(text.getFirst())
        ? text.stream().filter(it -> it.matches("\\s*[-+] .*") && !Boilerplate.matches(it))
        : text.stream().takeWhile(it -> !Boilerplate.matches(it));
  }

  /** Returns a text such as {@code in ledger.py:load} for the innermost frame of the user. */
  private static String place(String message, List<String> trace) {
    Optional<String> own = Frame.innermost(trace, it -> !it.isInLibrary());
    if (own.isEmpty()) {
      return "";
    }
    Frame frame = Frame.of(own.get()).orElseThrow();
    int index = frame.isOfPython() ? trace.lastIndexOf(own.get()) : trace.indexOf(own.get());
    // Go prints the function, with its arguments, in a line of its own.
    String function =
        (frame.form() == Frame.Form.GO && index > 0
                ? trace.get(index - 1).replaceFirst("\\([^()]*\\)$", "")
                : frame.function())
            .replaceFirst(".*\\.", "");
    String source = source(message, frame, trace, index);
    return "in "
        + frame.file().replaceFirst(".*/", "")
        + (function.matches("[\\w$]+|<init>") ? ":" + function : "")
        + (source.isEmpty() ? "" : ", " + source);
  }

  /**
   * Returns the statement at a frame of Python if its message may be that of many others, as {@code
   * assert False} is. Other runtimes print no source in their traces.
   */
  private static String source(String message, Frame frame, List<String> trace, int index) {
    List<String> below =
        trace.stream().skip(index + 1L).takeWhile(it -> it.startsWith("    ")).toList();
    if (frame.form() == Frame.Form.PYTHON && message.matches("[\\w.]+")) {
      return below.isEmpty() ? "" : Excerpt.of(below.getFirst().strip());
    }
    if (!frame.isOfPython() || !ASSERTION.matcher(message).matches()) {
      return "";
    }
    boolean isListedAbove = frame.form() == Frame.Form.PYTEST && frame.function().isEmpty();
    List<String> lines = isListedAbove ? markedLines(trace.subList(0, index)) : below;
    return Excerpt.of(
        lines.stream()
            .map(String::strip)
            .filter(it -> !it.matches("[~^]*"))
            .collect(Collectors.joining(" ")),
        MAX_SOURCE_CHARS);
  }

  /** In its long form, pytest lists a function and marks the statement that has failed. */
  private static List<String> markedLines(List<String> listing) {
    return last(listing, 0, it -> it.startsWith(">   "))
        .map(mark ->
            Stream.concat(
                    Stream.of(listing.get(mark).substring(1)),
                    listing.stream().skip(mark + 1L).takeWhile(it -> it.startsWith("    ")))
                .toList())
        .orElse(List.of());
  }

  private static Optional<Integer> last(List<String> lines, int from, Predicate<String> test) {
    return lastIndex(lines, from, index -> test.test(lines.get(index)));
  }

  private static Optional<Integer> lastIndex(List<String> lines, int from, IntPredicate test) {
    return IntStream.iterate(lines.size() - 1, index -> index >= from, index -> index - 1)
        .filter(test)
        .boxed()
        .findFirst();
  }
}
