package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The output of a node. Readers do not get the values of the variables that a JVM announces at its
 * start: they may hold a password, and no flag of mqnode or the supervisor can turn that line off.
 *
 * @param update appends to the file before it is read, if it is a copy of output that is elsewhere
 */
public record NodeLog(Path file, Runnable update) {

  private static final int MAX_TAIL_BYTES = 256 * 1024;
  private static final int MAX_COPY = 8 << 20;
  private static final int QUOTED_LINES = 8;

  private static final Pattern JVM_OPTIONS =
      Pattern.compile("(Picked up (?:JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS: )([^\\n]*)");

  /** Uses a file that need not exist. */
  public NodeLog(Path file) {
    this(file, () -> {});
  }

  /** Returns the size in bytes. */
  public long size() {
    update.run();
    try {
      return Files.exists(file) ? Files.size(file) : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Returns the last lines behind {@code offset}, as many as an error quotes. */
  public List<String> lastLines(long offset) {
    return tail(offset, QUOTED_LINES);
  }

  /** Returns up to {@code count} last lines behind {@code offset}. */
  public List<String> tail(long offset, int count) {
    return tail(offset, Long.MAX_VALUE, count);
  }

  /** Returns up to {@code count} last lines between two offsets. */
  public List<String> tail(long offset, long limit, int count) {
    update.run();
    if (!Files.exists(file)) {
      return List.of();
    }
    long end = Math.min(limit, file.toFile().length());
    String text =
        new String(bytes(Math.max(offset, end - MAX_TAIL_BYTES), end), StandardCharsets.UTF_8);
    List<String> lines = text.lines().toList();
    return lines.subList(Math.max(0, lines.size() - count), lines.size());
  }

  /**
   * Copies the output behind {@code offset}; of a long one only the last {@value #MAX_COPY} bytes.
   *
   * @return the offset at which the copy begins
   */
  public long copy(long offset, Path target) throws IOException {
    update.run();
    if (Files.exists(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        long size = Files.size(file);
        long start = Math.max(Math.min(offset, size), size - MAX_COPY);
        in.skipNBytes(start);
        Files.write(target, masked(in.readNBytes(MAX_COPY)));
        return start;
      }
    }
    return 0;
  }

  /** Keeps the length, so that offsets stay valid. */
  private static byte[] masked(byte[] bytes) {
    return JVM_OPTIONS
        .matcher(new String(bytes, StandardCharsets.ISO_8859_1))
        .replaceAll(found -> "$1" + "*".repeat(found.group(2).length()))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns the next whole lines behind {@code offset}, and skips none. */
  public Lines next(long offset) {
    return read(offset, size());
  }

  /** Like {@link #next}, but begins again if the file has shrunk, as after a wipe. */
  public Lines follow(long offset) {
    long size = size();
    return read(size < offset ? 0 : offset, size);
  }

  /** Whole lines, and the offset behind them. */
  public record Lines(String text, long end) {}

  /** Returns the whole lines behind {@code offset}; of a long output only the last ones. */
  public Lines linesFrom(long offset) {
    long size = size();
    return read(Math.max(Math.min(offset, size), size - MAX_TAIL_BYTES), size);
  }

  private Lines read(long offset, long size) {
    if (size <= offset) {
      return new Lines("", offset);
    }
    byte[] bytes = bytes(offset, Long.MAX_VALUE);
    int whole = wholeLines(bytes);
    return new Lines(new String(bytes, 0, whole, StandardCharsets.UTF_8), offset + whole);
  }

  /** Returns the masked output between two offsets; of a long one only the beginning. */
  private byte[] bytes(long start, long end) {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      in.seek(start);
      byte[] bytes = new byte[Math.clamp(Math.min(end, in.length()) - start, 0, MAX_TAIL_BYTES)];
      in.readFully(bytes);
      return masked(bytes);
    } catch (IOException e) {
      throw ClusterException.failed("cannot read " + file + ": " + e.getMessage() + ".");
    }
  }

  /** Returns the length of all complete lines; a line that fills the buffer counts as complete. */
  private static int wholeLines(byte[] bytes) {
    for (int length = bytes.length; length > 0; length--) {
      if (bytes[length - 1] == '\n') {
        return length;
      }
    }
    return bytes.length == MAX_TAIL_BYTES ? bytes.length : 0;
  }
}
