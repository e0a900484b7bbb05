package io.mq.ctl.checker.txn;

/**
 * The numbers from 0 to n-1 in an order that can be changed and compared quickly: a linked list
 * whose members have increasing labels (Dietz and Sleator 1987).
 */
final class Sequence {

  private final int[] next;
  private final int[] previous;
  private final long[] labels;

  /** Before the first member and after the last. */
  private final int head;

  Sequence(int[] order) {
    this.head = order.length;
    this.next = new int[head + 1];
    this.previous = new int[head + 1];
    this.labels = new long[head + 1];
    int last = head;
    for (int member : order) {
      labels[member] = labels[last] + Long.MAX_VALUE / 2 / (head + 1);
      link(last, member);
      last = member;
    }
    link(last, head);
  }

  private void link(int first, int second) {
    next[first] = second;
    previous[second] = first;
  }

  /** Returns the first member, or {@link Ints#NONE}. */
  int first() {
    return after(head);
  }

  /** Returns the next member, or {@link Ints#NONE}. */
  int after(int member) {
    return next[member] == head ? Ints.NONE : next[member];
  }

  int compare(int first, int second) {
    return Long.compare(labels[first], labels[second]);
  }

  void moveBefore(int member, int other) {
    if (previous[other] != member) {
      moveAfter(member, previous[other]);
    }
  }

  void moveAfter(int member, int other) {
    link(previous[member], next[member]);
    link(member, next[other]);
    link(other, member);
    // Spreads as many of the following members as it takes to make room.
    long count = 2;
    int end = next[member];
    while (end != head && labels[end] - labels[other] <= count * count) {
      end = next[end];
      count++;
    }
    long room = (end == head ? Long.MAX_VALUE : labels[end]) - labels[other];
    // Halving the room at the end would use it up after a few moves.
    long gap = Math.min(room / count, Long.MAX_VALUE / 2 / (head + 1));
    if (gap == 0) {
      spread(head, head, Long.MAX_VALUE / 2 / (head + 1));
    } else {
      spread(other, end, gap);
    }
  }

  private void spread(int from, int end, long gap) {
    for (int member = next[from]; member != end; member = next[member]) {
      labels[member] = labels[previous[member]] + gap;
    }
  }
}
