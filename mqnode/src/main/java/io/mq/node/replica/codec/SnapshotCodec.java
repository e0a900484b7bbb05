package io.mq.node.replica.codec;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.SnapshotMessage.Kept;
import io.mq.node.replica.codec.SnapshotMessage.Piece;
import io.mq.node.replica.codec.SnapshotMessage.Wanted;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes each snapshot message as one {@link Frame}, like {@link MessageCodec}. Stateless. */
public final class SnapshotCodec {

  static final byte PIECE = 48;
  static final byte WANTED = 49;
  static final byte KEPT = 50;
  static final byte FETCH = 51;
  static final byte FETCHED = 52;
  static final byte HEALTH_QUERY = 53;
  static final byte HEALTH = 54;

  private SnapshotCodec() {}

  /** Returns true if the bytes have the type of a snapshot message. They may still be damaged. */
  public static boolean isSnapshotMessage(ByteBuffer bytes) {
    if (bytes.remaining() <= Frame.HEADER_BYTES) {
      return false;
    }
    byte type = Frame.typeAt(bytes, bytes.position());
    return type >= PIECE && type <= HEALTH;
  }

  /** Encodes a message. */
  public static ByteBuffer encode(SnapshotMessage message) {
    return switch (message) {
      case Piece(Term term, SnapshotPoint point, long total, long offset, ByteBuffer bytes) -> {
        ByteBuffer members = point.configuration().encode();
        int size = 6 * Long.BYTES + members.remaining() + bytes.remaining();
        ByteBuffer frame = Frame.allocate(PIECE, size);
        frame.putLong(term.value()).putLong(total).putLong(offset);
        frame.putLong(point.index().value()).putLong(point.term().value());
        frame.putLong(point.timeMillis()).put(members).put(bytes.duplicate());
        yield Frame.seal(frame);
      }
      case Kept(Term term, LogIndex index, LogIndex after, LogIndex upTo, List<Entry> entries) -> {
        int size = entries.stream().mapToInt(Entry::sizeBytes).sum();
        ByteBuffer frame = Frame.allocate(KEPT, 4 * Long.BYTES + size);
        frame.putLong(term.value()).putLong(index.value());
        frame.putLong(after.value()).putLong(upTo.value());
        entries.forEach(entry -> frame.put(entry.frame()));
        yield Frame.seal(frame);
      }
      case Wanted(Term term, LogIndex index, LogIndex kept, long offset) -> {
        ByteBuffer frame = Frame.allocate(WANTED, 4 * Long.BYTES);
        frame.putLong(term.value()).putLong(index.value());
        frame.putLong(kept.value()).putLong(offset);
        yield Frame.seal(frame);
      }
      case RepairMessage.Fetch(long after, long last) ->
          Frame.seal(Frame.allocate(FETCH, 2 * Long.BYTES).putLong(after).putLong(last));
      case RepairMessage.Fetched(long after, long upTo, List<Entry> entries) -> {
        int size = entries.stream().mapToInt(Entry::sizeBytes).sum();
        ByteBuffer frame =
            Frame.allocate(FETCHED, 2 * Long.BYTES + size).putLong(after).putLong(upTo);
        entries.forEach(entry -> frame.put(entry.frame()));
        yield Frame.seal(frame);
      }
      case RepairMessage.HealthQuery() -> Frame.seal(Frame.allocate(HEALTH_QUERY, 0));
      case RepairMessage.Health(boolean isIntact, boolean hasRoom) ->
          Frame.seal(
              Frame.allocate(HEALTH, 2)
                  .put((byte) (isIntact ? 1 : 0))
                  .put((byte) (hasRoom ? 1 : 0)));
    };
  }

  /**
   * Decodes a message.
   *
   * @throws UnreadableException if the bytes are damaged or have another version
   */
  public static SnapshotMessage decode(ByteBuffer bytes) throws UnreadableException {
    ByteBuffer buffer = bytes.slice();
    MessageCodec.checkFrame(buffer);
    byte type = Frame.typeAt(buffer, 0);
    ByteBuffer in = Frame.payloadAt(buffer, 0);
    try {
      return switch (type) {
        case PIECE -> readPiece(in);
        case KEPT ->
            new Kept(
                new Term(in.getLong()),
                new LogIndex(in.getLong()),
                new LogIndex(in.getLong()),
                new LogIndex(in.getLong()),
                MessageCodec.readEntries(in));
        case WANTED ->
            new Wanted(
                new Term(in.getLong()),
                new LogIndex(in.getLong()),
                new LogIndex(in.getLong()),
                in.getLong());
        case FETCH -> new RepairMessage.Fetch(in.getLong(), in.getLong());
        case FETCHED ->
            new RepairMessage.Fetched(in.getLong(), in.getLong(), MessageCodec.readEntries(in));
        case HEALTH_QUERY -> new RepairMessage.HealthQuery();
        case HEALTH -> new RepairMessage.Health(in.get() == 1, in.get() == 1);
        default -> throw new UnreadableException("unknown message type " + type);
      };
    } catch (BufferUnderflowException e) {
      throw new UnreadableException("truncated message " + type);
    } catch (IllegalArgumentException e) {
      throw new UnreadableException(e.getMessage());
    }
  }

  private static Piece readPiece(ByteBuffer in) {
    Term term = new Term(in.getLong());
    long total = in.getLong();
    long offset = in.getLong();
    LogIndex index = new LogIndex(in.getLong());
    Term pointTerm = new Term(in.getLong());
    long timeMillis = in.getLong();
    Configuration members = Configuration.decode(in);
    SnapshotPoint point = new SnapshotPoint(index, pointTerm, timeMillis, members);
    if (offset < 0 || offset > total || in.remaining() > total - offset) {
      throw new IllegalArgumentException(
          "a piece of " + in.remaining() + " bytes at " + offset + " of " + total);
    }
    return new Piece(term, point, total, offset, in.slice());
  }
}
