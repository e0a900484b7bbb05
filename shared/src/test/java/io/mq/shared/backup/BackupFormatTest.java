package io.mq.shared.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupFormatTest {

  /** Users have such files: changing the format needs a new version and a reader for both. */
  private static final String VERSION_1 =
      """
      mq-backup 1 2026-12-17T08:01:02Z
      topic {"name":"orders","nextMessageId":8}
      message 3 1 11
      first order
      message 7 0 12
      second order
      end 1 2 8908fe74
      """;

  private static final String VERSION_2 =
      """
      mq-backup 2 2026-12-17T08:01:02Z
      time 85000
      topic {"name":"orders","nextMessageId":8,"settings":{"delayMillis":"5000"}}
      message 3 1 11 62000
      first order
      message 7 0 12 62345 {"group":"blue and green"}
      second order
      end 1 2 e5b6eac6
      """;

  private static final String VERSION_3 =
      """
      mq-backup 3 2026-12-17T08:01:02Z
      time 85000
      topic {"name":"orders","nextMessageId":8,"settings":{"delayMillis":"5000"}}
      message 3 1 11 62000
      first order
      message 7 0 12 62345 {"group":"blue and green"}
      second order
      recent 7 362345 00112233445566778899aabbccddeeff
      end 1 2 790f2c37
      """;

  private static BackupMessage message(long id, int attempts) {
    return new BackupMessage(id, attempts, 0, Collections.emptySortedMap());
  }

  private static String written() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(out, Instant.parse("2026-12-17T08:01:02.345Z"), false);
    writer.time(85_000);
    writer.topic("orders", 8, new TreeMap<>(Map.of("delayMillis", "5000")));
    writer.message(
        new BackupMessage(3, 1, 62_000, Collections.emptySortedMap()),
        "first order".getBytes(StandardCharsets.UTF_8));
    writer.message(
        new BackupMessage(7, 0, 62_345, new TreeMap<>(Map.of("group", "blue and green"))),
        "second order".getBytes(StandardCharsets.UTF_8));
    writer.recentId(new BackupId(7, 362_345, 0x0011223344556677L, 0x8899aabbccddeeffL));
    writer.finish();
    return out.toString(StandardCharsets.UTF_8);
  }

  private static BackupSummary verify(byte[] bytes) throws IOException {
    return BackupReader.verify(new ByteArrayInputStream(bytes));
  }

  private static String refusal(byte[] bytes) {
    return assertThrows(BackupDamagedException.class, () -> verify(bytes)).getMessage();
  }

  @Test
  void a_backup_looks_as_documented() throws IOException {
    String text = written();
    assertEquals(VERSION_3, text);
    assertEquals(
        new BackupSummary("2026-12-17T08:01:02Z", 1, 2, 23, false),
        verify(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void backups_of_version_2_can_still_be_read() throws IOException {
    assertEquals(2, verify(VERSION_2.getBytes(StandardCharsets.UTF_8)).messages());
  }

  @Test
  void backups_of_version_1_can_still_be_read() throws IOException {
    assertEquals(
        new BackupSummary("2026-12-17T08:01:02Z", 1, 2, 23, false),
        verify(VERSION_1.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void messages_of_any_size_and_content_are_preserved() throws IOException {
    byte[] all = new byte[200_000];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(out, Instant.EPOCH, false);
    List<String> expected = new ArrayList<>();
    writer.topic("empty \"é\n", 5, Collections.emptySortedMap());
    expected.add("empty \"é\n 5 {}");
    SortedMap<String, String> settings = new TreeMap<>(Map.of("attribute.a b", "x".repeat(9_000)));
    writer.topic("t", 301, settings);
    expected.add("t 301 " + settings);
    for (int id = 1; id <= 300; id++) {
      byte[] body = Arrays.copyOf(all, id * id);
      writer.message(message(id, 0), body);
      expected.add(id + " 0 " + Arrays.hashCode(body));
    }
    writer.finish();

    List<String> read = new ArrayList<>();
    BackupReader.read(
        new ByteArrayInputStream(out.toByteArray()),
        new BackupContent<IOException>() {
          @Override
          public void time(long logMillis) {
            read.add("time " + logMillis);
          }

          @Override
          public void topic(String name, long nextMessageId, SortedMap<String, String> settings) {
            read.add(name + " " + nextMessageId + " " + settings);
          }

          @Override
          public void message(BackupMessage message, byte[] body) {
            read.add(message.id() + " " + message.attempts() + " " + Arrays.hashCode(body));
          }
        });

    assertEquals(expected, read);
  }

  @Test
  void truncated_backups_are_rejected() throws IOException {
    byte[] whole = written().getBytes(StandardCharsets.UTF_8);
    for (int length = 0; length < whole.length; length++) {
      String refusal = refusal(Arrays.copyOf(whole, length));
      assertTrue(refusal.startsWith("truncated after "), length + ": " + refusal);
    }
  }

  @Test
  void any_flipped_bit_is_detected() throws IOException {
    byte[] whole = written().getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < whole.length * 8; i++) {
      byte[] damaged = whole.clone();
      damaged[i / 8] ^= (byte) (1 << (i % 8));
      refusal(damaged);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mq-backup 3 | mq-backup 4 | backup format 4 is not supported; use the version of mq that"
            + " created the backup, or a later one",
        "mq-backup 3 | PK-backup 3 | not a backup file",
        "end 1 2     | end 1 3     | checksum mismatch",
        "settings    | ttl         | corrupt after 0 messages: duplicate topic or unknown field,"
            + " {\"name\":\"orders\",\"nextMessageId\":8,\"ttl\":{\"delayMillis\":\"5000\"}}",
        "message 7 0 | message 8 0 | corrupt after 1 messages: message 8 has a wrong id or count,"
            + " or more than 67108864 bytes",
      })
  void errors_say_what_is_wrong(String from, String to, String refusal) throws IOException {
    assertEquals(refusal, refusal(written().replace(from, to).getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void data_after_the_end_is_rejected() throws IOException {
    assertEquals(
        "unexpected data after the end",
        refusal((written() + "x").getBytes(StandardCharsets.UTF_8)));
  }
}
