package io.mq.ctl.crash.judge.model;

import static io.mq.ctl.os.disk.FileSystemKind.EXT4;
import static io.mq.ctl.os.disk.FileSystemKind.XFS;
import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trie;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The page cache and the disk between two calls. Once {@link #after} has returned it, it never
 * changes.
 *
 * <p>Data is durable once its file is synced. Names, modes, and the sizes and blocks that calls
 * other than writes set go through a journal in order. A sync commits as much of the journal as its
 * inode needs, which differs between file systems.
 */
final class Disk implements Cloneable {

  /** Losses that single out a file are tried for this many of the files written last. */
  private static final int RECENT_FILES = 8;

  /**
   * An unsynced write, truncation or failed sync of a file, and through it the earlier ones.
   *
   * @param written the bytes of this write and the earlier ones
   * @param needsCommit whether any of them changed the file's size or blocks
   * @param allocates whether this one did
   */
  record Pending(int call, Pending earlier, long written, boolean needsCommit, boolean allocates) {

    /** Returns the calls, the latest first. */
    static List<Integer> calls(Pending latest) {
      List<Integer> calls = new ArrayList<>();
      for (Pending each = latest; each != null; each = each.earlier) {
        calls.add(each.call);
      }
      return calls;
    }
  }

  /** What a running program sees. */
  Folder running;

  /** What the disk holds once all is written back. It differs only after a failed sync. */
  Folder written;

  /** What the disk holds if the journal is whole, but no unsynced data has been written. */
  Folder synced;

  /** How many bytes have been printed. */
  int said;

  Commits commits = Commits.upTo(0);

  Trie<Pending> pending;

  /** Files with unsynced changes, the latest first. */
  List<Integer> recent = List.of();

  /** For each file, its latest truncation or sync. No version of it from before that is left. */
  Trie<Integer> settled;

  /** For each file, its latest sync, unless the journal is committed up to that. */
  Trie<Integer> syncedAlone;

  /** The files that not every file system can leave as in {@link #synced}, and those that can. */
  Trie<Set<FileSystemKind>> syncedOnlyOn;

  UnsyncedNames names = UnsyncedNames.NONE;

  /** For each inode, the point after its last change in the journal. */
  private Trie<Integer> journaled;

  /** For each file, the point after its creation, or the last call that set its size or blocks. */
  private Trie<Integer> reshaped;

  /** For each file, the pages that were written with zeros. Other zeros may be without a block. */
  private Trie<Trie<Boolean>> writtenZeros;

  Disk(Folder initial) {
    running = initial;
    written = initial;
    synced = initial;
  }

  Disk after(List<Call> calls, int index) {
    Call call = calls.get(index);
    Disk next = copy();
    next.running = running.after(call);
    switch (call) {
      case Call.Print print -> next.said += print.bytes().length;
      case Call.Write write -> next.write(write, index, this);
      case Call.Sync sync when sync.inode() == Folder.NONE -> next.syncAll(index);
      case Call.Sync sync -> next.sync(sync, index, calls);
      case Call.Failed failed -> next.fail(failed, index);
      case Call.Names _, Call.Resize _, Call.Remap _, Call.Chmod _ ->
          next.journal(call, index, this);
    }
    return next;
  }

  /** Returns the first call after which the file's synced version is the one it has now. */
  int settledAt(int inode) {
    return Objects.requireNonNullElse(Trie.get(settled, inode), -1);
  }

  /** Returns the file's last sync, or -1 if it lies before all that the journal can lose. */
  int lastSync(int inode) {
    return Objects.requireNonNullElse(Trie.get(syncedAlone, inode), -1);
  }

  /** Returns the point after the last change of an inode in the journal. */
  int changedUpTo(int inode) {
    return pointIn(journaled, inode);
  }

  private void write(Call.Write write, int index, Disk before) {
    int inode = write.inode();
    if (before.isIntact()) {
      written = running;
    } else {
      Bytes now = running.bytes(inode);
      Bytes old = written.bytes(inode).resize(now.size());
      written = written.withBytes(inode, withPages(old, now, write.offset(), write.end()));
    }
    Bytes old = before.written.bytes(inode);
    Bytes now = written.bytes(inode);
    Trie<Boolean> zeros = Trie.get(writtenZeros, inode);
    boolean allocates = write.end() > old.size();
    for (long page = write.offset() / PAGE; page * PAGE < write.end(); page++) {
      allocates |= old.isZero(page) && Trie.get(zeros, page) == null;
      zeros = now.isZero(page) ? Trie.put(zeros, page, true) : zeros;
    }
    writtenZeros = Trie.put(writtenZeros, inode, zeros);
    addPending(inode, index, write.bytes().length, allocates);
  }

  private void journal(Call call, int index, Disk before) {
    if (call instanceof Call.Remap remap) {
      remap(remap, before);
    } else {
      written = before.isIntact() ? running : written.after(call);
      synced = synced.after(call);
    }
    UnsyncedNames.Change change = UnsyncedNames.Change.of(call, index, before.running);
    names = names.with(change);
    if (call instanceof Call.Remap remap && !remap.changesBlocksOf(before.running)) {
      addPending(remap.inode(), index, remap.length(), false);
      return;
    }
    for (int inode : change.inodes()) {
      journaled = Trie.put(journaled, inode, index + 1);
    }
    for (Call.Name name : change.before()) {
      journaled = Trie.put(journaled, name.directory(), index + 1);
    }
    switch (call) {
      case Call.Names each when each.createsFile() ->
          reshaped = Trie.put(reshaped, change.inodes().getLast(), index + 1);
      case Call.Resize resize -> reshape(resize.inode(), resize.size(), index, before);
      case Call.Remap remap -> reshape(remap.inode(), remap.offset(), index, before);
      default -> {}
    }
  }

  /** Whole blocks change with the journal. What moves or is cloned is written back first. */
  private void remap(Call.Remap remap, Disk before) {
    int inode = remap.inode();
    Bytes now = remap.result();
    Bytes all = written.bytes(inode).resize(now.size());
    written =
        before.isIntact()
            ? running
            : written.withBytes(inode, withPages(all, now, remap.offset(), remap.end()));
    if (remap.isClone()) {
      restrict(inode, Set.of(EXT4));
      return;
    }
    Bytes old = synced.bytes(inode);
    boolean resizes = now.size() != before.running.bytes(inode).size();
    synced = synced.withBytes(inode, remap.withBlocks(resizes ? old.resize(now.size()) : old));
  }

  /** Takes a call that has left the blocks of a file as they were only up to some byte. */
  private void reshape(int inode, long unchanged, int index, Disk before) {
    long size = synced.bytes(inode).size();
    long oldSize = before.synced.bytes(inode).size();
    if (written.bytes(inode).size() == 0) {
      syncedOnlyOn = Trie.put(syncedOnlyOn, inode, null);
    } else if (oldSize < Math.min(size, before.written.bytes(inode).size())) {
      restrict(inode, Loss.ZEROED_APPEND.fileSystems());
    }
    Trie<Boolean> zeros = Trie.get(writtenZeros, inode);
    for (long page : Trie.keys(zeros)) {
      zeros = page * PAGE >= unchanged ? Trie.put(zeros, page, null) : zeros;
    }
    writtenZeros = Trie.put(writtenZeros, inode, zeros);
    reshaped = Trie.put(reshaped, inode, index + 1);
    addPending(inode, index, 0, true);
    settled = Trie.put(settled, inode, index);
  }

  private void restrict(int inode, Set<FileSystemKind> kinds) {
    Set<FileSystemKind> both = EnumSet.copyOf(kinds);
    both.retainAll(Objects.requireNonNullElse(Trie.get(syncedOnlyOn, inode), kinds));
    syncedOnlyOn = Trie.put(syncedOnlyOn, inode, both);
  }

  private void syncAll(int index) {
    synced = written;
    for (long inode : Trie.keys(pending)) {
      settled = Trie.put(settled, inode, index);
    }
    pending = null;
    syncedOnlyOn = null;
    recent = List.of();
    names = UnsyncedNames.NONE;
    commit(Commits.upTo(index));
  }

  private void sync(Call.Sync sync, int index, List<Call> calls) {
    int inode = sync.inode();
    UnsyncedNames unsynced = names;
    names = unsynced.afterSync(inode, index, running);
    int logged = unsynced.lastLoggedBefore(names) + 1;
    int changed = changedUpTo(inode);
    if (!(written.inode(inode) instanceof Inode.File)) {
      commit(new Commits(index, changed, logged));
      return;
    }
    int allocated = syncData(sync, index, calls);
    int onExt4 = sync.isDataOnly() ? pointIn(reshaped, inode) : changed;
    commit(new Commits(Math.max(allocated, onExt4), Math.max(allocated, changed), logged));
    syncedAlone = Trie.put(syncedAlone, inode, index);
  }

  /** Returns the point after the last of the synced writes that needed a new size or block. */
  private int syncData(Call.Sync sync, int index, List<Call> calls) {
    int inode = sync.inode();
    Pending changes = Trie.get(pending, inode);
    if (changes == null) {
      return 0;
    }
    settled = Trie.put(settled, inode, index);
    Bytes old = synced.bytes(inode);
    Bytes now = written.bytes(inode);
    long from = sync.from() / PAGE * PAGE;
    long to = sync.to() >= now.size() ? Long.MAX_VALUE : Math.ceilDiv(sync.to(), PAGE) * PAGE;
    long size = Math.max(old.size(), Math.min(to, now.size()));
    Bytes durable =
        from == 0 && to >= now.size() ? now : withPages(old.resize(size), now, from, to);
    synced = synced.withBytes(inode, durable);
    pending = Trie.put(pending, inode, null);
    List<Pending> all = new ArrayList<>();
    for (Pending each = changes; each != null; each = each.earlier()) {
      all.add(each);
    }
    int allocated = 0;
    for (Pending each : all.reversed()) {
      if (calls.get(each.call()) instanceof Call.OnBytes write) {
        if (each.allocates() && write.offset() < to && write.end() > from) {
          allocated = each.call() + 1;
        }
        if (!durable.equals(now) && (write.offset() < from || write.end() > to)) {
          addPending(
              inode,
              each.call(),
              Math.min(write.end(), now.size()) - write.offset(),
              each.allocates());
        }
      }
    }
    if (Trie.get(pending, inode) == null) {
      synced = synced.withBytes(inode, now);
      syncedOnlyOn = Trie.put(syncedOnlyOn, inode, null);
      recent = recent.stream().filter(other -> other != inode).toList();
    } else {
      restrict(inode, Set.of(EXT4, XFS)); // btrfs syncs the whole file, whatever the range.
    }
    return allocated;
  }

  private static int pointIn(Trie<Integer> points, int inode) {
    return Objects.requireNonNullElse(Trie.get(points, inode), 0);
  }

  /** After a failed sync the file's dirty pages are clean, although the disk never got them. */
  private void fail(Call.Failed failed, int index) {
    int inode = failed.inode();
    if (failed.errno() == Failure.Errno.EIO && Trie.get(pending, inode) != null) {
      written = written.withBytes(inode, synced.bytes(inode).resize(written.bytes(inode).size()));
      addPending(inode, index, 0, false);
    }
  }

  private void commit(Commits more) {
    Commits before = commits;
    commits = commits.and(more);
    int earliest = commits.earliest(Set.of(EXT4, XFS));
    if (earliest > before.earliest(Set.of(EXT4, XFS))) {
      for (long inode : Trie.keys(syncedAlone)) {
        if (Trie.get(syncedAlone, inode) <= earliest) {
          syncedAlone = Trie.put(syncedAlone, inode, null);
        }
      }
    }
  }

  private void addPending(int inode, int call, long length, boolean allocates) {
    Pending old = Trie.get(pending, inode);
    Pending added =
        old == null
            ? new Pending(call, null, length, allocates, allocates)
            : new Pending(
                call, old, old.written() + length, old.needsCommit() || allocates, allocates);
    pending = Trie.put(pending, inode, added);
    if (recent.isEmpty() || recent.getFirst() != inode) {
      List<Integer> files = new ArrayList<>(List.of(inode));
      recent.stream().filter(other -> other != inode).limit(RECENT_FILES - 1).forEach(files::add);
      recent = files;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Sharing one folder saves applying each call twice.
  private boolean isIntact() {
    return written == running;
  }

  private static Bytes withPages(Bytes target, Bytes source, long from, long to) {
    Bytes result = target;
    for (long page = from / PAGE; page * PAGE < Math.min(to, source.size()); page++) {
      result = result.withPageOf(source, page);
    }
    return result;
  }

  /** A shallow copy is enough, because no value of a field is ever changed. */
  private Disk copy() {
    try {
      return (Disk) super.clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException(e);
    }
  }
}
