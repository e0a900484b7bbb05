package io.mq.node.server.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/** Decodes the parts of URLs and forms. Unlike the JDK, it never puts U+FFFD for invalid bytes. */
public final class PercentEncoding {

  private PercentEncoding() {}

  /** Decodes a segment of a path; empty if it is not percent-encoded UTF-8. */
  public static Optional<String> segment(String encoded) {
    byte[] bytes = encoded.getBytes(StandardCharsets.UTF_8);
    return decode(bytes, 0, bytes.length, (byte) '+');
  }

  /** Decodes a name or value of a form, in which a plus is a space. */
  public static Optional<String> field(byte[] form, int start, int end) {
    return decode(form, start, end, (byte) ' ');
  }

  private static Optional<String> decode(byte[] encoded, int start, int end, byte plus) {
    ByteBuffer bytes = ByteBuffer.allocate(end - start);
    for (int i = start; i < end; i++) {
      if (encoded[i] != '%') {
        bytes.put(encoded[i] == '+' ? plus : encoded[i]);
      } else if (i + 2 < end
          && HexFormat.isHexDigit(encoded[i + 1])
          && HexFormat.isHexDigit(encoded[i + 2])) {
        bytes.put(
            (byte)
                (HexFormat.fromHexDigit(encoded[i + 1]) << 4
                    | HexFormat.fromHexDigit(encoded[i + 2])));
        i += 2;
      } else {
        return Optional.empty();
      }
    }
    // Valid UTF-8, and nothing else, becomes the same bytes again.
    String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
    boolean isValid =
        text.indexOf(0xFFFD) < 0
            || ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).equals(bytes.flip());
    return isValid ? Optional.of(text) : Optional.empty();
  }
}
