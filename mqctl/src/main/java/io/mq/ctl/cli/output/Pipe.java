package io.mq.ctl.cli.output;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Stdout as a pipe, or as the socket that Node.js and ksh use in its place. Tells how much of an
 * output the reader has certainly taken.
 */
public final class Pipe {

  /** What a pipe of Linux takes without blocking, once {@code poll} says that it has room. */
  private static final int PAGE = 4_096;

  private static final long UNKNOWN = Long.MAX_VALUE;

  /**
   * How far the reader has come.
   *
   * @param bytesRead of the current output. Other writers can only make the number lower
   * @param isDrained whether the reader has taken this output, and all that was written before it
   */
  public record Progress(int bytesRead, boolean isDrained, boolean hasReaderEnded) {}

  private final StandardStream stdout;
  private final StdoutCalls calls;
  private final boolean isSocket;
  private byte[] output = {};
  private int written;
  private int read;

  /**
   * At most so many bytes lie between the reader and the end of what mqctl has written. What other
   * processes write later does not count, or a pipe that they keep busy would never seem read.
   */
  private long ahead;

  private long unreadBefore;

  private Pipe(StandardStream stdout, boolean isSocket) {
    this.stdout = stdout;
    this.calls = stdout.calls();
    this.isSocket = isSocket;
  }

  /** Returns the pipe behind a writer; empty if there is none, or if it {@link #hidesProgress}. */
  public static Optional<Pipe> of(PrintWriter out) {
    if (!(out instanceof StandardStream stdout) || hidesProgress(out)) {
      return Optional.empty();
    }
    return switch (stdout.calls().stat().type()) {
      case PIPE -> Optional.of(new Pipe(stdout, false));
      case SOCKET -> Optional.of(new Pipe(stdout, true));
      case OTHER -> Optional.empty();
    };
  }

  /** Returns whether a writer leads to a reader, and the system does not tell what that took. */
  public static boolean hidesProgress(PrintWriter out) {
    if (!(out instanceof StandardStream stdout)) {
      return false;
    }
    StdoutCalls calls = stdout.calls();
    StdoutCalls.Stat stat = calls.stat();
    return switch (stat.type()) {
      // macOS counts the bytes only of a pipe that has no name.
      case PIPE -> !calls.isLinux() && stat.links() > 0;
      case SOCKET -> calls.queued().isEmpty();
      case OTHER -> false;
    };
  }

  /** Begins an output, which {@link #advance} writes. */
  public void begin(byte[] bytes) {
    output = bytes;
    written = 0;
    read = 0;
    ahead = UNKNOWN;
  }

  /** Writes as much as fits, so that a slow reader does not block the caller. */
  public Progress advance() {
    while (written < output.length && !stdout.checkError() && has(StdoutCalls.POLLOUT)) {
      int length = Math.min(PAGE, output.length - written);
      stdout.writeBytes(output, written, length);
      written += stdout.checkError() ? 0 : length;
      ahead = UNKNOWN;
    }
    // Asked first, because a reader may take the rest and end at any moment.
    boolean hasEnded = ReaderWatch.hasEnded(stdout);
    OptionalLong unread = isSocket ? unreadInSocket() : unreadInPipe();
    if (unread.isPresent()) {
      long now = unread.getAsLong();
      // A pipe shrinks only at its front, so the reader has taken at least as much as it has
      // shrunk.
      long taken = Math.max(0, unreadBefore - now);
      ahead = ahead == UNKNOWN ? now : Math.clamp(ahead - taken, 0, now);
      unreadBefore = now;
      read = (int) Math.max(read, written - ahead);
    }
    return new Progress(read, read == output.length && ahead == 0, hasEnded);
  }

  /**
   * Linux has the count in {@code FIONREAD}, even after the reader has ended. macOS has it in
   * {@code fstat}, and only until then. Each answers 0 to the other call.
   */
  private OptionalLong unreadInPipe() {
    long unread = Math.max(calls.readable(), calls.stat().size());
    boolean isValid = calls.isLinux() || !ReaderWatch.hasEnded(stdout);
    return isValid ? OptionalLong.of(unread) : OptionalLong.empty();
  }

  /** A socket counts buffers instead of bytes, so it can only tell that all was read. */
  private OptionalLong unreadInSocket() {
    // A reader that ends empties the socket too, but Linux first marks it with an error. A write
    // that fails may clear that mark.
    boolean isAllRead =
        calls.queued().orElse(1) == 0 && !has(StdoutCalls.POLLERR) && !stdout.checkError();
    return isAllRead ? OptionalLong.of(0) : OptionalLong.empty();
  }

  private boolean has(int event) {
    return (calls.poll(StdoutCalls.POLLOUT) & event) != 0;
  }
}
