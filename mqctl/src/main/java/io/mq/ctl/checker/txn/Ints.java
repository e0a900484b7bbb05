package io.mq.ctl.checker.txn;

import java.util.Arrays;

/** A growing list of ints, which also serves as a stack. */
final class Ints {

  /** Stands for no transaction, step, element or state. */
  static final int NONE = -1;

  private int[] values = new int[16];
  private int size;

  /** Returns an array that is filled with {@link #NONE}. */
  static int[] none(int length) {
    int[] array = new int[length];
    Arrays.fill(array, NONE);
    return array;
  }

  /** Adds a value and returns its index. */
  int add(int value) {
    if (size == values.length) {
      values = Arrays.copyOf(values, size + size / 2);
    }
    values[size] = value;
    return size++;
  }

  int get(int index) {
    return values[index];
  }

  void set(int index, int value) {
    values[index] = value;
  }

  int last() {
    return values[size - 1];
  }

  int removeLast() {
    return values[--size];
  }

  int size() {
    return size;
  }

  void clear() {
    size = 0;
  }

  int[] toArray() {
    return Arrays.copyOf(values, size);
  }
}
