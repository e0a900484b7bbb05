package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.shared.text.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** The end of what a command has printed. Thread-safe. */
final class OutputTail {

  static final int MAX_BYTES = 256 * 1024;

  private static final String DROPPED = " earlier bytes were dropped]";

  private final byte[] ring = new byte[MAX_BYTES];
  private long total;

  /** Reads a stream to its end. */
  void drain(InputStream in) {
    byte[] buffer = new byte[8_192];
    try (in) {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        append(buffer, count);
      }
    } catch (IOException e) {
      // The command was killed, which closes the stream.
    }
  }

  private synchronized void append(byte[] bytes, int count) {
    int at = (int) (total % MAX_BYTES);
    int untilEnd = Math.min(count, MAX_BYTES - at);
    System.arraycopy(bytes, 0, ring, at, untilEnd);
    System.arraycopy(bytes, untilEnd, ring, 0, count - untilEnd);
    total += count;
  }

  /** Returns true if the beginning was dropped. */
  synchronized boolean isCut() {
    return total > MAX_BYTES;
  }

  /** Does the same for the result of {@link #lines}. */
  static boolean isCut(List<String> lines) {
    return !lines.isEmpty() && lines.getFirst().endsWith(DROPPED);
  }

  /** Returns the text as it was printed. */
  synchronized String raw() {
    int size = (int) Math.min(total, MAX_BYTES);
    int start = isCut() ? (int) (total % MAX_BYTES) : 0;
    byte[] bytes = new byte[size];
    System.arraycopy(ring, start, bytes, 0, size - start);
    System.arraycopy(ring, 0, bytes, size - start, start);
    return UserText.decodeLeniently(bytes);
  }

  /** Returns printable lines of a limited length. */
  synchronized List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (isCut()) {
      lines.add("[" + (total - MAX_BYTES) + DROPPED);
    }
    raw().stripTrailing().lines().forEach(line -> lines.add(Printable.line(line)));
    return lines;
  }
}
