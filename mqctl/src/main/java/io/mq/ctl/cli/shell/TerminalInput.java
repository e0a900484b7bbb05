package io.mq.ctl.cli.shell;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Terminal;

/**
 * The standard input of the shell's commands, such as {@code put TOPIC -}: first the rest of a
 * paste, then what is typed until Ctrl-D. Unlike a read of the terminal itself, Ctrl-C ends it.
 */
final class TerminalInput extends InputStream {

  private final LineReader reader;
  private final Paste commands;
  private final Paste own;
  private ByteBuffer line = ByteBuffer.allocate(0);

  TerminalInput(Terminal terminal, Paste commands) {
    this.commands = commands;
    // Quotes and backslashes mean nothing here, and the lines are kept in no history.
    reader =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .variable(LineReader.DISABLE_HISTORY, true)
            .variable(LineReader.DISABLE_COMPLETION, true)
            .build();
    own = new Paste((LineReaderImpl) reader);
  }

  /** Reads a line without its end; empty after Ctrl-D. */
  Optional<String> readLine(String prompt, Optional<String> pasted) throws InterruptedIOException {
    String start = pasted.orElse("");
    if (start.endsWith("\n")) {
      reader.runMacro("\r");
    }
    try {
      return Optional.of(reader.readLine(prompt, null, start.replace("\n", "")));
    } catch (EndOfFileException e) {
      return Optional.empty();
    } catch (UserInterruptException e) {
      commands.discard();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /** Drops what was meant for a command that has ended. */
  void discard() {
    own.discard();
    line = ByteBuffer.allocate(0);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (!line.hasRemaining() && length > 0) {
      Optional<String> next = readLine("", commands.take());
      if (next.isEmpty()) {
        return -1;
      }
      line = StandardCharsets.UTF_8.encode(next.get() + "\n");
    }
    int count = Math.min(length, line.remaining());
    line.get(bytes, offset, count);
    return count;
  }
}
