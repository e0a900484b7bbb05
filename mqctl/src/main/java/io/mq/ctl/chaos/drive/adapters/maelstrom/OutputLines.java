package io.mq.ctl.chaos.drive.adapters.maelstrom;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Splits what a program prints into lines. A last line without its newline is no line: the program
 * was killed while it wrote. One thread reads, and any may ask for {@link #unfinished}.
 */
final class OutputLines {

  static final int MAX_LINE_BYTES = 16 << 20;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  /**
   * Passes on each line until the stream ends.
   *
   * @return false if it stopped at a line that is too long
   */
  boolean read(InputStream in, Consumer<String> consumer) throws IOException {
    byte[] buffer = new byte[8_192];
    for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
      int start = 0;
      for (int i = 0; i < length; i++) {
        if (buffer[i] == '\n') {
          line.write(buffer, start, i - start);
          String text = line.toString(StandardCharsets.UTF_8);
          line.reset();
          // For JSON, a carriage return is a space. In a file of lines it would be a line break.
          consumer.accept(text.replace('\r', ' '));
          start = i + 1;
        }
      }
      line.write(buffer, start, length - start);
      if (line.size() > MAX_LINE_BYTES) {
        return false;
      }
    }
    return true;
  }

  /** Returns what has come since the last newline. */
  String unfinished() {
    return line.toString(StandardCharsets.UTF_8);
  }
}
