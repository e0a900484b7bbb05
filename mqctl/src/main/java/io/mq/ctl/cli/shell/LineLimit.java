package io.mq.ctl.cli.shell;

import io.mq.ctl.cluster.script.Utf8Lines;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Refuses lines that a terminal may have cut. While Linux's terminal edits a line itself, it drops
 * all but the first 4,095 bytes without a sign. It does so for {@code put TOPIC -}, and for what is
 * typed while a command runs. Only the length gives such a line away.
 */
public final class LineLimit extends FilterInputStream {

  private static final int BYTES = 4_095;
  private static final char REPLACEMENT = 0xFFFD;

  static final String REFUSAL =
      "a line was refused because it has 4,095 bytes, where the terminal cuts longer ones; save the"
          + " text in a file, and use put --file";

  private int length;

  /** Guards the unbuffered input of a terminal, which yields at most one line for each read. */
  public LineLimit(InputStream terminal) {
    super(terminal);
  }

  /** Tells the same of a decoded line without its end. The cut may have split a character. */
  static boolean mayBeCut(String line) {
    int bytes = line.getBytes(StandardCharsets.UTF_8).length;
    return bytes == BYTES
        || (bytes > BYTES && bytes <= BYTES + 2 && line.charAt(line.length() - 1) == REPLACEMENT);
  }

  @Override
  public int read() throws IOException {
    int next = in.read();
    count(next);
    return next;
  }

  @Override
  public int read(byte[] bytes, int offset, int max) throws IOException {
    int read = in.read(bytes, offset, max);
    for (int i = 0; i < read; i++) {
      count(bytes[offset + i]);
    }
    return read;
  }

  private void count(int next) throws IOException {
    boolean isCut = next == '\n' && length == BYTES;
    length = next == '\n' ? 0 : length + 1;
    if (isCut) {
      throw new Utf8Lines.InvalidLineException(REFUSAL);
    }
  }
}
