package io.mq.node.storage;

import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.LogRefusedException.Reason;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The durable log of a node: entries, term and vote, and the mark where the log starts.
 *
 * <h2>Files</h2>
 *
 * <ul>
 *   <li>{@code identity}: the owner of the directory and the salt of the log. Written last when a
 *       directory is created, and never changed.
 *   <li>{@code segment-0000000001.log}, {@code ...2.log}, and so on without gaps: the log. Only the
 *       last segment is written to. Segments are preallocated with zeros.
 *   <li>{@code log-end}: the last batch that was forced (see {@link LogEnd}).
 *   <li>{@code *.tmp}: an incomplete version of one of the above.
 * </ul>
 *
 * <p>A segment is a sequence of checksummed frames: a header, which repeats the state established
 * by earlier segments (identity, hard state, mark, last index), followed by batches. A batch is a
 * {@code BATCH} record with an increasing number and the size of its body, followed by the body:
 * entries, hard states and marks. Each batch is forced before the next one is written. The file is
 * append-only: an entry whose index already exists replaces that entry and all after it.
 *
 * <p>A {@code SEAL} confirms that all batches up to a number were forced. It is written where the
 * next batch will start and is overwritten by it. It is written without a force when the log is
 * idle, with one on a clean close, and marked "continued" in a segment that has a successor.
 *
 * <p>{@link LogReader} lists what a crash can leave of these files, and what counts as damage.
 *
 * <p>After the first failed write or force, the log rejects all operations (lesson 14). Only {@link
 * DiskFullException} is harmless, because it is thrown before anything is written.
 *
 * <p>Thread rule: used by one thread at a time, the writer. The {@link Scrubber} may run beside it.
 */
public final class SegmentedLog implements WriteAheadLog {

  private static final long MAX_BATCH_BYTES = 512 << 20;

  /**
   * The disk counts as full for new messages when less than this multiple of the reserve is free.
   */
  private static final long ROOM_IN_RESERVES = 4;

  private final Disk disk;
  private final LogSettings settings;
  private final LogRecord.Owner owner;

  private final SegmentList segments;
  private final LogEnd end;
  private final long cutBytes;

  private Segment segment;
  private LogIndex last;
  private HardState hardState;
  private SnapshotPoint mark;
  private long forcedBatch;
  private long nextBatch;
  private boolean unforced;
  private boolean sealed;
  private boolean closed;
  private IOException failure;

  private SegmentedLog(Disk disk, LogSettings settings, LogRecord.Owner owner, LogContents contents)
      throws IOException {
    this.disk = disk;
    this.settings = settings;
    this.owner = owner;
    segments = new SegmentList(disk, contents.segments);
    LogContents.Segment current = contents.segments.getLast();
    last = contents.last();
    hardState = contents.hardState;
    mark = contents.mark;
    forcedBatch = current.tail().lastBatch();
    nextBatch = contents.highestBatch() + 1;
    segment = Segment.open(disk, settings, current.number(), current.tail().end());
    try {
      cutBytes = segment.repairTail(contents);
      sealIdle();
      end =
          new LogEnd(
              disk,
              new LogEnd.Position(
                  owner.salt(),
                  segment.number(),
                  segment.sizeBytes(),
                  forcedBatch,
                  RepairMarker.read(disk).isPresent()));
    } catch (IOException e) {
      segment.close();
      throw e;
    }
  }

  /**
   * Returns true if the directory is initialized, even if it has lost files since (lesson 25). An
   * interrupted initialization does not count.
   */
  public static boolean isCreated(Disk disk) throws IOException {
    List<String> names = disk.list();
    if (names.contains(FileNames.IDENTITY) || names.contains(LogEnd.FILE)) {
      return true;
    }
    List<Long> segments = FileNames.segments(names);
    return !segments.isEmpty() && !(segments.equals(List.of(1L)) && Segment.isFirstEmpty(disk));
  }

  /**
   * Initializes the data directory of a new node. This is the only method that creates a log
   * (lesson 25).
   *
   * @param salt random number that clients cannot guess; distinguishes the records of this log from
   *     copies inside messages
   * @throws LogRefusedException if the directory is already initialized
   */
  public static void create(Disk disk, Identity identity, LogSettings settings, long salt)
      throws IOException {
    if (isCreated(disk)) {
      throw new LogRefusedException(
          Reason.ALREADY_CREATED, "the data directory is already initialized");
    }
    for (String name : disk.list()) {
      if (FileNames.isLeftover(name) || FileNames.segmentNumber(name).isPresent()) {
        disk.delete(name);
      }
    }
    disk.forceDirectory();
    LogRecord.Header header =
        new LogRecord.Header(
            salt, identity, 1, 0, LogIndex.ZERO, HardState.INITIAL, RecordCodec.NO_MARK);
    Segment.create(disk, settings, header).close();
    ByteBuffer owner = RecordCodec.encode(new LogRecord.Owner(salt, identity));
    SmallFile.replace(disk, FileNames.IDENTITY, owner);
    new LogEnd(disk, new LogEnd.Position(salt, 1, 0, 0, false)).close();
  }

  /**
   * Reads the log and prepares it for writing. Changes nothing if it returns {@link
   * Recovered.Damaged} or throws.
   *
   * @throws LogRefusedException if the directory does not belong to {@code identity}
   */
  public static Recovered open(Disk disk, Identity identity, LogSettings settings)
      throws IOException {
    LogReader.Result read = LogReader.read(disk, identity);
    LogContents contents = read.contents();
    if (!contents.damages.isEmpty()) {
      return contents.damaged();
    }
    LogSalvage.deleteLeftovers(disk);
    LogSalvage.setAsideBefore(disk, contents.segments.getFirst().number());
    SegmentedLog log = new SegmentedLog(disk, settings, read.owner(), contents);
    return new Recovered.Intact(
        log, log.hardState, contents.markIfAny(), contents.entries(), log.cutBytes);
  }

  /**
   * Returns false when the disk is nearly full, well before writes fail with {@link
   * DiskFullException}.
   */
  @Override
  public boolean hasRoom() throws IOException {
    return disk.usableBytes() >= minFreeBytes() && disk.canCreateFiles();
  }

  /** Returns the free space that {@link #hasRoom} requires. Thread-safe. */
  public long minFreeBytes() {
    return ROOM_IN_RESERVES * settings.reserveBytes();
  }

  /** Returns how much disk space would become free if the whole log were deleted. */
  @Override
  public long reclaimableBytes() {
    long bytes = segments.files().stream().mapToLong(StoredFile::sizeBytes).sum();
    return Math.max(0, bytes - settings.growBytes());
  }

  /** Returns the durable part of all segments. Thread-safe. */
  public List<StoredFile> storedFiles() {
    return segments.files();
  }

  /** Returns the small files of the log. */
  public List<Restorable> smallFiles() {
    return List.of(
        () -> SmallFile.restore(disk, FileNames.IDENTITY, RecordCodec.encode(owner)), end);
  }

  /** Returns the index of the last entry. */
  public LogIndex last() {
    return last;
  }

  /**
   * Writes all of {@code writes}, in order, as one batch. Durable once {@link #force} returns.
   * Empty writes have no effect. If the writes exceed the size of a segment, splits them into
   * several batches and forces all but the last.
   *
   * @throws DiskFullException if there is no room; retry later with the same writes, which may
   *     repeat what an earlier batch already contains
   * @throws LogFailedException if this or an earlier operation failed; the node must stop
   * @throws IllegalArgumentException if the entries do not continue the log; nothing was written
   * @throws IllegalStateException if the previous batch has not been forced
   */
  @Override
  public void write(List<Output.Write> writes) throws IOException {
    checkContiguous(writes);
    List<Output.Write> part = new ArrayList<>();
    long partBytes = 0;
    for (Output.Write write : writes) {
      long bytes = Entry.sizeBytes(write.entries());
      if (!part.isEmpty() && partBytes + bytes > settings.segmentBytes()) {
        writePart(part);
        force();
        part.clear();
        partBytes = 0;
      }
      part.add(write);
      partBytes += bytes;
    }
    writePart(part);
  }

  private void writePart(List<Output.Write> writes) throws IOException {
    List<ByteBuffer> frames = new ArrayList<>();
    frames.add(ByteBuffer.allocate(0));
    LogIndex newLast = last;
    LogIndex highest = LogIndex.ZERO;
    HardState newHardState = hardState;
    for (Output.Write write : writes) {
      if (write.hardState().isPresent()) {
        newHardState = write.hardState().get();
        frames.add(RecordCodec.encode(new LogRecord.State(newHardState)));
      }
      for (Entry entry : write.entries()) {
        newLast = entry.index();
        highest = LogIndex.max(highest, newLast);
        frames.add(entry.frame());
      }
    }
    if (frames.size() > 1) {
      writeBatch(frames, settings);
      last = newLast;
      hardState = newHardState;
      segments.written(segment, highest);
    }
  }

  /**
   * Durably moves the start of the log to just after {@code mark}, whose snapshot is durable, and
   * deletes segments that are no longer needed. On a nearly full disk, also starts a new segment,
   * so that the current one can be deleted now or with the next mark.
   *
   * @param keepsSuffix as for {@link #writeMark}
   * @throws DiskFullException if there is no room for the mark; nothing has changed
   */
  @Override
  public void startAfter(SnapshotPoint mark, boolean keepsSuffix) throws IOException {
    writeMark(mark, keepsSuffix);
    force();
    if (segment.sizeBytes() > settings.growBytes() && !hasRoom()) {
      try {
        roll(settings.withReserve(0));
      } catch (DiskFullException e) {
        // Keep using the current segment.
      } catch (IOException e) {
        throw failed(e);
      }
    }
    deletePrefix(mark.index());
  }

  /**
   * Records that the log starts after {@code mark}, in a batch of its own; {@link #force} makes it
   * durable. The snapshot must already be durable. May use the reserve, because it allows segments
   * to be deleted.
   *
   * @param keepsSuffix whether the entries after the mark stay, as they do if the log contains the
   *     entry at the mark (lesson 21); otherwise the whole log is dropped (lesson 22)
   * @throws IllegalArgumentException if {@code keepsSuffix} is set but the log ends before the mark
   */
  public void writeMark(SnapshotPoint mark, boolean keepsSuffix) throws IOException {
    if (keepsSuffix && mark.index().isAfter(last)) {
      throw new IllegalArgumentException(
          "the log ends at " + last + ", before the mark " + mark.describe());
    }
    if (mark.index().isBefore(this.mark.index())) {
      throw new IllegalArgumentException(
          "the mark cannot move back from " + this.mark.describe() + " to " + mark.describe());
    }
    ByteBuffer frame = RecordCodec.encode(new LogRecord.Mark(mark, keepsSuffix));
    writeBatch(new ArrayList<>(List.of(ByteBuffer.allocate(0), frame)), settings.withReserve(0));
    this.mark = mark;
    last = keepsSuffix ? last : mark.index();
  }

  private void checkContiguous(List<Output.Write> writes) {
    LogIndex previous = last;
    for (Output.Write write : writes) {
      for (Entry entry : write.entries()) {
        if (entry.index().isAfter(previous.next()) || !entry.index().isAfter(mark.index())) {
          throw new IllegalArgumentException(
              "entry "
                  + entry.describe()
                  + " does not continue a log from "
                  + mark.index().next()
                  + " to "
                  + previous);
        }
        previous = entry.index();
      }
    }
  }

  /** Writes a batch. The first element of {@code frames} is replaced by the batch record. */
  private void writeBatch(List<ByteBuffer> frames, LogSettings settings) throws IOException {
    checkForced();
    long body = 0;
    for (ByteBuffer frame : frames) {
      body += frame.remaining();
    }
    if (body > MAX_BATCH_BYTES) {
      throw new IllegalArgumentException(
          "batch of " + body + " bytes exceeds the limit of " + MAX_BATCH_BYTES);
    }
    LogRecord.Batch batch =
        new LogRecord.Batch(owner.salt(), nextBatch, (int) body, frames.size() - 1);
    frames.set(0, RecordCodec.encode(batch));
    long size = body + RecordCodec.FENCE_BYTES;
    try {
      if (!segment.isEmpty() && segment.isTooSmallFor(size)) {
        rollBefore(size, settings);
      }
      // Reserve space for a seal as well.
      segment.reserve(size + RecordCodec.FENCE_BYTES, settings.reserveBytes());
      segment.append(frames, size);
    } catch (DiskFullException e) {
      throw e;
    } catch (IOException e) {
      throw failed(e);
    }
    nextBatch++;
    unforced = true;
    sealed = false;
  }

  /** Without an inode, a segment may grow to twice its size, so that consumers can go on. */
  private void rollBefore(long batchBytes, LogSettings settings) throws IOException {
    try {
      roll(settings);
    } catch (DiskFullException e) {
      if (disk.canCreateFiles() || segment.isTooSmallFor(batchBytes - settings.segmentBytes())) {
        throw e;
      }
    }
  }

  /** Starts a new segment. Everything in the current one has been forced. */
  private void roll(LogSettings settings) throws IOException {
    LogRecord.Header header =
        new LogRecord.Header(
            owner.salt(),
            owner.identity(),
            segment.number() + 1,
            forcedBatch,
            last,
            hardState,
            mark);
    Segment next = Segment.create(disk, settings, header);
    Segment old = segment;
    segment = next;

    LogRecord.Seal seal = new LogRecord.Seal(owner.salt(), forcedBatch, true);
    old.writeAfterEnd(RecordCodec.encode(seal));
    old.force();
    old.close();
    noteDurable();
  }

  /** Records that everything in the current segment has been forced. */
  private void noteDurable() throws IOException {
    segments.forced(segment);
    end.advance(segment.number(), segment.sizeBytes(), forcedBatch);
  }

  /**
   * Replaces all segments, because some are damaged, with new ones that hold the same log. If the
   * node stops meanwhile, it starts under repair. Does nothing if the disk has no room, or if the
   * log has moved past {@code known}; the caller tries again later.
   *
   * @param known the entries in memory after all writes so far, which must have been forced
   */
  @Override
  public void rewrite(List<Entry> known) throws IOException {
    checkForced();
    List<Output.Write> writes = new ArrayList<>();
    long bytes = settings.reserveBytes() + 2L * settings.growBytes();
    for (Entry entry : known) {
      if (entry.index().equals(mark.index().plus(writes.size() + 1))) {
        writes.add(new Output.Write(0, Optional.empty(), List.of(entry)));
        bytes += entry.sizeBytes();
      }
    }
    if (!mark.index().plus(writes.size()).equals(last) || disk.usableBytes() < bytes) {
      return;
    }
    try {
      if (!end.isUnderRepair()) {
        RepairMarker.write(disk, "the node stopped while it replaced its damaged log");
      }
    } catch (DiskFullException e) {
      return;
    } catch (IOException e) {
      throw failed(e);
    }
    try {
      replaceSegments(writes);
    } catch (IOException e) {
      throw e instanceof LogFailedException noted ? noted : failed(e);
    }
  }

  private void replaceSegments(List<Output.Write> writes) throws IOException {
    long first = segment.number() + 1;
    LogRecord.Header header =
        new LogRecord.Header(
            owner.salt(), owner.identity(), first, 0, mark.index(), hardState, mark);
    segment.close();
    segment = Segment.create(disk, settings, header);

    last = mark.index();
    forcedBatch = 0;
    noteDurable();
    write(writes);
    force();
    sealIdle();
    segments.deleteBefore(first);
    if (!end.isUnderRepair()) {
      RepairMarker.remove(disk);
    }
  }

  /** Durably records that the log has everything again that it had lost. */
  @Override
  public void repaired() throws IOException {
    end.repaired();
    RepairMarker.remove(disk);
  }

  /**
   * Makes everything written so far durable.
   *
   * @throws LogFailedException if this or an earlier operation failed; the node must stop, because
   *     a later force could succeed without the data (lesson 14)
   */
  @Override
  public void force() throws IOException {
    checkUsable();
    if (!unforced) {
      return;
    }
    try {
      segment.force();
      unforced = false;
      forcedBatch = nextBatch - 1;
      noteDurable();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /**
   * Writes a seal without forcing it, so that later damage to the last batch can be detected. Call
   * this when there is nothing to write. Repeated calls are cheap.
   *
   * @throws IllegalStateException if the last batch has not been forced
   */
  @Override
  public void sealIdle() throws IOException {
    checkForced();
    if (sealed || forcedBatch == 0) {
      return;
    }
    try {
      LogRecord.Seal seal = new LogRecord.Seal(owner.salt(), forcedBatch, false);
      segment.writeAfterEnd(RecordCodec.encode(seal));
      sealed = true;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /**
   * Deletes segments that contain no entries after {@code upTo}, oldest first.
   *
   * @param upTo at most the index of the mark, which must have been forced
   */
  public void deletePrefix(LogIndex upTo) throws IOException {
    checkUsable();
    if (unforced || upTo.isAfter(mark.index())) {
      throw new IllegalArgumentException(
          "the log can be deleted up to a forced mark; it is at " + mark.index() + ", not " + upTo);
    }
    try {
      segments.deleteUpTo(upTo);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void checkForced() throws LogFailedException {
    checkUsable();
    if (unforced) {
      throw new IllegalStateException("the last batch has not been forced");
    }
  }

  private void checkUsable() throws LogFailedException {
    if (closed) {
      throw new IllegalStateException("the log is closed");
    }
    if (failure != null) {
      throw new LogFailedException(failure);
    }
  }

  private LogFailedException failed(IOException e) {
    failure = e;
    return new LogFailedException(e);
  }

  /** Forces and seals the log and closes its files. After a failure, only closes them. */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    try {
      if (failure == null) {
        force();
        sealIdle();
        segment.force();
        end.force();
      }
    } finally {
      closed = true;
      segment.close();
      end.close();
    }
  }
}
