package io.mq.ctl.cli.shell;

import io.mq.ctl.cluster.script.Utf8Lines;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingReader;

/**
 * The standard input of the shell's commands, such as {@code put TOPIC -}: first the rest of a
 * paste, then what is typed until Ctrl-D. The terminal edits those lines, as it does for {@code
 * cat}.
 */
final class TerminalInput extends InputStream {

  /** How soon a read notices Ctrl-C. */
  private static final long POLL_MILLIS = 100;

  private final Terminal terminal;
  private final Paste paste;
  private boolean isAtEnd;
  private ByteBuffer line = ByteBuffer.allocate(0);

  TerminalInput(Terminal terminal, Paste paste) {
    this.terminal = terminal;
    this.paste = paste;
  }

  /** Reads a line with its end, if it has one. The terminal limits its length. */
  String readLine(String prompt, Optional<String> pasted) throws IOException {
    terminal.writer().print(prompt + pasted.orElse(""));
    terminal.flush();
    StringBuilder text = new StringBuilder(pasted.orElse(""));
    while (pasted.isEmpty() && text.indexOf("\n", text.length() - 1) < 0) {
      int next = nextCharacter();
      if (next == NonBlockingReader.EOF) {
        isAtEnd = !text.isEmpty();
        break;
      }
      text.append((char) next);
    }
    if (pasted.isEmpty() && LineLimit.mayBeCut(text.toString().replace("\n", ""))) {
      throw new Utf8Lines.InvalidLineException(LineLimit.REFUSAL);
    }
    return text.toString();
  }

  private int nextCharacter() throws IOException {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        int next = terminal.reader().read(POLL_MILLIS);
        if (next != NonBlockingReader.READ_EXPIRED) {
          return next;
        }
      }
    } catch (InterruptedIOException e) {
      Thread.currentThread().interrupt();
    }
    throw new InterruptedIOException("interrupted");
  }

  /** Drops what was meant for a command that has ended. */
  void discard() {
    line = ByteBuffer.allocate(0);
    isAtEnd = false;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (!line.hasRemaining() && length > 0) {
      line = StandardCharsets.UTF_8.encode(isAtEnd ? "" : readLine("", paste.take()));
      if (!line.hasRemaining()) {
        isAtEnd = true;
        return -1;
      }
    }
    int count = Math.min(length, line.remaining());
    line.get(bytes, offset, count);
    return count;
  }
}
