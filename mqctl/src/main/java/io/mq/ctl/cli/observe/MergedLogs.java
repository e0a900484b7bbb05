package io.mq.ctl.cli.observe;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Merges the logs of several nodes by the times in their lines. Each log keeps its own order. */
final class MergedLogs {

  /** Such as 2027-01-03T15:01:45.626Z, 2027/01/03 15:01:45,626 or 15:01:45. */
  private static final Pattern TIME =
      Pattern.compile(
          "(?:(\\d{4})[-/](\\d\\d)[-/](\\d\\d)[T"
              + " ]|(?<![\\d:]))(\\d\\d:\\d\\d:\\d\\d)(?:[.,](\\d+))?");

  /** A time further to the right is more likely a part of the message. */
  private static final int PREFIX_CHARS = 60;

  /** A line of a node, with a time that sorts as text. It is empty if the line has none. */
  record Entry(String node, String text, String time) {}

  private MergedLogs() {}

  /** A line without a time, such as one of a stack trace, stays right behind its predecessor. */
  static List<Entry> of(SequencedMap<String, List<String>> logs) {
    List<Deque<Entry>> pending = new ArrayList<>();
    logs.forEach((node, lines) ->
        pending.add(
            new ArrayDeque<>(
                lines.stream().map(line -> new Entry(node, line, time(line))).toList())));
    pending.removeIf(Deque::isEmpty);
    List<Entry> merged = new ArrayList<>();
    while (!pending.isEmpty()) {
      merged.add(
          Collections.min(pending, Comparator.comparing(log -> log.getFirst().time())).remove());
      pending.removeIf(Deque::isEmpty);
    }
    return merged;
  }

  private static String time(String line) {
    Matcher found = TIME.matcher(line).region(0, Math.min(line.length(), PREFIX_CHARS));
    return found.find()
        ? IntStream.rangeClosed(1, found.groupCount())
            .mapToObj(found::group)
            .filter(Objects::nonNull)
            .collect(Collectors.joining())
        : "";
  }
}
