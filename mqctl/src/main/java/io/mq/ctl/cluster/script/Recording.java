package io.mq.ctl.cluster.script;

import io.mq.shared.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Records output in a file that asciinema plays (asciicast, version 2). Thread-safe. */
public final class Recording implements Closeable {

  private final Writer cast;
  private final long startNanos = System.nanoTime();

  /** Creates the file. The size of the screen is that in {@code COLUMNS} and {@code LINES}. */
  public Recording(Path file, String title, Map<String, String> environment) throws IOException {
    cast = Files.newBufferedWriter(file);
    addLine(
        Json.object(
            "version", 2,
            "width", size(environment.get("COLUMNS"), 100),
            "height", size(environment.get("LINES"), 30),
            "timestamp", Instant.now().getEpochSecond(),
            "title", title));
  }

  private static int size(String text, int defaultValue) {
    return text != null && text.matches("[1-9][0-9]{0,3}") ? Integer.parseInt(text) : defaultValue;
  }

  /**
   * Returns a writer that prints to {@code screen} and records what it prints.
   *
   * @param shown returns what a terminal gets for a text
   */
  public PrintWriter tee(PrintWriter screen, UnaryOperator<String> shown) {
    return new PrintWriter(
        new Writer() {
          @Override
          public void write(char[] characters, int offset, int length) throws IOException {
            String text = new String(characters, offset, length);
            screen.write(text);
            double seconds = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) / 1e3;
            addLine(List.of(seconds, "o", shown.apply(text).replace("\n", "\r\n")));
          }

          @Override
          public void flush() {
            screen.flush();
          }

          @Override
          public void close() {
            flush();
          }
        });
  }

  private synchronized void addLine(Object json) throws IOException {
    cast.write(Json.write(json) + "\n");
  }

  @Override
  public synchronized void close() throws IOException {
    cast.close();
  }
}
