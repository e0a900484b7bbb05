package io.mq.node.storage.snapshot;

import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogRefusedException.Reason;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.RepairMarker;
import io.mq.node.storage.StoredFile;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The snapshots of a node, in the same directory as its log.
 *
 * <h2>Files</h2>
 *
 * <ul>
 *   <li>{@code snapshot-0000000000000000042.snap}: a complete snapshot up to that index (see
 *       SnapshotFormat).
 *   <li>{@code snapshot-...snap.N.tmp}: an incomplete snapshot.
 *   <li>{@code kept-0000000001.log}: entries that the state refers to (see {@link KeptEntries}).
 * </ul>
 *
 * <p>A snapshot is written in chunks with checksums, forced, renamed, and the directory forced
 * (lesson 13). One received from a peer is read back before it is renamed. Then older ones are
 * deleted. A crash may leave a {@code .tmp} file or older snapshots; opening the store deletes
 * them. A renamed snapshot that cannot be read is damaged: {@link SnapshotDamagedException}.
 *
 * <p>Order of operations with the log: commit the snapshot, write and force its mark, then delete
 * the prefix of the log.
 *
 * <p>Thread rule: safe for use by several threads; one writer at a time.
 */
public final class SnapshotStore {

  private static final int INDEX_DIGITS = 19;
  private static final Pattern NAME =
      Pattern.compile("snapshot-[0-9]{" + INDEX_DIGITS + "}\\.snap");

  private final Disk disk;
  private final Identity identity;
  private final LogSettings settings;

  /** Number of open readers by file. A file is not deleted while it is being read. */
  private final TreeMap<String, Integer> readers = new TreeMap<>();

  private long begun;
  private Optional<SnapshotFile> newest;
  private final KeptEntries kept;

  /** Set if the newest snapshot was found damaged. */
  private Optional<Damage> damage = Optional.empty();

  private final Scrubber scrubber;
  private final Optional<Divergence> divergence;

  private SnapshotStore(
      Disk disk, Identity identity, LogSettings settings, Optional<SnapshotFile> newest)
      throws IOException {
    this.disk = disk;
    this.identity = identity;
    this.settings = settings;
    this.newest = newest;
    this.kept = KeptEntries.open(disk, newest.map(SnapshotFile::kept).orElse(List.of()));
    this.scrubber = new Scrubber(disk, this);
    this.divergence = Divergence.read(disk);
  }

  /** Returns the finding against this state that was on disk when the store was opened. */
  public Optional<Divergence> divergence() {
    return divergence;
  }

  /** Durably records a finding against this state, or that there is none any more. */
  public void record(Optional<Divergence> finding) throws IOException {
    Divergence.write(disk, finding);
  }

  /**
   * Finds the newest snapshot and deletes what a crash has left behind. The state itself is
   * verified when it is read.
   *
   * @throws SnapshotDamagedException if the newest snapshot cannot be read; nothing was changed
   * @throws LogRefusedException if it belongs to another cluster or node
   */
  public static SnapshotStore open(Disk disk, Identity identity, LogSettings settings)
      throws IOException {
    SnapshotStore store = new SnapshotStore(disk, identity, settings, newest(disk, identity));
    for (String name : disk.list()) {
      if (isLeftover(name)) {
        disk.delete(name);
      }
    }
    disk.forceDirectory();
    store.deleteOlder();
    return store;
  }

  /**
   * Sets a damaged snapshot aside with the entries that it refers to, which {@link #open} would
   * delete. The disk must carry a {@link RepairMarker} first.
   */
  public static void setAside(Disk disk, SnapshotDamagedException damaged) throws IOException {
    for (String name : disk.list()) {
      if (FileNames.isKept(name)) {
        RepairMarker.setAside(disk, name);
      }
    }
    RepairMarker.setAside(disk, damaged.damage().file());
  }

  /**
   * Verifies that the snapshot is there from which the log continues. Call this before {@link
   * #open}, which deletes the entries that only this snapshot names.
   *
   * @throws SnapshotDamagedException if it is missing (lesson 25)
   */
  public static void require(Disk disk, Optional<SnapshotPoint> mark) throws IOException {
    Optional<String> needed = mark.map(SnapshotStore::name);
    if (needed.isPresent()
        && disk.list().stream()
            .noneMatch(name -> isSnapshot(name) && name.compareTo(needed.get()) >= 0)) {
      throw new SnapshotDamagedException(Damage.missing(needed.get()));
    }
  }

  /** Returns the newest snapshot without changing anything. */
  public static Optional<SnapshotFile> newest(Disk disk, Identity identity) throws IOException {
    Optional<String> last =
        disk.list().stream().filter(SnapshotStore::isSnapshot).reduce((_, b) -> b);
    return last.isEmpty() ? Optional.empty() : Optional.of(describe(disk, identity, last.get()));
  }

  private static boolean isSnapshot(String name) {
    return NAME.matcher(name).matches();
  }

  private static boolean isLeftover(String name) {
    return name.endsWith(FileNames.TEMPORARY)
        && isSnapshot(name.replaceFirst("[.][0-9]+" + FileNames.TEMPORARY + "$", ""));
  }

  /** Reads only the header and the end of a file. */
  private static SnapshotFile describe(Disk disk, Identity identity, String name)
      throws IOException {
    try (DiskFile file = disk.open(name)) {
      SnapshotFormat.Header header =
          SnapshotFormat.readHeader(file)
              .orElseThrow(() -> damaged(name, 0, "the header cannot be read"));
      if (!header.owner().identity().equals(identity)) {
        boolean sameCluster = header.owner().identity().clusterId().equals(identity.clusterId());
        throw new LogRefusedException(
            sameCluster ? Reason.OTHER_NODE : Reason.OTHER_CLUSTER,
            name
                + " belongs to "
                + header.owner().identity()
                + ", and this is "
                + identity
                + "; choose the right directory");
      }
      Optional<SnapshotFormat.End> end = SnapshotFormat.readEnd(file);
      if (end.isEmpty()
          || file.size()
              != SnapshotFormat.fileBytes(header.sizeBytes(), end.get().payloadBytes())) {
        throw damaged(name, header.sizeBytes(), "the end cannot be read");
      }
      return new SnapshotFile(name, header.point(), header.kept(), end.get().payloadBytes());
    }
  }

  /**
   * Adds the missing mark to the log if a crash came between installing a snapshot and writing its
   * mark. Entries after the mark stay if the log contains the last entry of the snapshot (lesson
   * 21); otherwise the log is dropped (lesson 22).
   *
   * @throws LogRefusedException if the snapshot that the log continues from is missing (lesson 25)
   */
  public Recovered.Intact align(Recovered.Intact found) throws IOException {
    LogIndex start = found.mark().map(SnapshotPoint::index).orElse(LogIndex.ZERO);
    LogIndex covered = newest().map(file -> file.point().index()).orElse(LogIndex.ZERO);
    if (covered.isBefore(start)) {
      throw new LogRefusedException(
          Reason.MISSING_FILES,
          "the data directory lacks the snapshot up to index "
              + start
              + "; put the original file back, or remove this node from the cluster and let it join"
              + " again");
    }
    if (covered.equals(start)) {
      return found;
    }
    SnapshotPoint point = newest().orElseThrow().point();
    int coveredEntries = Math.toIntExact(covered.value() - start.value());
    boolean keepsSuffix =
        coveredEntries <= found.entries().size()
            && found.entries().get(coveredEntries - 1).term().equals(point.term());
    found.log().writeMark(point, keepsSuffix);
    found.log().force();
    List<Entry> entries =
        keepsSuffix ? found.entries().subList(coveredEntries, found.entries().size()) : List.of();
    return new Recovered.Intact(
        found.log(), found.hardState(), Optional.of(point), List.copyOf(entries), found.cutBytes());
  }

  private static SnapshotDamagedException damaged(String name, long offset, String what) {
    return new SnapshotDamagedException(new Damage(name, offset, what));
  }

  /** Returns the newest complete snapshot. */
  public synchronized Optional<SnapshotFile> newest() {
    return newest;
  }

  /** Returns the entries that the newest snapshot refers to. */
  public KeptEntries kept() {
    return kept;
  }

  /** Returns the scrubber of this directory. */
  public Scrubber scrubber() {
    return scrubber;
  }

  /** Notes damage in a snapshot. If it is the newest, that counts until another one replaces it. */
  public synchronized void noteDamage(Damage found) {
    if (damage.isEmpty() && newest.filter(file -> file.name().equals(found.file())).isPresent()) {
      damage = Optional.of(found);
    }
  }

  /** Returns the damage that was found in the newest snapshot. */
  public synchronized Optional<Damage> damage() {
    return damage;
  }

  /** Returns what must be on the disk of the newest snapshot. */
  synchronized Optional<StoredFile> storedFile() {
    return newest.map(file -> {
      int headerBytes =
          SnapshotFormat.encodeHeader(identity, file.point(), file.kept()).remaining();
      long bytes = SnapshotFormat.fileBytes(headerBytes, file.payloadBytes());
      return new StoredFile(file.name(), bytes, bytes);
    });
  }

  /** Returns the newest format of queues that this node can read. */
  public int newestFormat() {
    return settings.newestFormat();
  }

  /** Returns the approximate size of the largest files with entries. */
  public int maxFileBytes() {
    return settings.segmentBytes();
  }

  /** Starts to write entries that the next snapshot refers to. */
  public KeptWriter beginKept() {
    return new KeptWriter(this, settings.segmentBytes());
  }

  /**
   * Starts a new snapshot. Several may be in progress for the same index, for example when a node
   * takes a snapshot while it receives one, so each has its own temporary file.
   *
   * @param kept files with all entries that the state refers to, in the order of their entries
   */
  public synchronized SnapshotWriter begin(SnapshotPoint point, List<KeptFile> kept)
      throws IOException {
    begun++;
    String temporary = name(point) + "." + begun + FileNames.TEMPORARY;
    return new SnapshotWriter(
        this, point, kept, temporary, SnapshotFormat.encodeHeader(identity, point, kept));
  }

  private static String name(SnapshotPoint point) {
    return "snapshot-" + FileNames.padded(point.index().value(), INDEX_DIGITS) + ".snap";
  }

  /**
   * Opens the state of a snapshot for reading from {@code offset}. The caller closes it.
   *
   * @param offset 0 to {@code payloadBytes}
   */
  public synchronized SnapshotReader read(SnapshotFile snapshot, long offset) throws IOException {
    readers.merge(snapshot.name(), 1, Integer::sum);
    return SnapshotReader.open(disk, snapshot, offset, () -> released(snapshot.name()));
  }

  Disk disk() {
    return disk;
  }

  /**
   * Snapshots may use half of the reserve of the log, because they allow the log to delete
   * segments. The other half is left for the mark.
   */
  void checkRoom(int bytes) throws IOException {
    long usable = disk.usableBytes();
    long reserve = settings.reserveBytes() / 2;
    if (usable < bytes + reserve) {
      throw new DiskFullException(bytes + reserve, usable);
    }
  }

  /** Gives a finished snapshot its name. Returns the newest snapshot. */
  synchronized SnapshotFile install(SnapshotFile written) throws IOException {
    SnapshotPoint point = written.point();
    if (newest.filter(other -> other.point().index().isAfter(point.index())).isPresent()) {
      disk.delete(written.name());
      return newest.orElseThrow();
    }
    disk.rename(written.name(), name(point));
    disk.forceDirectory();
    SnapshotFile installed =
        new SnapshotFile(name(point), point, written.kept(), written.payloadBytes());
    newest = Optional.of(installed);
    damage = Optional.empty();
    deleteOlder();
    kept.replace(written.kept());
    return installed;
  }

  synchronized void discard(String temporary) throws IOException {
    disk.delete(temporary);
  }

  synchronized void released(String name) throws IOException {
    readers.computeIfPresent(name, (_, count) -> count > 1 ? count - 1 : null);
    deleteOlder();
  }

  private void deleteOlder() throws IOException {
    for (String name : disk.list()) {
      if (isSnapshot(name)
          && !readers.containsKey(name)
          && !name.equals(newest.orElseThrow().name())) {
        disk.delete(name);
      }
    }
  }
}
