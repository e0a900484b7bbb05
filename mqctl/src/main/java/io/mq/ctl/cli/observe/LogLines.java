package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.output.Style;
import java.time.LocalDate;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How {@code mqctl logs} shows a line. Those that mqnode has not written stay as they are. */
final class LogLines {

  /** Such as {@code 2026-11-23T13:05:07.123Z n1 leader t3}. A pod begins with its own name. */
  private static final Pattern OF_MQNODE =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)T([\\d:.]{12}Z (\\S+) )(debug: )?");

  private LogLines() {}

  /** Returns true for a routine line of mqnode. */
  static boolean isDebug(String line) {
    Matcher start = OF_MQNODE.matcher(line);
    return start.lookingAt() && start.group(4) != null;
  }

  /** Begins a line with its node, unless that is the only one. */
  static String marked(MergedLogs.Entry line, Set<String> names) {
    int width = names.stream().mapToInt(String::length).max().orElseThrow();
    return names.size() == 1
        ? line.text()
        : line.node() + " ".repeat(width - line.node().length()) + " | " + line.text();
  }

  /**
   * Returns a line of mqnode. A terminal gets it wrapped, with the node's name once, and without
   * today's date. A pipe gets the prefix, because scripts select lines by it.
   *
   * @param today in UTC
   */
  static String forPeople(MergedLogs.Entry line, Set<String> names, Style style, LocalDate today) {
    Matcher start = OF_MQNODE.matcher(line.text());
    if (!style.terminal() || !start.lookingAt() || !start.group(3).equals(line.node())) {
      return style.data(marked(line, names));
    }
    int first = start.group(1).equals(today.toString()) ? start.start(2) : 0;
    String head = line.text().substring(first, start.end(2));
    return head + style.wrapped(style.data(line.text().substring(start.end(2))), head.length());
  }
}
