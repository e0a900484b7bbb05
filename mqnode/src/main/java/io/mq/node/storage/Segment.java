package io.mq.node.storage;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The segment being written: a preallocated file and the offset where its contents end.
 *
 * <p>Thread rule: used by one thread at a time.
 */
final class Segment implements Closeable {

  private static final int ZERO_CHUNK_BYTES = 64 << 10;

  /** A new log starts small, because opening it reads the whole file into memory. */
  static final int NEW_LOG_BYTES = 64 << 10;

  private final long number;
  private final Disk disk;
  private final DiskFile file;
  private final LogSettings settings;
  private final long firstBatchOffset;
  private long sizeBytes;
  private long endOffset;

  private Segment(Disk disk, DiskFile file, LogSettings settings, long number, long endOffset)
      throws IOException {
    this.disk = disk;
    this.file = file;
    this.settings = settings;
    this.number = number;
    this.endOffset = endOffset;
    this.sizeBytes = file.size();
    ByteBuffer head = ByteBuffer.allocate(Frame.HEADER_BYTES);
    file.read(0, head);
    this.firstBatchOffset = Frame.sizeAt(head, 0);
  }

  /** Opens an existing segment whose contents end at {@code endOffset}. */
  static Segment open(Disk disk, LogSettings settings, long number, long endOffset)
      throws IOException {
    DiskFile file = disk.open(FileNames.segment(number));
    return new Segment(disk, file, settings, number, endOffset);
  }

  /**
   * Creates a segment. It is written under a temporary name, forced and then renamed (lesson 13),
   * so that a file with the name of a segment always has a header.
   *
   * @throws DiskFullException if there is no room; nothing is left behind
   */
  static Segment create(Disk disk, LogSettings settings, LogRecord.Header header)
      throws IOException {
    String name = FileNames.segment(header.segment());
    String temporary = name + FileNames.TEMPORARY;
    ByteBuffer head = RecordCodec.encode(header);
    int size = head.remaining();
    int step =
        header.previousBatch() == 0
            ? Math.min(NEW_LOG_BYTES, settings.growBytes())
            : settings.growBytes();
    checkRoom(disk, settings.reserveBytes(), Math.max(size, settings.growBytes()));
    try (DiskFile file = disk.create(temporary)) {
      grow(disk, file, 0, Math.max(size + RecordCodec.FENCE_BYTES, step));
      file.write(0, List.of(head));
      file.force();
    } catch (DiskFullException e) {
      disk.deleteIfExists(temporary);
      throw e;
    }
    disk.rename(temporary, name);
    disk.forceDirectory();
    return open(disk, settings, header.segment(), size);
  }

  /** Returns true if the first segment contains only its header. */
  static boolean isFirstEmpty(Disk disk) throws IOException {
    try (DiskFile file = disk.open(FileNames.segment(1))) {
      ByteBuffer bytes = file.read(0, Math.toIntExact(file.size()));
      if (!(RecordCodec.decode(bytes, 0).orElse(null) instanceof LogRecord.Header header)) {
        return false;
      }
      for (int at = RecordCodec.encode(header).remaining(); at < bytes.limit(); at++) {
        if (bytes.get(at) != 0) {
          return false;
        }
      }
      return true;
    }
  }

  long number() {
    return number;
  }

  /** Returns the size of the file, including preallocated space. */
  long sizeBytes() {
    return sizeBytes;
  }

  /** Returns what must be on the disk once everything is forced. */
  StoredFile stored() {
    return new StoredFile(FileNames.segment(number), endOffset, sizeBytes);
  }

  /** Returns true if it contains only its header. */
  boolean isEmpty() {
    return endOffset == firstBatchOffset;
  }

  /** Returns true if {@code bytes} more would exceed the maximum size of a segment. */
  boolean isTooSmallFor(long bytes) {
    return endOffset + bytes > settings.segmentBytes();
  }

  /**
   * Ensures that {@code bytes} more fit into the file.
   *
   * @param reserveBytes free space to leave on the disk
   * @throws DiskFullException if there is no room; nothing has changed
   */
  void reserve(long bytes, long reserveBytes) throws IOException {
    long needed = endOffset + bytes;
    if (needed <= sizeBytes) {
      return;
    }
    long step = settings.growBytes();
    long target =
        Math.max(needed, Math.min((needed + step - 1) / step * step, settings.segmentBytes()));
    checkRoom(disk, reserveBytes, target - sizeBytes);
    grow(disk, file, sizeBytes, target);
    // The size is durable before anything is written there, so no crash leaves a file that ends
    // within a batch or right after one. Such a file was cut.
    file.force();
    sizeBytes = target;
  }

  private static void checkRoom(Disk disk, long reserveBytes, long bytes) throws IOException {
    long usable = disk.usableBytes();
    if (usable < bytes + reserveBytes) {
      throw new DiskFullException(bytes + reserveBytes, usable);
    }
  }

  /**
   * Extends a file. If the disk is full, restores its old size and throws {@link
   * DiskFullException}.
   */
  private static void grow(Disk disk, DiskFile file, long from, long to) throws IOException {
    try {
      file.resize(to);
    } catch (IOException e) {
      if (!(e instanceof DiskFullException) && disk.usableBytes() >= to - from) {
        throw e;
      }
      file.resize(from);
      DiskFullException full = new DiskFullException(to - from, disk.usableBytes());
      full.addSuppressed(e);
      throw full;
    }
  }

  /** Writes at the end. The space must have been reserved. */
  void append(List<ByteBuffer> frames, long bytes) throws IOException {
    file.write(endOffset, frames);
    endOffset += bytes;
  }

  /** Writes a record that the next batch will overwrite. Does nothing if there is no room. */
  void writeAfterEnd(ByteBuffer frame) throws IOException {
    if (endOffset + frame.remaining() <= sizeBytes) {
      file.write(endOffset, List.of(frame));
    }
  }

  /**
   * Restores the state that this, the last segment, had after its last successful force. Returns
   * the number of bytes removed.
   */
  long repairTail(LogContents contents) throws IOException {
    SegmentScanner.Tail tail = contents.segments.getLast().tail();
    boolean isSealed = tail.sealedBatch() == tail.lastBatch() && tail.sealedBatch() > 0;
    boolean onlySeal = isSealed && contents.usedBytes <= tail.end() + RecordCodec.FENCE_BYTES;
    long cut = onlySeal ? 0 : contents.usedBytes - tail.end();
    if (cut > 0) {
      zeroUpTo(contents.usedBytes);
    }
    if (!isSealed && contents.lastBatchBytes.hasRemaining()) {
      rewrite(tail.lastBatchStart(), contents.lastBatchBytes);
    }
    force();
    disk.forceDirectory();

    return cut;
  }

  private void rewrite(long offset, ByteBuffer bytes) throws IOException {
    file.write(offset, List.of(bytes));
  }

  /** Overwrites everything from the end to {@code to} with zeros. */
  private void zeroUpTo(long to) throws IOException {
    for (long at = endOffset; at < to; at += ZERO_CHUNK_BYTES) {
      int size = (int) Math.min(ZERO_CHUNK_BYTES, to - at);
      file.write(at, List.of(ByteBuffer.allocate(size)));
    }
  }

  void force() throws IOException {
    file.force();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
