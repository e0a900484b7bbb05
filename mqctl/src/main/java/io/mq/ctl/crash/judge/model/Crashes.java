package io.mq.ctl.crash.judge.model;

import static io.mq.ctl.os.disk.FileSystemKind.BTRFS;
import static io.mq.ctl.os.disk.FileSystemKind.EXT4;
import static io.mq.ctl.os.disk.FileSystemKind.XFS;
import static io.mq.ctl.os.disk.Loss.PAGE;
import static io.mq.ctl.os.disk.Loss.SECTOR;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Hashes;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trie;
import io.mq.ctl.crash.judge.model.Crash.Data;
import io.mq.ctl.crash.judge.model.Crash.Version;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Chooses the crashes to try. Unsynced changes can be lost in any subset, and nearly all subsets
 * fail for the same reasons. So each point gets a kill, a cut write and the loss of all unsynced
 * data. Finer losses are tried only where the program may rely on what it has done: before a sync,
 * around a change of a name, after it has printed, and at the end.
 */
final class Crashes {

  private static final Set<FileSystemKind> IN_PLACE = Set.of(EXT4, XFS);

  /** Each such point has up to a hundred states, and all of them are kept in memory. */
  private static final int MAX_FINE_POINTS = 2_000;

  /** With more dirty pages than this, single pages are lost at fewer points. */
  private static final int MANY_PAGES = 256;

  /** btrfs writes a shorter run of adjacent pages as one extent, which stays whole. */
  private static final int PAGES_OF_LARGE_WRITE = 32;

  private static final int MAX_CALLS_AFTER_TRUNCATION = 64;

  private final Replay replay;
  private final int point;
  private final Disk disk;
  private final List<Crash> crashes = new ArrayList<>();

  private Crashes(Replay replay, int point) {
    this.replay = replay;
    this.point = point;
    this.disk = replay.disk(point);
  }

  /** Passes on the crashes of a log, in the order of their points. */
  static void forEach(Replay replay, Consumer<Crash> action) {
    Set<Integer> fine = finePoints(replay);
    for (int point : replay.points(0, replay.end() + 1).toArray()) {
      new Crashes(replay, point).choose(fine.contains(point)).forEach(action);
    }
  }

  /** Returns the power losses at a point in which a failed sync makes a difference. */
  static List<Crash> afterFailedSync(Replay replay, int point, int failure) {
    int inode = ((Call.Failed) replay.call(failure)).inode();
    Disk disk = replay.disk(point);
    Crash written = Crash.of(point, Loss.FAILED_SYNC, Data.WRITTEN);
    List<Crash> crashes = new ArrayList<>(List.of(written));
    if (Disk.Pending.calls(Trie.get(disk.pending, inode)).contains(failure)) {
      crashes.add(written.withFiles(Map.of(inode, replay.syncedVersion(point, inode))));
    }
    if (disk.written.inode(inode) instanceof Inode.File(Bytes bytes, _)) {
      Bytes left = bytes.resize(replay.sizeAfterFailedSync(point, failure));
      Version version = new Version(left, point, point, 0, 0);
      crashes.add(written.withFiles(Map.of(inode, version)).on(Set.of(XFS, BTRFS)));
    }
    // A command that went on to change the folder would have learned that the journal has failed.
    if (IntStream.range(failure + 1, point)
        .mapToObj(replay::call)
        .noneMatch(Failure::needsJournal)) {
      // What was promised before the sync is for the run without a failure to judge.
      int said = replay.disk(failure).said;
      List<Integer> unsaved =
          replay.journal(disk.commits.earliest(IN_PLACE), failure).stream()
              .filter(call -> replay.disk(call).said == said)
              .filter(call -> replay.disk(call + 1).changedUpTo(inode) == call + 1)
              .toList();
      ends(unsaved, 1, 1).reversed().forEach(cut -> crashes.add(written.withCut(cut)));
    }
    return crashes;
  }

  /** Returns where to try finer losses. In a long log, the kinds of points share the limit. */
  private static Set<Integer> finePoints(Replay replay) {
    List<Integer> points =
        IntStream.range(0, replay.end())
            .filter(point -> isTurn(replay, point) || replay.call(point - 1) instanceof Call.Print)
            .boxed()
            .sorted(Comparator.comparingLong(point -> Hashes.mix(0, point)))
            .toList();
    Map<String, Integer> ofShape = new HashMap<>();
    Map<Integer, Integer> rounds = new HashMap<>();
    for (int point : points) {
      rounds.put(
          point, ofShape.merge(replay.shape(point - 1) + replay.shape(point), 1, Integer::sum));
    }
    Set<Integer> chosen = new HashSet<>(List.of(replay.end()));
    points.stream()
        .sorted(Comparator.comparing(rounds::get))
        .limit(MAX_FINE_POINTS)
        .forEach(chosen::add);
    return chosen;
  }

  private static boolean isTurn(Replay replay, int point) {
    return point == replay.end()
        || replay.call(point) instanceof Call.Sync
        || replay.call(point) instanceof Call.Names
        || replay.call(point - 1) instanceof Call.Names;
  }

  private List<Crash> choose(boolean isFine) {
    crashes.add(Crash.kill(point));
    if (replay.call(point - 1) instanceof Call.Write write) {
      cut(write);
      tear(write);
    }
    loseAllData(Crash.of(point, Loss.UNSYNCED_DATA, Data.LOST));
    if (isFine) {
      loseJournal();
      loseNamesOutOfOrder();
      for (int inode : disk.recent) {
        loseFile(inode);
        if (isTurn(replay, point) || Trie.get(disk.pending, inode).written() <= MANY_PAGES * PAGE) {
          losePages(inode);
        }
      }
    }
    return crashes;
  }

  /** Adds a crash, and its like for each file system that would have written some of the files. */
  private void loseAllData(Crash crash) {
    crashes.add(crash);
    int base = Math.min(crash.cut(), point);
    Trie<Set<FileSystemKind>> onlyOn = replay.disk(base).syncedOnlyOn;
    for (FileSystemKind kind :
        onlyOn == null ? List.<FileSystemKind>of() : List.of(FileSystemKind.values())) {
      Map<Integer, Version> files = new HashMap<>(crash.files());
      for (long inode : Trie.keys(onlyOn)) {
        if (!Trie.get(onlyOn, inode).contains(kind) && disk.lastSync((int) inode) < base) {
          files.putIfAbsent((int) inode, replay.writtenVersion(base, (int) inode));
        }
      }
      if (crash.fileSystems().contains(kind) && crash.cut() >= disk.commits.on(kind)) {
        crashes.add(crash.withFiles(files).on(Set.of(kind)));
      }
    }
  }

  private void cut(Call.Write write) {
    long first = (write.offset() / PAGE + 1) * PAGE;
    long last = (write.end() - 1) / PAGE * PAGE;
    if (!write.isStore() && first <= last) {
      for (long end : List.of(first, last)) {
        crashes.add(
            Crash.of(point, Loss.CUT_WRITE, Data.CACHED)
                .withFiles(Map.of(write.inode(), upTo(write, end))));
      }
    }
  }

  /** Tears a write after the first sector that it changes, or in the middle of what it appends. */
  private void tear(Call.Write write) {
    Bytes before = replay.disk(point - 1).written.bytes(write.inode());
    long overwritten = Math.min(write.end(), before.size());
    long changed = write.offset();
    while (changed < overwritten
        && before.at(changed) == write.bytes()[(int) (changed - write.offset())]) {
      changed++;
    }
    long sector = (changed / SECTOR + 1) * SECTOR;
    if (sector % PAGE != 0 && sector < overwritten) {
      crashes.add(Crash.ofFile(point, Loss.TORN_PAGE, write.inode(), upTo(write, sector)));
    }
    long middle = (Math.max(before.size(), write.offset()) + write.end()) / 2;
    if (middle > Math.max(before.size(), write.offset())
        && middle % PAGE != 0
        && replay.call(point) instanceof Call.Sync) {
      crashes.add(Crash.ofFile(point, Loss.PARTIAL_APPEND, write.inode(), upTo(write, middle)));
    }
  }

  private Version upTo(Call.Write write, long end) {
    Bytes before = replay.disk(point - 1).written.bytes(write.inode());
    Bytes left = before.write(write.offset(), write.bytes(), (int) (end - write.offset()));
    return new Version(left, point, point - 1, end, Long.MAX_VALUE);
  }

  private void loseJournal() {
    SortedSet<Integer> cuts = new TreeSet<>();
    IN_PLACE.forEach(kind -> cuts.addAll(ends(replay.journal(disk.commits.on(kind), point), 3, 4)));
    for (int cut : cuts) {
      Crash written = Crash.of(point, Loss.LATEST_NAMES, Data.WRITTEN).withCut(cut);
      crashes.add(written);
      loseAllData(Crash.of(point, Loss.LATEST_NAMES, Data.LOST).withCut(cut));
      // An overwrite needs no journal, so it can overtake an earlier change of a name.
      Map<Integer, Version> overwritten = new HashMap<>();
      for (int inode : disk.recent) {
        Disk.Pending changes = Trie.get(disk.pending, inode);
        if (changes.call() > cut && !changes.needsCommit()) {
          overwritten.put(inode, replay.writtenVersion(point, inode));
        }
      }
      if (!overwritten.isEmpty()) {
        crashes.add(written.withFiles(overwritten).on(IN_PLACE));
      }
      LostResize.of(replay, cut).ifPresent(this::overtake);
    }
  }

  private void overtake(LostResize lost) {
    int cut = lost.call();
    Bytes tail = lost.withZeroedTail();
    if (!tail.equals(replay.disk(cut).written.bytes(lost.inode()))) {
      Version version = new Version(tail, cut + 1, cut, 0, Long.MAX_VALUE);
      crashes.add(Crash.ofFile(point, Loss.ZEROED_TAIL, lost.inode(), version).withCut(cut));
    }
    if (disk.settledAt(lost.inode()) == cut && Trie.get(disk.pending, lost.inode()).call() > cut) {
      Version version = new Version(lost.withOverwrites(point), point, point, 0, 0);
      crashes.add(
          Crash.ofFile(point, Loss.LATEST_NAMES, lost.inode(), version).withCut(cut).on(IN_PLACE));
    }
  }

  private void loseNamesOutOfOrder() {
    List<UnsyncedNames.Change> unlogged = disk.names.onBtrfs();
    for (UnsyncedNames.Change first : ends(unlogged, 1, 3)) {
      Crash crash =
          Crash.of(point, Loss.UNRELATED_NAMES, Data.LOST)
              .withNames(unlogged.subList(unlogged.indexOf(first), unlogged.size()));
      loseAllData(crash);
      if (first.call() < disk.commits.btrfs()) {
        LostResize.of(replay, first.call())
            .ifPresent(lost -> {
              Version version =
                  new Version(
                      lost.withSizeOfLastName(point), point, lost.call(), 0, Long.MAX_VALUE);
              loseAllData(crash.withFiles(Map.of(lost.inode(), version)));
            });
      }
    }
    List<UnsyncedNames.Change> unsynced = disk.names.underPosix();
    for (UnsyncedNames.Change change : ends(unsynced, 0, 5)) {
      boolean isSyncedFile =
          change.before().size() == 1
              && change.before().getFirst().inode() == Folder.NONE
              && change.call() < disk.settledAt(change.inodes().getFirst())
              && !unlogged.contains(change);
      Loss loss = isSyncedFile ? Loss.SYNCED_FILE_NAME : Loss.REORDERED_NAMES;
      crashes.add(Crash.of(point, loss, Data.WRITTEN).withNames(List.of(change)));
    }
  }

  private void loseFile(int inode) {
    crashes.add(Crash.ofFile(point, Loss.SOME_FILES, inode, replay.syncedVersion(point, inode)));
    loseAllData(
        Crash.of(point, Loss.SOME_FILES, Data.LOST)
            .withFiles(Map.of(inode, replay.writtenVersion(point, inode))));
    int last = Trie.get(disk.pending, inode).call();
    if (last > disk.settledAt(inode)) {
      crashes.add(Crash.ofFile(point, Loss.SOME_FILES, inode, replay.versionBefore(last, inode)));
    }
  }

  /** Pages are lost, not calls: two writes to one page cannot reach the disk out of order. */
  private void losePages(int inode) {
    if (disk.written.paths(inode).isEmpty()) {
      return;
    }
    Bytes now = disk.written.bytes(inode);
    long oldSize = disk.synced.bytes(inode).size();
    Bytes old = disk.synced.bytes(inode).resize(now.size());
    int earliest = replay.writtenVersion(point, inode).earliest();
    if (now.size() > oldSize) {
      Version zeroed = new Version(old, earliest, 0, 0, Long.MAX_VALUE);
      crashes.add(Crash.ofFile(point, Loss.ZEROED_APPEND, inode, zeroed).on(Set.of(EXT4)));
      zeroLastAppend(inode);
    }
    keepTail(inode, old, earliest);
    List<Long> dirty = now.pagesChangedFrom(old);
    List<Integer> chosen =
        new ArrayList<>(ends(IntStream.range(0, dirty.size()).boxed().toList(), 4, 3));
    if (dirty.size() > chosen.size() && dirty.size() <= 16 * MANY_PAGES) {
      chosen.add(dirty.size() / 2);
    }
    for (int i : chosen) {
      long page = dirty.get(i);
      long start = page * PAGE;
      if (i > 0) {
        long size = Math.max(oldSize, start);
        Bytes left =
            i < dirty.size() / 2
                ? withPages(disk.synced.bytes(inode).resize(size), now, dirty.subList(0, i))
                : withPages(now.resize(size), old, dirty.subList(i, dirty.size()));
        Version version = new Version(left, earliest, 0, start, Long.MAX_VALUE);
        crashes.add(split(Crash.ofFile(point, Loss.LATER_PAGES, inode, version), dirty, i));
        if (i == 1 && now.size() == oldSize && disk.recent.size() > 1) {
          // A journal that was not synced is lost just when the file needs it.
          Crash both = Crash.of(point, Loss.LATER_PAGES, Data.LOST);
          crashes.add(split(both.withFiles(Map.of(inode, version)), dirty, i));
        }
      }
      if (i < dirty.size() - 1) {
        Version version = new Version(now.withPageOf(old, page), earliest, 0, start, start + PAGE);
        crashes.add(
            start + PAGE > oldSize
                ? Crash.ofFile(point, Loss.HOLE, inode, version)
                : split(Crash.ofFile(point, Loss.OLD_PAGE, inode, version), dirty, i + 1));
      }
    }
  }

  /** Looks among the file's latest changes for a truncation after which it has grown again. */
  private void keepTail(int inode, Bytes lost, int earliest) {
    Disk.Pending each = Trie.get(disk.pending, inode);
    for (int i = 0; each != null && i < MAX_CALLS_AFTER_TRUNCATION; i++, each = each.earlier()) {
      Bytes before = replay.disk(each.call()).synced.bytes(inode);
      if (replay.call(each.call()) instanceof Call.Resize(_, _, long size, _)
          && size < before.size()) {
        if (size % PAGE != 0 && size < lost.size()) {
          Version version =
              new Version(lost.withPageOf(before, size / PAGE), earliest, 0, 0, Long.MAX_VALUE);
          crashes.add(Crash.ofFile(point, Loss.STALE_TAIL, inode, version));
        }
        return;
      }
    }
  }

  /** Once the earlier writes have arrived, btrfs too records the size that the last one set. */
  private void zeroLastAppend(int inode) {
    Disk.Pending last = Trie.get(disk.pending, inode);
    Bytes before = replay.disk(last.call()).written.bytes(inode);
    long size = disk.written.bytes(inode).size();
    if (last.earlier() != null
        && last.earlier().written() > 0
        && last.call() > disk.settledAt(inode)
        && before.size() < size) {
      Version zeroed =
          new Version(before.resize(size), last.call() + 1, last.call(), 0, Long.MAX_VALUE);
      crashes.add(Crash.ofFile(point, Loss.ZEROED_APPEND, inode, zeroed));
    }
  }

  /** Tags a crash that treats the dirty page at an index differently from the one before it. */
  private static Crash split(Crash crash, List<Long> dirty, int index) {
    boolean isOneExtent =
        dirty.get(index - 1) + 1 == dirty.get(index) && dirty.size() < PAGES_OF_LARGE_WRITE;
    return isOneExtent ? crash.on(IN_PLACE) : crash;
  }

  private static Bytes withPages(Bytes target, Bytes source, List<Long> pages) {
    Bytes result = target;
    for (long page : pages) {
      result = result.withPageOf(source, page);
    }
    return result;
  }

  private static <T> List<T> ends(List<T> all, int first, int last) {
    if (all.size() <= first + last) {
      return all;
    }
    List<T> ends = new ArrayList<>(all.subList(0, first));
    ends.addAll(all.subList(all.size() - last, all.size()));
    return ends;
  }
}
