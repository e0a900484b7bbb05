package io.mq.node.replica.codec;

import static io.mq.node.replica.codec.MessageCodec.index;
import static io.mq.node.replica.codec.MessageCodec.readEntries;
import static io.mq.node.replica.codec.MessageCodec.term;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.SnapshotMessage.Kept;
import io.mq.node.replica.codec.SnapshotMessage.Piece;
import io.mq.node.replica.codec.SnapshotMessage.Wanted;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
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
    byte type = MessageCodec.typeCode(bytes);
    return type >= PIECE && type <= HEALTH;
  }

  /** Encodes a message. */
  public static ByteBuffer encode(SnapshotMessage message) {
    return switch (message) {
      case Piece(Term term, SnapshotPoint point, long total, long offset, ByteBuffer bytes) -> {
        ByteBuffer encoded = point.encode();
        int size = 3 * Long.BYTES + encoded.remaining() + bytes.remaining();
        ByteBuffer frame = Frame.allocate(PIECE, size);
        frame.putLong(term.value()).putLong(total).putLong(offset);
        yield Frame.seal(frame.put(encoded).put(bytes.duplicate()));
      }
      case Kept(Term term, LogIndex index, LogIndex after, LogIndex upTo, List<Entry> entries) ->
          MessageCodec.withEntries(
              KEPT, entries, term.value(), index.value(), after.value(), upTo.value());
      case Wanted(Term term, LogIndex index, LogIndex kept, long offset) ->
          MessageCodec.longs(WANTED, term.value(), index.value(), kept.value(), offset);
      case RepairMessage.Fetch(long after, long last) -> MessageCodec.longs(FETCH, after, last);
      case RepairMessage.Fetched(long after, long upTo, List<Entry> entries) ->
          MessageCodec.withEntries(FETCHED, entries, after, upTo);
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
    return MessageCodec.decode(bytes, SnapshotCodec::read);
  }

  private static SnapshotMessage read(byte type, ByteBuffer in) throws UnreadableException {
    return switch (type) {
      case PIECE -> readPiece(in);
      case KEPT -> new Kept(term(in), index(in), index(in), index(in), readEntries(in));
      case WANTED -> new Wanted(term(in), index(in), index(in), in.getLong());
      case FETCH -> new RepairMessage.Fetch(in.getLong(), in.getLong());
      case FETCHED -> new RepairMessage.Fetched(in.getLong(), in.getLong(), readEntries(in));
      case HEALTH_QUERY -> new RepairMessage.HealthQuery();
      case HEALTH -> new RepairMessage.Health(in.get() == 1, in.get() == 1);
      default -> throw new UnreadableException("unknown message type " + type);
    };
  }

  private static Piece readPiece(ByteBuffer in) {
    Term term = new Term(in.getLong());
    long total = in.getLong();
    long offset = in.getLong();
    SnapshotPoint point = SnapshotPoint.decode(in);
    if (offset < 0 || offset > total || in.remaining() > total - offset) {
      throw new IllegalArgumentException(
          "a piece of " + in.remaining() + " bytes at " + offset + " of " + total);
    }
    return new Piece(term, point, total, offset, in.slice());
  }
}
