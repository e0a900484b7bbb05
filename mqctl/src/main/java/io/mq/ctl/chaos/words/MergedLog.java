package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.judge.Story;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The lines of all nodes during a story, among the events of mqctl, in the order in which mqctl saw
 * them.
 */
public final class MergedLog {
  /** What a node logged just before or after a story often belongs to it. */
  private static final long MARGIN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final String MQCTL = "mqctl";

  private MergedLog() {}

  /** Writes lines such as {@code 13:29:07.294 n1 | became leader}. */
  public static void write(
      Path file, Story story, Map<String, List<TimedLine>> logs, Wording wording)
      throws IOException {
    long from = story.events().getFirst().nanos() - MARGIN_NANOS;
    long to = story.events().getLast().nanos() + MARGIN_NANOS;
    StoryText words = new StoryText(wording);
    List<TimedLine> lines = new ArrayList<>();
    for (Story.Event event : story.all()) {
      String text = String.join("\n", words.of(event));
      text.lines().forEach(it -> lines.add(new TimedLine(event.nanos(), MQCTL, it)));
    }
    logs.values().forEach(lines::addAll);
    lines.removeIf(line -> line.nanos() < from || line.nanos() > to);
    // The sort is stable, so the lines of a stack trace stay together.
    lines.sort(Comparator.comparingLong(TimedLine::nanos));
    int width =
        logs.keySet().stream()
            .mapToInt(it -> wording.name(it).length())
            .reduce(MQCTL.length(), Math::max);
    String format = "%s %-" + width + "s | %s\n";
    try (Writer out =
        new BufferedWriter(
            new OutputStreamWriter(Files.newOutputStream(file), StandardCharsets.UTF_8))) {
      for (TimedLine line : lines) {
        out.write(
            format.formatted(wording.clock(line.nanos()), wording.name(line.node()), line.text()));
      }
    }
  }
}
