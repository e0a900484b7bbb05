package io.mq.ctl.checker.jepsen;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/**
 * The bytes of a file, with the number of the line. The current entry stays in the buffer, and its
 * positions are valid until the next one begins. For one thread.
 */
final class Text {

  static final int END = -1;

  private static final int BUFFER_BYTES = 128 << 10;
  private static final int MAX_ENTRY_BYTES = 20_000_000;

  private final InputStream in;
  private byte[] buffer;
  private int start;
  private int position;
  private int limit;
  private long newlines;
  private boolean hasEnded;

  Text(InputStream in) {
    this.in = in;
    this.buffer = new byte[BUFFER_BYTES];
  }

  Text(String text) {
    this.in = InputStream.nullInputStream();
    this.buffer = text.getBytes(UTF_8);
    this.limit = buffer.length;
  }

  /** Forgets what has been read. */
  void beginEntry() {
    if (position > buffer.length / 2) {
      System.arraycopy(buffer, position, buffer, 0, limit - position);
      limit -= position;
      position = 0;
    }
    start = position;
  }

  /** Returns the number of the line of the next byte. */
  long nextLine() {
    return newlines + 1;
  }

  /** Returns true if the end of the file has been seen. */
  boolean hasEnded() {
    return hasEnded;
  }

  int position() {
    return position;
  }

  /** Returns the next byte or {@link #END}, and leaves it unread. */
  int peek() throws IOException {
    return position < limit || fill() ? buffer[position] & 0xff : END;
  }

  /** Returns the next byte or {@link #END}. */
  int read() throws IOException {
    int c = peek();
    if (c != END) {
      position++;
      newlines += c == '\n' ? 1 : 0;
    }
    return c;
  }

  /** Reads up to the first byte that is marked in a table, which must mark the newline. */
  void skipTo(boolean[] stops) throws IOException {
    do {
      int at = position;
      while (at < limit && !stops[buffer[at] & 0xff]) {
        at++;
      }
      position = at;
    } while (position == limit && fill());
  }

  private boolean fill() throws IOException {
    if (position - start > MAX_ENTRY_BYTES) {
      throw new IllegalArgumentException(
          "too large: an entry may have " + MAX_ENTRY_BYTES + " bytes");
    }
    if (limit == buffer.length) {
      buffer = Arrays.copyOf(buffer, 2 * limit + 1);
    }
    int count = in.read(buffer, limit, Math.min(buffer.length - limit, BUFFER_BYTES));
    hasEnded = count < 0;
    limit += Math.max(0, count);
    return !hasEnded;
  }

  /** Returns a byte of the current entry. */
  int at(int index) {
    return buffer[index] & 0xff;
  }

  /** Returns what has been read since a position of the current entry. */
  String since(int from) {
    return new String(buffer, from, position - from, UTF_8);
  }

  /** Returns the next line without its end. */
  Optional<String> readLine() throws IOException {
    beginEntry();
    while (peek() != '\n' && peek() != END) {
      position++;
    }
    String line = since(start);
    return read() == END && line.isEmpty() ? Optional.empty() : Optional.of(line);
  }
}
