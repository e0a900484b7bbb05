package io.mq.node.replica.codec;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.raft.Message;
import io.mq.node.raft.Message.AppendAccepted;
import io.mq.node.raft.Message.AppendRejected;
import io.mq.node.raft.Message.AppendReply;
import io.mq.node.raft.Message.AppendRequest;
import io.mq.node.raft.Message.PreVoteReply;
import io.mq.node.raft.Message.PreVoteRequest;
import io.mq.node.raft.Message.Repaired;
import io.mq.node.raft.Message.Repairing;
import io.mq.node.raft.Message.TimeoutNow;
import io.mq.node.raft.Message.VoteReply;
import io.mq.node.raft.Message.VoteRequest;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes each message as one {@link Frame}, whose type identifies the message. Entries keep their
 * own frames unchanged from the leader's memory to the follower's disk. The version is negotiated
 * once per connection. Stateless.
 */
public final class MessageCodec {

  private static final byte PRE_VOTE_REQUEST = 33;
  private static final byte PRE_VOTE_REPLY = 34;
  private static final byte VOTE_REQUEST = 35;
  private static final byte VOTE_REPLY = 36;
  private static final byte APPEND_REQUEST = 37;
  private static final byte APPEND_ACCEPTED = 38;
  private static final byte APPEND_REJECTED = 39;
  private static final byte TIMEOUT_NOW = 40;
  private static final byte REPAIRING = 41;
  private static final byte REPAIRED = 42;

  private static final int ROUND_OFFSET = 4 * Long.BYTES;

  private MessageCodec() {}

  /** The bytes are damaged or have another version; treat the message as lost. */
  public static final class UnreadableException extends Exception {

    UnreadableException(String message) {
      super(message);
    }
  }

  /** Encodes a message. */
  public static ByteBuffer encode(Message message) {
    return switch (message) {
      case PreVoteRequest m ->
          longs(PRE_VOTE_REQUEST, m.term().value(), m.lastIndex().value(), m.lastTerm().value());
      case PreVoteReply m -> longs(PRE_VOTE_REPLY, m.term().value(), flag(m.granted()));
      case VoteRequest m ->
          longs(
              VOTE_REQUEST,
              m.term().value(),
              m.lastIndex().value(),
              m.lastTerm().value(),
              flag(m.transfer()));
      case VoteReply m -> longs(VOTE_REPLY, m.term().value(), flag(m.granted()));
      case AppendRequest m -> append(m);
      case AppendAccepted m ->
          longs(APPEND_ACCEPTED, m.term().value(), m.matchIndex().value(), m.round());
      case AppendRejected m ->
          longs(
              APPEND_REJECTED,
              m.term().value(),
              m.rejectedIndex().value(),
              m.hintIndex().value(),
              m.hintTerm().value(),
              m.round());
      case TimeoutNow m -> longs(TIMEOUT_NOW, m.term().value());
      case Repairing m -> repairing(m);
      case Repaired m -> longs(REPAIRED, m.term().value(), m.repair());
    };
  }

  /**
   * Decodes a message. Entries are copied out of the buffer.
   *
   * @throws UnreadableException if the bytes are damaged or have another version
   */
  public static Message decode(ByteBuffer bytes) throws UnreadableException {
    return decode(bytes, MessageCodec::readWhole);
  }

  interface Reader<T> {
    T read(byte type, ByteBuffer payload) throws UnreadableException;
  }

  /** Verifies that the bytes are exactly one intact frame, and reads its payload. */
  static <T> T decode(ByteBuffer bytes, Reader<T> reader) throws UnreadableException {
    ByteBuffer buffer = bytes.slice();
    if (!Frame.isValidAt(buffer, 0) || Frame.sizeAt(buffer, 0) != buffer.limit()) {
      throw new UnreadableException("wrong checksum or length (" + buffer.limit() + " bytes)");
    }
    byte type = Frame.typeAt(buffer, 0);
    try {
      return reader.read(type, Frame.payloadAt(buffer, 0));
    } catch (BufferUnderflowException e) {
      throw new UnreadableException("truncated message " + type);
    } catch (IllegalArgumentException e) {
      throw new UnreadableException(e.getMessage());
    }
  }

  private static Message readWhole(byte type, ByteBuffer in) throws UnreadableException {
    Message message = read(type, in);
    if (in.hasRemaining()) {
      throw new UnreadableException("unexpected bytes in message " + type + ": " + in.remaining());
    }
    return message;
  }

  /** Returns the type of a frame without checking it, or 0 if it is too short to have one. */
  static byte typeCode(ByteBuffer bytes) {
    return bytes.remaining() <= Frame.HEADER_BYTES ? 0 : Frame.typeAt(bytes, bytes.position());
  }

  /** Returns the type of an encoded message, or empty if this version does not know it. */
  public static Optional<MessageType> typeOf(ByteBuffer bytes) {
    return switch (typeCode(bytes)) {
      case PRE_VOTE_REQUEST -> Optional.of(MessageType.PRE_VOTE);
      case PRE_VOTE_REPLY -> Optional.of(MessageType.PRE_VOTE_REPLY);
      case VOTE_REQUEST -> Optional.of(MessageType.VOTE);
      case VOTE_REPLY -> Optional.of(MessageType.VOTE_REPLY);
      case APPEND_REQUEST -> Optional.of(MessageType.APPEND);
      case APPEND_ACCEPTED, APPEND_REJECTED, REPAIRING -> Optional.of(MessageType.APPEND_REPLY);
      case TIMEOUT_NOW -> Optional.of(MessageType.TIMEOUT_NOW);
      case REPAIRED -> Optional.of(MessageType.REPAIRED);
      case SnapshotCodec.PIECE, SnapshotCodec.KEPT, SnapshotCodec.FETCHED, SnapshotCodec.HEALTH ->
          Optional.of(MessageType.SNAPSHOT);
      case SnapshotCodec.WANTED, SnapshotCodec.FETCH, SnapshotCodec.HEALTH_QUERY ->
          Optional.of(MessageType.SNAPSHOT_REPLY);
      default -> Optional.empty();
    };
  }

  /** Returns the term of an encoded message. */
  public static Term termOf(ByteBuffer message) {
    return new Term(Frame.payloadAt(message, 0).getLong(0));
  }

  /** Returns the read round of an encoded {@link AppendRequest} without decoding the entries. */
  public static long roundOf(ByteBuffer appendRequest) {
    return Frame.payloadAt(appendRequest, 0).getLong(ROUND_OFFSET);
  }

  private static Message read(byte type, ByteBuffer in) throws UnreadableException {
    return switch (type) {
      case PRE_VOTE_REQUEST -> new PreVoteRequest(term(in), index(in), term(in));
      case PRE_VOTE_REPLY -> new PreVoteReply(term(in), flag(in));
      case VOTE_REQUEST -> new VoteRequest(term(in), index(in), term(in), flag(in));
      case VOTE_REPLY -> new VoteReply(term(in), flag(in));
      case APPEND_REQUEST -> readAppend(in);
      case APPEND_ACCEPTED -> new AppendAccepted(term(in), index(in), in.getLong());
      case APPEND_REJECTED ->
          new AppendRejected(term(in), index(in), index(in), term(in), in.getLong());
      case TIMEOUT_NOW -> new TimeoutNow(term(in));
      case REPAIRING -> readRepairing(in);
      case REPAIRED -> new Repaired(term(in), in.getLong());
      default -> throw new UnreadableException("unknown message type " + type);
    };
  }

  private static ByteBuffer append(AppendRequest request) {
    return withEntries(
        APPEND_REQUEST,
        request.entries(),
        request.term().value(),
        request.prevIndex().value(),
        request.prevTerm().value(),
        request.commit().value(),
        request.round(),
        request.timeMillis());
  }

  private static AppendRequest readAppend(ByteBuffer in) {
    Term term = term(in);
    LogIndex prevIndex = index(in);
    Term prevTerm = term(in);
    LogIndex commit = index(in);
    long round = in.getLong();
    long timeMillis = in.getLong();
    return new AppendRequest(term, prevIndex, prevTerm, readEntries(in), commit, round, timeMillis);
  }

  /** Reads entries up to the end of the buffer. */
  static List<Entry> readEntries(ByteBuffer in) {
    List<Entry> entries = new ArrayList<>();
    while (in.hasRemaining()) {
      Entry entry = Entry.read(in, in.position());
      entries.add(entry);
      in.position(in.position() + entry.sizeBytes());
    }
    return entries;
  }

  private static ByteBuffer repairing(Repairing message) {
    ByteBuffer reply = encode(message.reply());
    ByteBuffer frame = Frame.allocate(REPAIRING, Long.BYTES + reply.remaining());
    frame.putLong(message.repair()).put(reply);
    return Frame.seal(frame);
  }

  private static Repairing readRepairing(ByteBuffer in) throws UnreadableException {
    long repair = in.getLong();
    Message reply = decode(in);
    in.position(in.limit());
    if (!(reply instanceof AppendReply answer)) {
      throw new UnreadableException("expected an append reply; got " + reply.describe());
    }
    return new Repairing(repair, answer);
  }

  static ByteBuffer longs(byte type, long... fields) {
    return withEntries(type, List.of(), fields);
  }

  static ByteBuffer withEntries(byte type, List<Entry> entries, long... fields) {
    int bytes = Math.toIntExact((long) fields.length * Long.BYTES + Entry.sizeBytes(entries));
    ByteBuffer frame = Frame.allocate(type, bytes);
    for (long field : fields) {
      frame.putLong(field);
    }
    for (Entry entry : entries) {
      frame.put(entry.frame());
    }
    return Frame.seal(frame);
  }

  static Term term(ByteBuffer in) {
    return new Term(in.getLong());
  }

  static LogIndex index(ByteBuffer in) {
    return new LogIndex(in.getLong());
  }

  private static long flag(boolean set) {
    return set ? 1 : 0;
  }

  private static boolean flag(ByteBuffer in) {
    return in.getLong() != 0;
  }
}
