package io.mq.ctl.crash.events;

import java.nio.ByteBuffer;

/**
 * Hashes of 64 bits. A checksum would not do: pages that hold their own CRC all have the same one.
 */
public final class Hashes {

  private Hashes() {}

  /** Mixes a value into a hash, with the finalizer of SplitMix64. */
  public static long mix(long hash, long value) {
    long z = hash * 0x9e3779b97f4a7c15L + value + 0x632be59bd9b4e019L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  public static long of(String text) {
    long hash = 0;
    for (int i = 0; i < text.length(); i++) {
      hash = mix(hash, text.charAt(i));
    }
    return hash;
  }

  static long ofPage(byte[] page) {
    ByteBuffer words = ByteBuffer.wrap(page);
    long hash = 0;
    while (words.hasRemaining()) {
      hash = mix(hash, words.getLong());
    }
    return hash;
  }
}
