package io.mq.ctl.cluster.script;

import io.mq.shared.config.NodeLimits;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads lines of UTF-8 that end in LF or CRLF. Unlike a {@link java.io.BufferedReader}, it limits
 * their length, replaces no invalid bytes, and ends no line at a lone carriage return.
 */
public final class Utf8Lines implements Closeable {

  /** The longest line: no node accepts a larger request. */
  public static final int MAX_LINE_BYTES = NodeLimits.MAX_BODY_BYTES;

  /** A line that cannot be read. Those before it were read completely. */
  public static final class InvalidLineException extends IOException {
    private static final long serialVersionUID = 1L;

    public InvalidLineException(String message) {
      super(message);
    }
  }

  private final InputStream in;
  private final String name;
  private int number;
  private boolean isAtEnd;

  /** Creates a reader whose errors call the input {@code name}. */
  public Utf8Lines(InputStream in, String name) {
    this.in = new BufferedInputStream(in);
    this.name = name;
  }

  /** Returns the next line without its end; empty at the end of the input. */
  public Optional<String> next() throws IOException {
    number++;
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = in.read();
    for (; next >= 0 && next != '\n'; next = in.read()) {
      if (line.size() == MAX_LINE_BYTES) {
        throw tooLong();
      }
      line.write(next);
    }
    isAtEnd = next < 0;
    if (next < 0 && line.size() == 0) {
      return Optional.empty();
    }
    try {
      String text =
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(line.toByteArray()))
              .toString();
      return Optional.of(
          next == '\n' && text.endsWith("\r") ? text.substring(0, text.length() - 1) : text);
    } catch (CharacterCodingException e) {
      throw invalid("is not UTF-8; convert it, for example with iconv");
    }
  }

  InvalidLineException tooLong() {
    return invalid("is longer than " + (MAX_LINE_BYTES >> 20) + " MiB");
  }

  InvalidLineException invalid(String problem) {
    return new InvalidLineException("line " + number + " of " + name + " " + problem);
  }

  /** Returns true if the last line had no line feed. */
  boolean isAtEnd() {
    return isAtEnd;
  }

  /** Returns true if more input has arrived already. */
  public boolean isReady() throws IOException {
    return in.available() > 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
