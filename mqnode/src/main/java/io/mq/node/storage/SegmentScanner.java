package io.mq.node.storage;

import io.mq.node.raft.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Scans a segment, emits its intact records, and distinguishes an incomplete last batch from
 * damage.
 *
 * <p>A batch is written only after the force of the previous one has returned. So if a later batch,
 * or a seal that names it, exists anywhere after an unreadable batch, that batch had been forced
 * and is now damaged. If nothing follows, a crash interrupted the batch before its force returned;
 * its sectors may have reached the disk in any order (lesson 17).
 *
 * <p>Pure; used once.
 */
public final class SegmentScanner {

  /** Receives the contents of the segment. */
  public interface Sink {
    void header(LogRecord.Header header) throws LogRefusedException;

    /** The start of a batch, or a readable record of the current one. */
    void record(int offset, LogRecord record);

    /** Data that had been forced is damaged here. */
    void damage(int offset, String what);
  }

  /**
   * The end of the segment.
   *
   * @param end offset after the last complete batch
   * @param lastBatch number of that batch, possibly from an earlier segment
   * @param lastBatchStart offset of that batch, or {@code end} if it is in an earlier segment
   * @param highestNumber the highest batch number found, including an incomplete batch
   * @param sealedBatch the highest batch number that a seal names, or 0
   * @param continued whether a seal says that there is a next segment
   * @param contentEnd offset after the last non-zero byte
   */
  public record Tail(
      int end,
      long lastBatch,
      int lastBatchStart,
      long highestNumber,
      long sealedBatch,
      boolean continued,
      int contentEnd) {}

  /** The result of reading a batch: its records, or the first error. */
  private sealed interface Attempt {
    record Complete(LogRecord.Batch batch, List<LogRecord> records, int end) implements Attempt {}

    record Incomplete(Optional<LogRecord.Batch> batch, int offset, String what)
        implements Attempt {}
  }

  /** Zeros are skipped in blocks, because a new segment consists of megabytes of them. */
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(1024).asReadOnlyBuffer();

  private final ByteBuffer bytes;
  private final int contentEnd;
  private final long salt;
  private final long provenBatch;
  private final Sink sink;

  private int position;
  private long lastBatch;
  private int lastBatchStart;
  private long highestNumber;
  private long sealedBatch;
  private boolean continued;

  /**
   * Creates a scanner for one segment.
   *
   * @param bytes the whole file
   * @param lastBatch number of the last batch before this segment
   * @param provenBatch number of the last batch in this segment according to the header of the next
   *     one; 0 for the last segment
   */
  public SegmentScanner(ByteBuffer bytes, long salt, long lastBatch, long provenBatch, Sink sink) {
    this.bytes = bytes;
    this.contentEnd = contentEnd(bytes);
    this.salt = salt;
    this.lastBatch = lastBatch;
    this.highestNumber = lastBatch;
    this.provenBatch = provenBatch;
    this.sink = sink;
  }

  public Tail scan() throws LogRefusedException {
    readHeader();
    lastBatchStart = position;
    while (true) {
      // Ignore anything after the last batch of a segment that has a successor.
      if (provenBatch > 0 && lastBatch == provenBatch) {
        return tail();
      }
      switch (readBatch()) {
        case Attempt.Complete complete -> accept(complete);
        case Attempt.Incomplete incomplete -> {
          int next = findNextBatch();
          if (next < 0 && sealedBatch <= lastBatch && provenBatch <= lastBatch) {
            return tail();
          }
          report(incomplete);
          if (next < 0) {
            return tail();
          }
          position = next;
        }
      }
    }
  }

  private Tail tail() {
    return new Tail(
        position, lastBatch, lastBatchStart, highestNumber, sealedBatch, continued, contentEnd);
  }

  static int contentEnd(ByteBuffer bytes) {
    int end = bytes.limit();
    int block = ZEROS.limit();
    while (end >= block && bytes.slice(end - block, block).mismatch(ZEROS) < 0) {
      end -= block;
    }
    while (end > 0 && bytes.get(end - 1) == 0) {
      end--;
    }
    return end;
  }

  private void readHeader() throws LogRefusedException {
    Optional<LogRecord> first = RecordCodec.decode(bytes, 0);
    if (first.isPresent() && first.get() instanceof LogRecord.Header header) {
      sink.header(header);
      lastBatch = Math.max(lastBatch, header.previousBatch());
      highestNumber = Math.max(highestNumber, lastBatch);
      position = Frame.sizeAt(bytes, 0);
      return;
    }
    // A segment is renamed only after its header was forced, so a crash cannot cause this.
    sink.damage(0, "the segment's header cannot be read");
    position = 0;
  }

  private void accept(Attempt.Complete complete) {
    sink.record(position, complete.batch());
    int offset = position + RecordCodec.FENCE_BYTES;
    for (LogRecord record : complete.records()) {
      sink.record(offset, record);
      offset += Frame.sizeAt(bytes, offset);
    }
    lastBatchStart = position;
    lastBatch = complete.batch().number();
    position = complete.end();
  }

  private Attempt readBatch() throws LogRefusedException {
    Optional<LogRecord> fence = RecordCodec.fenceAt(bytes, position, salt);
    if (fence.isEmpty() || !(fence.get() instanceof LogRecord.Batch batch)) {
      return new Attempt.Incomplete(Optional.empty(), position, "the start of a batch is damaged");
    }
    highestNumber = Math.max(highestNumber, batch.number());
    if (batch.number() <= lastBatch) {
      String what = "batch " + batch.number() + " follows batch " + lastBatch;
      return new Attempt.Incomplete(Optional.empty(), position, what);
    }
    int offset = position + RecordCodec.FENCE_BYTES;
    long end = (long) offset + batch.bodyBytes();
    if (batch.bodyBytes() < 0 || end > bytes.limit()) {
      String what = "batch " + batch.number() + " is cut short by the end of the file";
      return new Attempt.Incomplete(Optional.of(batch), offset, what);
    }
    List<LogRecord> records = new ArrayList<>();
    while (offset < end) {
      Optional<LogRecord> record = bodyRecordAt(offset, (int) end);
      if (record.isEmpty()) {
        return new Attempt.Incomplete(Optional.of(batch), offset, "a record cannot be read");
      }
      records.add(record.get());
      offset += Frame.sizeAt(bytes, offset);
    }
    return new Attempt.Complete(batch, records, offset);
  }

  /** Returns the record at {@code offset} if it is intact, fits, and may occur in a batch. */
  private Optional<LogRecord> bodyRecordAt(int offset, int end) throws LogRefusedException {
    Optional<LogRecord> record = RecordCodec.decode(bytes, offset);
    if (record.isEmpty() || Frame.sizeAt(bytes, offset) > end - offset) {
      return Optional.empty();
    }
    return switch (record.get()) {
      case LogRecord.Logged _, LogRecord.State _, LogRecord.Mark _ -> record;
      case LogRecord.Batch _, LogRecord.Seal _, LogRecord.Header _, LogRecord.Owner _ ->
          Optional.empty();
    };
  }

  /** Returns the offset of the next batch, or -1. Records the seals found on the way. */
  private int findNextBatch() {
    // A batch starts with its length, which is never zero.
    int last = Math.min(bytes.limit() - RecordCodec.FENCE_BYTES, contentEnd - 1);
    for (int offset = position; offset <= last; offset++) {
      if (bytes.getLong(offset) == 0) {
        offset += Integer.BYTES; // No record length starts in these five bytes.
        continue;
      }
      if (bytes.getInt(offset) != 1 + RecordCodec.FENCE_PAYLOAD_BYTES) {
        continue;
      }
      Optional<LogRecord> fence = RecordCodec.fenceAt(bytes, offset, salt);
      if (fence.isEmpty()) {
        continue;
      }
      if (fence.get() instanceof LogRecord.Seal seal) {
        sealedBatch = Math.max(sealedBatch, seal.number());
        continued |= seal.continued();
      } else if (fence.get() instanceof LogRecord.Batch batch
          && offset > position
          && batch.number() > lastBatch) {
        return offset;
      }
    }
    return -1;
  }

  /** Emits the readable records of a damaged batch. */
  private void report(Attempt.Incomplete incomplete) throws LogRefusedException {
    if (incomplete.batch().isEmpty()) {
      sink.damage(incomplete.offset(), incomplete.what());
      return;
    }
    LogRecord.Batch batch = incomplete.batch().get();
    int offset = position + RecordCodec.FENCE_BYTES;
    int end = (int) Math.min(bytes.limit(), (long) offset + Math.max(0, batch.bodyBytes()));
    sink.record(position, batch);
    boolean reported = false;
    while (offset < end) {
      Optional<LogRecord> record = bodyRecordAt(offset, end);
      if (record.isPresent()) {
        sink.record(offset, record.get());
        offset += Frame.sizeAt(bytes, offset);
        continue;
      }
      sink.damage(offset, "a record of batch " + batch.number() + " cannot be read");
      reported = true;
      // The length field may be intact. If so, the next record starts right after this one.
      int length = end - offset < Frame.HEADER_BYTES ? -1 : bytes.getInt(offset);
      long next = (long) offset + Frame.HEADER_BYTES + length;
      if (length < 1 || next >= end || bodyRecordAt((int) next, end).isEmpty()) {
        break;
      }
      offset = (int) next;
    }
    if (!reported) {
      sink.damage(end, incomplete.what());
    }
    lastBatch = batch.number();
  }
}
