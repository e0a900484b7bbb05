package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.LogLine;
import io.mq.ctl.chaos.events.TimedLine;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the saved logs of a run, and gives each line the time at which mqctl saw it. */
public final class TimedLogs {
  /** Of a longer log, only the last lines are kept. */
  private static final int MAX_LINES = 100_000;

  /** The rest of a longer line stays in the log of its node. */
  private static final int MAX_LINE_BYTES = 4_000;

  private static final Pattern MARK = Pattern.compile("(n[0-9]+)\t([0-9]{1,18})\t([0-9]{1,18})");

  private TimedLogs() {}

  /** Returns the lines of each node. A run without saved times has no lines. */
  public static Map<String, List<TimedLine>> read(RunFolder folder) throws IOException {
    Map<String, NavigableMap<Long, Long>> marks = new TreeMap<>();
    if (Files.exists(folder.logTimes())) {
      Matcher mark = MARK.matcher(Files.readString(folder.logTimes(), StandardCharsets.ISO_8859_1));
      while (mark.find()) {
        marks
            .computeIfAbsent(mark.group(1), _ -> new TreeMap<>())
            .put(Long.valueOf(mark.group(2)), Long.valueOf(mark.group(3)));
      }
    }
    Map<String, List<TimedLine>> logs = new TreeMap<>();
    for (String node : marks.keySet()) {
      Path file = folder.logs().resolve(node + ".log");
      if (Files.exists(file)) {
        logs.put(node, read(file, node, marks.get(node)));
      }
    }
    return logs;
  }

  private static List<TimedLine> read(Path file, String node, NavigableMap<Long, Long> nanosBySize)
      throws IOException {
    Deque<TimedLine> lines = new ArrayDeque<>();
    byte[] line = new byte[MAX_LINE_BYTES];
    int length = 0;
    long offset = 0;
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      for (int next = in.read(); next >= 0 || length > 0; next = in.read()) {
        offset++;
        if (next < 0 || next == '\n') {
          long nanos = nanosBySize.ceilingEntry(Math.min(offset, nanosBySize.lastKey())).getValue();
          String text = new String(line, 0, length, StandardCharsets.UTF_8);
          lines.add(new TimedLine(nanos, node, LogLine.printable(text)));
          length = 0;
          if (lines.size() > MAX_LINES) {
            lines.removeFirst();
          }
        } else if (length < line.length) {
          line[length++] = (byte) next;
        }
      }
    }
    return List.copyOf(lines);
  }
}
