package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

/** Numbers pairs of ints in the order in which they first appear. */
final class Pairs {

  private final Ints firsts = new Ints();
  private final Ints seconds = new Ints();

  /** A hash table of numbers, with linear probing. At most half of it is used. */
  private int[] table = Ints.none(16);

  /** Returns the number of a pair, which is {@link #size} if it is new. */
  int number(int first, int second) {
    int slot = slot(first, second);
    if (table[slot] != NONE) {
      return table[slot];
    }
    firsts.add(first);
    int number = seconds.add(second);
    table[slot] = number;
    if (2 * size() > table.length) {
      table = Ints.none(2 * table.length);
      for (int each = 0; each < size(); each++) {
        table[slot(first(each), second(each))] = each;
      }
    }
    return number;
  }

  private int slot(int first, int second) {
    long hash = (first * 0x9E3779B97F4A7C15L + second) * 0xD6E8FEB86659FD93L;
    int slot = (int) (hash >>> 32) & (table.length - 1);
    while (table[slot] != NONE && (first(table[slot]) != first || second(table[slot]) != second)) {
      slot = (slot + 1) & (table.length - 1);
    }
    return slot;
  }

  int first(int number) {
    return firsts.get(number);
  }

  int second(int number) {
    return seconds.get(number);
  }

  int size() {
    return firsts.size();
  }
}
