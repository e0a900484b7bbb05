package io.mq.ctl.power;

import io.mq.ctl.power.FileCall.Target;
import io.mq.ctl.power.FileCall.Write;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The files of a data folder that have unsynced changes. When it is full, it counts the oldest as
 * synced, as if the kernel had written them back. Not thread-safe.
 */
final class PageCache {

  static final long MAX_MEMORY_BYTES = 64 << 20;
  static final int MAX_FILES = 2048;

  private static final int MAX_SYNC_TIMES = 16_384;

  /** Makes a file lose something, and returns the number of bytes. */
  interface Loss {
    long apply(UnsyncedFile file) throws IOException;
  }

  private static final class Entry {
    final PinnedFile pin;
    final UnsyncedFile model;

    /** The part of the file that is mapped for writing; none if {@code mappedTo} is 0. */
    long mappedFrom = Long.MAX_VALUE;

    long mappedTo;

    /** Where the last write began, and whether an earlier one began after its successor. */
    long lastFrom;

    boolean hasGoneBack;

    /** When the file had last been changed at the end of the program, in case that is known. */
    Object changeTime;

    Entry(PinnedFile pin) throws IOException {
      this.pin = pin;
      model = new UnsyncedFile(pin);
    }
  }

  private final Path folder;
  private final Consumer<String> unmodelled;
  private final SequencedMap<Object, Entry> entries = new LinkedHashMap<>();
  private final SequencedMap<Object, Long> syncTimes = new LinkedHashMap<>();
  private Long allSyncedNanos;
  private long memory;

  /**
   * Creates an empty cache.
   *
   * @param folder a real path
   * @param unmodelled receives the changes that a power loss should drop but cannot
   */
  PageCache(Path folder, Consumer<String> unmodelled) {
    this.folder = folder;
    this.unmodelled = unmodelled;
  }

  /** Returns true if the file is in the data folder. */
  boolean contains(Target file) throws IOException {
    if (entries.containsKey(file.key())) {
      return true;
    }
    try {
      return file.path().toRealPath().startsWith(folder);
    } catch (NoSuchFileException e) {
      // It has no name now, but can get one.
      return Files.isSymbolicLink(file.path())
          && Files.readSymbolicLink(file.path()).startsWith(folder);
    }
  }

  void beforeWrite(Target file, long from, long to) throws IOException {
    Entry entry = follow(file);
    if (entry != null) {
      entry.hasGoneBack |= from < entry.lastFrom;
      entry.lastFrom = from;
      update(file.key(), entry, model -> model.beforeWrite(from, to));
    }
  }

  void beforeResize(Target file, long size) throws IOException {
    Entry entry = follow(file);
    if (entry != null) {
      update(file.key(), entry, model -> model.beforeResize(size));
    }
  }

  /**
   * Stores to memory cannot be seen, so a mapped part counts as about to be written at all times.
   */
  void beforeMap(Target file, long from, long to) throws IOException {
    Entry entry = follow(file);
    if (entry != null) {
      entry.mappedFrom = Math.min(entry.mappedFrom, from);
      entry.mappedTo = Math.max(entry.mappedTo, to);
      saveMapped(file.key(), entry, 0, Long.MAX_VALUE);
    }
  }

  private void saveMapped(Object key, Entry entry, long from, long to) throws IOException {
    long first = Math.max(from, entry.mappedFrom);
    long last = Math.min(to, entry.mappedTo);
    Path name = folder.relativize(entry.pin.name());
    if (first < last && !update(key, entry, model -> model.beforeWrite(first, last))) {
      unmodelled.accept(
          "it maps more than %d MiB of `%s` for writing"
              .formatted(UnsyncedFile.MAX_CHANGE_BYTES >> 20, name));
    }
  }

  /** Returns true if stores to a mapping of the file can be dropped. */
  boolean followsMapping(Target file) {
    return entries.containsKey(file.key()) && entries.get(file.key()).mappedTo > 0;
  }

  private interface Update {
    boolean apply(UnsyncedFile model) throws IOException;
  }

  private boolean update(Object key, Entry entry, Update update) throws IOException {
    boolean isFollowed;
    memory -= entry.model.memory();
    try {
      isFollowed = update.apply(entry.model);
    } finally {
      memory += entry.model.memory();
    }
    if (!isFollowed) {
      forget(key);
    }
    while (memory > MAX_MEMORY_BYTES) {
      forget(entries.firstEntry().getKey());
    }
    return isFollowed;
  }

  /** Returns the entry of a file; null if the file cannot be followed. */
  private Entry follow(Target file) throws IOException {
    Entry entry = entries.get(file.key());
    if (entry == null && Files.isRegularFile(file.path()) && Files.isReadable(file.path())) {
      PinnedFile pin = new PinnedFile(file.path());
      if (!pin.key().equals(file.key())) {
        pin.close(); // Another thread has just replaced it.
        return null;
      }
      if (entries.size() == MAX_FILES) {
        forget(entries.firstEntry().getKey());
      }
      entry = new Entry(pin);
      entries.put(file.key(), entry);
    }
    return entry;
  }

  /** Notes that the program has synced a file. */
  void noteSync(Object key) {
    syncTimes.putLast(key, System.nanoTime());
    if (syncTimes.size() > MAX_SYNC_TIMES) {
      syncTimes.pollFirstEntry();
    }
  }

  /** Notes that the program has synced all files. */
  void noteSyncOfAll() {
    syncTimes.clear();
    allSyncedNanos = System.nanoTime();
  }

  /** Counts {@code [from, to)} of a file as synced. */
  void synced(Object key, long from, long to) throws IOException {
    Entry entry = entries.get(key);
    if (entry == null) {
      return;
    }
    if (entry.mappedTo == 0 && to == Long.MAX_VALUE) {
      forget(key);
      return;
    }
    memory -= entry.model.memory();
    entry.model.synced(from, to);
    memory += entry.model.memory();
    if (entry.mappedTo > 0) {
      boolean isAll = entry.model.memory() == 0;
      saveMapped(key, entry, isAll ? 0 : from, isAll ? Long.MAX_VALUE : to);
    }
  }

  void syncedAll() throws IOException {
    for (Object key : List.copyOf(entries.keySet())) {
      synced(key, 0, Long.MAX_VALUE);
    }
  }

  /** Makes one file lose something while the program runs. */
  List<PowerLoss.File> lose(Object key, Loss loss) throws IOException {
    List<PowerLoss.File> lost = lose(List.of(key), loss);
    synced(key, 0, Long.MAX_VALUE);
    return lost;
  }

  /** Makes every file lose something, after the end of the program. */
  List<PowerLoss.File> loseAll(Loss loss) throws IOException {
    try {
      return lose(List.copyOf(entries.keySet()), loss);
    } finally {
      clear();
    }
  }

  private List<PowerLoss.File> lose(List<Object> keys, Loss loss) throws IOException {
    Map<Object, SortedSet<Path>> names = names();
    List<Object> inOrder = new ArrayList<>(keys);
    inOrder.removeIf(key -> !entries.containsKey(key) || !names.containsKey(key));
    inOrder.sort(Comparator.comparing(key -> names.get(key).first()));
    List<PowerLoss.File> lost = new ArrayList<>();
    for (Object key : inOrder) {
      Entry entry = entries.get(key);
      if (mayChange(entry.pin, names.get(key))) {
        memory -= entry.model.memory();
        long bytes = loss.apply(entry.model);
        memory += entry.model.memory();
        if (bytes > 0) {
          lost.add(
              describe(
                  key, names.get(key).first(), bytes, !entry.hasGoneBack && entry.mappedTo == 0));
        }
      }
    }
    return lost;
  }

  /** Carries out only the start of a write, and keeps all that the file got before. */
  List<PowerLoss.File> tear(Write write, PinnedFile file, byte[] start) throws IOException {
    // If another thread has appended in the meantime, the position may be that of its bytes.
    if (file.size() != write.file().size()) {
      return List.of();
    }
    forget(write.file().key());
    file.write(write.from(), start);
    long dropped = write.to() - write.from() - start.length;
    return List.of(describe(write.file().key(), file.name(), dropped, true));
  }

  private PowerLoss.File describe(Object key, Path name, long bytes, boolean isSequential) {
    Long synced = syncTimes.getOrDefault(key, allSyncedNanos);
    return new PowerLoss.File(
        folder.relativize(name).toString(),
        bytes,
        synced == null ? -1 : (System.nanoTime() - synced) / 1_000_000,
        isSequential);
  }

  /** Returns true if the file is writable, and has a name in the data folder and none outside. */
  boolean mayChange(PinnedFile file) throws IOException {
    return mayChange(file, names().get(file.key()));
  }

  private static boolean mayChange(PinnedFile file, Set<Path> names) throws IOException {
    return names != null && names.size() == file.links() && Files.isWritable(file.path());
  }

  /** Returns the names that files have in the data folder, without following symbolic links. */
  private Map<Object, SortedSet<Path>> names() throws IOException {
    Map<Object, SortedSet<Path>> names = new HashMap<>();
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            names.computeIfAbsent(attributes.fileKey(), _ -> new TreeSet<>()).add(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) {
            return FileVisitResult.CONTINUE;
          }
        });
    return names;
  }

  /** Lets go of deleted files, whose space the file system cannot free while they are pinned. */
  void forgetDeleted() throws IOException {
    for (Object key : List.copyOf(entries.keySet())) {
      if (entries.get(key).pin.links() == 0) {
        forget(key);
      }
    }
  }

  /** Notes the state of the files at the end of the program. */
  void programEnded() throws IOException {
    for (Entry entry : entries.values()) {
      entry.mappedFrom = Long.MAX_VALUE;
      entry.mappedTo = 0;
      entry.changeTime = changeTime(entry);
    }
  }

  /** Counts as synced what others have changed since the end of the program, such as its user. */
  void forgetChangedByOthers() throws IOException {
    for (Object key : List.copyOf(entries.keySet())) {
      if (!changeTime(entries.get(key)).equals(entries.get(key).changeTime)) {
        forget(key);
      }
    }
  }

  private static Object changeTime(Entry entry) throws IOException {
    return Files.readAttributes(entry.pin.path(), "unix:ctime,size");
  }

  /** Counts everything as synced. */
  void clear() {
    List.copyOf(entries.keySet()).forEach(this::forget);
    memory = 0;
  }

  private void forget(Object key) {
    Entry entry = entries.remove(key);
    if (entry != null) {
      memory -= entry.model.memory();
      entry.pin.close();
    }
  }
}
