package io.mq.page.jdk;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** The bodies of methods that TeaVM's class library lacks, or has with a bug. */
public final class Missing {

  private Missing() {}

  /** {@link ByteBuffer#slice(int, int)}. */
  public static ByteBuffer slice(ByteBuffer buffer, int index, int length) {
    return buffer.duplicate().limit(index + length).position(index).slice();
  }

  /** {@link ByteBuffer#mismatch}. */
  public static int mismatch(ByteBuffer one, ByteBuffer other) {
    int length = Math.min(one.remaining(), other.remaining());
    for (int i = 0; i < length; i++) {
      if (one.get(one.position() + i) != other.get(other.position() + i)) {
        return i;
      }
    }
    return one.remaining() == other.remaining() ? -1 : length;
  }

  /**
   * {@link ByteBuffer#getLong(int)}. That of TeaVM's buffers for WebAssembly moves the position.
   */
  public static long getLong(ByteBuffer buffer, int index) {
    long first = buffer.getInt(index);
    long second = buffer.getInt(index + Integer.BYTES);
    return buffer.order() == ByteOrder.BIG_ENDIAN
        ? (first << 32) | (second & 0xFFFFFFFFL)
        : (second << 32) | (first & 0xFFFFFFFFL);
  }

  /**
   * {@link Runtime#maxMemory}, by which caches are sized. A browser does not tell its own limit.
   */
  public static long maxMemory(Runtime runtime) {
    return 256L << 20;
  }

  /** {@link java.util.Collections#unmodifiableSortedSet}, but the result can be modified. */
  public static <T> SortedSet<T> unmodifiableSortedSet(SortedSet<T> set) {
    return set;
  }

  /** {@link java.util.Collections#unmodifiableSortedMap}, but the result can be modified. */
  public static <K, V> SortedMap<K, V> unmodifiableSortedMap(SortedMap<K, V> map) {
    return map;
  }

  /** {@link java.util.Collections#emptySortedMap}, but the result can be modified. */
  public static <K, V> SortedMap<K, V> emptySortedMap() {
    return new TreeMap<>();
  }
}
