package io.mq.ctl.crash.judge.model;

import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trie;
import io.mq.ctl.crash.judge.model.Crash.Data;
import io.mq.ctl.crash.judge.model.Crash.Version;
import io.mq.ctl.os.disk.FileSystemKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The disk at every point of a log. Point {@code n} lies after the first {@code n} calls. */
final class Replay {

  private final List<Call> calls;
  private final List<Disk> disks = new ArrayList<>();
  private final List<Integer> journal = new ArrayList<>();
  private final List<Integer> failures = new ArrayList<>();
  private final String[] shapes;
  private Roles roles;

  Replay(CallLog log) {
    calls = log.calls();
    shapes = new String[calls.size()];
    disks.add(new Disk(log.initial()));
    for (int i = 0; i < calls.size(); i++) {
      disks.add(disks.getLast().after(calls, i));
      switch (calls.get(i)) {
        case Call.Names _, Call.Resize _, Call.Remap _, Call.Chmod _ -> journal.add(i);
        case Call.Failed _ -> failures.add(i);
        default -> {}
      }
    }
  }

  int end() {
    return calls.size();
  }

  /** Returns a call, or null before the first and after the last. */
  Call call(int index) {
    return index < 0 || index >= end() ? null : calls.get(index);
  }

  String shape(int index) {
    if (call(index) == null) {
      return "";
    }
    if (shapes[index] == null) {
      shapes[index] = roles().shape(index);
    }
    return shapes[index];
  }

  Roles roles() {
    if (roles == null) {
      roles = new Roles(this);
    }
    return roles;
  }

  Disk disk(int point) {
    return disks.get(point);
  }

  /** Returns the calls that were made to fail. */
  List<Integer> failures() {
    return failures;
  }

  /** Returns true if the folder began empty, and the command's output is all still to come. */
  boolean isBeforePromises(int point) {
    return disk(point).said == 0
        && disk(end()).said > 0
        && ((Inode.Directory) disk(0).running.inode(Folder.ROOT)).isEmpty();
  }

  /** Stores to a mapping are logged in the order of their pages, so the order means nothing. */
  boolean isBetweenStores(int point) {
    return call(point - 1) instanceof Call.Write before
        && before.isStore()
        && call(point) instanceof Call.Write after
        && after.isStore();
  }

  /** Returns the points in a range at which a crash can happen. */
  IntStream points(int from, int to) {
    return IntStream.range(from, to).filter(point -> !isBetweenStores(point));
  }

  /** Returns the calls in a range that go through the journal. */
  List<Integer> journal(int from, int to) {
    return journal.subList(position(Math.min(from, to)), position(to));
  }

  private int position(int call) {
    int found = Collections.binarySearch(journal, call);
    return found >= 0 ? found : -found - 1;
  }

  /** Returns a file without any of its unsynced writes. */
  Version syncedVersion(int point, int inode) {
    Disk disk = disk(point);
    return new Version(disk.synced.bytes(inode), disk.settledAt(inode) + 1, 0, 0, Long.MAX_VALUE);
  }

  /** Returns a file as it was written back just before one of its unsynced writes. */
  Version versionBefore(int call, int inode) {
    return new Version(disk(call).written.bytes(inode), call + 1, call, 0, Long.MAX_VALUE);
  }

  /** Returns a file that has lost nothing. */
  Version writtenVersion(int point, int inode) {
    Disk disk = disk(point);
    int last = Math.max(Trie.get(disk.pending, inode).call(), disk.settledAt(inode));
    return new Version(disk.written.bytes(inode), last + 1, point, 0, 0);
  }

  /**
   * Returns the size that XFS has for a file whose sync has failed, once all is written back. It
   * records a size only when the data has arrived, so no later sync makes up for a failed append.
   */
  long sizeAfterFailedSync(int point, int failure) {
    int inode = ((Call.Failed) call(failure)).inode();
    long size = disk(failure).synced.bytes(inode).size();
    for (int index = failure; index < point; index++) {
      long now = disk(index + 1).running.bytes(inode).size();
      if (call(index) instanceof Call.Write write && write.inode() == inode) {
        size = Math.max(size, Math.min(now, Math.ceilDiv(write.end(), PAGE) * PAGE));
      } else if (now != disk(index).running.bytes(inode).size()) {
        size = now;
      }
    }
    return size;
  }

  CrashState state(Crash crash) {
    Disk now = disk(crash.point());
    Disk base = disk(Math.min(crash.cut(), crash.point()));
    Folder folder =
        switch (crash.data()) {
          case CACHED -> base.running;
          case WRITTEN -> base.written;
          case LOST -> base.synced;
        };
    if (crash.cut() != Crash.WHOLE) {
      for (long inode : Trie.keys(now.syncedAlone)) {
        int sync = Trie.get(now.syncedAlone, inode);
        if (sync > crash.cut()) {
          folder = folder.withBytes((int) inode, disk(sync + 1).synced.bytes((int) inode));
        }
      }
    }
    for (UnsyncedNames.Change change : crash.names().reversed()) {
      boolean isOnBtrfs = !crash.loss().isOnlyPosix();
      if (!isOnBtrfs || !isBlocked(folder, change, crash)) {
        folder = undo(folder, change, isOnBtrfs);
      }
    }
    for (var file : crash.files().entrySet()) {
      folder = folder.withBytes(file.getKey(), file.getValue().bytes());
    }
    return new CrashState(this, crash, folder, fileSystems(crash, base));
  }

  /** Returns those of a crash's file systems that can lose all that it loses. */
  private Set<FileSystemKind> fileSystems(Crash crash, Disk base) {
    if (crash.cut() == Crash.WHOLE && base.syncedOnlyOn == null) {
      return crash.fileSystems();
    }
    Set<FileSystemKind> kinds = EnumSet.noneOf(FileSystemKind.class);
    kinds.addAll(crash.fileSystems());
    kinds.removeIf(kind -> crash.cut() < disk(crash.point()).commits.on(kind));
    for (long inode : Trie.keys(base.syncedOnlyOn)) {
      Version version = crash.files().get((int) inode);
      boolean isSyncedLater = disk(crash.point()).lastSync((int) inode) > crash.cut();
      if (version == null
          ? crash.data() == Data.LOST && !isSyncedLater
          : version.firstLost() == 0) {
        kinds.retainAll(Trie.get(base.syncedOnlyOn, inode));
      }
    }
    return kinds;
  }

  /** btrfs keeps a rename if another file has its old name, unless it never had that name. */
  private static boolean isBlocked(Folder folder, UnsyncedNames.Change change, Crash crash) {
    if (!change.isRenameOfFile()) {
      return false;
    }
    Call.Name source = change.before().getFirst();
    return folder.lookUp(source.directory(), source.name()) != Folder.NONE
        && crash.names().stream()
            .noneMatch(other -> other.call() < change.call() && other.after().contains(source));
  }

  private Folder undo(Folder folder, UnsyncedNames.Change change, boolean isOnBtrfs) {
    Folder before = disk(change.call()).synced;
    return switch (call(change.call())) {
      case Call.Resize resize -> folder.withBytes(resize.inode(), before.bytes(resize.inode()));
      case Call.Remap remap -> folder.withBytes(remap.inode(), before.bytes(remap.inode()));
      case Call.Chmod chmod -> folder.withMode(chmod.inode(), before.mode(chmod.inode()));
      case Call.Names _ -> {
        Folder result = folder;
        for (int i = 0; i < change.after().size(); i++) {
          Call.Name name = change.after().get(i);
          // Under POSIX, a later change of the same name may have stayed.
          if (folder.lookUp(name.directory(), name.name()) == name.inode()) {
            int old = change.before().get(i).inode();
            // btrfs does not log what is synced of a file that has no name.
            if (old != Folder.NONE
                && !folder.hasName(old)
                && before.inode(old) instanceof Inode.File file
                && isOnBtrfs) {
              result = result.withBytes(old, file.bytes());
            }
            result = result.link(name.directory(), name.name(), old);
          }
        }
        yield result;
      }
      default -> throw new IllegalStateException("not in the journal: call " + change.call());
    };
  }

  /** Returns the calls that a crash loses, without writes to files that have no name left. */
  List<Integer> lost(Crash crash, Folder left) {
    Disk disk = disk(crash.point());
    SortedSet<Integer> lost = new TreeSet<>(journal(crash.cut(), crash.point()));
    crash.names().forEach(change -> lost.add(change.call()));
    for (long key : Trie.keys(disk.pending)) {
      int inode = (int) key;
      if (left.paths(inode).isEmpty() && disk.running.paths(inode).isEmpty()) {
        continue;
      }
      Version version = crash.files().get(inode);
      for (int call : Disk.Pending.calls(Trie.get(disk.pending, inode))) {
        if (call(call) instanceof Call.OnBytes write
            && !(write instanceof Call.Remap remap && !remap.needsSync())
            && (version == null
                ? crash.data() == Data.LOST || call >= crash.cut()
                : version.hasLost(call, write))) {
          lost.add(call);
        }
      }
    }
    for (int failure : crash.data() == Data.CACHED ? List.<Integer>of() : failures) {
      if (failure < crash.point()
          && call(failure) instanceof Call.Failed failed
          && failed.errno() == Failure.Errno.EIO) {
        Disk.Pending.calls(Trie.get(disk(failure).pending, failed.inode())).stream()
            .filter(call -> call(call) instanceof Call.Write)
            .forEach(lost::add);
      }
    }
    return List.copyOf(lost);
  }
}
