package io.mq.page.jdk.java.security;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;

/** Computes SHA-256 (FIPS 180-4) as {@code java.security.MessageDigest} does, and nothing else. */
public final class MessageDigest {

  private static final int BLOCK_BYTES = 64;
  private static final int ROUNDS = 64;

  // The first 32 bits of the fractions of the square roots and cube roots of the first primes.
  private static final int[] INITIAL = new int[8];
  private static final int[] CONSTANTS = new int[ROUNDS];

  static {
    int found = 0;
    for (int number = 2; found < ROUNDS; number++) {
      if (isPrime(number)) {
        if (found < INITIAL.length) {
          INITIAL[found] = fraction(Math.sqrt(number));
        }
        CONSTANTS[found++] = fraction(Math.pow(number, 1.0 / 3));
      }
    }
  }

  private final ByteArrayOutputStream input = new ByteArrayOutputStream();

  private MessageDigest() {}

  /** Returns a digest. */
  public static MessageDigest getInstance(String algorithm) throws NoSuchAlgorithmException {
    if (!algorithm.equals("SHA-256")) {
      throw new NoSuchAlgorithmException(algorithm);
    }
    return new MessageDigest();
  }

  /** Adds a byte. */
  public void update(byte next) {
    input.write(next);
  }

  /** Adds bytes, returns the hash of all, and begins again. */
  public byte[] digest(byte[] last) {
    input.write(last, 0, last.length);
    int length = input.size();
    ByteBuffer padded =
        ByteBuffer.allocate(((length + Long.BYTES) / BLOCK_BYTES + 1) * BLOCK_BYTES);
    padded.put(input.toByteArray()).put((byte) 0x80);
    padded.putLong(padded.capacity() - Long.BYTES, 8L * length).rewind();
    input.reset();
    int[] hash = INITIAL.clone();
    while (padded.hasRemaining()) {
      compress(hash, padded);
    }
    ByteBuffer digest = ByteBuffer.allocate(hash.length * Integer.BYTES);
    for (int word : hash) {
      digest.putInt(word);
    }
    return digest.array();
  }

  private static void compress(int[] hash, ByteBuffer block) {
    int[] w = new int[ROUNDS];
    int[] v = hash.clone(); // The standard's a to h.
    for (int t = 0; t < ROUNDS; t++) {
      w[t] =
          t < 16
              ? block.getInt()
              : w[t - 16]
                  + (rotations(w[t - 15], 7, 18) ^ (w[t - 15] >>> 3))
                  + w[t - 7]
                  + (rotations(w[t - 2], 17, 19) ^ (w[t - 2] >>> 10));
      int choice = (v[4] & v[5]) ^ (~v[4] & v[6]);
      int majority = (v[0] & v[1]) ^ (v[0] & v[2]) ^ (v[1] & v[2]);
      int t1 =
          v[7]
              + (rotations(v[4], 6, 11) ^ Integer.rotateRight(v[4], 25))
              + choice
              + CONSTANTS[t]
              + w[t];
      int t2 = (rotations(v[0], 2, 13) ^ Integer.rotateRight(v[0], 22)) + majority;
      System.arraycopy(v, 0, v, 1, v.length - 1);
      v[4] += t1;
      v[0] = t1 + t2;
    }
    for (int i = 0; i < hash.length; i++) {
      hash[i] += v[i];
    }
  }

  private static int rotations(int word, int first, int second) {
    return Integer.rotateRight(word, first) ^ Integer.rotateRight(word, second);
  }

  private static int fraction(double root) {
    return (int) (long) (root * 0x1p32);
  }

  private static boolean isPrime(int number) {
    for (int divisor = 2; divisor * divisor <= number; divisor++) {
      if (number % divisor == 0) {
        return false;
      }
    }
    return true;
  }
}
