package io.mq.node.replica.snapshot;

import io.mq.node.queue.FrozenState;
import io.mq.node.raft.Entry;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Selects the log entries that a snapshot refers to. Those that the log still has are written to a
 * new file. Files without such entries are dropped. Sparse files, and many small ones in a row, are
 * rewritten: for each snapshot, less than twice the size of the largest file. A damaged file is
 * rewritten as soon as all that is needed of it can be read, from it or from a peer's copy.
 */
final class KeptSelection {

  private static final int MANY_FILES = 8;

  /** A file of less than this fraction of the largest size is small. */
  private static final int SMALL_PARTS = 8;

  /** Enough for a message of 16 MiB, and for a hundred trillion entries. */
  private static final int WEIGHT_BITS = 16;

  private static final int MAX_WEIGHT = (1 << WEIGHT_BITS) - 1;
  private static final int READ_BYTES = 256 << 10;

  private final FrozenState state;
  private final KeptEntries kept;
  private final KeptEntries.View view;
  private final KeptWriter writer;
  private final int maxFileBytes;
  private final long maxFileWeight;

  /** Weight of the needed entries in each file. */
  private final long[] weights;

  /**
   * Indexes of the entries to write, each with the weight of some of its messages in the lowest
   * bits. Sorted before use.
   */
  private long[] needed = new long[1024];

  private int neededCount;
  private int neededAt;
  private long copiedBytes;
  private int lastFile;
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
    this.maxFileWeight = maxFileBytes / KeptFile.UNIT_BYTES;
    this.weights = new long[view.files().size()];
  }

  /**
   * The result.
   *
   * @param files all files that the snapshot needs, in order
   * @param leavesSparse whether there are more files to rewrite than the limit allows
   */
  record Selected(List<KeptFile> files, boolean leavesSparse) {}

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
    List<KeptFile> files = view.files();
    weigh(covered);
    boolean[] rewritten = chooseSparse();
    boolean[] damaged = new boolean[files.size()];
    for (int i = 0; i < files.size(); i++) {
      damaged[i] = kept.isDamaged(files.get(i));
    }
    state.forEachBody(
        (index, _, size) -> {
          if (index <= covered && (rewritten[fileWith(index)] || damaged[fileWith(index)])) {
            need(index, size);
          }
        });
    Arrays.sort(needed, 0, neededCount);
    List<KeptFile> selected = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      // Entries may be much larger than what is needed of them.
      if (weights[i] > 0 && rewritten[i] && !damaged[i] && copiedBytes < maxFileBytes) {
        copy(files.get(i));
      } else if (damaged[i] && canReadNeeded(files.get(i))) {
        copyNeeded(files.get(i));
      } else if (weights[i] > 0) {
        leavesSparse |= rewritten[i] && !damaged[i];
        selected.addAll(writer.finish());
        selected.add(files.get(i));
        skipNeededUpTo(files.get(i).last());
      }
    }
    selected.addAll(writer.finish());
    for (Entry entry : entries) {
      if (entry.index().value() > covered) {
        keepIfNeeded(entry);
      }
    }
    selected.addAll(writer.finish());
    if (neededAt < neededCount) {
      throw missing(needed[neededAt] >>> WEIGHT_BITS);
    }
    return new Selected(selected, leavesSparse);
  }

  /** Adds up the needed entries of each file, and notes those that are in the log. */
  private void weigh(long covered) {
    state.forEachBody(
        (index, _, size) -> {
          if (index > covered) {
            need(index, size);
          } else {
            weights[fileWith(index)] += KeptFile.weightOf(size);
          }
        });
  }

  /** Returns the position of the file with an entry. Most often it is that of the last call. */
  private int fileWith(long index) {
    if (lastFile == weights.length || !view.files().get(lastFile).covers(index)) {
      lastFile = view.fileWith(index);
      if (lastFile == weights.length || !view.files().get(lastFile).covers(index)) {
        throw missing(index);
      }
    }
    return lastFile;
  }

  private void need(long index, int size) {
    long weight = KeptFile.weightOf(size);
    long last = neededCount == 0 ? -1 : needed[neededCount - 1];
    if (last >>> WEIGHT_BITS == index && (last & MAX_WEIGHT) + weight <= MAX_WEIGHT) {
      needed[neededCount - 1] = last + weight;
      return;
    }
    if (neededCount == needed.length) {
      needed = Arrays.copyOf(needed, 2 * neededCount);
    }
    needed[neededCount] = index << WEIGHT_BITS | weight;
    neededCount++;
  }

  /** Chooses runs of files that are worth rewriting. Files without needed entries do not count. */
  private boolean[] chooseSparse() {
    boolean[] chosen = new boolean[weights.length];
    long rewritten = 0;
    List<Integer> run = new ArrayList<>();
    for (int i = 0; i <= weights.length; i++) {
      boolean joins = i < weights.length && (weights[i] == 0 || isCandidate(i));
      if (joins && weight(run) + weights[i] <= maxFileWeight) {
        run.add(i);
        continue;
      }
      if (isWorthwhile(run)) {
        // A full file of tiny messages weighs more than this limit.
        if (rewritten == 0 || rewritten + weight(run) <= maxFileWeight) {
          rewritten += weight(run);
          run.forEach(file -> chosen[file] = true);
        } else {
          leavesSparse = true;
        }
      }
      run.clear();
      if (joins) {
        run.add(i);
      }
    }
    return chosen;
  }

  private long weight(List<Integer> run) {
    return run.stream().mapToLong(i -> weights[i]).sum();
  }

  private boolean isCandidate(int file) {
    // By its size on disk: a file with one needed message of each batch does not get smaller.
    long bytes = view.files().get(file).entryBytes();
    return isSparse(file) || bytes / KeptFile.UNIT_BYTES < maxFileWeight / SMALL_PARTS;
  }

  /** Returns true if a quarter of a file is not needed any more. */
  private boolean isSparse(int file) {
    return 4 * weights[file] < 3 * view.files().get(file).weight();
  }

  private boolean isWorthwhile(List<Integer> run) {
    long used = run.stream().filter(i -> weights[i] > 0).count();
    return used >= MANY_FILES || run.stream().anyMatch(i -> weights[i] > 0 && isSparse(i));
  }

  private void copy(KeptFile file) throws IOException {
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
      for (int at = neededAt; at < neededCount && file.covers(needed[at] >>> WEIGHT_BITS); at++) {
        var _ = view.read(needed[at] >>> WEIGHT_BITS);
      }
      return true;
    } catch (KeptDamagedException e) {
      return false;
    }
  }

  private void copyNeeded(KeptFile file) throws IOException {
    while (neededAt < neededCount && file.covers(needed[neededAt] >>> WEIGHT_BITS)) {
      keepIfNeeded(view.read(needed[neededAt] >>> WEIGHT_BITS));
    }
  }

  private void skipNeededUpTo(long index) {
    while (neededAt < neededCount && needed[neededAt] >>> WEIGHT_BITS <= index) {
      neededAt++;
    }
  }

  private void keepIfNeeded(Entry entry) throws IOException {
    long index = entry.index().value();
    long weight = 0;
    if (neededAt < neededCount && needed[neededAt] >>> WEIGHT_BITS < index) {
      throw missing(needed[neededAt] >>> WEIGHT_BITS);
    }
    while (neededAt < neededCount && needed[neededAt] >>> WEIGHT_BITS == index) {
      weight += needed[neededAt] & MAX_WEIGHT;
      neededAt++;
    }
    if (weight > 0) {
      copiedBytes += entry.sizeBytes();
      writer.append(entry, weight);
    }
  }

  private static IllegalStateException missing(long index) {
    return new IllegalStateException("a queue needs entry " + index + ", which was not kept");
  }
}
