package io.mq.ctl.os.disk;

import static io.mq.ctl.os.disk.FileSystemKind.BTRFS;
import static io.mq.ctl.os.disk.FileSystemKind.EXT4;
import static io.mq.ctl.os.disk.FileSystemKind.XFS;

import io.mq.ctl.os.disk.FileCall.Scope;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The changes of names and sizes that have not been committed, in their order. As in the journal of
 * a file system, a power loss keeps those up to some point, and loses the rest.
 *
 * <p>A change that cannot be undone counts as a commit of all before it, which a file system may
 * make at any time. Not thread-safe.
 */
final class Journal {

  static final int MAX_CHANGES = 2048;

  /** How soon changes are committed, and which ones a loss of all unsynced data takes. */
  enum Mode {
    /** As on ext4 or XFS. Only a partial loss undoes changes of names. */
    USUAL,
    /** Also as on btrfs, where a sync commits only up to the last change of its own inode. */
    STRICT,
    /** Each directory is synced, and lost, by itself. Sizes do not go through the journal. */
    POSIX
  }

  /** One of {@code name} and {@code keepSize} is null. */
  private static final class Entry {
    NameChange name;
    Runnable keepSize;

    /** The files and directories that it changes. */
    final Set<Object> keys = new HashSet<>();

    /** The files that were made or got a new size with it, or new blocks right after it. */
    final Set<Object> reshaped = new HashSet<>();

    /** The file systems on which no sync has committed it. */
    final Set<FileSystemKind> uncommitted = EnumSet.of(EXT4, XFS);

    /** What its loss amounts to, given the syncs that came after it. */
    Loss kind = Loss.LATEST_NAMES;

    boolean isRemoved;
  }

  private final DataFolder folder;
  private final Mode mode;
  private final Consumer<String> unmodelled;
  private final List<Entry> entries = new ArrayList<>();
  private final Set<Entry> running = new HashSet<>();

  /** The directories whose changes were committed at the limit, until they are synced. */
  private final Set<Object> overflowed = new HashSet<>();

  /** Follows the directories in and below a folder. */
  Journal(DataFolder folder, Mode mode, Consumer<String> unmodelled) {
    this.folder = folder;
    this.mode = mode;
    this.unmodelled = unmodelled;
  }

  Mode mode() {
    return mode;
  }

  /** Returns true if a name is in a directory of the data folder. */
  boolean follows(Path name) {
    return folder.containsDirectory(name.getParent());
  }

  /** Saves what one name, or the two names of a rename, stand for before a call changes them. */
  Optional<RunningCalls.Completion> beforeChange(List<Path> names) throws IOException {
    if (names.stream().noneMatch(this::follows)) {
      return Optional.empty();
    }
    Optional<NameChange> change =
        names.stream().allMatch(this::follows) ? NameChange.before(names) : Optional.empty();
    if (change.isEmpty()) {
      return Optional.of(this::commitUnlessFailed);
    }
    Entry entry = new Entry();
    entry.name = change.get();
    entry.kind = mode == Mode.POSIX ? Loss.REORDERED_NAMES : entry.kind;
    entry.keys.addAll(entry.name.keys());
    // The order of two calls that run at the same time is unknown.
    boolean isFinal =
        running.stream().anyMatch(other -> other.name.sharesNameWith(entry.name))
            || (mode == Mode.POSIX && entry.name.directories().size() > 1);
    running.add(entry);
    add(entry);
    return Optional.of(result -> afterChange(entry, isFinal, result));
  }

  private void afterChange(Entry entry, boolean isFinal, OptionalLong result) throws IOException {
    running.remove(entry);
    if (isFinal) {
      commitUnlessFailed(result);
    }
    if (entry.isRemoved) {
      return; // It has been committed meanwhile.
    }
    if (!RunningCalls.hasFailed(result) && entry.name.after()) {
      entry.keys.addAll(entry.name.keys());
      entry.name.created().ifPresent(entry.reshaped::add);
    } else {
      int index = entries.indexOf(entry);
      if (index > 0) {
        entries.get(index - 1).reshaped.addAll(entry.reshaped); // What others wrote meanwhile.
      }
      remove(List.of(entry));
    }
  }

  void commitUnlessFailed(OptionalLong result) {
    if (!RunningCalls.hasFailed(result)) {
      commit();
    }
  }

  /**
   * Notes that a file has been given a new size.
   *
   * @param keep makes the size survive a power loss
   */
  void resized(Object key, Runnable keep) {
    if (mode != Mode.POSIX) {
      Entry entry = new Entry();
      entry.keepSize = keep;
      entry.keys.add(key);
      entry.reshaped.add(key);
      add(entry);
    }
  }

  /** Notes a write that needs a new size or block. Its sync commits all changes before it. */
  void allocated(Object key) {
    if (!entries.isEmpty()) {
      entries.getLast().reshaped.add(key);
    }
  }

  private void add(Entry entry) {
    if (entries.size() == MAX_CHANGES) {
      if (mode != Mode.USUAL && entries.getFirst().name != null) {
        overflowed.addAll(entries.getFirst().name.directories());
      }
      if (overflowed.size() > MAX_CHANGES) {
        reportOverflow();
        overflowed.clear();
      }
      commit(1);
    }
    if (mode == Mode.STRICT) {
      entry.uncommitted.add(BTRFS);
    }
    entries.add(entry);
  }

  private void reportOverflow() {
    unmodelled.accept("it has more than " + MAX_CHANGES + " unsynced names in directories");
  }

  /** Notes that a file or a directory has been synced. */
  void synced(Object key, boolean isDirectory, Scope scope) {
    overflowed.remove(key);
    if (mode == Mode.POSIX) {
      remove(entries.stream().filter(each -> each.name.directories().contains(key)).toList());
      for (Entry entry : entries) {
        entry.kind = entry.keys.contains(key) ? Loss.SYNCED_FILE_NAME : entry.kind;
      }
      return;
    }
    int own = countUpToLast(entry -> entry.keys.contains(key));
    int reshaped = countUpToLast(entry -> entry.reshaped.contains(key));
    int onXfs = Math.max(own, reshaped);
    int onExt4 = isDirectory ? entries.size() : scope == Scope.DATA ? reshaped : onXfs;
    commitOn(EXT4, onExt4);
    commitOn(XFS, onXfs);
    commitOn(BTRFS, own);
    int count = countUpToLast(entry -> entry.uncommitted.isEmpty());
    if (count > 0) {
      overflowed.clear();
    }
    commit(count);
  }

  private int countUpToLast(Predicate<Entry> matches) {
    int count = entries.size();
    while (count > 0 && !matches.test(entries.get(count - 1))) {
      count--;
    }
    return count;
  }

  private void commitOn(FileSystemKind kind, int count) {
    for (Entry entry : entries.subList(0, count)) {
      if (entry.uncommitted.remove(kind)) {
        entry.kind =
            entry.uncommitted.contains(EXT4)
                ? Loss.DATA_SYNCED_NAME
                : entry.uncommitted.contains(XFS) ? Loss.OTHER_DIRECTORY : Loss.UNRELATED_NAMES;
      }
    }
  }

  /** Makes all changes survive a power loss. */
  void commit() {
    overflowed.clear();
    commit(entries.size());
  }

  private void commit(int count) {
    List<Entry> oldest = List.copyOf(entries.subList(0, count));
    oldest.stream().filter(entry -> entry.name == null).forEach(entry -> entry.keepSize.run());
    remove(oldest);
  }

  private void remove(List<Entry> some) {
    entries.removeAll(new HashSet<>(some));
    for (Entry entry : some) {
      entry.isRemoved = true;
      if (entry.name != null) {
        entry.name.close();
      }
    }
  }

  /** Returns the files and directories that a power loss may bring back or take away. */
  Set<Object> keys() {
    Set<Object> keys = new HashSet<>();
    entries.stream().filter(entry -> entry.name != null).forEach(entry -> keys.addAll(entry.keys));
    return keys;
  }

  /**
   * Decides which changes a power loss takes, and commits the others.
   *
   * @param part chooses; without it, as much is lost as the mode allows
   * @return true if the files must lose all their unsynced data, because a new size that an append
   *     has left on the disk would have committed the changes before it
   */
  boolean cut(Optional<RandomGenerator> part) throws IOException {
    if (!overflowed.isEmpty() && folder.names().keySet().stream().anyMatch(overflowed::contains)) {
      reportOverflow();
    }
    if (mode == Mode.POSIX) {
      Map<Set<Object>, Boolean> isKept = new HashMap<>();
      for (Entry entry : List.copyOf(entries)) {
        if (part.isPresent()
            && isKept.computeIfAbsent(entry.name.directories(), _ -> part.get().nextBoolean())) {
          remove(List.of(entry));
        }
      }
      return false;
    }
    int count = entries.size();
    if (part.isPresent()) {
      count = count > 0 && part.get().nextInt(3) == 0 ? part.get().nextInt(count) : count;
    } else {
      while (count > 0 && (mode == Mode.STRICT || entries.get(count - 1).name == null)) {
        count--;
      }
    }
    commit(count);
    return !entries.isEmpty();
  }

  /** Undoes what {@link #cut} has left, newest first, and returns the names that were affected. */
  List<String> undo(Consumer<Loss> kinds) throws IOException {
    if (entries.isEmpty()) {
      return List.of();
    }
    Map<Object, SortedSet<Path>> paths = folder.names();
    Map<Object, Object> copies = new HashMap<>();
    List<String> undone = new ArrayList<>();
    for (Entry entry : entries.reversed()) {
      if (entry.name != null) {
        List<String> names = entry.name.undo(paths, copies);
        undone.addAll(names);
        if (!names.isEmpty()) {
          kinds.accept(entry.kind);
        }
      }
    }
    return undone.reversed().stream().distinct().toList();
  }
}
