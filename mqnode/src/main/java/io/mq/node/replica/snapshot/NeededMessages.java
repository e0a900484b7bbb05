package io.mq.node.replica.snapshot;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The messages that a snapshot must write. They are added in any order, and read in the order of
 * the log. There may be millions, so one {@code long} holds up to eight neighbours: {@code [index
 * of the entry][position / 8 u8][one bit for each position u8]}.
 */
final class NeededMessages {

  private static final int BYTE_MASK = 0xFF;

  /** Leaves enough for a hundred trillion entries. */
  private static final int INDEX_SHIFT = 2 * Byte.SIZE;

  /** Stands for all later positions, too. No API accepts a put with so many messages. */
  static final int LAST_POSITION = (BYTE_MASK + 1) * Byte.SIZE - 1;

  private long[] words = new long[1024];
  private int count;

  /** The first word of the current entry. */
  private int at;

  void add(long index, int positionInPut) {
    int position = Math.min(positionInPut, LAST_POSITION);
    long word = index << INDEX_SHIFT | (position / Byte.SIZE) << Byte.SIZE;
    if (count == 0 || (words[count - 1] & ~BYTE_MASK) != word) {
      if (count == words.length) {
        words = Arrays.copyOf(words, 2 * count);
      }
      words[count] = word;
      count++;
    }
    words[count - 1] |= 1L << (position % Byte.SIZE);
  }

  /** Ends the adding, and moves to the first entry. */
  void sort() {
    Arrays.sort(words, 0, count);
  }

  /** Returns the index of the current entry, or {@link Long#MAX_VALUE} after the last. */
  long index() {
    return at < count ? words[at] >>> INDEX_SHIFT : Long.MAX_VALUE;
  }

  /** Returns the needed positions of the current entry, and moves to the next. */
  BitSet next() {
    BitSet positions = new BitSet();
    for (long index = index(); index() == index; at++) {
      int first = (int) (words[at] >>> Byte.SIZE & BYTE_MASK) * Byte.SIZE;
      for (long bits = words[at] & BYTE_MASK; bits != 0; bits &= bits - 1) {
        positions.set(first + Long.numberOfTrailingZeros(bits));
      }
    }
    return positions;
  }

  /** Moves to the first entry after {@code index}, which may be an earlier one. */
  void moveAfter(long index) {
    // No word is equal to this key, because each has a bit of a position.
    at = -Arrays.binarySearch(words, 0, count, (index + 1) << INDEX_SHIFT) - 1;
  }
}
