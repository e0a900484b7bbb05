package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Follows a file to which a test or a node writes JSON lines. The SDKs empty the file whenever a
 * program starts, so it is read from its beginning again if what was read has changed. A line may
 * therefore be passed on more than once. For one thread at a time.
 */
final class AssertionFile {

  static final int MAX_LINE_BYTES = 1 << 20;
  static final long MAX_FILE_BYTES = 256L << 20;

  /** So many of the last bytes that were read must be unchanged to continue after them. */
  private static final int MAX_SEAM_BYTES = 64 * 1024;

  /** A string of JSON, which may lack its end, or else a word between the signs of JSON. */
  private static final Pattern TOKEN =
      Pattern.compile("(?s)\"(?:[^\"\\\\]++|\\\\.)*+\"?|([^\\x00-\\x20{}\\[\\]:,\"\\\\]++)");

  private static final Pattern PLAIN =
      Pattern.compile(
          "true|false|null|-?(0|[1-9][0-9]{0,17})(\\.[0-9]{1,30})?([eE][-+]?[0-9]{1,2})?");

  /** Receives what the lines say. */
  interface Listener {
    void assertion(Assertion assertion);

    void setupComplete();

    /** Reports that an assertion may have been missed. */
    void unreadable(String problem);
  }

  private final Path file;
  private final Listener listener;
  private long offset;
  private byte[] seam = new byte[0];
  private long seenSize;
  private FileTime seenTime = FileTime.fromMillis(0);

  AssertionFile(Path file, Listener listener) {
    this.file = file;
    this.listener = listener;
  }

  /**
   * Reads the new lines.
   *
   * @param isLast whether the writer has ended, so that a line without its line feed is complete
   */
  void poll(boolean isLast) {
    if (!isLast && !Files.exists(file)) {
      return; // The usual case, and an exception a hundred times a second is dear.
    }
    try {
      BasicFileAttributes now =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (!now.isRegularFile()) {
        listener.unreadable(file.getFileName() + " is not a regular file");
      } else if (isLast || now.size() != seenSize || !now.lastModifiedTime().equals(seenTime)) {
        seenSize = now.size();
        seenTime = now.lastModifiedTime();
        read(Math.min(now.size(), MAX_FILE_BYTES), isLast);
        if (now.size() > MAX_FILE_BYTES) {
          listener.unreadable("the file is larger than " + (MAX_FILE_BYTES >> 20) + " MiB");
        }
      }
    } catch (NoSuchFileException e) {
      // Most programs report no assertions.
    } catch (IOException e) {
      listener.unreadable(e.toString());
    }
  }

  private void read(long size, boolean isLast) throws IOException {
    if (!Arrays.equals(seam, bytesBefore(offset))) {
      offset = 0;
    }
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      long position = in.skip(offset);
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      for (int next = in.read(); next >= 0 && position < size; next = in.read()) {
        position++;
        if (next == '\n') {
          parse(line, true);
          line.reset();
          offset = position;
        } else if (next != 0 && line.size() <= MAX_LINE_BYTES) {
          line.write(next); // Zeros fill the gap if a program writes on after another one's start.
        }
      }
      if (isLast) {
        parse(line, false);
      }
    }
    seam = bytesBefore(offset);
  }

  private byte[] bytesBefore(long end) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      long start = Math.max(0, end - MAX_SEAM_BYTES);
      return in.skip(start) == start ? in.readNBytes((int) (end - start)) : new byte[0];
    }
  }

  private void parse(ByteArrayOutputStream bytes, boolean isWhole) {
    String line = bytes.toString(StandardCharsets.UTF_8);
    if (bytes.size() > MAX_LINE_BYTES) {
      listener.unreadable("a line is longer than " + (MAX_LINE_BYTES >> 20) + " MiB");
      return;
    }
    if (line.isBlank()) {
      return;
    }
    try {
      JsonObject json = Json.parse(withPlainNumbers(line));
      if (json.has("antithesis_assert")) {
        Assertion.read(json.object("antithesis_assert")).ifPresent(listener::assertion);
      } else if (json.has("antithesis_setup")
          && json.object("antithesis_setup").text("status", "").equals("complete")) {
        listener.setupComplete();
      }
    } catch (JsonException e) {
      // A program that is killed may leave half a line, which matters only if it had failed.
      if (isWhole || line.matches("(?s).*(\"condition\": ?false|nreachable).*")) {
        listener.unreadable(Printable.name(e.getMessage()) + ", in " + Printable.name(line));
      }
    }
  }

  /**
   * Puts quotes around the values that JSON lacks or that are too large for it, such as {@code
   * NaN}, {@code -Infinity} and {@code 1e999}, which SDKs copy into the details of an assertion.
   */
  private static String withPlainNumbers(String line) {
    return TOKEN
        .matcher(line)
        .replaceAll(
            it -> it.group(1) == null || PLAIN.matcher(it.group()).matches() ? "$0" : "\"$0\"");
  }
}
