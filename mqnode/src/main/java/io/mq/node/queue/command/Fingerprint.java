package io.mq.node.queue.command;

import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Stands for a text or a body where the queues must recognize it without keeping it: a
 * deduplication id, the name of a group, the id of a request.
 *
 * <p>Before {@link Formats#STRONG_HASHES}, the queues stored only a 64-bit hash, for which
 * collisions are easy to find. Such a <em>weak</em> fingerprint cannot be converted, because its
 * text is gone. So every fingerprint has that hash too, and {@linkplain #matches matches} a weak
 * one by it.
 *
 * @param weak the 64-bit hash
 * @param high bytes 0 to 7 of the SHA-256; 0 in a weak fingerprint
 * @param low bytes 8 to 15 of the SHA-256; 0 in a weak fingerprint
 */
public record Fingerprint(long weak, long high, long low) implements Comparable<Fingerprint> {

  /** Stands for no text at all. */
  public static final Fingerprint NONE = new Fingerprint(0, 0, 0);

  // The first byte of what is hashed, so that a body is never taken for an id with the same bytes.
  private static final byte TEXT = 0;
  private static final byte BODY = 1;

  /** Returns the fingerprint of a text in a format of the cluster. */
  public static Fingerprint of(String text, int format) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return of(Hashes.of(bytes), TEXT, bytes, format);
  }

  /** Returns the fingerprint of a body in a format of the cluster. */
  public static Fingerprint of(Body body, int format) {
    return of(Hashes.of(1, Hashes.of(body.bytes())), BODY, body.bytes(), format);
  }

  private static Fingerprint of(long weak, byte kind, byte[] bytes, int format) {
    if (format < Formats.STRONG_HASHES) {
      return ofWeak(weak);
    }
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update(kind);
      ByteBuffer digest = ByteBuffer.wrap(sha256.digest(bytes));
      // Snapshots rely on this: only NONE has the weak hash 0.
      return new Fingerprint(weak == 0 ? 1 : weak, digest.getLong(), digest.getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  public static Fingerprint ofWeak(long weak) {
    return weak == 0 ? NONE : new Fingerprint(weak, 0, 0);
  }

  public boolean isWeak() {
    return high == 0 && low == 0;
  }

  /** Returns true if both stand for the same text, as far as the weaker one can tell. */
  public boolean matches(Fingerprint other) {
    return weak == other.weak && (isWeak() || other.isWeak() || equals(other));
  }

  /** Returns its part of {@link QueueState#stateHash}. */
  public long stateHash() {
    return isWeak() ? weak : Hashes.of(weak, high, low);
  }

  /** Sorts a weak fingerprint directly before those that it matches. */
  @Override
  public int compareTo(Fingerprint other) {
    if (weak != other.weak) {
      return Long.compare(weak, other.weak);
    }
    return high != other.high
        ? Long.compareUnsigned(high, other.high)
        : Long.compareUnsigned(low, other.low);
  }
}
