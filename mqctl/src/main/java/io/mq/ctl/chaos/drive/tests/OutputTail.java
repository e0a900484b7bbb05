package io.mq.ctl.chaos.drive.tests;

import io.mq.shared.text.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The end of what a command has printed, and how to turn it into plain text. Thread-safe. */
final class OutputTail {

  static final int MAX_BYTES = 256 * 1024;

  private static final int MAX_LINE_CHARS = 500;
  private static final int MAX_NAME_CHARS = 200;

  private static final Pattern COLORS = Pattern.compile("\u001b\\[[0-9;?]*[A-Za-z]");

  /** What a terminal would obey, or what would reorder or break the text around it. */
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}\\x{FFFE}\\x{FFFF}&&[^\\t]]");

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
      lines.add("[" + (total - MAX_BYTES) + " earlier bytes were dropped]");
    }
    raw().stripTrailing().lines().forEach(line -> lines.add(line(line)));
    return lines;
  }

  static String line(String text) {
    return printable(text, MAX_LINE_CHARS);
  }

  /** Returns a user's text as one printable line that is short enough for a headline. */
  static String name(String text) {
    return printable(text.replaceAll("\\s+", " "), MAX_NAME_CHARS);
  }

  /** Drops colors, escapes other control characters, and cuts the middle out of a long text. */
  static String printable(String text, int maxChars) {
    String plain = COLORS.matcher(text).replaceAll("");
    String cut =
        plain.length() <= maxChars
            ? plain
            : plain.substring(0, maxChars / 2)
                + "..."
                + plain.substring(plain.length() - maxChars / 2);
    return UNPRINTABLE
        .matcher(cut)
        .replaceAll(found -> "\\\\u%04x".formatted(found.group().codePointAt(0)));
  }
}
