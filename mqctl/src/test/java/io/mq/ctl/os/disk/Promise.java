package io.mq.ctl.os.disk;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What POSIX promises about one file, the simple way: all its versions since the last sync. */
final class Promise {

  /** Counts the changes of the sizes of all files, and how many of them are committed. */
  static final class Commits {
    private int changes;
    private int atLeast;
    private int atMost;

    void commitAll() {
      atLeast = changes;
      atMost = changes;
    }
  }

  private final Commits commits;
  private final List<byte[]> versions = new ArrayList<>();
  private boolean isPartlySynced;

  /** The synced bytes, and what each later change of the size makes of them, by its number. */
  private final NavigableMap<Integer, byte[]> resized = new TreeMap<>();

  /** How many changes there were when this file last got a new size. */
  private int needed;

  Promise(byte[] synced, Commits commits) {
    this.commits = commits;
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
    needed = position + bytes.length > size() ? commits.changes : needed;
    versions.add(patched(current(), position, bytes));
  }

  void resize(int size) {
    if (size != size()) {
      needed = ++commits.changes;
      resized.put(needed, Arrays.copyOf(resized.lastEntry().getValue(), size));
    }
    versions.add(Arrays.copyOf(current(), size));
  }

  void sync() {
    versions.subList(0, versions.size() - 1).clear();
    isPartlySynced = false;
    resized.clear();
    resized.put(0, current());
    commit();
  }

  /** A sync commits up to the file's last new size, and further if a write has filled a hole. */
  private void commit() {
    commits.atLeast = Math.max(commits.atLeast, needed);
    commits.atMost = commits.changes;
  }

  void sync(int from, int to) {
    byte[] bytes = Arrays.copyOfRange(current(), from, to);
    versions.replaceAll(version -> patched(version, from, bytes));
    isPartlySynced = true;
    commit();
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
      assertTrue(
          resized
              .subMap(resized.floorKey(commits.atLeast), true, commits.atMost, true)
              .values()
              .stream()
              .anyMatch(committed -> Arrays.equals(committed, found)),
          () -> context + ": no commit of the journal leaves these " + found.length + " bytes");
    }
  }
}
