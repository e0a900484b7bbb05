package io.mq.ctl.disk;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/**
 * What a file may lose: its size at the last sync, and the old contents of each page that has been
 * changed since. Appending saves nothing, and no operation reads more than it changes.
 *
 * <p>Invariant: every byte that is restored had that value at or after the file's last sync.
 */
final class UnsyncedFile {

  static final int PAGE = 4096;

  /** Disks write a sector wholly or not at all, and correct programs rely on that. */
  static final int SECTOR = 512;

  /** The most that one call may overwrite, truncate or map and still be followed. */
  static final long MAX_CHANGE_BYTES = 16 << 20;

  /** Stands for every page of zeros, of which preallocated files consist. */
  private static final byte[] ZEROS = new byte[PAGE];

  private static final int ENTRY_BYTES = 80;

  private final Contents contents;
  private final NavigableMap<Long, byte[]> oldPages = new TreeMap<>();
  private long syncedSize;

  /** The smallest size since the last sync. Invariant: {@code smallestSize <= syncedSize}. */
  private long smallestSize;

  /** Bytes written after {@link #syncedSize}, as opposed to space that was only allocated. */
  private long appended;

  private long memory;

  /** Counts the syncs, whole or partial. */
  private long syncs;

  /** Starts to follow a file whose present contents count as synced. */
  UnsyncedFile(Contents contents) throws IOException {
    this.contents = contents;
    synced();
  }

  /** Returns the bytes of memory that the old contents take. */
  long memory() {
    return memory;
  }

  /** Saves what a write to {@code [from, to)} may overwrite, up to the limit. */
  void beforeWrite(long from, long to) throws IOException {
    save(from, from + Math.min(to - from, MAX_CHANGE_BYTES));
  }

  /**
   * Notes that {@code [from, to)} has been written.
   *
   * @return false if that was more than the limit; the caller must then count the file as synced
   */
  boolean afterWrite(long from, long to) {
    appended += Math.clamp(to - Math.max(from, syncedSize), 0, Integer.MAX_VALUE);
    return Math.min(to, syncedSize) - from <= MAX_CHANGE_BYTES;
  }

  /** Saves what a change of the size may cut off, unless that is more than the limit. */
  void beforeResize(long size) throws IOException {
    if (smallestSize - size <= MAX_CHANGE_BYTES) {
      save(size, smallestSize);
    }
  }

  /**
   * Notes the size that the file really has now, whatever a call has asked for.
   *
   * @return false if bytes were cut off unsaved; the caller must then count the file as synced
   */
  boolean afterResize() throws IOException {
    long size = contents.size();
    for (long page = size - size % PAGE; size < smallestSize && page < smallestSize; page += PAGE) {
      if (!oldPages.containsKey(page)) {
        return false;
      }
    }
    smallestSize = Math.min(smallestSize, size);
    return true;
  }

  private void save(long from, long to) throws IOException {
    long end = Math.min(to, syncedSize);
    for (long page = from - from % PAGE; from < end && page < end; page += PAGE) {
      if (!oldPages.containsKey(page)) {
        byte[] bytes = contents.read(page, PAGE);
        bytes = Arrays.equals(bytes, ZEROS) ? ZEROS : bytes;
        oldPages.put(page, bytes);
        memory += memory(bytes);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // the shared page takes no memory of its own
  private static long memory(byte[] page) {
    return page == ZEROS ? ENTRY_BYTES : ENTRY_BYTES + PAGE;
  }

  /** Counts the whole file as synced. */
  void synced() throws IOException {
    syncs++;
    oldPages.clear();
    memory = 0;
    appended = 0;
    syncedSize = contents.size();
    smallestSize = syncedSize;
  }

  /**
   * Counts the pages of {@code [from, to)} as synced. That syncs a new size too, and file systems
   * differ in what they write along with it, so all of a resized file counts as synced.
   */
  void synced(long from, long to) throws IOException {
    if (isWhole(to)) {
      synced();
    } else {
      syncs++;
      Map<Long, byte[]> pages = pages(from, to);
      pages.values().forEach(page -> memory -= memory(page));
      pages.clear();
    }
  }

  private boolean isWhole(long to) throws IOException {
    return to > syncedSize || isTruncated() || contents.size() != syncedSize;
  }

  private Map<Long, byte[]> pages(long from, long to) {
    return from < to ? oldPages.subMap(from - from % PAGE, to) : new TreeMap<>();
  }

  /**
   * Begins a sync. It takes effect at once, because it does not cover what is written while it
   * runs.
   *
   * @return takes the sync back if it has failed, unless another one has begun since
   */
  Runnable beginSync(long from, long to) throws IOException {
    Map<Long, byte[]> pages = new TreeMap<>(isWhole(to) ? oldPages : pages(from, to));
    long oldSyncedSize = syncedSize;
    long oldSmallestSize = smallestSize;
    long oldAppended = appended;
    synced(from, to);
    long own = syncs;
    return () -> {
      if (syncs == own) {
        oldPages.putAll(pages);
        memory = oldPages.values().stream().mapToLong(UnsyncedFile::memory).sum();
        syncedSize = oldSyncedSize;
        smallestSize = Math.min(smallestSize, oldSmallestSize);
        appended = Math.max(appended, oldAppended);
      }
    };
  }

  /** Returns true if synced bytes have been cut off since the last sync. */
  boolean isTruncated() {
    return smallestSize < syncedSize;
  }

  /** Drops all that was not synced, and returns the number of bytes. */
  long dropAll() throws IOException {
    return drop(_ -> true, syncedSize);
  }

  /**
   * Drops a random part of what was not synced, and returns the number of bytes: nothing, all,
   * everything from some sector on, or some of the overwritten pages. An appended part never gets
   * holes. A truncation is undone wholly, or it stays without all or some of the data after it.
   */
  long dropSome(RandomGenerator random) throws IOException {
    int choice = random.nextInt(4);
    long size = contents.size();
    if (choice < 2) {
      return choice == 0 ? drop(_ -> false, size) : dropAll();
    }
    if (isTruncated()) {
      long point = choice == 2 ? 0 : random.nextLong(size + 1) / SECTOR * SECTOR;
      long kept = Math.min(size, Math.max(smallestSize, point));
      contents.resize(kept);
      synced();
      return size - kept;
    }
    long first = oldPages.isEmpty() ? syncedSize : oldPages.firstKey();
    long last = size > syncedSize || oldPages.isEmpty() ? size : oldPages.lastKey() + PAGE;
    long point = random.nextLong(first, Math.max(first, last) + 1) / SECTOR * SECTOR;
    long newSize = Math.max(syncedSize, Math.min(point, size));
    if (choice == 2) {
      return drop(sector -> sector >= point, newSize);
    }
    Map<Long, Boolean> isLost = new TreeMap<>();
    oldPages.keySet().forEach(page -> isLost.put(page, random.nextBoolean()));
    return drop(sector -> isLost.get(sector - sector % PAGE), newSize);
  }

  private long drop(LongPredicate isLost, long newSize) throws IOException {
    long size = contents.size();
    long dropped = Math.clamp(size - newSize, 0, appended);
    // A file that shrank unseen stays short: there is nothing to fill it with.
    long end = isTruncated() ? newSize : Math.min(size, newSize);
    if (end != size) {
      contents.resize(end);
    }
    dropped += restore(isLost, Math.min(end, syncedSize));
    synced();
    return dropped;
  }

  /**
   * Loses the unsynced pages as after a failed fsync, and returns the number of bytes. The size
   * stays as it is, so what was appended reads as zeros.
   */
  long dropPages() throws IOException {
    long size = contents.size();
    long dropped = restore(_ -> true, Math.min(size, smallestSize));
    for (long position = smallestSize; position < size; position += PAGE) {
      dropped += replace(position, new byte[(int) Math.min(PAGE, size - position)]);
    }
    synced();
    return dropped;
  }

  private long restore(LongPredicate isLost, long end) throws IOException {
    long dropped = 0;
    for (Map.Entry<Long, byte[]> page : oldPages.headMap(end).entrySet()) {
      int length = (int) Math.min(PAGE, end - page.getKey());
      byte[] bytes = contents.read(page.getKey(), length);
      for (int at = 0; at < length; at += SECTOR) {
        if (isLost.test(page.getKey() + at)) {
          System.arraycopy(page.getValue(), at, bytes, at, Math.min(SECTOR, length - at));
        }
      }
      dropped += replace(page.getKey(), bytes);
    }
    return dropped;
  }

  /** Writes bytes, and returns how many of them differ from those that were there. */
  private int replace(long position, byte[] bytes) throws IOException {
    byte[] present = contents.read(position, bytes.length);
    if (Arrays.equals(present, bytes)) {
      return 0;
    }
    contents.write(position, bytes);
    int different = 0;
    for (int i = 0; i < bytes.length; i++) {
      different += present[i] == bytes[i] ? 0 : 1;
    }
    return different;
  }

  /**
   * Returns how many bytes of a write reach the disk if the power fails in the middle of it, or 0
   * if it cannot be torn. An overwrite tears only between two sectors.
   */
  static long tornLength(long from, long length, long fileSize, RandomGenerator random) {
    if (from >= fileSize) {
      return length < 2 ? 0 : random.nextLong(1, length);
    }
    long first = from / SECTOR + 1;
    long last = (from + length - 1) / SECTOR;
    return first > last ? 0 : random.nextLong(first, last + 1) * SECTOR - from;
  }
}
