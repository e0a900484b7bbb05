package io.mq.ctl.crash.events;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * What the process of {@code --check} or {@code --read} did with one state.
 *
 * @param line why it failed; for {@code --read} that succeeds, how its output begins
 * @param digest of the output of {@code --read}, which has this many {@code bytes}
 */
public record Outcome(boolean isSuccess, String line, String digest, long bytes) {

  public static final Outcome PASSED = new Outcome(true, "", "", 0);

  public static Outcome failed(String reason) {
    return new Outcome(false, reason, "", 0);
  }

  public static String digest(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
