package io.mq.ctl.cli.watch;

import java.io.IOException;
import java.util.Optional;
import org.jline.utils.NonBlockingReader;

/**
 * Reads what a terminal sends for one key, and never waits long. JLine's reader of bindings waits
 * without end for the rest of an escape sequence, and takes the end of an unknown one for keys.
 */
record KeyReader(NonBlockingReader reader) {

  private static final char ESCAPE = 0x1B;
  static final String CTRL_D = "\u0004";

  /** How long the next character of an escape sequence may take. */
  private static final int SEQUENCE_MILLIS = 100;

  private static final int MAX_SEQUENCE_LENGTH = 32;

  /** Returns the next key if one comes in time, or Ctrl-D if the terminal is gone. */
  Optional<String> next(long timeoutMillis) {
    try {
      int first = reader.read(timeoutMillis);
      return switch (first) {
        case NonBlockingReader.READ_EXPIRED -> Optional.empty();
        case NonBlockingReader.EOF -> Optional.of(CTRL_D);
        case ESCAPE -> Optional.of(sequence());
        default -> Optional.of(Character.toString(first));
      };
    } catch (IOException e) {
      return Optional.of(CTRL_D);
    }
  }

  /** Reads the rest of a sequence of ECMA-48: [ or O, parameters, and one final character. */
  private String sequence() throws IOException {
    StringBuilder keys = new StringBuilder().append(ESCAPE);
    int next = reader.peek(SEQUENCE_MILLIS);
    boolean continues = next == '[' || next == 'O';
    while (continues && keys.length() < MAX_SEQUENCE_LENGTH) {
      keys.append((char) reader.read());
      boolean isFinal = keys.length() > 2 && next >= '@' && next != '[';
      next = isFinal ? NonBlockingReader.READ_EXPIRED : reader.peek(SEQUENCE_MILLIS);
      continues = next >= ' ';
    }
    return keys.toString();
  }
}
