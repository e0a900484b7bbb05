package io.mq.shared.backup;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Reads and verifies a backup from a stream, with one message in memory at a time. Discard the
 * content if {@link #read} throws, because the checksum is verified last.
 */
public final class BackupReader {

  static final String MAGIC = "mq-backup";
  static final int VERSION = 3;
  static final String OPEN = " open";
  static final String NAME = "name";
  static final String NEXT_MESSAGE_ID = "nextMessageId";
  static final String SETTINGS = "settings";

  /** Files of version 1 have no put times, settings and options. */
  private static final int FIRST_VERSION = 1;

  private static final int HASH_DIGITS = 32;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_LINE_BYTES = 4 << 20;
  private static final int MAX_MESSAGE_BYTES = 64 << 20;

  private final InputStream in;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final CRC32C checksum = new CRC32C();
  private final Set<String> names = new HashSet<>();
  private byte[] line = new byte[4 << 10];
  private int version;
  private int position;
  private int limit;
  private long messages;
  private long messageBytes;

  /** The next id of the current topic. */
  private long nextMessageId = 1;

  private BackupReader(InputStream in) {
    this.in = in;
  }

  /**
   * Reads a backup. The caller closes the stream.
   *
   * @throws BackupDamagedException if it is not a complete backup
   * @throws E if {@code content} throws it
   */
  public static <E extends Exception> BackupSummary read(InputStream in, BackupContent<E> content)
      throws IOException, E {
    return new BackupReader(in).read(content);
  }

  /** Verifies a backup without using its content. */
  public static BackupSummary verify(InputStream in) throws IOException {
    return read(
        in,
        new BackupContent<IOException>() {
          @Override
          public void time(long logMillis) {}

          @Override
          public void topic(String name, long nextMessageId, SortedMap<String, String> settings) {}

          @Override
          public void message(BackupMessage message, byte[] body) {}
        });
  }

  private <E extends Exception> BackupSummary read(BackupContent<E> content) throws IOException, E {
    String header = header();
    boolean isOpen = header.endsWith(OPEN);
    String createdAt = header.substring(0, header.length() - (isOpen ? OPEN.length() : 0));
    content.version(version);
    while (true) {
      int length = readLine(0);
      String[] words = new String(line, 0, length, StandardCharsets.UTF_8).split(" ", 6);
      if (words[0].equals("end")) {
        end(words);
        return new BackupSummary(createdAt, names.size(), messages, messageBytes, isOpen);
      }
      sum(length);
      if (words[0].equals("time") && words.length == 2 && names.isEmpty()) {
        content.time(number(words[1]));
      } else if (words[0].equals("topic") && words.length > 1) {
        topic(content, new String(line, 0, length, StandardCharsets.UTF_8).substring(6));
      } else if (words[0].equals("message") && words.length >= 4 && !names.isEmpty()) {
        message(content, words);
      } else if (words[0].equals("recent")
          && version >= BackupId.SINCE_VERSION
          && !names.isEmpty()) {
        content.recentId(recentId(words));
      } else {
        throw damaged("unknown line");
      }
    }
  }

  private String header() throws IOException {
    for (int i = 0; i < MAGIC.length(); i++) {
      if (next() != MAGIC.charAt(i)) {
        throw new BackupDamagedException("not a backup file");
      }
      line[i] = (byte) MAGIC.charAt(i);
    }
    int length = readLine(MAGIC.length());
    sum(length);
    String[] words = new String(line, 0, length, StandardCharsets.UTF_8).split(" ", 3);
    if (words.length != 3) {
      throw damaged("unknown header");
    }
    if (number(words[1]) < FIRST_VERSION || number(words[1]) > VERSION) {
      throw new BackupDamagedException(
          "backup format "
              + words[1]
              + " is not supported; use the version of mq that created the backup, or a later one");
    }
    version = (int) number(words[1]);
    return words[2];
  }

  private <E extends Exception> void topic(BackupContent<E> content, String json)
      throws IOException, E {
    String name;
    SortedMap<String, String> settings = Collections.emptySortedMap();
    int known = 2;
    try {
      JsonObject fields = Json.parse(json);
      name = fields.text(NAME);
      nextMessageId = fields.number(NEXT_MESSAGE_ID);
      if (fields.has(SETTINGS)) {
        settings = texts(fields.object(SETTINGS));
        known++;
      }
      known -= fields.fields().size();
    } catch (IOException e) {
      throw damaged("invalid topic, " + e.getMessage());
    }
    if (known != 0 || nextMessageId < 1 || !names.add(name)) {
      throw damaged(
          "duplicate topic or unknown field, " + json.substring(0, Math.min(json.length(), 300)));
    }
    content.topic(name, nextMessageId, settings);
  }

  private static SortedMap<String, String> texts(JsonObject json) throws JsonException {
    TreeMap<String, String> texts = new TreeMap<>();
    for (String name : json.fields().keySet()) {
      texts.put(name, json.text(name));
    }
    return texts;
  }

  /** Reads a message, whose line has the given words. */
  private <E extends Exception> void message(BackupContent<E> content, String[] words)
      throws IOException, E {
    long id = number(words[1]);
    long bytes = number(words[3]);
    if (id < 1
        || id >= nextMessageId
        || bytes > MAX_MESSAGE_BYTES
        || number(words[2]) > Integer.MAX_VALUE) {
      throw damaged(
          "message "
              + id
              + " has a wrong id or count, or more than "
              + MAX_MESSAGE_BYTES
              + " bytes");
    }
    SortedMap<String, String> options = Collections.emptySortedMap();
    if (words.length > 5) {
      try {
        options = texts(Json.parse(words[5]));
      } catch (JsonException e) {
        throw damaged("message " + id + " has invalid options, " + e.getMessage());
      }
    }
    byte[] body = body((int) bytes);
    if (next() != '\n') {
      throw damaged("message " + id + " has the wrong length");
    }
    checksum.update('\n');
    messages++;
    messageBytes += bytes;
    content.message(
        new BackupMessage(
            id, (int) number(words[2]), words.length > 4 ? number(words[4]) : 0, options),
        body);
  }

  private BackupId recentId(String[] words) throws BackupDamagedException {
    if (words.length != 4
        || words[3].length() != HASH_DIGITS
        || !words[3].chars().allMatch(HexFormat::isHexDigit)) {
      throw damaged("a recent id needs a message id, a time and 32 hexadecimal digits");
    }
    return new BackupId(
        number(words[1]),
        number(words[2]),
        HexFormat.fromHexDigitsToLong(words[3], 0, HASH_DIGITS / 2),
        HexFormat.fromHexDigitsToLong(words[3], HASH_DIGITS / 2, HASH_DIGITS));
  }

  private void end(String[] words) throws IOException {
    String sum = HexFormat.of().toHexDigits((int) checksum.getValue());
    if (words.length != 4
        || number(words[1]) != names.size()
        || number(words[2]) != messages
        || !words[3].equals(sum)) {
      throw new BackupDamagedException("checksum mismatch");
    }
    if (position < limit || fill()) {
      throw new BackupDamagedException("unexpected data after the end");
    }
  }

  /** Reads a line into {@link #line} and returns its length without the line feed. */
  private int readLine(int from) throws IOException {
    int length = from;
    for (byte read = next(); read != '\n'; read = next()) {
      if (length == MAX_LINE_BYTES) {
        throw damaged("a line has more than " + MAX_LINE_BYTES + " bytes");
      }
      if (length == line.length) {
        line = Arrays.copyOf(line, 2 * length);
      }
      line[length++] = read;
    }
    return length;
  }

  private void sum(int lineLength) {
    checksum.update(line, 0, lineLength);
    checksum.update('\n');
  }

  private byte[] body(int length) throws IOException {
    int done = Math.min(length, limit - position);
    // Grows with the bytes that are there, not with the length that the file claims.
    byte[] rest = in.readNBytes(length - done);
    if (rest.length < length - done) {
      throw cutOff();
    }
    byte[] body = new byte[length];
    System.arraycopy(buffer, position, body, 0, done);
    System.arraycopy(rest, 0, body, done, rest.length);
    position += done;
    checksum.update(body);
    return body;
  }

  private byte next() throws IOException {
    if (position == limit && !fill()) {
      throw cutOff();
    }
    return buffer[position++];
  }

  private boolean fill() throws IOException {
    position = 0;
    limit = Math.max(0, in.read(buffer));
    return limit > 0;
  }

  private long number(String digits) throws BackupDamagedException {
    try {
      long number = Long.parseLong(digits);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw damaged(JsonObject.describe(digits) + " is not a number");
  }

  private BackupDamagedException cutOff() {
    return new BackupDamagedException(
        "truncated after " + messages + (messages == 1 ? " message" : " messages"));
  }

  private BackupDamagedException damaged(String what) {
    return new BackupDamagedException("corrupt after " + messages + " messages: " + what);
  }
}
