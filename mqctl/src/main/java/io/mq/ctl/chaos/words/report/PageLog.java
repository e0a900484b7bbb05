package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of the merged log of a finding that its page shows. */
final class PageLog {
  /** Of a longer log, the page has the lines that are nearest to the events of the story. */
  private static final int MAX_LINES = 5_000;

  private static final int MAX_CHARACTERS = 500;
  private static final Pattern CLOCK = Pattern.compile("([01]\\d|2[0-3])(:[0-5]\\d){2}\\.\\d{3}");

  private record Row(long number, long millis, long distance, String text) {}

  private PageLog() {}

  /** Returns pairs of a time of the run in milliseconds and a line, and the number of all lines. */
  static Map<String, Object> read(RunFolder folder, JsonObject verdict) throws IOException {
    PriorityQueue<Row> rows =
        new PriorityQueue<>(
            Comparator.comparingLong(Row::distance).thenComparingLong(Row::number).reversed());
    long count = 0;
    if (verdict.has("story") && Files.exists(folder.findingLog())) {
      LocalTime start = LocalTime.parse(verdict.object("story").text("started"));
      List<Long> events =
          verdict.object("story").objects("events").stream()
              .map(it -> it.number("time", 0) / 1_000_000)
              .toList();
      try (BufferedReader in = Files.newBufferedReader(folder.findingLog())) {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
          Matcher clock = CLOCK.matcher(line);
          if (clock.lookingAt()) {
            long sinceStart = Duration.between(start, LocalTime.parse(clock.group())).toMillis();
            // A run may go on past midnight.
            long millis = Math.floorMod(sinceStart, TimeUnit.DAYS.toMillis(1));
            long distance = events.stream().mapToLong(it -> Math.abs(it - millis)).min().orElse(0);
            rows.add(new Row(count++, millis, distance, Excerpt.of(line, MAX_CHARACTERS)));
          }
          if (rows.size() > MAX_LINES) {
            rows.remove();
          }
        }
      }
    }
    return Json.object(
        "count",
        count,
        "lines",
        rows.stream()
            .sorted(Comparator.comparingLong(Row::number))
            .map(it -> List.of(it.millis(), it.text()))
            .toList());
  }
}
