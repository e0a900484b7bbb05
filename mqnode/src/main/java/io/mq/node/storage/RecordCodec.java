package io.mq.node.storage;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.raft.HardState;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.DataLayout;
import io.mq.shared.wire.Version;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes {@link LogRecord}s as {@link Frame}s. In every version, header and owner
 * start with a magic number and the layout of the files. Stateless.
 */
public final class RecordCodec {

  static final byte BATCH = 2;
  static final byte HARD_STATE = 3;
  public static final byte SEAL = 4;
  static final byte SEGMENT_HEADER = 5;
  static final byte SNAPSHOT_MARK = 6;
  static final byte OWNER = 7;

  /** Batch and seal have the same size, so that a batch always overwrites the seal before it. */
  static final int FENCE_PAYLOAD_BYTES = 8 + 8 + 4 + 4;

  static final int FENCE_BYTES = Frame.HEADER_BYTES + 1 + FENCE_PAYLOAD_BYTES;

  /** The mark of a log that starts at index 1. */
  static final SnapshotPoint NO_MARK = SnapshotPoint.initial(Configuration.of(List.of()));

  private static final long MAGIC = 0x6d712d6c6f672d31L; // "mq-log-1"

  /** Changes only with the records of this class, not with what log entries contain. */
  private static final int LAYOUT = 6;

  /** A larger length field is corrupt. */
  private static final int MAX_HEADER_BYTES = 8 << 20;

  private RecordCodec() {}

  /** Reads the first frame of a file, unverified. Returns empty if its length is invalid. */
  public static Optional<ByteBuffer> readFirstFrame(DiskFile file) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(Frame.HEADER_BYTES);
    if (file.read(0, head) < Frame.HEADER_BYTES
        || head.getInt(0) < 1
        || head.getInt(0) > MAX_HEADER_BYTES) {
      return Optional.empty();
    }
    return Optional.of(file.read(0, Frame.sizeAt(head, 0)));
  }

  /** Reads the first record of a file. Returns empty if it is not intact. */
  public static Optional<LogRecord> readFirstRecord(Disk disk, String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      Optional<ByteBuffer> frame = readFirstFrame(file);
      return frame.isEmpty() ? Optional.empty() : decode(frame.get(), 0);
    }
  }

  static ByteBuffer encode(LogRecord record) {
    return switch (record) {
      case LogRecord.Logged logged -> logged.entry().frame();
      case LogRecord.State state -> {
        ByteBuffer frame = Frame.allocate(HARD_STATE, 12);
        putHardState(frame, state.hardState());
        yield Frame.seal(frame);
      }
      case LogRecord.Mark mark -> {
        ByteBuffer point = mark.mark().encode();
        ByteBuffer frame = Frame.allocate(SNAPSHOT_MARK, 1 + point.remaining());
        yield Frame.seal(frame.put((byte) (mark.keepsSuffix() ? 1 : 0)).put(point));
      }
      case LogRecord.Batch batch -> {
        ByteBuffer frame = Frame.allocate(BATCH, FENCE_PAYLOAD_BYTES);
        frame.putLong(batch.salt()).putLong(batch.number());
        yield Frame.seal(frame.putInt(batch.bodyBytes()).putInt(batch.records()));
      }
      case LogRecord.Seal seal -> {
        ByteBuffer frame = Frame.allocate(SEAL, FENCE_PAYLOAD_BYTES);
        frame.putLong(seal.salt()).putLong(seal.number());
        yield Frame.seal(frame.putInt(seal.continued() ? 1 : 0).putInt(0));
      }
      case LogRecord.Header header -> encodeHeader(header);
      case LogRecord.Owner owner ->
          Frame.seal(beginOwned(OWNER, owner.salt(), owner.identity(), 0));
    };
  }

  private static ByteBuffer encodeHeader(LogRecord.Header header) {
    ByteBuffer mark = header.mark().encode();
    int restBytes = 8 + 8 + 8 + 12 + mark.remaining();
    ByteBuffer frame = beginOwned(SEGMENT_HEADER, header.salt(), header.identity(), restBytes);
    frame.putLong(header.segment()).putLong(header.previousBatch());
    frame.putLong(header.last().value());
    putHardState(frame, header.hardState());
    return Frame.seal(frame.put(mark));
  }

  /**
   * Reads the record at {@code offset}. Returns empty if there is no intact record of a known type.
   *
   * @throws LogRefusedException if it was written by an incompatible version
   */
  public static Optional<LogRecord> decode(ByteBuffer bytes, int offset)
      throws LogRefusedException {
    if (isEntryAt(bytes, offset)) {
      return readEntry(bytes, offset);
    }
    if (!Frame.isValidAt(bytes, offset)) {
      return Optional.empty();
    }
    ByteBuffer payload = Frame.payloadAt(bytes, offset);
    try {
      LogRecord record =
          switch (Frame.typeAt(bytes, offset)) {
            case HARD_STATE -> new LogRecord.State(getHardState(payload));
            case SNAPSHOT_MARK -> {
              boolean keeps = payload.get() == 1;
              yield new LogRecord.Mark(SnapshotPoint.decode(payload), keeps);
            }
            case BATCH ->
                new LogRecord.Batch(
                    payload.getLong(), payload.getLong(), payload.getInt(), payload.getInt());
            case SEAL ->
                new LogRecord.Seal(payload.getLong(), payload.getLong(), payload.getInt() == 1);
            case SEGMENT_HEADER -> {
              LogRecord.Owner owner = getOwner(payload);
              yield new LogRecord.Header(
                  owner.salt(),
                  owner.identity(),
                  payload.getLong(),
                  payload.getLong(),
                  new LogIndex(payload.getLong()),
                  getHardState(payload),
                  SnapshotPoint.decode(payload));
            }
            case OWNER -> getOwner(payload);
            default -> throw new IllegalArgumentException("unknown type");
          };
      return Optional.of(record);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static boolean isEntryAt(ByteBuffer bytes, int offset) {
    return bytes.limit() - offset > Frame.HEADER_BYTES
        && Frame.typeAt(bytes, offset) == Entry.FRAME_TYPE;
  }

  /** Entries skip the generic path, because {@link Entry#read} already verifies the checksum. */
  private static Optional<LogRecord> readEntry(ByteBuffer bytes, int offset) {
    try {
      return Optional.of(new LogRecord.Logged(Entry.read(bytes, offset)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the batch or seal of this log at {@code offset}, if any. Cheap if there is none. */
  static Optional<LogRecord> fenceAt(ByteBuffer bytes, int offset, long salt) {
    int payload = offset + Frame.HEADER_BYTES + 1;
    if (bytes.limit() - offset < FENCE_BYTES
        || bytes.getInt(offset) != 1 + FENCE_PAYLOAD_BYTES
        || bytes.getLong(payload) != salt
        || !Frame.isValidAt(bytes, offset)) {
      return Optional.empty();
    }
    long number = bytes.getLong(payload + 8);
    int third = bytes.getInt(payload + 16);
    return switch (Frame.typeAt(bytes, offset)) {
      case BATCH ->
          Optional.of(new LogRecord.Batch(salt, number, third, bytes.getInt(payload + 20)));
      case SEAL -> Optional.of(new LogRecord.Seal(salt, number, third == 1));
      default -> Optional.empty();
    };
  }

  /** Returns a frame that begins with an owner, and has room for {@code restBytes} more. */
  public static ByteBuffer beginOwned(byte type, long salt, Identity identity, int restBytes) {
    byte[] cluster = identity.clusterId().getBytes(StandardCharsets.UTF_8);
    ByteBuffer frame = Frame.allocate(type, 8 + 4 + 8 + 4 + 2 + cluster.length + restBytes);
    frame.putLong(MAGIC).putInt(LAYOUT).putLong(salt).putInt(identity.nodeId().number());
    return frame.putShort((short) cluster.length).put(cluster);
  }

  public static LogRecord.Owner getOwner(ByteBuffer from) throws LogRefusedException {
    if (from.getLong() != MAGIC) {
      throw new IllegalArgumentException("not a file of this log");
    }
    int layout = from.getInt();
    if (layout != LAYOUT) {
      throw new LogRefusedException(
          LogRefusedException.Reason.OTHER_FORMAT,
          "its files have layout "
              + layout
              + ", and mq "
              + Version.current()
              + " reads layout "
              + LAYOUT
              + (layout == DataLayout.FIRST
                  ? "; stop all nodes, then run mqctl cluster up, or mqnode convert with the data"
                      + " directories of all nodes"
                  : "; start the version that wrote them"));
    }
    long salt = from.getLong();
    NodeId node = new NodeId(from.getInt());
    byte[] cluster = new byte[Short.toUnsignedInt(from.getShort())];
    from.get(cluster);
    String clusterId = new String(cluster, StandardCharsets.UTF_8);
    return new LogRecord.Owner(salt, new Identity(clusterId, node));
  }

  private static void putHardState(ByteBuffer to, HardState hardState) {
    to.putLong(hardState.term().value());
    to.putInt(hardState.vote().map(NodeId::number).orElse(0));
  }

  private static HardState getHardState(ByteBuffer from) {
    Term term = new Term(from.getLong());
    int vote = from.getInt();
    return new HardState(term, vote == 0 ? Optional.empty() : Optional.of(new NodeId(vote)));
  }
}
