package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.SentMessage;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * The messages of a run whose system records them.
 *
 * @param sorted by time; if there are many, those nearest to what matters
 * @param total number of messages during the run
 */
public record SentMessages(List<SentMessage> sorted, long total) {

  /** Browsers load and draw so many at once. */
  private static final int MAX_MESSAGES = 10_000;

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
    return Files.exists(folder.messages())
        ? new Reader(folder.messages(), started, moments).read()
        : new SentMessages(List.of(), 0);
  }

  /** Returns the beginning of a run, from its events. */
  public static Instant started(List<JsonObject> events) {
    String start = events.isEmpty() ? "" : events.getFirst().text("started", "");
    return start.isEmpty() ? Instant.EPOCH : Instant.parse(start);
  }

  /** Reads the file twice: lines can be so long that they do not all fit into memory. */
  private static final class Reader {

    private interface LineConsumer {
      void accept(long nanos, String line) throws IOException;
    }

    private final Path file;
    private final Collection<Long> moments;
    private final long startNanos;
    private final Map<String, String> names = new HashMap<>();
    private final PriorityQueue<Long> distances = new PriorityQueue<>(Comparator.reverseOrder());
    private final List<SentMessage> messages = new ArrayList<>();
    private long total;

    Reader(Path file, Instant started, Collection<Long> moments) throws IOException {
      this.file = file;
      this.moments = moments;
      try (BufferedReader lines = Files.newBufferedReader(file)) {
        Instant recording = Instant.parse(Json.parse(lines.readLine()).text("started"));
        this.startNanos = ChronoUnit.NANOS.between(recording, started);
      }
    }

    SentMessages read() throws IOException {
      scan(
          (nanos, _) -> {
            total++;
            distances.add(distance(nanos));
            if (distances.size() > MAX_MESSAGES) {
              distances.remove();
            }
          });
      scan(
          (nanos, line) -> {
            if (distance(nanos) <= distances.peek() && messages.size() < MAX_MESSAGES) {
              messages.add(SentMessage.read(Json.parse(line), startNanos, names));
            }
          });
      return new SentMessages(messages, total);
    }

    /** Passes on the messages of the run. Each line begins with its time. */
    private void scan(LineConsumer consumer) throws IOException {
      try (BufferedReader lines = Files.newBufferedReader(file)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.startsWith("{\"time\":")) {
            long nanos = Long.parseLong(line.substring(8, line.indexOf(',')));
            if (nanos >= startNanos) {
              consumer.accept(nanos - startNanos, line);
            }
          } else if (line.startsWith("{\"client\":")) {
            JsonObject client = Json.parse(line);
            names.put(client.text("client"), client.text("name"));
          }
        }
      }
    }

    private long distance(long nanos) {
      return moments.stream().mapToLong(moment -> Math.abs(moment - nanos)).min().orElse(nanos);
    }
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
