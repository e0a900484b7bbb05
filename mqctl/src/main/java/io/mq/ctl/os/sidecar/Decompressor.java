package io.mq.ctl.os.sidecar;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decodes an HTTP body in gzip or deflate as it arrives. What it cannot decode passes unchanged, so
 * that different bodies still differ.
 */
final class Decompressor implements Consumer<String> {

  /** The traffic of the tests waits meanwhile, and a small body can expand a thousandfold. */
  private static final int MAX_DECODED = 16 << 20;

  private static final int MAX_HEADER = 1 << 12;

  // The layout of gzip is that of RFC 1952.
  private static final String GZIP = "\u001f\u008b";
  private static final int HEADER_BYTES = 10;
  private static final int TRAILER_BYTES = 8;
  private static final int HAS_CRC = 2;
  private static final int HAS_EXTRA = 4;
  private static final int HAS_NAME = 8;
  private static final int HAS_COMMENT = 16;

  private final Consumer<String> next;
  private String start = "";
  private Optional<Inflater> inflater = Optional.empty();
  private boolean hasEnded;
  private int trailerBytes;

  Decompressor(Consumer<String> next) {
    this.next = next;
  }

  /** Takes the next bytes, one in each character. */
  @Override
  public void accept(String data) {
    if (hasEnded) {
      int skipped = Math.min(trailerBytes, data.length());
      trailerBytes -= skipped;
      next.accept(data.substring(skipped));
    } else if (inflater.isPresent()) {
      inflate(inflater.get(), data);
    } else {
      begin(start + data);
    }
  }

  private void begin(String data) {
    start = "";
    boolean isGzip = data.startsWith(GZIP);
    int header = isGzip ? gzipHeaderLength(data) : 0;
    if (data.length() >= GZIP.length() && header <= data.length()) {
      // Some servers leave out the zlib header of deflate, which ends its first byte with an 8.
      inflater = Optional.of(new Inflater(isGzip || (data.charAt(0) & 0xf) != 8));
      trailerBytes = isGzip ? TRAILER_BYTES : 0;
      accept(data.substring(header));
    } else if (data.length() < MAX_HEADER) {
      start = data;
    } else {
      end(data);
    }
  }

  /** Returns more than the length of the data if the header is not complete yet. */
  private static int gzipHeaderLength(String data) {
    int length = HEADER_BYTES;
    if (data.length() < length + 2) {
      return Integer.MAX_VALUE;
    }
    int flags = data.charAt(3);
    if ((flags & HAS_EXTRA) != 0) {
      length += 2 + data.charAt(length) + (data.charAt(length + 1) << Byte.SIZE);
    }
    for (int texts = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT)); texts > 0; texts--) {
      length = data.indexOf('\0', length) + 1;
      if (length == 0) {
        return Integer.MAX_VALUE;
      }
    }
    return length + ((flags & HAS_CRC) == 0 ? 0 : 2);
  }

  private void inflate(Inflater stream, String data) {
    stream.setInput(data.getBytes(StandardCharsets.ISO_8859_1));
    byte[] buffer = new byte[1 << 13];
    try {
      int count;
      do {
        count = stream.inflate(buffer);
        next.accept(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
      } while (count > 0 && stream.getBytesWritten() < MAX_DECODED);
      if (count > 0 || stream.finished() || stream.needsDictionary()) {
        end(data.substring(data.length() - stream.getRemaining()));
      }
    } catch (DataFormatException e) {
      trailerBytes = 0;
      end(data);
    }
  }

  private void end(String rest) {
    inflater.ifPresent(Inflater::end);
    hasEnded = true;
    accept(rest);
  }
}
