package io.mq.ctl.crash.model;

import static io.mq.ctl.disk.Loss.PAGE;

import java.util.ArrayList;
import java.util.List;

/**
 * The page cache and the disk between two calls. Once {@link #after} has returned it, it never
 * changes.
 *
 * <p>Data is durable once its file is synced. Names, sizes set by a truncation, and modes go
 * through a journal in order, and a sync commits the journal if its inode needs that.
 */
final class Disk {

  /** Losses that single out a file are tried for this many of the files written last. */
  private static final int RECENT_FILES = 8;

  /**
   * An unsynced write, truncation or failed sync of a file, and through it the earlier ones.
   *
   * @param written the bytes of this write and the earlier ones
   * @param needsCommit whether any of them changed the file's size or blocks
   */
  record Pending(int call, Pending earlier, long written, boolean needsCommit) {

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

  /** The journal is durable for all calls before this one. */
  int committed;

  Trie<Pending> pending;

  /** Files with unsynced changes, the latest first. */
  List<Integer> recent = List.of();

  /** For each file, its latest truncation or sync. No version of it from before that is left. */
  Trie<Integer> settled;

  /** For each file, its latest sync that did not commit the whole journal. */
  Trie<Integer> syncedAlone;

  /** Files whose size in the journal covers an unsynced append. Only ext4 allows that. */
  Trie<Boolean> zeroed;

  UnsyncedNames names = UnsyncedNames.NONE;

  private Trie<Integer> journaled;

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
      case Call.Names _, Call.Resize _, Call.Chmod _ -> next.journal(call, index, this);
    }
    return next;
  }

  /** Returns the first call after which the file's synced version is the one it has now. */
  int settledAt(int inode) {
    Integer call = Trie.get(settled, inode);
    return call == null ? -1 : call;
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
    // Blocks that read as zeros may be allocated but unwritten, and the journal records their use.
    Bytes old = synced.bytes(inode);
    boolean isOverwrite =
        write.end() <= old.size()
            && write.room() >= write.bytes().length
            && !old.isZero(write.offset() / PAGE)
            && !old.isZero((write.end() - 1) / PAGE);
    addPending(inode, index, write.bytes().length, !isOverwrite);
  }

  private void journal(Call call, int index, Disk before) {
    written = before.isIntact() ? running : written.after(call);
    synced = synced.after(call);
    UnsyncedNames.Change change = UnsyncedNames.Change.of(call, index, before.running);
    names = names.with(change);
    for (int inode : change.inodes()) {
      journaled = Trie.put(journaled, inode, index);
    }
    if (call instanceof Call.Resize(int inode, _, long size)) {
      long appended = Math.min(size, before.written.bytes(inode).size());
      if (size == 0 || before.synced.bytes(inode).size() < appended) {
        zeroed = Trie.put(zeroed, inode, size == 0 ? null : true);
      }
      addPending(inode, index, 0, true);
      settled = Trie.put(settled, inode, index);
    }
  }

  private void syncAll(int index) {
    synced = written;
    for (long inode : Trie.keys(pending)) {
      settled = Trie.put(settled, inode, index);
    }
    pending = null;
    zeroed = null;
    recent = List.of();
    names = UnsyncedNames.NONE;
    commit(index);
  }

  private void sync(Call.Sync sync, int index, List<Call> calls) {
    int inode = sync.inode();
    names = names.afterSync(inode, running);
    Pending changes = Trie.get(pending, inode);
    if (!(written.inode(inode) instanceof Inode.File)
        || (changes != null && (changes.needsCommit() || !sync.isDataOnly()))) {
      commit(index);
    } else {
      Integer last = Trie.get(journaled, inode);
      committed = Math.max(committed, last == null ? 0 : last + 1);
      syncedAlone = Trie.put(syncedAlone, inode, index);
    }
    if (changes == null) {
      return;
    }
    settled = Trie.put(settled, inode, index);
    Bytes old = synced.bytes(inode);
    Bytes now = written.bytes(inode);
    boolean isWhole = old.size() != now.size() || (sync.from() == 0 && sync.to() >= now.size());
    Bytes durable = isWhole ? now : withPages(old, now, sync.from(), sync.to());
    synced = synced.withBytes(inode, durable);
    pending = Trie.put(pending, inode, null);
    if (durable.equals(now)) {
      zeroed = Trie.put(zeroed, inode, null);
      recent = recent.stream().filter(other -> other != inode).toList();
      return;
    }
    for (int call : Pending.calls(changes).reversed()) {
      if (calls.get(call) instanceof Call.Write write
          && (write.offset() < sync.from() || write.end() > sync.to())) {
        addPending(inode, call, write.bytes().length, changes.needsCommit());
      }
    }
  }

  /** After a failed sync the file's dirty pages are clean, although the disk never got them. */
  private void fail(Call.Failed failed, int index) {
    int inode = failed.inode();
    if (failed.errno() == Failure.Errno.EIO && Trie.get(pending, inode) != null) {
      written = written.withBytes(inode, synced.bytes(inode).resize(written.bytes(inode).size()));
      addPending(inode, index, 0, false);
    }
  }

  private void commit(int index) {
    committed = index;
    syncedAlone = null;
  }

  private void addPending(int inode, int call, long length, boolean needsCommit) {
    Pending old = Trie.get(pending, inode);
    Pending added =
        old == null
            ? new Pending(call, null, length, needsCommit)
            : new Pending(call, old, old.written() + length, old.needsCommit() || needsCommit);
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

  private Disk copy() {
    Disk copy = new Disk(running);
    copy.written = written;
    copy.synced = synced;
    copy.said = said;
    copy.committed = committed;
    copy.pending = pending;
    copy.recent = recent;
    copy.settled = settled;
    copy.syncedAlone = syncedAlone;
    copy.zeroed = zeroed;
    copy.names = names;
    copy.journaled = journaled;
    return copy;
  }
}
