package io.mq.ctl.crash.judge.model;

import static io.mq.ctl.os.disk.FileSystemKind.BTRFS;
import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trie;
import io.mq.ctl.crash.judge.model.Crash.Data;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether the model allows a folder after a power loss. {@link Crashes} tries one loss at a
 * time, while a real disk combines them: one loss of the journal, and for each file a size and a
 * version of each page. What a sync has made durable is all taken from the model's {@link Disk}.
 */
final class AllowedStates {

  private final Replay replay;
  private final int point;
  private final Disk disk;
  private final FileSystemKind kind;

  AllowedStates(Replay replay, int point, FileSystemKind kind) {
    this.replay = replay;
    this.point = point;
    this.disk = replay.disk(point);
    this.kind = kind;
  }

  /** Returns losses of this file system that lead to a folder, or nothing if there are none. */
  Optional<Set<Loss>> explain(Folder real) {
    List<String> names = names(real);
    return journalLosses()
        .map(replay::state)
        .filter(state -> names(state.folder()).equals(names))
        .flatMap(state -> explain(state, real).stream())
        .findFirst();
  }

  /** Returns what the journal can lose, the least first. */
  private Stream<Crash> journalLosses() {
    Crash none = Crash.of(point, Loss.UNSYNCED_DATA, Data.LOST);
    Stream<Crash> inOrder =
        replay.journal(disk.commits.on(kind), point).reversed().stream()
            .filter(cut -> cut >= disk.commits.earliest(List.of()))
            .map(cut -> Crash.of(point, Loss.LATEST_NAMES, Data.LOST).withCut(cut));
    List<UnsyncedNames.Change> unlogged = kind == BTRFS ? disk.names.onBtrfs() : List.of();
    Stream<Crash> outOfOrder =
        IntStream.range(1, 1 << unlogged.size())
            .mapToObj(bits ->
                unlogged.stream()
                    .filter(each -> (bits >> unlogged.indexOf(each) & 1) != 0)
                    .toList())
            .filter(lost -> movesStayInOrder(unlogged, lost))
            .map(lost -> Crash.of(point, Loss.UNRELATED_NAMES, Data.LOST).withNames(lost));
    return Stream.concat(Stream.concat(Stream.of(none), inOrder), outOfOrder);
  }

  private static boolean movesStayInOrder(
      List<UnsyncedNames.Change> all, List<UnsyncedNames.Change> lost) {
    return all.stream()
        .filter(UnsyncedNames.Change::movesDirectory)
        .dropWhile(move -> !lost.contains(move))
        .allMatch(lost::contains);
  }

  /** Describes all but the contents of files. A hard link is known by the file's first path. */
  private static List<String> names(Folder folder) {
    Map<Integer, String> firstPaths = new HashMap<>();
    List<String> names = new ArrayList<>();
    for (Folder.Entry entry : folder.entries()) {
      String first = firstPaths.computeIfAbsent(entry.number(), _ -> entry.path());
      Object type = entry.inode() instanceof Inode.Symlink link ? link : entry.inode().getClass();
      names.add(entry.path() + " " + first + " " + type + " " + folder.mode(entry.number()));
    }
    return names;
  }

  private Optional<Set<Loss>> explain(CrashState bare, Folder real) {
    Set<Loss> losses = EnumSet.noneOf(Loss.class);
    if (bare.crash().losesNames()) {
      losses.add(lossOfJournal(bare.crash()));
    }
    List<Folder.Entry> found = real.entries();
    List<Folder.Entry> entries = bare.folder().entries();
    boolean isAnyWritten = false;
    for (int i = 0; i < entries.size(); i++) {
      if (found.get(i).inode() instanceof Inode.File(Bytes bytes, _)) {
        Versions file = new Versions(bare, entries.get(i).number());
        if (!file.explain(bytes, losses)) {
          return Optional.empty();
        }
        isAnyWritten |= !bytes.equals(file.least);
      }
    }
    if (isAnyWritten && losses.contains(Loss.UNSYNCED_DATA)) {
      losses.add(Loss.SOME_FILES);
    }
    return Optional.of(losses)
        .filter(all -> all.stream().allMatch(loss -> loss.fileSystems().contains(kind)));
  }

  /** Names the sync that the loss has outlasted, by the file system on which it would not have. */
  private Loss lossOfJournal(Crash crash) {
    if (crash.cut() == Crash.WHOLE
        || crash.cut() >= Math.max(disk.commits.ext4(), disk.commits.xfs())) {
      return crash.loss();
    }
    return crash.cut() < disk.commits.xfs() ? Loss.DATA_SYNCED_NAME : Loss.OTHER_DIRECTORY;
  }

  /** What one file has held since it was synced, given what the journal has lost. */
  private final class Versions {

    private final int inode;
    private final Bytes least;

    /** The whole versions whose size the journal can have, the oldest first. */
    private final List<Bytes> whole = new ArrayList<>();

    /** Later versions, of which only pages can be there, because they were written in place. */
    private final List<Bytes> later = new ArrayList<>();

    private final List<Bytes> truncated = new ArrayList<>();

    private final List<Bytes> tails = new ArrayList<>();
    private final List<Bytes> failed = new ArrayList<>();

    /** Further sizes: ext4 records the end of a zeroed range within an unsynced append. */
    private final List<Long> ends = new ArrayList<>();

    Versions(CrashState bare, int inode) {
      this.inode = inode;
      least = bare.folder().bytes(inode);
      whole.add(least);
      boolean isLost = false;
      List<Long> shifts = new ArrayList<>(List.of(0L));
      for (int call : unsyncedCalls()) {
        Bytes version = replay.disk(call + 1).written.bytes(inode);
        isLost |=
            call >= bare.crash().cut()
                || bare.crash().names().stream().anyMatch(each -> each.call() == call);
        if (isLost) {
          long shift = pagesMovedBy(call);
          shifts.addAll(
              shift == 0 ? List.of() : shifts.stream().map(each -> each - shift).toList());
          shifts.forEach(each ->
              (replay.call(call) instanceof Call.Resize ? truncated : later)
                  .add(shifted(version, each)));
          if (kind == BTRFS) {
            LostResize.of(replay, call)
                .ifPresent(lost -> ends.add(lost.withSizeOfLastName(point).size()));
          }
        } else {
          if (replay.call(call) instanceof Call.Resize resize && resize.size() % PAGE != 0) {
            for (Bytes old :
                Stream.concat(Stream.of(replay.disk(call).synced.bytes(inode)), whole.stream())
                    .toList()) {
              tails.add(version.resize(old.size()).withPageOf(old, resize.size() / PAGE));
            }
          }
          whole.replaceAll(old -> old.equals(least) ? old : keep(call, old));
          whole.add(version);
          if (replay.call(call) instanceof Call.Remap remap && remap.end() > least.size()) {
            ends.add(remap.end());
          }
        }
      }
      for (int failure : replay.failures()) {
        if (failure < point && ((Call.Failed) replay.call(failure)).inode() == inode) {
          addFailed(failure);
        }
      }
    }

    /** Includes the syncs of ranges, which may have saved later writes and left earlier ones. */
    private List<Integer> unsyncedCalls() {
      List<Integer> pending = Disk.Pending.calls(Trie.get(disk.pending, inode));
      return IntStream.range(pending.isEmpty() ? point : pending.getLast(), point)
          .filter(call ->
              pending.contains(call)
                  || (replay.call(call) instanceof Call.Sync sync && sync.inode() == inode))
          .boxed()
          .toList();
    }

    /**
     * Any of the pages of a failed sync may have been written before it. On btrfs, the others can
     * even hold what a synced truncation had cut off.
     */
    private void addFailed(int failure) {
      List<Integer> calls = Disk.Pending.calls(Trie.get(replay.disk(failure).pending, inode));
      int first = calls.isEmpty() ? failure : calls.getLast();
      Bytes dirty = replay.disk(failure).running.bytes(inode);
      for (int each = 0; kind == BTRFS && each < first; each++) {
        Bytes stale = dirty;
        for (int call : calls) {
          if (replay.call(call) instanceof Call.Write write) {
            for (long page = write.offset() / PAGE; page * PAGE < write.end(); page++) {
              stale = stale.withPageOf(replay.disk(each).running.bytes(inode), page);
            }
          }
        }
        failed.add(stale);
      }
      if (kind == BTRFS) {
        addWritesOnto(replay.disk(first).running.bytes(inode), failure);
      }
      for (int each = first; each <= point; each++) {
        long pages = pagesMovedBy(each - 1);
        if (pages != 0) {
          failed.addAll(failed.stream().map(old -> shifted(old, pages)).toList());
        }
        failed.add(replay.disk(each).running.bytes(inode));
        ends.add(
            each > failure ? replay.sizeAfterFailedSync(each, failure) : failed.getLast().size());
      }
    }

    /**
     * btrfs can also drop those pages from its cache. The program then reads the old bytes again,
     * and a later write to a part of such a page lands among them.
     */
    private void addWritesOnto(Bytes old, int failure) {
      Bytes bytes = old;
      for (int call = failure; call < point; call++) {
        if (replay.call(call) instanceof Call.Write write && write.inode() == inode) {
          bytes = bytes.write(write.offset(), write.bytes());
          failed.add(bytes);
        }
      }
    }

    private long pagesMovedBy(int call) {
      return replay.call(call) instanceof Call.Remap remap
              && remap.inode() == inode
              && remap.movesRest()
          ? (remap.result().size() - replay.disk(call).running.bytes(inode).size()) / PAGE
          : 0;
    }

    private static Bytes shifted(Bytes bytes, long pages) {
      byte[] all = bytes.toArray();
      int dropped = Math.clamp(-pages * PAGE, 0, all.length);
      return Bytes.EMPTY.write(
          Math.max(0, pages * PAGE), Arrays.copyOfRange(all, dropped, all.length));
    }

    /** Applies a call that the journal has kept to a version from before it. */
    private Bytes keep(int call, Bytes old) {
      Bytes now = replay.disk(call + 1).written.bytes(inode);
      return switch (replay.call(call)) {
        case Call.Resize resize -> old.resize(resize.size());
        case Call.Remap remap when remap.isClone() -> now;
        case Call.Remap remap -> {
          boolean resizes = now.size() != replay.disk(call).written.bytes(inode).size();
          yield remap.withBlocks(resizes ? old.resize(now.size()) : old);
        }
        default -> old;
      };
    }

    /** Adds the losses that leave these bytes, and returns false if none do. */
    boolean explain(Bytes real, Set<Loss> losses) {
      long size = real.size();
      Bytes latest = whole.getLast();
      if (real.equals(latest)) {
        return true;
      }
      boolean isOfVersion = whole.stream().anyMatch(version -> version.size() == size);
      long largest = whole.stream().mapToLong(Bytes::size).max().orElseThrow();
      boolean isBetween = size % PAGE == 0 && size > least.size() && size < largest;
      if (!isOfVersion && !isBetween && !ends.contains(size)) {
        return false;
      }
      Bytes intended =
          whole.reversed().stream()
              .filter(version -> version.size() == size)
              .findFirst()
              .orElse(latest.resize(size));
      losses.add(isOfVersion ? Loss.UNSYNCED_DATA : Loss.LATER_PAGES);
      if (real.equals(least)) {
        Set<FileSystemKind> onlyOn = Trie.get(disk.syncedOnlyOn, inode);
        return onlyOn == null || onlyOn.contains(kind) || explainPages(real, intended, losses);
      }
      return whole.contains(real) || explainPages(real, intended, losses);
    }

    private boolean explainPages(Bytes real, Bytes intended, Set<Loss> losses) {
      boolean isLaterOneWritten = false;
      for (long page = Math.ceilDiv(real.size(), PAGE) - 1; page >= 0; page--) {
        if (hasPage(List.of(intended), real, page)
            || (hasPage(later, real, page) && !hasPage(whole, real, page))) {
          isLaterOneWritten |= page * PAGE >= least.size() || !hasPage(List.of(least), real, page);
        } else if (!failed.isEmpty()
            && (hasPage(whole, real, page) || hasPage(failed, real, page))) {
          losses.add(Loss.FAILED_SYNC);
        } else if (hasPage(whole, real, page)) {
          long end = page * PAGE + real.page(page).remaining();
          boolean isAppended =
              !hasPage(
                  whole.stream().filter(version -> version.size() >= end).toList(), real, page);
          if (isLaterOneWritten) {
            losses.add(isAppended ? Loss.HOLE : Loss.OLD_PAGE);
          } else {
            losses.add(isAppended ? Loss.ZEROED_APPEND : Loss.LATER_PAGES);
          }
        } else if (hasPage(truncated, real, page)) {
          losses.add(Loss.ZEROED_TAIL);
        } else if (hasPage(tails, real, page)) {
          losses.add(Loss.STALE_TAIL);
        } else {
          return false;
        }
      }
      return true;
    }

    private static boolean hasPage(List<Bytes> versions, Bytes real, long page) {
      return versions.stream().anyMatch(version -> real.withPageOf(version, page).equals(real));
    }
  }
}
