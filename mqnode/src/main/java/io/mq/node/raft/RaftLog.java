package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;

/**
 * The log after the snapshot, kept in memory, with its commit index and applied index.
 *
 * <p>Invariant: {@code snapshot <= applied <= commit <= last}.
 */
final class RaftLog {

  /** Approximate heap size of an entry without its frame. */
  private static final int ENTRY_OVERHEAD_BYTES = 56;

  private SnapshotPoint snapshot;
  private long memoryBytes;
  private final List<Entry> entries = new ArrayList<>();
  private LogIndex commitIndex;
  private LogIndex appliedIndex;

  RaftLog(SnapshotPoint snapshot, List<Entry> restored) {
    this.snapshot = snapshot;
    this.commitIndex = snapshot.index();
    this.appliedIndex = snapshot.index();
    restored.forEach(this::append);
  }

  SnapshotPoint snapshot() {
    return snapshot;
  }

  LogIndex firstIndex() {
    return snapshot.index().next();
  }

  LogIndex lastIndex() {
    return snapshot.index().plus(entries.size());
  }

  Term lastTerm() {
    return entries.isEmpty() ? snapshot.term() : entries.getLast().term();
  }

  LogIndex commitIndex() {
    return commitIndex;
  }

  LogIndex appliedIndex() {
    return appliedIndex;
  }

  /** Returns true if {@code index} is the snapshot's last index or one of the entries. */
  boolean knowsTermAt(LogIndex index) {
    return !index.isBefore(snapshot.index()) && !index.isAfter(lastIndex());
  }

  Term termAt(LogIndex index) {
    Check.that(knowsTermAt(index), "the log knows the term at the index", index);
    return index.equals(snapshot.index()) ? snapshot.term() : at(index).term();
  }

  Entry at(LogIndex index) {
    return entries.get(offset(index));
  }

  boolean matches(LogIndex index, Term term) {
    return knowsTermAt(index) && termAt(index).equals(term);
  }

  void append(Entry entry) {
    Check.that(entry.index().equals(lastIndex().next()), "entries are contiguous", entry);
    Check.that(!entry.term().isBefore(lastTerm()), "terms do not fall", entry);
    entries.add(entry);
    memoryBytes += memoryBytes(entry);
  }

  /** Returns the approximate heap size of the entries. */
  long memoryBytes() {
    return memoryBytes;
  }

  private static long memoryBytes(Entry entry) {
    return (long) entry.sizeBytes() + ENTRY_OVERHEAD_BYTES;
  }

  private void remove(int fromOffset, int toOffset) {
    List<Entry> removed = entries.subList(fromOffset, toOffset);
    removed.forEach(entry -> memoryBytes -= memoryBytes(entry));
    removed.clear();
  }

  /** Removes {@code from} and everything after it (lesson 18). */
  void truncate(LogIndex from) {
    Check.that(from.isAfter(commitIndex), "committed entries are not truncated", from);
    remove(offset(from), entries.size());
  }

  /** Removes the entries that {@code base} covers. */
  void compact(SnapshotPoint base) {
    Check.that(
        !base.index().isAfter(appliedIndex), "only applied entries are compacted", base.index());
    remove(0, offset(base.index()) + 1);
    snapshot = base;
  }

  /** Replaces the log with a snapshot that it does not contain (lesson 22). */
  void restart(SnapshotPoint installed) {
    Check.that(
        installed.index().isAfter(commitIndex),
        "a snapshot does not lower the commit index",
        installed.index());
    remove(0, entries.size());
    snapshot = installed;
    commitIndex = installed.index();
    appliedIndex = installed.index();
  }

  /** Returns the log time at {@code index}. */
  long timeMillisAt(LogIndex index) {
    return index.equals(snapshot.index()) ? snapshot.timeMillis() : at(index).timeMillis();
  }

  /** Returns entries from {@code from} on: up to {@code maxBytes}, or a single larger one. */
  List<Entry> slice(LogIndex from, LogIndex to, long maxBytes) {
    List<Entry> slice = new ArrayList<>();
    long bytes = 0;
    for (LogIndex index = from; !index.isAfter(to); index = index.next()) {
      Entry entry = at(index);
      bytes += entry.sizeBytes();
      if (bytes > maxBytes && !slice.isEmpty()) {
        break;
      }
      slice.add(entry);
    }
    return slice;
  }

  /** Returns the last index up to {@code index} whose term is at most {@code term}. */
  LogIndex lastWithTermUpTo(LogIndex index, Term term) {
    LogIndex at = LogIndex.min(index, lastIndex());
    while (at.isAfter(snapshot.index()) && termAt(at).isAfter(term)) {
      at = at.previous();
    }
    return LogIndex.max(at, snapshot.index());
  }

  /** Returns the size of the uncommitted entries. */
  long uncommittedBytes() {
    return bytesBetween(commitIndex, lastIndex());
  }

  /** Returns the size of the entries after {@code from}, up to {@code to}. */
  long bytesBetween(LogIndex from, LogIndex to) {
    return Entry.sizeBytes(entries.subList(offset(from.next()), offset(to) + 1));
  }

  void commit(LogIndex index) {
    Check.that(!index.isBefore(commitIndex), "the commit index does not fall", index);
    Check.that(!index.isAfter(lastIndex()), "only entries in the log are committed", index);
    commitIndex = index;
  }

  /** Returns the next committed entries to apply, each one once. */
  List<Entry> takeCommitted(long maxBytes) {
    if (appliedIndex.equals(commitIndex)) {
      return List.of();
    }
    List<Entry> page = slice(appliedIndex.next(), commitIndex, maxBytes);
    appliedIndex = appliedIndex.plus(page.size());
    return page;
  }

  private int offset(LogIndex index) {
    return Math.toIntExact(index.value() - firstIndex().value());
  }
}
