package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.events.SentMessage;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongUnaryOperator;

/**
 * The messages of a run whose system records them.
 *
 * @param sorted by time; if there are many, those nearest to what matters
 * @param total number of messages during the run
 */
public record SentMessages(List<SentMessage> sorted, long total) {

  /** Browsers load and draw so many at once. */
  private static final int MAX_MESSAGES = 10_000;

  private static final String TIME = "{\"time\":";

  /** How long a message is drawn to travel if its receiver says nothing earlier. */
  private static final long FLIGHT_NANOS = 2_000_000;

  /**
   * Reads them.
   *
   * @param started the beginning of the run
   * @param moments what matters, in nanoseconds since then
   */
  public static SentMessages read(RunFolder folder, Instant started, Collection<Long> moments)
      throws IOException {
    if (!Files.exists(folder.messages())) {
      return new SentMessages(List.of(), 0);
    }
    LongUnaryOperator distance =
        nanos -> moments.stream().mapToLong(it -> Math.abs(it - nanos)).min().orElse(nanos);
    Queue<SentMessage> nearest =
        new PriorityQueue<>(Comparator.comparingLong(it -> -distance.applyAsLong(it.nanos())));
    Map<String, String> names = new HashMap<>();
    long total = 0;
    try (BufferedReader lines = Files.newBufferedReader(folder.messages())) {
      Instant recording = Instant.parse(Json.parse(lines.readLine()).text("started"));
      long startNanos = ChronoUnit.NANOS.between(recording, started);
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("{\"client\":")) {
          JsonObject client = Json.parse(line);
          names.put(client.text("client"), client.text("name"));
          continue;
        }
        // Each line begins with its time, so one that is left out need not be parsed.
        long nanos = Long.parseLong(line, TIME.length(), line.indexOf(','), 10) - startNanos;
        if (nanos >= 0
            && (++total <= MAX_MESSAGES
                || distance.applyAsLong(nanos) < distance.applyAsLong(nearest.element().nanos()))) {
          nearest.add(SentMessage.read(Json.parse(line), startNanos, names));
        }
        if (nearest.size() > MAX_MESSAGES) {
          nearest.remove();
        }
      }
    }
    return new SentMessages(
        nearest.stream().sorted(Comparator.comparingLong(SentMessage::nanos)).toList(), total);
  }

  /** Returns the beginning of a run, from its events. */
  public static Instant started(RunEvents events) {
    return Instant.EPOCH.plusNanos(events.startedNanos());
  }

  /**
   * Returns when each message is drawn to arrive. It is not known when nodes read them, only that
   * they have read them before they answer.
   */
  public List<Long> arrivals() {
    Map<String, Long> nextOf = new HashMap<>();
    List<Long> arrivals = new ArrayList<>();
    for (SentMessage message : sorted.reversed()) {
      long latest = message.nanos() + FLIGHT_NANOS;
      long next = Math.max(message.nanos() + 1, nextOf.getOrDefault(message.to(), latest));
      arrivals.add(message.delayNanos() + Math.min(latest, next));
      nextOf.put(message.from(), message.nanos());
    }
    return arrivals.reversed();
  }
}
