package io.mq.ctl.main;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command line as it was typed. The JVM decodes it in the charset of the locale, which is ASCII
 * in most containers and cron jobs, and puts U+FFFD for all that does not fit.
 */
final class Arguments {

  private static final int REPLACEMENT = 0xFFFD;

  private Arguments() {}

  /**
   * Returns the arguments, decoded again as UTF-8 where the JVM has lost characters.
   *
   * @throws CharacterCodingException if they are not UTF-8, or cannot be restored
   */
  static List<String> of(String[] decoded) throws CharacterCodingException {
    List<String> words = new ArrayList<>(List.of(decoded));
    for (int i = 0; i < decoded.length; i++) {
      if (decoded[i].indexOf(REPLACEMENT) >= 0) {
        words.set(i, restore(decoded[i], decoded.length - i));
      }
    }
    return words;
  }

  private static String restore(String decoded, int fromEnd) throws CharacterCodingException {
    String[] raw;
    try {
      raw =
          Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1)
              .split("\0", -1);
    } catch (IOException e) {
      if (StandardCharsets.UTF_8.name().equals(System.getProperty("sun.jnu.encoding"))) {
        return decoded; // The user may have typed this very character.
      }
      throw new CharacterCodingException();
    }
    // Each argument ends in a zero, so the last element is empty.
    byte[] bytes = raw[raw.length - 1 - fromEnd].getBytes(StandardCharsets.ISO_8859_1);
    return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }
}
