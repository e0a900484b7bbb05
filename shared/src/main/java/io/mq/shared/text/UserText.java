package io.mq.shared.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** The one place that knows the byte order mark, with which programs on Windows begin a text. */
public final class UserText {

  private static final byte[] MARK = "\uFEFF".getBytes(StandardCharsets.UTF_8);

  private UserText() {}

  /**
   * Returns the text of a whole file in UTF-8, or in UTF-16 with a byte order mark.
   *
   * @throws java.nio.charset.CharacterCodingException if it has another encoding
   */
  public static String decode(byte[] file) throws IOException {
    try (Reader in = new UnicodeReader(new ByteArrayInputStream(file))) {
      return in.readAllAsString();
    }
  }

  /**
   * Returns a stream of UTF-8 without its mark, for a reader that must go on up to or past an
   * invalid byte. It waits only for the first write to a pipe.
   */
  public static InputStream unmarked(InputStream stream) throws IOException {
    PushbackInputStream in = new PushbackInputStream(stream, MARK.length);
    byte[] head = new byte[MARK.length];
    int length = in.read(head);
    if (length > 0 && !isMarked(head)) {
      in.unread(head, 0, length);
    }
    return in;
  }

  /**
   * Returns UTF-8 that is never refused, such as the output of a program, with U+FFFD in place of
   * invalid bytes.
   */
  public static String decodeLeniently(byte[] bytes) {
    int start = isMarked(bytes) ? MARK.length : 0;
    return new String(bytes, start, bytes.length - start, StandardCharsets.UTF_8);
  }

  private static boolean isMarked(byte[] bytes) {
    return Arrays.equals(Arrays.copyOf(bytes, MARK.length), MARK);
  }
}
