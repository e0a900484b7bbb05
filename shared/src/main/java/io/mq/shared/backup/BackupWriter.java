package io.mq.shared.backup;

import io.mq.shared.json.Json;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes a backup to a stream. Without {@link #finish} it is incomplete, and readers reject it. */
public final class BackupWriter implements BackupContent<IOException> {

  /** The version of the format that this program writes. */
  public static final int VERSION = BackupReader.VERSION;

  private static final int BUFFER_BYTES = 64 << 10;

  private final OutputStream target;
  private final CRC32C checksum = new CRC32C();
  private final OutputStream out;
  private long topics;
  private long messages;

  /**
   * Writes the header. The caller closes {@code target}.
   *
   * @param isOpen see {@link BackupSummary#isOpen}
   */
  public BackupWriter(OutputStream target, Instant createdAt, boolean isOpen) throws IOException {
    this.target = target;
    this.out = new BufferedOutputStream(new CheckedOutputStream(target, checksum), BUFFER_BYTES);
    line(
        BackupReader.MAGIC
            + " "
            + VERSION
            + " "
            + createdAt.truncatedTo(ChronoUnit.SECONDS)
            + (isOpen ? BackupReader.OPEN : ""));
  }

  @Override
  public void time(long logMillis) throws IOException {
    line("time " + logMillis);
  }

  @Override
  public void topic(String name, long nextMessageId, SortedMap<String, String> settings)
      throws IOException {
    Map<String, Object> fields =
        Json.object(BackupReader.NAME, name, BackupReader.NEXT_MESSAGE_ID, nextMessageId);
    if (!settings.isEmpty()) {
      fields.put(BackupReader.SETTINGS, settings);
    }
    line("topic " + Json.write(fields));
    topics++;
  }

  @Override
  public void message(BackupMessage message, byte[] body) throws IOException {
    line(
        "message "
            + message.id()
            + " "
            + message.attempts()
            + " "
            + body.length
            + " "
            + message.putMillis()
            + (message.options().isEmpty() ? "" : " " + Json.write(message.options())));
    out.write(body);
    out.write('\n');
    messages++;
  }

  @Override
  public void recentId(BackupId id) throws IOException {
    String hash = HexFormat.of().toHexDigits(id.high()) + HexFormat.of().toHexDigits(id.low());
    line("recent " + id.messageId() + " " + id.untilMillis() + " " + hash);
  }

  /** Writes the last line, with the checksum. */
  public void finish() throws IOException {
    out.flush();
    String sum = HexFormat.of().toHexDigits((int) checksum.getValue());
    line("end " + topics + " " + messages + " " + sum);
    out.flush();
    target.flush();
  }

  private void line(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.write('\n');
  }
}
