package io.mq.node.replica.snapshot;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredPut;
import io.mq.node.raft.Entry;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Selects the messages that a snapshot refers to. Those that the log still has are written to a new
 * file, each in its entry, which is {@linkplain StoredPut trimmed} to them. Files without such
 * messages are dropped. Sparse files, and many small ones in a row, are rewritten: for each
 * snapshot, less than twice the size of the largest file. A damaged file is rewritten as soon as
 * all that is needed of it can be read, from it or from a peer's copy.
 *
 * <p>Trimming is safe because a message that no queue or session refers to is never referred to
 * again. So what was kept for one state is enough for all later states, on any node.
 */
final class KeptSelection {

  private static final int MANY_FILES = 8;

  /** A file of less than this fraction of the largest size is small. */
  private static final int SMALL_PARTS = 8;

  /** Limits the reading of nearly empty files, during which the log cannot be compacted. */
  private static final int MAX_READ_FILES = 8;

  private static final int READ_BYTES = 256 << 10;

  private final FrozenState state;
  private final KeptEntries kept;
  private final KeptEntries.View view;
  private final KeptWriter writer;
  private final int maxFileBytes;

  /** False while the cluster may have members that cannot read trimmed entries. */
  private final boolean trims;

  /** The files before this snapshot. */
  private final Usage before;

  private final NeededMessages needed = new NeededMessages();
  private long copiedBytes;
  private long readBytes;
  private boolean leavesSparse;

  private KeptSelection(
      FrozenState state,
      KeptEntries kept,
      KeptEntries.View view,
      KeptWriter writer,
      int maxFileBytes) {
    this.kept = kept;
    this.state = state;
    this.view = view;
    this.writer = writer;
    this.maxFileBytes = maxFileBytes;
    this.trims = state.format() >= Formats.TRIMMED_PUTS;
    this.before = new Usage(view.files());
  }

  /**
   * The result.
   *
   * @param files all files that the snapshot needs, in order
   * @param leavesSparse whether there are more files to rewrite than the limit allows
   */
  record Selected(List<KeptFile> files, boolean leavesSparse) {}

  /** Adds up what is needed of each file. */
  private static final class Usage {
    private final List<KeptFile> files;
    private final long[] neededBytes;
    private int last;

    Usage(List<KeptFile> files) {
      this.files = files;
      this.neededBytes = new long[files.size()];
    }

    void add(long index, int size) {
      neededBytes[fileWith(index)] += size + BodyRef.OVERHEAD_BYTES;
    }

    /** Returns the position of the file with an entry. Most often it is that of the last call. */
    int fileWith(long index) {
      if (last == files.size() || !files.get(last).covers(index)) {
        last = KeptFile.search(files, index);
        if (last == files.size() || !files.get(last).covers(index)) {
          throw missing(index);
        }
      }
      return last;
    }
  }

  /**
   * Selects the files that a snapshot of {@code state} needs.
   *
   * @param entries all entries since the last snapshot; those before it are ignored
   */
  static Selected select(
      SnapshotStore store, FrozenState state, List<Entry> entries, KeptWriter writer)
      throws IOException {
    try (KeptEntries.View view = store.kept().view()) {
      LogIndex covered = store.newest().map(newest -> newest.point().index()).orElse(LogIndex.ZERO);
      return new KeptSelection(state, store.kept(), view, writer, store.maxFileBytes())
          .select(covered.value(), entries);
    }
  }

  private Selected select(long covered, List<Entry> entries) throws IOException {
    state.forEachBody((index, position, size) -> {
      if (index > covered) {
        needed.add(index, position);
      } else {
        before.add(index, size);
      }
    });
    List<KeptFile> selected = selectOldFiles(covered);
    for (Entry entry : entries) {
      if (entry.index().value() > covered) {
        keepIfNeeded(entry);
      }
    }
    selected.addAll(writer.finish());
    if (needed.index() != Long.MAX_VALUE) {
      throw missing(needed.index());
    }
    return new Selected(withNeededBytes(selected), leavesSparse);
  }

  private List<KeptFile> selectOldFiles(long covered) throws IOException {
    List<KeptFile> files = view.files();
    boolean[] rewritten = chooseSparse();
    boolean[] damaged = new boolean[files.size()];
    for (int i = 0; i < files.size(); i++) {
      damaged[i] = kept.isDamaged(files.get(i));
    }
    state.forEachBody((index, position, _) -> {
      if (index <= covered
          && (rewritten[before.fileWith(index)] || damaged[before.fileWith(index)])) {
        needed.add(index, position);
      }
    });
    needed.sort();
    List<KeptFile> selected = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      if (isUsed(i) && rewritten[i] && !damaged[i] && mayCopyMore()) {
        copy(files.get(i));
      } else if (damaged[i] && canReadNeeded(files.get(i))) {
        copyNeeded(files.get(i));
      } else if (isUsed(i)) {
        leavesSparse |= rewritten[i] && !damaged[i];
        selected.addAll(writer.finish());
        selected.add(files.get(i));
        needed.moveAfter(files.get(i).last());
      }
    }
    selected.addAll(writer.finish());
    return selected;
  }

  private boolean mayCopyMore() {
    return copiedBytes < maxFileBytes && readBytes < (long) MAX_READ_FILES * maxFileBytes;
  }

  /** Records in each new file what is needed of it now. */
  private List<KeptFile> withNeededBytes(List<KeptFile> files) {
    Usage after = new Usage(files);
    state.forEachBody((index, _, size) -> after.add(index, size));
    Set<KeptFile> old = new HashSet<>(before.files);
    List<KeptFile> recorded = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      KeptFile file = files.get(i);
      recorded.add(old.contains(file) ? file : file.writtenFor(after.neededBytes[i], trims));
    }
    return recorded;
  }

  /** Chooses runs of files that are worth rewriting. Files without needed entries do not count. */
  private boolean[] chooseSparse() {
    boolean[] chosen = new boolean[before.files.size()];
    long rewrittenBytes = 0;
    long runBytes = 0;
    List<Integer> run = new ArrayList<>();
    for (int i = 0; i <= chosen.length; i++) {
      boolean joins = i < chosen.length && (!isUsed(i) || isSparse(i) || isSmall(i));
      if (!joins || runBytes + bytesToCopy(i) > maxFileBytes) {
        if (isWorthwhile(run)) {
          // A single entry may be larger than this limit.
          if (rewrittenBytes == 0 || rewrittenBytes + runBytes <= maxFileBytes) {
            rewrittenBytes += runBytes;
            run.forEach(file -> chosen[file] = true);
          } else {
            leavesSparse = true;
          }
        }
        run.clear();
        runBytes = 0;
      }
      if (joins && isUsed(i)) {
        run.add(i);
        runBytes += bytesToCopy(i);
      }
    }
    return chosen;
  }

  private boolean isUsed(int file) {
    return before.neededBytes[file] > 0;
  }

  /** A message is stored once, however many topics have a copy of it. */
  private long bytesToCopy(int file) {
    return Math.min(before.neededBytes[file], before.files.get(file).entryBytes());
  }

  private boolean isSmall(int file) {
    return before.files.get(file).entryBytes() < maxFileBytes / SMALL_PARTS;
  }

  private boolean isSparse(int file) {
    return before.files.get(file).isWorthRewriting(before.neededBytes[file], trims);
  }

  private boolean isWorthwhile(List<Integer> run) {
    return run.size() >= MANY_FILES || run.stream().anyMatch(this::isSparse);
  }

  private void copy(KeptFile file) throws IOException {
    readBytes += file.entryBytes();
    long after = file.first() - 1;
    while (after < file.last()) {
      for (Entry entry : view.entriesBetween(after, file.last(), READ_BYTES)) {
        after = entry.index().value();
        keepIfNeeded(entry);
      }
    }
  }

  private boolean canReadNeeded(KeptFile file) {
    try {
      while (file.covers(needed.index())) {
        var _ = read(needed.index(), needed.next());
      }
      return true;
    } catch (KeptDamagedException e) {
      return false;
    } finally {
      needed.moveAfter(file.first() - 1);
    }
  }

  private void copyNeeded(KeptFile file) throws IOException {
    while (file.covers(needed.index())) {
      long index = needed.index();
      BitSet positions = needed.next();
      keep(read(index, positions), positions);
    }
  }

  private Entry read(long index, BitSet positions) throws KeptDamagedException {
    return view.read(index, entry -> StoredPut.retains(entry.payload(), positions));
  }

  private void keepIfNeeded(Entry entry) throws IOException {
    if (needed.index() < entry.index().value()) {
      throw missing(needed.index());
    }
    if (needed.index() == entry.index().value()) {
      keep(entry, needed.next());
    }
  }

  private void keep(Entry entry, BitSet positions) throws IOException {
    boolean isExact = !positions.get(NeededMessages.LAST_POSITION);
    Entry stored = trims && isExact ? trimmed(entry, positions) : entry;
    copiedBytes += stored.sizeBytes();
    writer.append(stored);
  }

  private static Entry trimmed(Entry entry, BitSet positions) {
    ByteBuffer put = StoredPut.trim(entry.payload(), positions);
    return Entry.sizeBytes(put.remaining()) == entry.sizeBytes()
        ? entry
        : Entry.of(entry.index(), entry.term(), entry.kind(), entry.timeMillis(), put);
  }

  private static IllegalStateException missing(long index) {
    return new IllegalStateException("a queue needs entry " + index + ", which was not kept");
  }
}
