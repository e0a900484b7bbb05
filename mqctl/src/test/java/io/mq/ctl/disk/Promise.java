package io.mq.ctl.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What POSIX promises about one file, the simple way: all its versions since the last sync. */
final class Promise {

  private final List<byte[]> versions = new ArrayList<>();
  private boolean isPartlySynced;

  /** The synced bytes after all changes of the size, and after those that the journal has kept. */
  private byte[] resized;

  private byte[] committed;

  Promise(byte[] synced) {
    versions.add(synced.clone());
    sync();
  }

  byte[] current() {
    return versions.getLast();
  }

  int size() {
    return current().length;
  }

  void write(int position, byte[] bytes) {
    versions.add(patched(current(), position, bytes));
  }

  void resize(int size) {
    resized = size == size() ? resized : Arrays.copyOf(resized, size);
    versions.add(Arrays.copyOf(current(), size));
  }

  void sync() {
    versions.subList(0, versions.size() - 1).clear();
    isPartlySynced = false;
    resized = current();
    commit();
  }

  void commit() {
    committed = resized;
  }

  void sync(int from, int to) {
    byte[] bytes = Arrays.copyOfRange(current(), from, to);
    versions.replaceAll(version -> patched(version, from, bytes));
    isPartlySynced = true;
  }

  private static byte[] patched(byte[] old, int position, byte[] bytes) {
    byte[] next = Arrays.copyOf(old, Math.max(old.length, position + bytes.length));
    System.arraycopy(bytes, 0, next, position, bytes.length);
    return next;
  }

  /**
   * Checks that all synced bytes are there, and that each other byte has had its value, or is a
   * zero where the file once had no byte.
   *
   * @param isAllDropped whether nothing that was unsynced may be left either
   */
  void check(byte[] found, boolean isAllDropped, String context) {
    assertTrue(
        versions.stream().anyMatch(version -> version.length <= found.length)
            && versions.stream().anyMatch(version -> version.length >= found.length),
        () -> context + ": the file never had a size like " + found.length);
    for (int i = 0; i < found.length; i++) {
      boolean isKnown = false;
      for (byte[] version : versions) {
        isKnown |= found[i] == (i < version.length ? version[i] : 0);
      }
      if (!isKnown) {
        fail(context + ": byte " + i + " has not been " + found[i] + " since it was synced");
      }
    }
    if (isAllDropped && !isPartlySynced) {
      assertArrayEquals(committed, found, context);
    }
  }
}
