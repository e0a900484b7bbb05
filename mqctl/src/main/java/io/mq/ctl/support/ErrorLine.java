package io.mq.ctl.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the line of a program's output that says what went wrong. It only explains. */
public final class ErrorLine {

  /** After its error, a program may print so many lines that are no part of it. */
  private static final int MAX_TRAILER = 30;

  private static final int LINES_BEFORE = 3;
  private static final int LAST_LINES = 4;

  private static final Pattern FRAME = Pattern.compile("\\s+at .*");
  private static final Pattern THROWN = Pattern.compile("(?i).*(error|exception|throwable).*");
  private static final Pattern TRACEBACK =
      Pattern.compile(".*Traceback \\(most recent call last\\):");
  private static final Pattern OF_GO = Pattern.compile("(panic|fatal error): .*");
  private static final Pattern OF_RUBY =
      Pattern.compile("\\S+:\\d+:in [`'].*': .* \\([A-Z][\\w:]*\\)");
  private static final Pattern OF_RUST =
      Pattern.compile("thread '.*' (\\(\\d+\\) )?panicked at .*");
  private static final Pattern FATAL =
      Pattern.compile("\\b(FATAL|PANIC|CRITICAL|emerg)\\b|level\\W+fatal");
  private static final Pattern COMPLAINT =
      Pattern.compile("(?i)error|exception|fatal|panic|failed|refused");
  private static final Pattern OF_TEST =
      Pattern.compile("(?i)assert|error|expected|_test\\.go:\\d");

  /** What belongs to an error above it: frames, fields, and Go's list of goroutines. */
  private static final Pattern DETAIL =
      Pattern.compile("|\\s.*|[}\\])].*|goroutine .*|created by .*|\\S+\\(.*\\)");

  /** What runtimes and their launchers say after any error. */
  private static final Pattern FAREWELL =
      Pattern.compile(
          "(?i)\\s*(at |Emitted 'error' event|from \\S+:\\d|Node\\.js v|npm (ERR!|error)|note: run"
              + " with|exit status \\d).*|.*(Exiting JVM|ELIFECYCLE|Command failed with exit"
              + " code).*|.*\\b(see|visit|background on this error|more info|learn"
              + " more)\\b.*https?://.*|\\W*");

  /**
   * What test runners print after the failures, and the fields of an assertion in Node.js. The
   * summary of pytest cuts the assertion off.
   */
  private static final Pattern SUMMARY =
      Pattern.compile(
          "FAILED \\(\\w+=[0-9].*|\\s+(expected|code): .*,|(FAILED|ERROR) .*\\.{3}|=+ .* =+|-+"
              + " generated xml .*|\\[INFO].*|\\[ERROR] *(|(Tests run:|Failed to execute|See"
              + " |Please refer|->|To see|Re-run|For more|\\[Help).*)");

  private ErrorLine() {}

  /** Returns the cause of an exit, from the last lines that a program has printed. */
  public static Optional<String> of(List<String> lines) {
    return position(lines).stream().mapToObj(index -> lines.get(index).strip()).findFirst();
  }

  /** Returns the message of a failed test, which is never a frame. */
  public static Optional<String> ofTest(List<String> lines) {
    return positionInTest(lines).map(index -> Excerpt.of(FailureMessage.at(lines, index)));
  }

  /**
   * Returns the line by which a team accepts a failed test. Accepted entries quote it, so the
   * choice must stay that of earlier releases, unless their line is the same for unrelated
   * failures.
   */
  public static Optional<String> keyOfTest(List<String> lines) {
    return last(lines, 0, OF_TEST.asPredicate().and(ErrorLine::saysSomethingOfTest))
        .or(() -> last(lines, 0, ErrorLine::saysSomething))
        .map(index -> lines.get(index).strip())
        .filter(
            line ->
                !FailureMessage.isLibraryFrame(line)
                    && !FailureMessage.isTotals(line)
                    && !FailureMessage.isDiffLegend(line))
        .map(Excerpt::of)
        .or(() -> ofTest(lines));
  }

  /** Returns true if a text has one of the words by which {@link #keyOfTest} chooses a line. */
  public static boolean hasWordOfFailure(String text) {
    return OF_TEST.matcher(text).find();
  }

  /** Returns at most so many lines of a failed test, around that one. */
  public static List<String> aroundTest(List<String> output, int count) {
    // Python prints the frame of the failed assertion just above it, where it says which one it is.
    Predicate<String> isShown = line -> mayBeMessage(line) || line.strip().startsWith("File \"");
    List<String> lines =
        output.stream().filter(isShown.and(ErrorLine::saysSomethingOfTest)).toList();
    int end = Math.min(lines.size(), positionInTest(lines).orElse(0) + count / 2 + 1);
    return lines.subList(Math.max(0, end - count), end);
  }

  private static Optional<Integer> positionInTest(List<String> lines) {
    Predicate<String> hasWords = OF_TEST.asPredicate().and(ErrorLine::saysSomethingOfTest);
    return FailureMessage.start(lines)
        .or(() -> last(lines, 0, hasWords.and(ErrorLine::mayBeMessage)))
        .or(() -> last(lines, 0, ErrorLine::mayBeMessage));
  }

  private static boolean mayBeMessage(String line) {
    return saysSomething(line)
        && !FailureMessage.isDiffLegend(line)
        && !FailureMessage.isFrame(line)
        && !FailureMessage.isTotals(line);
  }

  private static boolean saysSomethingOfTest(String line) {
    return saysSomething(line) && !SUMMARY.matcher(line).matches();
  }

  /** Returns at most about so many lines: the last ones, or those around the cause and the end. */
  public static List<String> around(List<String> lines, int count) {
    int tail = Math.max(0, lines.size() - count);
    int cause = position(lines).orElse(tail);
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

  private static OptionalInt position(List<String> lines) {
    Optional<Integer> uncaught = uncaught(lines);
    int tail = Math.max(0, lines.size() - MAX_TRAILER);
    // An error that is handled may be printed in the same form, so a later fatal one wins.
    return last(
            lines,
            Math.max(tail, uncaught.orElse(0)),
            FATAL
                .asPredicate()
                .and(ErrorLine::saysSomething)
                .and(DETAIL.asMatchPredicate().negate()))
        .or(() -> uncaught)
        .or(() -> last(lines, tail, COMPLAINT.asPredicate().and(ErrorLine::saysSomething)))
        .or(() -> last(lines, tail, ErrorLine::saysSomething))
        .map(OptionalInt::of)
        .orElse(OptionalInt.empty());
  }

  /** Returns the message of the last error that has the form of a runtime, if little follows it. */
  private static Optional<Integer> uncaught(List<String> lines) {
    int trailer = 0;
    for (int index = lines.size() - 1; index >= 0 && trailer <= MAX_TRAILER; index--) {
      String line = lines.get(index);
      String next = index + 1 < lines.size() ? lines.get(index + 1) : "";

      if (TRACEBACK.matcher(line).matches()) {
        return IntStream.range(index + 1, lines.size())
            .filter(it -> !lines.get(it).startsWith(" "))
            .boxed()
            .findFirst();
      } else if (OF_RUST.matcher(line).matches()) {
        return Optional.of(line.endsWith(":") && !next.isEmpty() ? index + 1 : index);
      } else if (OF_GO.matcher(line).matches()
          || OF_RUBY.matcher(line).matches()
          || (!line.matches("\\s.*")
              && saysSomething(line)
              && THROWN.matcher(line).matches()
              && FRAME.matcher(next).matches())) {
        return Optional.of(index);
      }
      trailer += DETAIL.matcher(line).matches() ? 0 : 1;
    }
    return Optional.empty();
  }

  private static boolean saysSomething(String line) {
    return !FAREWELL.matcher(line).matches();
  }

  private static Optional<Integer> last(List<String> lines, int from, Predicate<String> test) {
    return IntStream.iterate(lines.size() - 1, index -> index >= from, index -> index - 1)
        .filter(index -> test.test(lines.get(index)))
        .boxed()
        .findFirst();
  }
}
