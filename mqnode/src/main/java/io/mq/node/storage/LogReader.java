package io.mq.node.storage;

import io.mq.node.storage.LogRefusedException.Reason;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads the log of a directory without changing it. Verifies the owner on all headers first. {@link
 * SegmentedLog#open} then cleans up.
 *
 * <h2>Recovery after a crash</h2>
 *
 * <ol>
 *   <li>The last batch is torn, all zeros, or has holes because sectors reached the disk out of
 *       order. Nothing follows it, so its force never returned. The whole batch is overwritten with
 *       zeros and forced before anything else is written, so that no part of it can reappear.
 *   <li>The last batch is complete, but its force may not have returned. It is kept, but written
 *       again (a failed force may leave dirty pages marked clean) and forced before anything
 *       depends on it.
 *   <li>A torn seal: treated like 1. It names only batches that were forced, so nothing is lost.
 *   <li>A {@code .tmp} file: deleted.
 *   <li>A segment that contains only its header: valid. Its rename may not be durable yet, so the
 *       directory is forced.
 *   <li>A new segment whose predecessor lacks the "continued" seal: valid. The header of the new
 *       segment names the last batch of the old one.
 *   <li>Zeros after the end, or an unexpected file size that leaves room for a seal: valid.
 *   <li>A first segment without batches and no {@code identity}: creation was interrupted. {@link
 *       SegmentedLog#isCreated} returns false, and {@link SegmentedLog#create} starts over.
 *   <li>Old segments that should have been deleted: still consistent. The next {@link
 *       SegmentedLog#deletePrefix} deletes them. Segments are deleted one at a time, oldest first,
 *       with a force after each, so no gap can appear.
 *   <li>Segments before one where the log restarts after damage ({@link LogSalvage}): set aside,
 *       even if they are readable this time. A failing disk may return wrong data once and correct
 *       data later.
 * </ol>
 *
 * <p>Anything else is damage or a refusal. If an unreadable batch is followed by a later batch, a
 * seal that names it, or a later segment, or if {@code log-end} names it, it had been forced: the
 * result is {@link Recovered.Damaged}, and nothing is changed (lessons 16 and 17). The same holds
 * for a missing segment (lesson 25), and for one that ends within a batch or without room for a
 * seal. Files of another node or cluster, and a newer format, cause a {@link LogRefusedException}.
 * One case cannot be detected: the last batches are overwritten, and a power loss has also taken
 * their seal and the last updates of {@code log-end}.
 */
public final class LogReader {

  /** Receives every record and damage as it is read. */
  public interface Listener {
    default void record(String file, int offset, LogRecord record) {}

    default void damage(Damage damage) {}
  }

  public static final Listener NO_LISTENER = new Listener() {};

  private static final Identity UNKNOWN = new Identity("unknown", new NodeId(1));

  private final Disk disk;
  private final Optional<Identity> expected;
  private final Listener listener;
  private final LogContents contents = new LogContents();
  private final SortedMap<Long, Optional<LogRecord.Header>> headers = new TreeMap<>();
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private Optional<LogRecord.Owner> owner = Optional.empty();
  private boolean identityReadable;
  private Optional<LogEnd.Position> end = Optional.empty();

  private LogReader(Disk disk, Optional<Identity> expected, Listener listener) {
    this.disk = disk;
    this.expected = expected;
    this.listener = listener;
  }

  public record Result(LogContents contents, LogRecord.Owner owner) {}

  /**
   * Reads the log of {@code identity}.
   *
   * @throws LogRefusedException if the directory belongs to another node, or has no log
   */
  static Result read(Disk disk, Identity identity) throws IOException {
    return new LogReader(disk, Optional.of(identity), NO_LISTENER).read();
  }

  /** Reads the log of any owner. */
  public static Result inspect(Disk disk, Listener listener) throws IOException {
    return new LogReader(disk, Optional.empty(), listener).read();
  }

  /**
   * Determines the owner from whatever is still readable.
   *
   * @throws LogRefusedException if it is not {@code identity}, or nothing is readable
   */
  static LogRecord.Owner owner(Disk disk, Identity identity) throws IOException {
    LogReader reader = new LogReader(disk, Optional.of(identity), NO_LISTENER);
    List<String> names = disk.list();
    reader.readOwner(names);
    for (long number : FileNames.segments(names)) {
      Optional<LogRecord.Header> header = reader.peekHeader(number);
      if (header.isPresent()) {
        reader.checkOwner(FileNames.segment(number), header.get());
      }
    }
    return reader.owner.orElseThrow(LogSalvage::unknownOwner);
  }

  private Result read() throws IOException {
    List<String> names = disk.list();
    readOwner(names);
    // Before the segments, which a running node may extend meanwhile.
    end = LogEnd.read(disk);
    // Headers first, so that a directory of another node is refused and not reported as damaged.
    for (long number : FileNames.segments(names)) {
      Optional<LogRecord.Header> header = peekHeader(number);
      if (header.filter(LogRecord.Header::isBeginning).isPresent()) {
        // The log restarts here after damage. Ignore earlier segments even if they are readable
        // this time.
        headers.clear();
      }
      headers.put(number, header);
    }
    List<Long> numbers = List.copyOf(headers.keySet());

    for (long number : numbers) {
      if (headers.get(number).isPresent()) {
        checkOwner(FileNames.segment(number), headers.get(number).get());
      }
    }
    if (owner.isEmpty()) {
      damage(
          new Damage(
              FileNames.IDENTITY, 0, "neither this file nor any segment header can be read"));
      return new Result(contents, new LogRecord.Owner(0, UNKNOWN));
    }
    end = end.filter(position -> position.salt() == owner.orElseThrow().salt());
    readSegments(numbers);
    if (!identityReadable) {
      // Reported last, because the log is complete without it: the headers repeat the identity.
      Damage damage =
          names.contains(FileNames.IDENTITY)
              ? new Damage(FileNames.IDENTITY, 0, "the file cannot be read")
              : Damage.missing(FileNames.IDENTITY);
      contents.damages.add(damage);
      listener.damage(damage);
    }
    return new Result(contents, owner.get());
  }

  private void readOwner(List<String> names) throws IOException {
    if (!names.contains(FileNames.IDENTITY)) {
      if (FileNames.segments(names).isEmpty()) {
        throw new LogRefusedException(
            Reason.NOT_CREATED,
            "the directory holds no data of a node; it has to be created as a data directory"
                + " first");
      }
      return;
    }
    Optional<LogRecord> record = RecordCodec.readFirstRecord(disk, FileNames.IDENTITY);
    if (record.isPresent() && record.get() instanceof LogRecord.Owner found) {
      check(found.identity());
      owner = Optional.of(found);
      identityReadable = true;
    }
  }

  private Optional<LogRecord.Header> peekHeader(long number) throws IOException {
    return RecordCodec.readFirstRecord(disk, FileNames.segment(number))
        .map(record -> record instanceof LogRecord.Header header ? header : null);
  }

  private void checkOwner(String name, LogRecord.Header header) throws LogRefusedException {
    check(header.identity());
    if (owner.isEmpty()) {
      owner = Optional.of(new LogRecord.Owner(header.salt(), header.identity()));
    }
    if (owner.get().salt() != header.salt()) {
      throw new LogRefusedException(
          Reason.OTHER_NODE,
          name
              + " belongs to another log than the rest of the data directory; put back the right"
              + " file");
    }
  }

  private void check(Identity found) throws LogRefusedException {
    if (expected.isEmpty()) {
      return;
    }
    Identity wanted = expected.get();
    if (!found.clusterId().equals(wanted.clusterId())) {
      throw foreign(Reason.OTHER_CLUSTER, found, wanted);
    }
    if (!found.nodeId().equals(wanted.nodeId())) {
      throw foreign(Reason.OTHER_NODE, found, wanted);
    }
  }

  private static LogRefusedException foreign(Reason reason, Identity found, Identity wanted) {
    return new LogRefusedException(
        reason,
        "the data directory belongs to "
            + found
            + ", and this is "
            + wanted
            + "; choose the right directory");
  }

  private void readSegments(List<Long> numbers) throws IOException {
    long lastBatch = 0;
    long next = numbers.isEmpty() ? 1 : numbers.getFirst();
    boolean continued = numbers.isEmpty();
    for (long number : numbers) {
      if (number != next) {
        damage(Damage.missing(FileNames.segment(next)));
      }
      next = number + 1;
      long proven =
          headers
              .getOrDefault(next, Optional.empty())
              .map(LogRecord.Header::previousBatch)
              .orElse(0L);
      SegmentScanner.Tail tail =
          readSegment(number, lastBatch, proven, number == numbers.getLast());
      lastBatch = tail.lastBatch();
      continued = tail.continued();
    }
    long lastKnown = end.map(LogEnd.Position::segment).orElse(0L);
    if (continued || lastKnown >= next) {
      damage(Damage.missing(FileNames.segment(Math.max(next, lastKnown))));
    } else if (contents.damages.isEmpty() && contents.hasGapAfterMark()) {
      damage(Damage.missing(FileNames.segment(numbers.getFirst() - 1)));
    }
  }

  /** Returns the damage of a last segment that looks like the result of a crash, but is shorter. */
  private Optional<Damage> lostEnd(long number, ByteBuffer bytes, SegmentScanner.Tail tail) {
    String name = FileNames.segment(number);
    int left = bytes.limit() - tail.end() - RecordCodec.FENCE_BYTES;
    boolean endsInBatch =
        RecordCodec.fenceAt(bytes, tail.end(), owner.orElseThrow().salt()).orElse(null)
                instanceof LogRecord.Batch batch
            && batch.bodyBytes() > left;
    // Releases without log-end did not force a segment that they had extended. A power loss could
    // take it back to its earlier size, within a batch that was never acknowledged.
    boolean mayBeUnextended =
        end.isEmpty()
            && (bytes.limit() == Segment.NEW_LOG_BYTES
                || bytes.limit() % LogSettings.DEFAULT.growBytes() == 0);
    if (left < 0 || (endsInBatch && !mayBeUnextended)) {
      return Optional.of(Damage.cutShort(name, bytes.limit()));
    }
    return end.filter(known -> known.segment() == number && known.batch() > tail.lastBatch())
        .map(known ->
            new Damage(
                name,
                tail.end(),
                "the log ends before batch " + known.batch() + ", which was durable"));
  }

  private SegmentScanner.Tail readSegment(long number, long lastBatch, long proven, boolean isLast)
      throws IOException {
    String name = FileNames.segment(number);
    ByteBuffer bytes = readWhole(name);
    SegmentScanner.Tail tail =
        new SegmentScanner(
                bytes, owner.orElseThrow().salt(), lastBatch, proven, new Replay(name, number))
            .scan();
    contents.endSegment(number, bytes.limit(), tail);
    if (isLast && contents.damages.isEmpty()) {
      lostEnd(number, bytes, tail).ifPresent(this::damage);
      contents.usedBytes = Math.max(tail.end(), tail.contentEnd());
      int size = tail.end() - tail.lastBatchStart();
      contents.lastBatchBytes =
          ByteBuffer.allocate(size).put(0, bytes, tail.lastBatchStart(), size);
    }
    return tail;
  }

  /** Reads a file into the buffer shared by all segments. */
  private ByteBuffer readWhole(String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      int size = Math.toIntExact(file.size());
      if (buffer.capacity() < size) {
        buffer = ByteBuffer.allocate(size);
      }
      buffer.clear().limit(size);
      file.read(0, buffer);
      return buffer.flip();
    }
  }

  private void damage(Damage damage) {
    contents.damage(damage);
    listener.damage(damage);
  }

  private final class Replay implements SegmentScanner.Sink {
    private final String name;
    private final long number;

    Replay(String name, long number) {
      this.name = name;
      this.number = number;
    }

    @Override
    public void header(LogRecord.Header header) {
      listener.record(name, 0, header);
      if (header.segment() != number) {
        damage(0, "the header says segment " + header.segment());
      }
      contents.header(header);
    }

    @Override
    public void record(int offset, LogRecord record) {
      listener.record(name, offset, record);
      contents
          .record(record)
          .ifPresent(what -> {
            damage(offset, what);
            contents.record(record);
          });
    }

    @Override
    public void damage(int offset, String what) {
      LogReader.this.damage(new Damage(name, offset, what));
    }
  }
}
