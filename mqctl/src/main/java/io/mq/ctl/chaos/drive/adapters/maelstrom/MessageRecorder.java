package io.mq.ctl.chaos.drive.adapters.maelstrom;

import io.mq.shared.json.Json;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/**
 * Writes all messages of a run, one per line, with the time since the first line's {@code started}
 * in nanoseconds. Stops at a limit. Thread-safe.
 */
final class MessageRecorder implements AutoCloseable {

  private static final long MAX_CHARS = 256L << 20;

  private final Path file;
  private final BufferedWriter out;
  private final Instant started = Instant.now();
  private final long startNanos = System.nanoTime();
  private long written;
  private boolean closed;

  MessageRecorder(Path file) throws IOException {
    this.file = file;
    out = Files.newBufferedWriter(file);
    out.write(Json.write(Map.of("started", started.toString())) + "\n");
  }

  /**
   * Records a message.
   *
   * @param json as it was sent
   * @param delayMillis after which the node gets it
   */
  synchronized void record(String json, boolean isLost, long delayMillis) {
    write(
        "{\"time\":%d,\"lost\":%b,\"delay_ms\":%d,\"message\":%s}\n"
            .formatted(System.nanoTime() - startNanos, isLost, delayMillis, json));
  }

  /** Records the name that a client has in the history of the run. */
  synchronized void nameClient(String id, String name) {
    write("{\"client\":%s,\"name\":%s}\n".formatted(Json.write(id), Json.write(name)));
  }

  private void write(String line) {
    written += line.length();
    if (closed || written > MAX_CHARS) {
      return;
    }
    try {
      out.write(line);
    } catch (IOException e) {
      closed = true; // The disk is full.
    }
  }

  /** Copies whole lines, although nodes may still be sending. */
  synchronized void copyTo(Path target) throws IOException {
    out.flush();
    Files.copy(file, target);
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    out.close();
  }
}
