package io.mq.ctl.cli.output;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stdout or stderr in UTF-8, which also takes messages that are no text. On a terminal, it escapes
 * all control characters but the colors of {@link Style}, so that no command can forget to.
 */
public final class StandardStream extends PrintWriter {

  /** How errors and warnings begin. */
  private static final String COMPLAINT = "mqctl: ";

  private static final int FITS_ANYWHERE = 40;

  private final OutputStream bytes;
  private final boolean wrapsComplaints;
  private final boolean isTerminal;
  private final StdoutCalls calls;

  public StandardStream(FileDescriptor descriptor, boolean isTerminal) {
    this(descriptor, isTerminal, StdoutCalls.NATIVE);
  }

  /** Creates a stream that asks another system than this machine's about its reader. */
  public StandardStream(FileDescriptor descriptor, boolean isTerminal, StdoutCalls calls) {
    this(
        new BufferedOutputStream(new FileOutputStream(descriptor)),
        isTerminal,
        isTerminal && descriptor == FileDescriptor.err,
        calls);
  }

  StandardStream(OutputStream bytes, boolean isTerminal, boolean wrapsComplaints) {
    this(bytes, isTerminal, wrapsComplaints, StdoutCalls.NATIVE);
  }

  private StandardStream(
      OutputStream bytes, boolean isTerminal, boolean wrapsComplaints, StdoutCalls calls) {
    super(bytes, false, StandardCharsets.UTF_8);
    this.wrapsComplaints = wrapsComplaints;
    this.bytes = bytes;
    this.isTerminal = isTerminal;
    this.calls = calls;
  }

  public boolean isTerminal() {
    return isTerminal;
  }

  StdoutCalls calls() {
    return calls;
  }

  @Override
  public void write(String text, int offset, int length) {
    if (isTerminal) {
      String shown = Style.shown(text.substring(offset, offset + length));
      if (wrapsComplaints && shown.startsWith(COMPLAINT)) {
        shown = wrapped(shown);
      }
      super.write(shown, 0, shown.length());
    } else {
      super.write(text, offset, length);
    }
  }

  /** Fits a message into the terminal on stderr. */
  public static String wrapped(String message) {
    // Asking for the width takes a process, which most notes are too short to be worth.
    return message.length() <= FITS_ANYWHERE
        ? message
        : wrapped(message, Terminals.columns(2).getAsInt());
  }

  /** Breaks lines at spaces, as a terminal would not. Indented ones quote a log or a file. */
  static String wrapped(String message, int columns) {
    return Stream.of(message.split("\n", -1))
        .flatMap(line ->
            line.startsWith(" ") ? Stream.of(line) : Columns.wrapSentence(line, columns).stream())
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void write(char[] text, int offset, int length) {
    write(new String(text, offset, length));
  }

  @Override
  public void write(int character) {
    write(String.valueOf((char) character));
  }

  /** Erases the line above the cursor of a terminal, which no text that is written here can do. */
  public void eraseLastLine() {
    String codes = "\r\u001b[1A\u001b[J";
    super.write(codes, 0, codes.length());
  }

  /** Writes bytes as they are. Not for terminals. */
  public void writeBytes(byte[] data, int offset, int length) {
    flush();
    try {
      bytes.write(data, offset, length);
      bytes.flush();
    } catch (IOException e) {
      setError();
    }
  }
}
