package io.mq.node.storage.snapshot;

import io.mq.node.raft.Frame;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRecord;
import io.mq.node.storage.RecordCodec;
import io.mq.node.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The format of a snapshot file: a header frame (owner, point, kept files), chunk frames {@code
 * [number u32][bytes]}, all full except the last, and an end frame {@code [payload u64][crc32c
 * u32]} with the checksum of the whole payload. Stateless.
 */
public final class SnapshotFormat {

  static final int CHUNK_BYTES = 64 << 10;
  static final int CHUNK_OVERHEAD_BYTES = Frame.HEADER_BYTES + 1 + 4;
  public static final int END_BYTES = Frame.HEADER_BYTES + 1 + 8 + 4;

  private static final byte HEADER = 8;
  private static final byte CHUNK = 9;
  private static final byte END = 10;

  public record Header(
      LogRecord.Owner owner, SnapshotPoint point, List<KeptFile> kept, int sizeBytes) {}

  public record End(long payloadBytes, int checksum) {}

  private SnapshotFormat() {}

  static ByteBuffer encodeHeader(Identity identity, SnapshotPoint point, List<KeptFile> kept) {
    ByteBuffer mark = point.encode();
    int restBytes = mark.remaining() + KeptFile.encodedBytes(kept);
    ByteBuffer frame = RecordCodec.beginOwned(HEADER, 0, identity, restBytes).put(mark);
    KeptFile.put(frame, kept);
    return Frame.seal(frame);
  }

  public static Optional<Header> readHeader(DiskFile file) throws IOException {
    Optional<ByteBuffer> first = RecordCodec.readFirstFrame(file);
    ByteBuffer payload = first.flatMap(frame -> Frame.payloadOf(frame, HEADER)).orElse(null);
    if (payload == null) {
      return Optional.empty();
    }
    try {
      LogRecord.Owner owner = RecordCodec.getOwner(payload);
      SnapshotPoint point = SnapshotPoint.decode(payload);
      return Optional.of(new Header(owner, point, KeptFile.get(payload), first.get().limit()));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  static ByteBuffer encodeChunk(int number, ByteBuffer bytes) {
    ByteBuffer frame = Frame.allocate(CHUNK, 4 + bytes.remaining());
    return Frame.seal(frame.putInt(number).put(bytes));
  }

  /** Reads chunk {@code number} at {@code position}. Returns empty if it is damaged. */
  static Optional<ByteBuffer> readChunk(DiskFile file, long position, int number, int bytes)
      throws IOException {
    ByteBuffer frame = file.read(position, CHUNK_OVERHEAD_BYTES + bytes);
    if (!Frame.isValidAt(frame, 0)
        || Frame.typeAt(frame, 0) != CHUNK
        || Frame.sizeAt(frame, 0) != CHUNK_OVERHEAD_BYTES + bytes) {
      return Optional.empty();
    }
    ByteBuffer payload = Frame.payloadAt(frame, 0);
    return payload.getInt() == number ? Optional.of(payload.slice()) : Optional.empty();
  }

  static ByteBuffer encodeEnd(End end) {
    ByteBuffer frame = Frame.allocate(END, 8 + 4);
    return Frame.seal(frame.putLong(end.payloadBytes()).putInt(end.checksum()));
  }

  public static Optional<End> readEnd(DiskFile file) throws IOException {
    if (file.size() < END_BYTES) {
      return Optional.empty();
    }
    ByteBuffer frame = file.read(file.size() - END_BYTES, END_BYTES);
    return Frame.payloadOf(frame, END).map(in -> new End(in.getLong(), in.getInt()));
  }

  /** Returns the size of a complete file. */
  static long fileBytes(int headerBytes, long payloadBytes) {
    long chunks = (payloadBytes + CHUNK_BYTES - 1) / CHUNK_BYTES;
    return headerBytes + payloadBytes + chunks * CHUNK_OVERHEAD_BYTES + END_BYTES;
  }
}
