package io.mq.node.storage.snapshot;

import io.mq.node.storage.Damage;
import io.mq.node.storage.FrameCheck;
import io.mq.node.storage.LogEnd;
import io.mq.node.storage.Restorable;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.SmallFile;
import io.mq.node.storage.StoredFile;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFullException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Reads all files of a running node again and again, so that damage is found while the node's
 * memory or a peer still has the data. Restores small files at once; other damage is only reported.
 *
 * <p>Thread rule: set up before the node runs, then used by the thread that takes snapshots.
 */
public final class Scrubber {

  /** With ten steps a second, just under 8 MiB a second. */
  static final int STEP_BYTES = 800 << 10;

  /** Steps between two searches for missing files. A pass starts with the next search, too. */
  static final int ROUND_STEPS = 100;

  /** The least that a file counts against a step, so that a step opens few files. */
  private static final int FILE_BYTES = 32 << 10;

  /** Free space without which small files are not restored: a failed write would stop the node. */
  private static final int ROOM_BYTES = 64 << 10;

  private final Disk disk;
  private final SnapshotStore snapshots;
  private final List<Restorable> smallFiles = new ArrayList<>();
  private Supplier<List<StoredFile>> segments = List::of;

  private final List<Damage> restored = new ArrayList<>();
  private final Map<String, Damage> damagedSegments = new TreeMap<>();

  /** The rest of this pass. */
  private final ArrayDeque<StoredFile> pass = new ArrayDeque<>();

  private Optional<FrameCheck> check = Optional.empty();
  private boolean isSecondTry;
  private long steps;
  private final AtomicLong verifiedBytes = new AtomicLong();
  private final AtomicLong passes = new AtomicLong();

  Scrubber(Disk disk, SnapshotStore snapshots) {
    this.disk = disk;
    this.snapshots = snapshots;
  }

  /**
   * Returns the damage in a directory that may cost nothing, because opening it makes up for it:
   * that of small files, and a last segment that has shrunk.
   */
  public static List<Damage> findMinorDamage(Disk disk) throws IOException {
    List<Damage> damages = new ArrayList<>(SmallFile.verifyAll(disk));
    LogEnd.verifySize(disk).ifPresent(damages::add);
    return damages;
  }

  /**
   * Adds the files of the log.
   *
   * @param restoredAtStart reported by the first step
   */
  public void watch(SegmentedLog log, List<Damage> restoredAtStart) {
    segments = log::storedFiles;
    smallFiles.addAll(log.smallFiles());
    restored.addAll(restoredAtStart);
  }

  /** Adds a small file, and restores it now if necessary. */
  public void watch(Restorable file) throws IOException {
    var _ = file.restore();
    smallFiles.add(file);
  }

  /**
   * Verifies a limited number of bytes. Call this ten times a second.
   *
   * @return the damage of the small files that were restored
   */
  public List<Damage> step() throws IOException {
    if (steps % ROUND_STEPS == 0) {
      beginRound();
    }
    steps++;
    for (long left = STEP_BYTES; left > 0 && (check.isPresent() || !pass.isEmpty()); ) {
      FrameCheck current = check.orElseGet(() -> new FrameCheck(disk, pass.removeFirst()));
      long bytes = current.step(left);
      left -= Math.max(FILE_BYTES, bytes);
      verifiedBytes.addAndGet(bytes);
      check = current.isDone() ? conclude(current) : Optional.of(current);
      if (check.isEmpty() && pass.isEmpty()) {
        passes.incrementAndGet();
      }
    }
    List<Damage> found = List.copyOf(restored);
    restored.clear();
    return found;
  }

  /** Returns the number of bytes that were read so far. Thread-safe. */
  public long verifiedBytes() {
    return verifiedBytes.get();
  }

  /** Returns the number of complete passes over all files. Thread-safe. */
  public long passes() {
    return passes.get();
  }

  /** Returns the files that are damaged now, each with the first damage that was found in it. */
  public List<Damage> damages() {
    if (!damagedSegments.isEmpty()) {
      damagedSegments.keySet().retainAll(segments.get().stream().map(StoredFile::name).toList());
    }
    List<Damage> damages = new ArrayList<>(damagedSegments.values());
    snapshots.damage().ifPresent(damages::add);
    damages.addAll(snapshots.kept().damages());
    return damages;
  }

  private void beginRound() throws IOException {
    if (disk.usableBytes() >= ROOM_BYTES) {
      for (Restorable file : smallFiles) {
        try {
          restored.addAll(file.restore());
        } catch (DiskFullException e) {
          // There is no inode. The next round tries again.
        }
      }
    }
    List<StoredFile> files = files();
    if (check.isEmpty() && pass.isEmpty()) {
      pass.addAll(files);
      return;
    }
    // A pass over a large backlog takes hours, but a missing file shows without reading.
    Set<String> names = new HashSet<>(disk.list());
    for (StoredFile file : files) {
      if (!names.contains(file.name())) {
        note(Damage.missing(file.name()));
      }
    }
  }

  private List<StoredFile> files() {
    List<StoredFile> files = new ArrayList<>(segments.get());
    snapshots.storedFile().ifPresent(files::add);
    snapshots.newest().ifPresent(newest -> newest.kept().forEach(file -> files.add(file.stored())));
    return files;
  }

  /**
   * Returns a second check of a file that has failed its first: it may have been deleted or
   * replaced on purpose meanwhile.
   */
  private Optional<FrameCheck> conclude(FrameCheck done) {
    if (done.damage().isPresent() && !isSecondTry) {
      Optional<StoredFile> now =
          files().stream().filter(file -> file.name().equals(done.name())).findFirst();
      isSecondTry = now.isPresent();
      return now.map(file -> new FrameCheck(disk, file));
    }
    isSecondTry = false;
    done.damage().ifPresent(this::note);
    return Optional.empty();
  }

  /** The owners ignore damage in files that they no longer need. */
  private void note(Damage damage) {
    if (damage.isInLog()) {
      damagedSegments.putIfAbsent(damage.file(), damage);
    } else if (damage.isInKeptFile()) {
      snapshots.kept().noteDamage(damage);
    } else {
      snapshots.noteDamage(damage);
    }
  }
}
