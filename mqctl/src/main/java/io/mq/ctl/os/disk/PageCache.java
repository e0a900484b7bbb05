package io.mq.ctl.os.disk;

import io.mq.ctl.os.disk.FileCall.MapShared;
import io.mq.ctl.os.disk.RunningCalls.Completion;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Mapping;
import io.mq.ctl.os.trace.Caller.Target;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The files that have unsynced changes. It follows all files on the device of the data folder,
 * because they can be moved into it, but changes only those that are in the folder at the time of a
 * fault. What it cannot follow counts as synced, and is reported if a fault comes before the file's
 * next sync. Not thread-safe.
 */
final class PageCache {

  static final long MAX_MEMORY_BYTES = 64 << 20;
  static final int MAX_FILES = 2048;

  private static final int MAX_SYNC_TIMES = 16_384;
  private static final long NEVER = Long.MIN_VALUE;
  private static final int MAX_EVICTED = 65_536;
  private static final String LIMIT = (UnsyncedFile.MAX_CHANGE_BYTES >> 20) + " MiB";
  private static final String TOO_MUCH =
      "it has more than %d unsynced files or %d MiB of overwritten data"
          .formatted(MAX_FILES, MAX_MEMORY_BYTES >> 20);

  /** Makes a file lose something, and returns the number of bytes. */
  interface Drop {
    long apply(UnsyncedFile file) throws IOException;
  }

  private final DataFolder folder;
  private final Consumer<String> unmodelled;
  private final SequencedMap<Object, CachedFile> entries = new LinkedHashMap<>();
  private final SequencedMap<Object, Long> syncTimes = new LinkedHashMap<>();

  /** The files that had unsynced changes when their entries were given up. */
  private final Set<Object> evicted = new HashSet<>();

  private long allSyncedNanos = NEVER;
  private long memory;

  /**
   * Creates an empty cache.
   *
   * @param unmodelled receives the changes that a power loss should drop but cannot
   */
  PageCache(DataFolder folder, Consumer<String> unmodelled) {
    this.folder = folder;
    this.unmodelled = unmodelled;
  }

  /** Returns true if the file is in the data folder. */
  boolean contains(Caller caller, Target file) throws IOException {
    CachedFile entry = entries.get(file.key());
    if (entry == null) {
      return folder.contains(caller, file);
    }
    entry.isInside = entry.isInside || folder.contains(caller, file);
    return entry.isInside;
  }

  /** Saves what a write may overwrite, and returns true if the file is followed. */
  boolean beforeWrite(Caller caller, Target file, long from, long to) throws IOException {
    return beforeChange(caller, file, model -> model.beforeWrite(from, to));
  }

  /** Saves what a new size may cut off, and returns true if the file is followed. */
  boolean beforeResize(Caller caller, Target file, long size) throws IOException {
    return beforeChange(caller, file, model -> model.beforeResize(size));
  }

  private boolean beforeChange(Caller caller, Target file, Update save) throws IOException {
    CachedFile entry = follow(caller, file);
    if (entry != null) {
      entry.changed();
      update(entry, save);
    }
    return entry != null;
  }

  void afterWrite(Object key, long from, long to) throws IOException {
    CachedFile entry = entries.get(key);
    if (entry != null) {
      entry.changed();
      entry.hasGoneBack |= from < entry.lastFrom;
      entry.lastFrom = from;
      update(entry, model -> model.forgetUnwritten(from, to));
      if (!entry.model.afterWrite(from, to)) {
        giveUp(entry, "it overwrites more than " + LIMIT + " of `%s` in one call");
      }
      makeRoom();
    }
  }

  /** Returns false if {@code [from, to)} of a file is known to have had its blocks. */
  boolean mayFillHole(Object key, long from, long to) {
    CachedFile entry = entries.get(key);
    return entry == null || entry.doubt != null || entry.model.mayLackBlocks(from, to);
  }

  /** Returns true if a store to a mapping may have needed a new block. */
  boolean mayStoreInHole(Object key, long from, long to) {
    CachedFile entry = entries.get(key);
    return entry != null
        && entry.mappedTo > 0
        && entry.model.mayLackBlocks(
            Math.max(from, entry.mappedFrom), Math.min(to, entry.mappedTo));
  }

  void afterResize(Object key) throws IOException {
    CachedFile entry = entries.get(key);
    if (entry != null) {
      entry.changed();
      update(entry, model -> model.forgetUnwritten(entry.pin.size(), Long.MAX_VALUE));
      if (!entry.model.afterResize()) {
        giveUp(entry, "it cuts more than " + LIMIT + " off `%s`, or truncates it during a sync");
      }
      makeRoom();
    }
  }

  /** Notes that a call has given a file a size, and returns what makes that survive a loss. */
  Runnable resized(Object key, long size) {
    CachedFile entry = entries.get(key);
    return entry == null ? () -> {} : entry.model.resized(size);
  }

  /** See {@link UnsyncedFile#replacedBlocks}. */
  Runnable replacedBlocks(Object key, long from, long to) throws IOException {
    CachedFile entry = entries.get(key);
    return entry == null ? () -> {} : entry.model.replacedBlocks(from, to);
  }

  void afterShift(Object key) throws IOException {
    if (entries.containsKey(key)) {
      giveUp(entries.get(key), "it inserts or removes a range of `%s` with fallocate");
    }
  }

  private void giveUp(CachedFile entry, String doubt) throws IOException {
    entry.doubt = doubt;
    update(entry, UnsyncedFile::synced);
    update(entry, model -> model.forgetUnwritten(0, Long.MAX_VALUE));
  }

  void mapped(Caller caller, MapShared map) throws IOException {
    CachedFile entry = follow(caller, map.file());
    if (entry != null) {
      entry.isMapped = true;
      entry.isMappedReadOnly |= !map.isWritable();
      if (map.isWritable()) {
        mappedWritable(entry, map.from(), map.to());
      }
    }
  }

  boolean hasMappings() {
    return entries.values().stream().anyMatch(entry -> entry.isMapped);
  }

  /**
   * Returns true if a file has a read-only mapping that {@code mprotect} could make writable.
   * Otherwise the supervisor can skip that call, which allocators and compilers make all the time.
   */
  boolean hasReadOnlyMappings() {
    return entries.values().stream().anyMatch(entry -> entry.isMappedReadOnly);
  }

  /** Notes a mapping as it is now. */
  void remapped(Mapping mapping) throws IOException {
    Optional<CachedFile> entry = mapping.isWritable() ? entryOf(mapping) : Optional.empty();
    if (entry.isPresent()) {
      long length = mapping.end() - mapping.start();
      mappedWritable(entry.get(), mapping.offset(), mapping.offset() + length);
    }
  }

  /** Returns the file of a mapping, if it is followed. */
  Optional<Target> fileOf(Mapping mapping) throws IOException {
    Optional<CachedFile> entry = entryOf(mapping);
    return entry.isEmpty() ? Optional.empty() : Caller.target(entry.get().pin.path());
  }

  /** On Btrfs and overlayfs, a mapping shows another device than its file does. */
  private Optional<CachedFile> entryOf(Mapping mapping) {
    return entries.values().stream()
        .filter(entry -> entry.inode == mapping.inode())
        .filter(entry -> entry.device == mapping.device() || entry.isMapped)
        .findFirst();
  }

  /**
   * Saves the old contents of a mapped range at once: the program can change it at any time by
   * storing to memory, which the supervisor cannot see.
   */
  private void mappedWritable(CachedFile entry, long from, long to) throws IOException {
    if (from < entry.mappedFrom || to > entry.mappedTo) {
      entry.isMapped = true;
      entry.mappedFrom = Math.min(entry.mappedFrom, from);
      entry.mappedTo = Math.max(entry.mappedTo, to);
      saveMapped(entry);
      makeRoom();
    }
  }

  private void saveMapped(CachedFile entry) throws IOException {
    if (entry.mappedTo > 0) {
      entry.changed();
      if (entry.model.afterWrite(entry.mappedFrom, entry.mappedTo)) {
        update(entry, model -> model.beforeWrite(entry.mappedFrom, entry.mappedTo));
      } else {
        giveUp(entry, "it maps more than " + LIMIT + " of `%s` for writing");
      }
    }
  }

  private interface Update {
    void apply(UnsyncedFile model) throws IOException;
  }

  private void update(CachedFile entry, Update update) throws IOException {
    memory -= entry.model.memory();
    try {
      update.apply(entry.model);
    } catch (FileSystemException e) {
      entry.doubt = "`%s` cannot be read";
      entry.model.synced();
    } finally {
      memory += entry.model.memory();
    }
  }

  /** Returns the entry of a file; null if the file can never be in the data folder. */
  private CachedFile follow(Caller caller, Target file) throws IOException {
    CachedFile entry = entries.get(file.key());
    if (entry != null) {
      if (entry.isClean()) {
        update(entry, UnsyncedFile::synced); // A process outside the node may have changed it.
      }
      return entry;
    }
    boolean isInside = folder.contains(caller, file);
    if (!Files.isRegularFile(file.path()) || !(isInside || folder.sharesDevice(file.path()))) {
      return null;
    }
    PinnedFile pin = new PinnedFile(file.path());
    if (!pin.key().equals(file.key())) {
      pin.close(); // Another thread has just replaced it.
      return null;
    }
    if (entries.size() == MAX_FILES) {
      evictOne(_ -> true);
    }
    if (file.size() == 0) {
      evicted.remove(file.key()); // A new file has taken over the inode.
    }
    if (pin.links() == 0) {
      created(file.key()); // With O_TMPFILE.
    }
    entry = new CachedFile(pin);
    entry.isInside = isInside;
    entries.put(file.key(), entry);
    return entry;
  }

  private void makeRoom() {
    while (memory > MAX_MEMORY_BYTES) {
      evictOne(entry -> entry.model.memory() > 0);
    }
  }

  /**
   * Stops following one file to make room. Prefers a file without unsynced changes, then one
   * outside the data folder, then the oldest.
   */
  private void evictOne(Predicate<CachedFile> helps) {
    Map.Entry<Object, CachedFile> chosen =
        entries.entrySet().stream()
            .filter(each -> helps.test(each.getValue()))
            .min(Comparator.comparingInt(each -> worth(each.getValue())))
            .orElseThrow();
    if (chosen.getValue().isMapped && chosen.getValue().isInside) {
      unmodelled.accept(TOO_MUCH); // Unseen stores to the mapping go on, even after a sync.
    }
    evict(chosen.getKey());
  }

  private static int worth(CachedFile entry) {
    return entry.isIdle() ? 0 : !entry.isInside ? 1 : !entry.isMapped ? 2 : 3;
  }

  private void evict(Object key) {
    if (!entries.get(key).isIdle()) {
      if (evicted.size() < MAX_EVICTED) {
        evicted.add(key);
      } else {
        unmodelled.accept(TOO_MUCH);
      }
    }
    forget(key);
  }

  /** Notes a new file, which may have the inode of a deleted one, but not its time of sync. */
  void created(Object key) {
    noteSync(key, NEVER);
  }

  private void noteSync(Object key, long nanos) {
    syncTimes.putLast(key, nanos);
    if (syncTimes.size() > MAX_SYNC_TIMES) {
      syncTimes.pollFirstEntry();
    }
  }

  /** Notes that the program has synced all files. */
  void noteSyncOfAll() {
    syncTimes.clear();
    allSyncedNanos = System.nanoTime();
  }

  /**
   * Begins the program's sync of {@code [from, to)} of a file. If the call then fails, the range
   * counts as unsynced again.
   */
  Completion beginSync(Object key, long from, long to) throws IOException {
    Completion completion = startSync(key, from, to);
    return result -> {
      completion.complete(result);
      if (!hasFailed(result)) {
        noteSync(key, System.nanoTime());
      }
    };
  }

  /** {@code msync} syncs what is mapped before it reports a gap with {@code ENOMEM}. */
  private static boolean hasFailed(OptionalLong result) {
    return RunningCalls.hasFailed(result) && result.getAsLong() != -Linux.ENOMEM;
  }

  private Completion startSync(Object key, long from, long to) throws IOException {
    CachedFile entry = entries.get(key);
    boolean isWhole = to == Long.MAX_VALUE;
    if (entry == null) {
      return result -> {
        if (isWhole && !hasFailed(result)) {
          evicted.remove(key);
        }
      };
    }
    memory -= entry.model.memory();
    Runnable undo = entry.model.beginSync(from, to);
    memory += entry.model.memory();
    String doubt = entry.doubt;
    entry.doubt = isWhole ? null : doubt;
    saveMapped(entry);
    long changes = entry.changes;
    return result -> {
      if (!entry.equals(entries.get(key))) {
        return;
      }
      if (hasFailed(result)) {
        update(entry, _ -> undo.run());
        entry.doubt = doubt == null ? entry.doubt : doubt;
      } else if (isWhole) {
        evicted.remove(key);
        entry.changes = entry.changes == changes && entry.mappedTo == 0 ? 0 : entry.changes;
      }
    };
  }

  /** Counts {@code [from, to)} of a file as synced by a synchronous change. */
  void synced(Object key, long from, long to) throws IOException {
    beginSync(key, from, to).complete(OptionalLong.empty());
  }

  void syncedAll() throws IOException {
    evicted.clear();
    for (Object key : List.copyOf(entries.keySet())) {
      startSync(key, 0, Long.MAX_VALUE).complete(OptionalLong.empty());
    }
  }

  /** Makes one file lose something while the program runs. */
  List<PowerLoss.File> lose(Object key, Drop loss) throws IOException {
    List<PowerLoss.File> lost = lose(Set.of(key), loss);
    startSync(key, 0, Long.MAX_VALUE).complete(OptionalLong.empty());
    return lost;
  }

  /** Makes the deleted ones among some files lose something, before they get their names back. */
  void loseDeleted(Set<Object> keys, Drop loss) throws IOException {
    for (Map.Entry<Object, CachedFile> each : entries.entrySet()) {
      if (keys.contains(each.getKey()) && each.getValue().pin.links() == 0) {
        update(each.getValue(), loss::apply);
      }
    }
  }

  /** Makes every file lose something, after the end of the program. */
  List<PowerLoss.File> loseAll(Drop loss) throws IOException {
    Set<Object> keys = new HashSet<>(evicted);
    keys.addAll(entries.keySet());
    return lose(keys, loss);
  }

  private List<PowerLoss.File> lose(Set<Object> keys, Drop loss) throws IOException {
    Map<Object, SortedSet<Path>> names = folder.names();
    List<Object> inOrder = new ArrayList<>(keys);
    inOrder.removeIf(key -> !names.containsKey(key));
    inOrder.sort(Comparator.comparing(key -> names.get(key).first()));
    List<PowerLoss.File> lost = new ArrayList<>();
    for (Object key : inOrder) {
      Path name = names.get(key).first();
      if (evicted.contains(key) && Files.isRegularFile(folder.path().resolve(name))) {
        unmodelled.accept(TOO_MUCH + ", or has left a file unnamed for long");
      }
      CachedFile entry = entries.get(key);
      if (entry == null || (entry.isClean() && !entry.model.hasUnwritten())) {
        continue;
      }
      if (entry.doubt != null) {
        unmodelled.accept(entry.doubt.formatted(name));
      }
      if (names.get(key).size() != entry.pin.links()) {
        unmodelled.accept("`" + name + "` has a hard link outside the data folder");
        continue;
      }
      boolean wasTruncated = entry.model.isTruncated();
      memory -= entry.model.memory();
      long bytes = loss.apply(entry.model);
      memory += entry.model.memory();
      if (bytes > 0) {
        lost.add(
            describe(key, name, bytes, !entry.hasGoneBack && entry.mappedTo == 0, wasTruncated));
      }
    }
    return lost;
  }

  /** Returns the contents of a file, if it is followed. */
  Optional<Contents> contents(Object key) {
    return Optional.ofNullable(entries.get(key)).map(entry -> entry.pin);
  }

  /** Returns true if a file is followed, and has a name in the data folder and none outside. */
  boolean mayChange(Object key) throws IOException {
    Set<Path> names = folder.names().get(key);
    return names != null
        && entries.containsKey(key)
        && names.size() == entries.get(key).pin.links();
  }

  /** Keeps only the start of a write, and all that the file got before. */
  List<PowerLoss.File> tear(Object key, TornWrite write, TornWrite.Tear tear, long written)
      throws IOException {
    if (!mayChange(key)) {
      return List.of();
    }
    boolean wasTruncated = entries.get(key).model.isTruncated();
    write.apply(tear, entries.get(key).pin);
    forget(key);
    return List.of(
        describe(key, folder.names().get(key).first(), written - tear.kept(), true, wasTruncated));
  }

  private PowerLoss.File describe(
      Object key, Path name, long bytes, boolean isSequential, boolean wasTruncated) {
    long synced = syncTimes.getOrDefault(key, allSyncedNanos);
    return new PowerLoss.File(
        name.toString(),
        bytes,
        synced == NEVER ? -1 : (System.nanoTime() - synced) / 1_000_000,
        isSequential,
        wasTruncated);
  }

  /**
   * Lets go of synced files, and of deleted ones, whose space is not freed while they are pinned.
   *
   * @param mayReturn files whose deletion a power loss may undo
   */
  void forgetUnused(Set<Object> mayReturn) throws IOException {
    for (Object key : List.copyOf(entries.keySet())) {
      CachedFile entry = entries.get(key);
      if (entry.isIdle()) {
        forget(key);
      } else if (entry.pin.links() == 0 && !mayReturn.contains(key)) {
        // A file that was opened with O_TMPFILE can still get a name.
        if (entry.pin.name().endsWith("#" + entry.inode + " (deleted)")) {
          evict(key);
        } else {
          forget(key);
        }
      }
    }
  }

  /**
   * Notes the state of the files at the end of the program. Processes that outlive it may change
   * some again, and a further call notes only these.
   *
   * @param isUnmapped whether all of its processes have ended
   */
  void programEnded(boolean isUnmapped) throws IOException {
    for (CachedFile entry : entries.values()) {
      if (isUnmapped) {
        entry.changeTime = entry.mappedTo > 0 ? null : entry.changeTime;
        entry.isMapped = false;
        entry.isMappedReadOnly = false;
        entry.mappedFrom = Long.MAX_VALUE;
        entry.mappedTo = 0;
      }
      if (entry.changeTime == null) {
        entry.changeTime = changeTime(entry);
      }
    }
  }

  /** Counts as synced what others have changed since the end of the program, such as its user. */
  void forgetChangedByOthers() throws IOException {
    for (Object key : List.copyOf(entries.keySet())) {
      CachedFile entry = entries.get(key);
      if (!entry.isMapped && !changeTime(entry).equals(entry.changeTime)) {
        forget(key);
      }
      entry.changeTime = null;
    }
  }

  private static Object changeTime(CachedFile entry) throws IOException {
    return Files.readAttributes(entry.pin.path(), "unix:ctime,size");
  }

  /** Counts everything as synced. */
  void clear() {
    List.copyOf(entries.keySet()).forEach(this::forget);
    evicted.clear();
    memory = 0;
  }

  private void forget(Object key) {
    CachedFile entry = entries.remove(key);
    if (entry != null) {
      memory -= entry.model.memory();
      entry.pin.close();
    }
  }
}
