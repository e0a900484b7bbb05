package io.mq.ctl.chaos.judge.tests;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Takes the source code out of what test runners print, so that only what happened is left. */
final class ListedSource {

  /** The heading of a failure in pytest, and the one of its captured output or its summary. */
  private static final Pattern PYTEST_BEGIN =
      Pattern.compile("_{3,} .* _{3,}|=+ (FAILURES|ERRORS) =+");

  private static final Pattern PYTEST_END = Pattern.compile("-{3,} Captured .*|={3,} .*");

  /** A line of Python's traceback, or the place of an uncaught error in Node.js. Source follows. */
  private static final Pattern PLACE =
      Pattern.compile("\\s*File \".*\", line [0-9]+.*|\\S+\\.[cm]?[jt]s:[0-9]+");

  /** Numbered lines as Jest, Vitest and Rust print them, and what RSpec and Bats quote. */
  private static final Pattern QUOTED =
      Pattern.compile(
          "\\s*[>\\x{276F}]?\\s*[0-9]+ ?\\|.*|\\s*Failure/Error:.*|#\\s+`.*' failed.*|\\+ .*");

  private ListedSource() {}

  /** Returns the other lines of a command's output. */
  static List<String> without(List<String> lines) {
    return without(lines, false);
  }

  /** Returns the other lines of a failure in a report, where pytest leaves out its heading. */
  static List<String> withoutInReport(List<String> lines) {
    return without(lines, lines.stream().anyMatch(line -> line.startsWith("E   ")));
  }

  private static List<String> without(List<String> lines, boolean beginsInPytest) {
    List<String> kept = new ArrayList<>();
    boolean isInPytest = beginsInPytest;
    boolean followsPlace = false;
    for (String line : lines) {
      isInPytest =
          PYTEST_BEGIN.matcher(line).matches()
              || (isInPytest && !PYTEST_END.matcher(line).matches());
      boolean isSource =
          isInPytest
              ? !line.startsWith("E ")
              : (followsPlace && !line.matches("[\\w.]+(: .*)?")) || QUOTED.matcher(line).matches();
      followsPlace = PLACE.matcher(line).matches();
      if (!isSource) {
        kept.add(line);
      }
    }
    return kept;
  }
}
