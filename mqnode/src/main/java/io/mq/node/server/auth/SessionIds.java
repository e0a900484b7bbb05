package io.mq.node.server.auth;

import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The numbers by which one user knows sessions. Immutable.
 *
 * <p>In the queues, the ids of sessions count up with the log, so anyone can guess them. So a user
 * gets an id encrypted with a key of its own, which all nodes derive from the session key in {@link
 * NodeSecrets}. Any number that the user did not get this way, such as that of another user's
 * session, decrypts to a random one of 2^52 ids, of which at most 10,000 are in use. Sessions thus
 * have owners without any replicated state.
 *
 * <p>The cipher is a Feistel network with ten rounds, as in NIST's FF1. It has 52 bits because
 * JavaScript reads larger numbers inexactly.
 */
final class SessionIds {

  private static final int HALF_BITS = 26;
  private static final long HALF = (1L << HALF_BITS) - 1;
  private static final long LARGEST = 1L << (2 * HALF_BITS);
  private static final int ROUNDS = 10;

  private final byte[] key;

  SessionIds(byte[] sessionKey, String user) {
    this.key = Digests.hmac(sessionKey, "mq-sessions\n" + user);
  }

  /** Returns the user's number for a session, which is at least 1. */
  long encrypt(long id) {
    MessageDigest digest = Digests.of("SHA-256");
    long left = id >>> HALF_BITS;
    long right = id & HALF;
    for (int round = 0; round < ROUNDS; round++) {
      long mixed = left ^ mix(digest, round, right);
      left = right;
      right = mixed;
    }
    return ((left << HALF_BITS) | right) + 1;
  }

  /** Reverses {@link #encrypt}. Returns a number unchanged if it is too large for any session. */
  long decrypt(long number) {
    if (number > LARGEST) {
      return number;
    }
    MessageDigest digest = Digests.of("SHA-256");
    long left = (number - 1) >>> HALF_BITS;
    long right = (number - 1) & HALF;
    for (int round = ROUNDS - 1; round >= 0; round--) {
      long mixed = right ^ mix(digest, round, left);
      right = left;
      left = mixed;
    }
    return (left << HALF_BITS) | right;
  }

  /** All inputs have the same length, so a hash of key and input is as good as an HMAC. */
  private long mix(MessageDigest digest, int round, long half) {
    digest.update(key);
    digest.update(ByteBuffer.allocate(Long.BYTES).putInt(round).putInt((int) half).array());
    return ByteBuffer.wrap(digest.digest()).getInt() & HALF;
  }
}
