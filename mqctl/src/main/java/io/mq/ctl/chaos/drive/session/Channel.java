package io.mq.ctl.chaos.drive.session;

import io.mq.ctl.cluster.script.Utf8Lines;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Exchanges JSON lines with a test. Both sides send requests. Thread-safe. */
final class Channel {

  private final PrintWriter out;
  private final AtomicLong lastId = new AtomicLong();
  private final Map<Long, BlockingQueue<JsonObject>> waiting = new ConcurrentHashMap<>();

  Channel(PrintWriter out) {
    this.out = out;
  }

  /** Passes on the requests of the test until its input ends. */
  void read(InputStream in, Consumer<JsonObject> requests) throws IOException {
    Utf8Lines lines = new Utf8Lines(in, "stdin");
    for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
      JsonObject message = Json.parse(line.get());
      if (message.has("in_reply_to")) {
        // An answer after its timeout is dropped.
        Optional.ofNullable(waiting.get(message.number("in_reply_to")))
            .ifPresent(answers -> answers.offer(message));
      } else {
        requests.accept(message);
      }
    }
  }

  synchronized void send(Map<String, Object> message) {
    out.println(Json.write(message));
    out.flush();
  }

  /** Sends a request, and returns its answer; empty after the timeout or an interrupt. */
  Optional<JsonObject> ask(Map<String, Object> request, long timeoutMillis) {
    long id = lastId.incrementAndGet();
    BlockingQueue<JsonObject> answers = new LinkedBlockingQueue<>(1);
    waiting.put(id, answers);
    try {
      Map<String, Object> numbered = new LinkedHashMap<>(request);
      numbered.put("id", id);
      send(numbered);
      return Optional.ofNullable(answers.poll(timeoutMillis, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      waiting.remove(id);
    }
  }
}
