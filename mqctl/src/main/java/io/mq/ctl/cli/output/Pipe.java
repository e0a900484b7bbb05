package io.mq.ctl.cli.output;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stdout as a pipe or a {@link StdoutSocket}, which tells how much of an output its reader has
 * taken.
 */
public final class Pipe {

  private static final int FILE_TYPE = 0xf000;
  private static final int FIFO = 0x1000;
  private static final int SOCKET = 0xc000;

  /** What an empty pipe takes without blocking. */
  private static final int CAPACITY = 65_536;

  /** Either end of a pipe tells what it holds, even after the reader has ended. */
  private static final FileInputStream CONTENT = new FileInputStream(FileDescriptor.out);

  private final StandardStream stdout;
  private final byte[] output;
  private final boolean isSocket = isSocket();
  private int written;
  private int read;

  /** Prepares to send an output to a stream that {@link #is} a pipe. */
  public Pipe(StandardStream stdout, byte[] output) {
    this.stdout = stdout;
    this.output = output;
  }

  /** Returns whether a writer is stdout, and that is a pipe. */
  public static boolean is(PrintWriter out) {
    return out instanceof StandardStream && (fileType() == FIFO || isSocket());
  }

  private static boolean isSocket() {
    return fileType() == SOCKET && System.getProperty("os.name").equals("Linux");
  }

  private static int fileType() {
    try {
      return (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE;
    } catch (IOException e) {
      return 0; // It is closed, which the first write reports.
    }
  }

  /** Writes the next part if the pipe is empty, so that a slow reader does not block the caller. */
  public void refill() {
    if (written < output.length && isEmpty()) {
      read = written;
      int length = Math.min(CAPACITY, output.length - written);
      stdout.writeBytes(output, written, length);
      written += stdout.checkError() ? 0 : length;
    }
  }

  /** Returns how many bytes the reader has taken. Other writers can only make the number lower. */
  public int bytesRead() {
    if (!isSocket) {
      read = Math.max(read, written - unread());
    } else if (isEmpty()) {
      read = written;
    }
    return read;
  }

  private boolean isEmpty() {
    return isSocket ? StdoutSocket.isAllRead() : unread() == 0;
  }

  private static int unread() {
    try {
      return CONTENT.available();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot ask what stdout holds: " + e.getMessage(), e);
    }
  }
}
