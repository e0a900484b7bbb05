package io.mq.node.storage.inspect;

import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRecord;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.RecordCodec;
import io.mq.node.storage.RepairMarker;
import io.mq.node.storage.SegmentScanner;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.node.storage.snapshot.SnapshotFile;
import io.mq.node.storage.snapshot.SnapshotFormat;
import io.mq.node.storage.snapshot.SnapshotReader;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Whatever can still be read in a data directory, including files that were set aside. Unlike
 * {@link SegmentedLog#open}, it continues after damage, needs no file to be present, and changes
 * nothing. {@link LogInspector} tells whether something is missing.
 */
public final class Remains {

  /** Receives every entry that was ever written to the log, even if it was replaced later. */
  public interface EntrySink {
    /**
     * Takes an entry.
     *
     * @param previous the term of the entry before it; empty if damage hides it
     */
    void accept(Entry entry, Optional<Term> previous);
  }

  private final Disk disk;
  private final List<String> names;
  private Optional<LogRecord.Owner> owner = Optional.empty();

  /**
   * Opens a directory.
   *
   * @throws LogRefusedException if its files have another layout, or different owners
   */
  public Remains(Disk disk) throws IOException {
    this.disk = disk;
    this.names = disk.list().stream().sorted(Comparator.comparing(Remains::original)).toList();
    for (String name : names) {
      if (name.equals(FileNames.IDENTITY) || isSegment(name)) {
        readOwner(name);
      }
    }
  }

  private static String original(String name) {
    return RepairMarker.isSetAside(name) ? original(name.substring(name.indexOf('-') + 1)) : name;
  }

  private static boolean isSegment(String name) {
    return FileNames.segmentNumber(original(name)).isPresent();
  }

  private void readOwner(String name) throws IOException {
    LogRecord.Owner found =
        switch (RecordCodec.readFirstRecord(disk, name).orElse(null)) {
          case LogRecord.Owner identity -> identity;
          case LogRecord.Header header -> new LogRecord.Owner(header.salt(), header.identity());
          case null, default -> null;
        };
    if (found != null && owner.isPresent() && !found.equals(owner.get())) {
      throw new LogRefusedException(
          LogRefusedException.Reason.OTHER_NODE,
          name + " belongs to another log than the other files; move it out of the directory");
    }
    owner = owner.or(() -> Optional.ofNullable(found));
  }

  /** Returns the node that wrote the directory; empty if no file says so. */
  public Optional<Identity> identity() {
    return owner.map(LogRecord.Owner::identity);
  }

  /** Reads all segments. Returns the highest term in them. */
  public Term readLog(EntrySink sink) throws IOException {
    Replay replay = new Replay(sink);
    for (String name : names) {
      if (isSegment(name) && owner.isPresent()) {
        replay.lastBatch =
            new SegmentScanner(read(name), owner.get().salt(), 0, 0, replay).scan().lastBatch();
      }
    }
    return replay.highest;
  }

  /** Returns the newest undamaged snapshot of this directory's cluster. */
  public Optional<SnapshotFile> newestSnapshot() throws IOException {
    for (String name : names.reversed()) {
      if (original(name).startsWith("snapshot-") && name.endsWith(".snap")) {
        Optional<SnapshotFile> snapshot = verified(name);
        if (snapshot.isPresent()) {
          return snapshot;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<SnapshotFile> verified(String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      Optional<SnapshotFormat.Header> header = SnapshotFormat.readHeader(file);
      Optional<SnapshotFormat.End> end = SnapshotFormat.readEnd(file);
      if (header.isEmpty()
          || end.isEmpty()
          || !Optional.of(header.get().owner().identity().clusterId())
              .equals(identity().map(Identity::clusterId))) {
        return Optional.empty();
      }
      SnapshotFile snapshot =
          new SnapshotFile(
              name, header.get().point(), header.get().kept(), end.get().payloadBytes());
      SnapshotReader.verify(disk, snapshot);
      return Optional.of(snapshot);
    } catch (SnapshotDamagedException e) {
      return Optional.empty();
    }
  }

  /** Opens the state in a snapshot. The caller closes it. */
  public InputStream open(SnapshotFile snapshot) throws IOException {
    return SnapshotReader.open(disk, snapshot, 0, () -> {});
  }

  /** Returns the names of all files with {@link KeptEntries}. */
  public List<String> keptFiles() {
    return names.stream().filter(name -> FileNames.isKept(original(name))).toList();
  }

  /** Reads a whole file. */
  public ByteBuffer read(String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      return file.read(0, Math.toIntExact(file.size()));
    }
  }

  /** Reads a part of a file. */
  public ByteBuffer read(String name, int offset, int length) throws IOException {
    try (DiskFile file = disk.open(name)) {
      return file.read(offset, length);
    }
  }

  private static final class Replay implements SegmentScanner.Sink {
    private final EntrySink sink;

    /** The terms in the log since the last damage, which may have hidden a replacement of any. */
    private final TreeMap<LogIndex, Term> terms = new TreeMap<>();

    private Term highest = Term.ZERO;
    private long lastBatch;

    Replay(EntrySink sink) {
      this.sink = sink;
    }

    @Override
    public void header(LogRecord.Header header) {
      if (header.isBeginning() || header.previousBatch() != lastBatch) {
        terms.clear();
      }
      terms.putIfAbsent(header.mark().index(), header.mark().term());
      saw(header.hardState().term());
    }

    @Override
    public void record(int offset, LogRecord record) {
      switch (record) {
        case LogRecord.Logged(Entry entry) -> {
          terms.tailMap(entry.index()).clear();
          sink.accept(entry, Optional.ofNullable(terms.get(entry.index().previous())));
          terms.put(entry.index(), entry.term());
          saw(entry.term());
        }
        case LogRecord.Mark(SnapshotPoint mark, _) -> terms.put(mark.index(), mark.term());
        case LogRecord.State(HardState state) -> saw(state.term());
        case LogRecord.Batch _, LogRecord.Seal _, LogRecord.Header _, LogRecord.Owner _ -> {}
      }
    }

    @Override
    public void damage(int offset, String what) {
      terms.clear();
    }

    private void saw(Term term) {
      highest = term.isAfter(highest) ? term : highest;
    }
  }
}
