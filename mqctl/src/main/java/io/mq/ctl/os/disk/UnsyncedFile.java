package io.mq.ctl.os.disk;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/**
 * What a file may lose: its size at the last sync, and the old contents of each page that has been
 * changed since. Appending saves nothing, and no operation reads more than it changes.
 *
 * <p>Invariant: every byte that is restored had that value at or after the file's last sync, or is
 * a zero in a part that was appended since.
 */
final class UnsyncedFile {

  static final int PAGE = Loss.PAGE;

  /** Disks write a sector wholly or not at all, and correct programs rely on that. */
  static final int SECTOR = Loss.SECTOR;

  /** The most that one call may overwrite, truncate or map and still be followed. */
  static final long MAX_CHANGE_BYTES = 16 << 20;

  /** Stands for every page of zeros, of which preallocated files consist. */
  private static final byte[] ZEROS = new byte[PAGE];

  /** The most that is read of a truncated part, to see whether it is only preallocated space. */
  private static final long MAX_SCANNED_BYTES = 256 << 20;

  private static final int SCAN_BYTES = 256 << 10;

  private static final int ENTRY_BYTES = 80;
  private static final int MAX_WRITE_ENDS = 64;

  /**
   * What some changes of the size leave of a file that loses all its unsynced data.
   *
   * @param old how many of the synced bytes are still there; zeros follow them
   */
  private record Remains(long old, long size) {

    Remains resized(long newSize) {
      return new Remains(Math.min(old, newSize), newSize);
    }
  }

  /** The changes of the size since a sync: all of them, and those that the journal has kept. */
  private static final class Resizes {
    Remains ofAll;
    Remains ofKept;
    boolean hasAny;

    Resizes(long size) {
      ofAll = new Remains(size, size);
      ofKept = ofAll;
    }
  }

  private final Contents contents;
  private final NavigableMap<Long, byte[]> oldPages = new TreeMap<>();

  /** What the disk has of the pages whose write-back has failed. No sync writes them again. */
  private final NavigableMap<Long, byte[]> unwritten = new TreeMap<>();

  private long syncedSize;

  /** The smallest size since the last sync. Invariant: {@code smallestSize <= syncedSize}. */
  private long smallestSize;

  /** From here on, a truncated part held only zeros, which need not be saved. */
  private long zerosFrom;

  private Resizes resizes;

  /** Where the latest appends have ended. */
  private final Deque<Long> writeEnds = new ArrayDeque<>();

  /** Bytes written after {@link #smallestSize}, as opposed to space that was only allocated. */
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
    return memory + (long) unwritten.size() * (ENTRY_BYTES + PAGE);
  }

  /** Saves what a write to {@code [from, to)} may overwrite, up to the limit. */
  void beforeWrite(long from, long to) throws IOException {
    forgetUnwritten(from, to);
    save(from, from + Math.min(to - from, MAX_CHANGE_BYTES));
  }

  /**
   * Notes that {@code [from, to)} has been written.
   *
   * @return false if that was more than the limit; the caller must then count the file as synced
   */
  boolean afterWrite(long from, long to) {

    appended += Math.clamp(to - Math.max(from, smallestSize), 0, Integer.MAX_VALUE);
    if (to > (writeEnds.isEmpty() ? resizes.ofAll.size() : writeEnds.getLast())) {
      writeEnds.addLast(to);
      if (writeEnds.size() > MAX_WRITE_ENDS) {
        writeEnds.removeFirst();
      }
    }
    return Math.min(to, syncedSize) - from <= MAX_CHANGE_BYTES;
  }

  /** Returns true unless each page that is saved of {@code [from, to)} had synced data. */
  @SuppressWarnings("ReferenceEquality") // all pages of zeros are the shared one
  boolean mayLackBlocks(long from, long to) {
    return to > Math.ceilDiv(smallestSize, PAGE) * PAGE
        || pages(from, to).values().stream().anyMatch(page -> page == ZEROS);
  }

  /** Saves what a change of the size may cut off, unless that is more than the limit. */
  void beforeResize(long size) throws IOException {
    long end = smallestSize;
    if (end - size > MAX_CHANGE_BYTES && end - size <= MAX_SCANNED_BYTES) {
      byte[] zeros = new byte[SCAN_BYTES];
      while (end - SCAN_BYTES >= size
          && Arrays.equals(contents.read(end - SCAN_BYTES, SCAN_BYTES), zeros)) {
        end -= SCAN_BYTES;
      }
    }
    if (end - size <= MAX_CHANGE_BYTES) {
      save(size, end);
      zerosFrom = end < smallestSize ? end : zerosFrom;
    }
  }

  /**
   * Notes the size that the file really has now, whatever a call has asked for.
   *
   * @return false if bytes were cut off unsaved; the caller must then count the file as synced
   */
  boolean afterResize() throws IOException {
    long size = contents.size();

    long end = Math.min(smallestSize, zerosFrom);
    for (long page = size - size % PAGE; size < end && page < end; page += PAGE) {
      if (!oldPages.containsKey(page)) {
        return false;
      }
    }
    smallestSize = Math.min(smallestSize, size);
    return true;
  }

  /**
   * Notes that a call has changed the size.
   *
   * @return makes that change survive a power loss; changes must be kept in their order
   */
  Runnable resized(long size) {
    Resizes since = resizes;
    Remains remains = since.ofAll.resized(size);
    since.ofAll = remains;
    since.hasAny = true;
    writeEnds.clear();
    return () -> since.ofKept = remains;
  }

  /**
   * Notes that a call has replaced the blocks of {@code [from, to)}, as by punching a hole.
   *
   * @return makes the pages that it has left as zeros survive a power loss
   */
  Runnable replacedBlocks(long from, long to) throws IOException {
    Map<Long, byte[]> zeroed = new TreeMap<>();
    for (Map.Entry<Long, byte[]> page :
        pages(Math.ceilDiv(from, PAGE) * PAGE, to / PAGE * PAGE).entrySet()) {
      if (Arrays.equals(contents.read(page.getKey(), PAGE), ZEROS)) {
        zeroed.put(page.getKey(), page.getValue());
      }
    }
    // A page that was synced meanwhile has another array by then, or none.
    return () ->
        zeroed.forEach((page, old) -> {
          if (oldPages.replace(page, old, ZEROS)) {
            memory -= memory(old) - memory(ZEROS);
          }
        });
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
    zerosFrom = Long.MAX_VALUE;
    smallestSize = syncedSize;
    resizes = new Resizes(syncedSize);
    writeEnds.clear();
  }

  /**
   * Counts the pages of {@code [from, to)} as synced. If that syncs a new size too, all of the file
   * counts as synced, because file systems differ in what they write along with it.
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
    boolean sparesAppend = to <= syncedSize / PAGE * PAGE && !resizes.hasAny;
    return to > syncedSize || isTruncated() || (contents.size() != syncedSize && !sparesAppend);
  }

  private Map<Long, byte[]> pages(long from, long to) {
    return from < to ? oldPages.subMap(from - from % PAGE, to) : new TreeMap<>();
  }

  /**
   * Begins a sync. It takes effect at once, because it does not cover what is written while it
   * runs.
   *
   * @return takes the sync back if it has failed, unless another one has begun or the file was
   *     resized since
   */
  Runnable beginSync(long from, long to) throws IOException {
    Map<Long, byte[]> pages = new TreeMap<>(isWhole(to) ? oldPages : pages(from, to));
    long oldSyncedSize = syncedSize;
    long oldSmallestSize = smallestSize;
    long oldAppended = appended;
    Resizes oldResizes = resizes;
    synced(from, to);
    long own = syncs;
    return () -> {
      // The journal may already hold a resize that came after the sync.
      if (syncs == own && (resizes.equals(oldResizes) || !resizes.hasAny)) {
        resizes = oldResizes;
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

  /** Drops all that neither a sync nor the journal has kept, and returns the number of bytes. */
  long dropAll() throws IOException {
    return drop(_ -> true, resizes.ofKept.old(), resizes.ofKept.size());
  }

  /** Drops all that {@link #dropAll} does, but may keep the zeros that a lost truncation wrote. */
  long dropAll(RandomGenerator random, Consumer<Loss> chosen) throws IOException {
    long tail = resizes.ofAll.old();
    long end = Math.min(resizes.ofKept.old(), Math.ceilDiv(tail, PAGE) * PAGE);
    long dropped = dropAll();
    int zeroed =
        tail < end && random.nextBoolean() ? replace(tail, new byte[(int) (end - tail)]) : 0;
    if (zeroed > 0) {
      chosen.accept(Loss.ZEROED_TAIL);
    }
    return dropped + zeroed;
  }

  /**
   * Drops a random part of what was not synced, and returns the number of bytes: nothing, all, or
   * one of the {@link Loss losses} that the file's changes allow.
   *
   * @param withPosix whether losses may be chosen that no Linux file system has
   * @param chosen receives the kind of the loss, if any byte was dropped
   */
  long dropSome(RandomGenerator random, boolean withPosix, Consumer<Loss> chosen)
      throws IOException {
    int choice = random.nextInt(4);
    if (choice == 0) {
      synced();
      return 0;
    }
    Loss kind = Loss.UNSYNCED_DATA;
    long size = contents.size();
    if (choice > 1) {
      resizes.ofKept = resizes.ofAll;
      List<Loss> possible =
          Arrays.stream(Loss.values())
              .filter(each -> (withPosix || !each.isOnlyPosix()) && canHave(each, size))
              .toList();
      kind = possible.isEmpty() ? kind : possible.get(random.nextInt(possible.size()));
    }
    long dropped = drop(kind, size, random);
    if (dropped > 0) {
      chosen.accept(kind);
    }
    return dropped;
  }

  private boolean canHave(Loss kind, long size) {
    Remains kept = resizes.ofKept;
    boolean isOverwritten = !oldPages.headMap(kept.old()).isEmpty();
    return switch (kind) {
      case LATER_PAGES -> isOverwritten || size > kept.old();
      case ZEROED_APPEND -> size > kept.size();
      case HOLE -> (size - 1) / PAGE > kept.old() / PAGE;
      case OLD_PAGE, TORN_PAGE -> isOverwritten;
      case PARTIAL_APPEND -> size > kept.size() + 1;
      default -> false;
    };
  }

  private long drop(Loss kind, long size, RandomGenerator random) throws IOException {
    long old = resizes.ofKept.old();
    long least = resizes.ofKept.size();
    NavigableMap<Long, byte[]> overwritten = oldPages.headMap(old, false);
    return switch (kind) {
      case LATER_PAGES -> {
        List<Long> ends = writeEnds.stream().filter(end -> end > least && end < size).toList();
        if (!ends.isEmpty() && random.nextBoolean()) {
          yield cutAt(ends.get(random.nextInt(ends.size())));
        }
        long first = overwritten.isEmpty() ? old : overwritten.firstKey();
        long point = pageIn(first, size > old ? size : overwritten.lastKey() + 1, random);
        yield drop(sector -> sector >= point, Math.max(point, old), Math.max(point, least));
      }
      case ZEROED_APPEND -> {
        long point = pageIn(old, size, random);
        yield drop(sector -> sector >= point, Math.max(point, old), size);
      }
      case HOLE -> {
        long page = pageIn(old, (size - 1) / PAGE * PAGE, random);
        long from = Math.max(page, old);
        long zeroed = replace(from, new byte[(int) (page + PAGE - from)]);
        yield zeroed + drop(sector -> sector / PAGE == page / PAGE, size, size);
      }
      case OLD_PAGE -> {
        Map<Long, Boolean> isLost = new TreeMap<>();
        overwritten.keySet().forEach(page -> isLost.put(page, random.nextBoolean()));
        yield drop(sector -> isLost.get(sector - sector % PAGE), size, size);
      }
      case TORN_PAGE -> {
        long end = Math.min(old, overwritten.lastKey() + PAGE);
        long point = random.nextLong(overwritten.firstKey(), end) / SECTOR * SECTOR;
        yield drop(sector -> sector >= point, old, least);
      }
      case PARTIAL_APPEND -> cutAt(random.nextLong(least + 1, size));
      default -> dropAll();
    };
  }

  /** Returns the start of one of the pages that {@code [from, to)} touches. */
  private static long pageIn(long from, long to, RandomGenerator random) {
    return random.nextLong(from / PAGE, Math.ceilDiv(to, PAGE)) * PAGE;
  }

  private long cutAt(long size) throws IOException {
    return drop(_ -> false, size, size);
  }

  /** Restores the lost sectors, and leaves only zeros from {@code dataEnd} to the new size. */
  private long drop(LongPredicate isLost, long dataEnd, long newSize) throws IOException {
    long size = contents.size();
    long dropped = Math.clamp(size - dataEnd, 0, appended);
    // A file that shrank unseen stays short: there is nothing to fill it with.
    long limit = resizes.hasAny || isTruncated() ? Long.MAX_VALUE : size;
    long end = Math.min(dataEnd, limit);
    if (end != size) {
      contents.resize(end);
    }
    dropped += restore(isLost, resizes.ofKept.old(), end);
    if (Math.min(newSize, limit) > end) {
      contents.resize(Math.min(newSize, limit));
    }
    synced();
    return dropped;
  }

  /**
   * Loses the unsynced pages as after a failed fsync, and returns the number of bytes. The size
   * stays as it is, so what was appended reads as zeros.
   */
  long dropPages() throws IOException {
    long size = contents.size();
    long dropped = restore(_ -> true, smallestSize, Math.min(size, smallestSize));
    for (long position = smallestSize; position < size; position += PAGE) {
      dropped += replace(position, new byte[(int) Math.min(PAGE, size - position)]);
    }
    synced();
    return dropped;
  }

  /**
   * Marks the unsynced pages as clean, as a failed fsync does, and leaves them readable. Beyond the
   * limit of one change, they count as written.
   */
  void failWriteBack() throws IOException {
    long size = contents.size();
    SortedSet<Long> pages = new TreeSet<>(oldPages.headMap(size).keySet());
    long end = Math.min(size, smallestSize + MAX_CHANGE_BYTES);
    for (long page = smallestSize - smallestSize % PAGE;
        smallestSize < size && page < end;
        page += PAGE) {
      pages.add(page);
    }
    for (long page : pages) {
      int length = (int) Math.min(PAGE, size - page);
      byte[] present = contents.read(page, length);
      byte[] onDisk = Arrays.copyOf(oldPages.getOrDefault(page, present), length);
      Arrays.fill(onDisk, Math.clamp(smallestSize - page, 0, length), length, (byte) 0);
      if (!Arrays.equals(onDisk, present) && unwritten.size() < MAX_CHANGE_BYTES / PAGE) {
        unwritten.put(page, onDisk);
      }
    }
    synced();
  }

  boolean hasUnwritten() {
    return !unwritten.isEmpty();
  }

  /** Takes a change of {@code [from, to)}, after which those pages are written as a whole. */
  void forgetUnwritten(long from, long to) {
    if (from < to) {
      unwritten.subMap(from - from % PAGE, to).clear();
    }
  }

  /** Loses what only the cache has had since a failed fsync, and returns the number of bytes. */
  long dropUnwritten() throws IOException {
    long dropped = 0;
    for (Map.Entry<Long, byte[]> page : unwritten.headMap(contents.size()).entrySet()) {
      int length = (int) Math.min(page.getValue().length, contents.size() - page.getKey());
      dropped += replace(page.getKey(), Arrays.copyOf(page.getValue(), length));
    }
    unwritten.clear();
    return dropped;
  }

  /** Puts whole sectors back, up to {@code end}. What followed the old bytes in them was zeros. */
  private long restore(LongPredicate isLost, long old, long end) throws IOException {
    long dropped = 0;
    for (Map.Entry<Long, byte[]> page : oldPages.headMap(Math.min(old, end)).entrySet()) {
      int length = (int) Math.min(PAGE, end - page.getKey());
      byte[] before = page.getValue().clone();
      Arrays.fill(before, (int) Math.min(PAGE, old - page.getKey()), PAGE, (byte) 0);
      byte[] bytes = contents.read(page.getKey(), length);
      for (int at = 0; at < length; at += SECTOR) {
        if (isLost.test(page.getKey() + at)) {
          System.arraycopy(before, at, bytes, at, Math.min(SECTOR, length - at));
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
}
