package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * An entry of the replicated log. It is encoded once, as a {@link Frame} with the payload {@code
 * [kind u8][term u64][index u64][log time u64][payload]}; the same bytes are stored and sent.
 * Immutable as long as callers do not modify the arrays of its buffers.
 */
public final class Entry {

  /** The {@link Frame} type of an entry. */
  public static final byte FRAME_TYPE = 1;

  /** The purpose of an entry. The codes are part of the file and wire formats. */
  public enum Kind {
    /** The first entry of a leader's term (Raft §8). That of a cluster holds its founding's id. */
    NO_OP(0),
    /** A command for the replicated state machine. */
    COMMAND(1),
    /** A {@link Configuration} of the cluster (Raft §6). */
    CONFIGURATION(2);

    private static final List<Kind> KINDS = List.of(values());

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    private static Kind of(byte code) {
      for (Kind kind : KINDS) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new IllegalArgumentException("no kind of log entry has the code " + code);
    }
  }

  private static final int KIND_AT = Frame.HEADER_BYTES + 1;
  private static final int TERM_AT = KIND_AT + 1;
  private static final int INDEX_AT = TERM_AT + 8;
  private static final int TIME_AT = INDEX_AT + 8;
  private static final int PAYLOAD_AT = TIME_AT + 8;

  // The log keeps many entries in memory: no objects besides the bytes, and only hot values twice.
  private final long index;
  private final long term;
  private final byte[] frame;

  /** Validates all fields, so that the accessors never throw. */
  @SuppressWarnings("ByteBufferBackingArray") // The buffer was allocated for this entry.
  private Entry(ByteBuffer frame) {
    this.index = new LogIndex(frame.getLong(INDEX_AT)).value();
    this.term = new Term(frame.getLong(TERM_AT)).value();
    this.frame = frame.array();
    var _ = Kind.of(this.frame[KIND_AT]);
  }

  /**
   * Creates and encodes an entry.
   *
   * @param timeMillis log time, which never runs backwards along the log (lesson 32)
   * @param payload opaque to Raft; copied
   */
  public static Entry of(
      LogIndex index, Term term, Kind kind, long timeMillis, ByteBuffer payload) {
    ByteBuffer frame = Frame.allocate(FRAME_TYPE, PAYLOAD_AT - KIND_AT + payload.remaining());
    frame.put(kind.code).putLong(term.value()).putLong(index.value());
    frame.putLong(timeMillis).put(payload.duplicate());
    return new Entry(Frame.seal(frame));
  }

  /**
   * Reads the entry at {@code offset}. Its bytes are copied.
   *
   * @throws IllegalArgumentException if there is no intact entry
   */
  public static Entry read(ByteBuffer buffer, int offset) {
    if (!Frame.isValidAt(buffer, offset)) {
      throw new IllegalArgumentException("no intact record at byte " + offset);
    }
    if (Frame.typeAt(buffer, offset) != FRAME_TYPE) {
      throw new IllegalArgumentException(
          "record at byte " + offset + " is of type " + Frame.typeAt(buffer, offset));
    }
    int size = Frame.sizeAt(buffer, offset);
    ByteBuffer frame = ByteBuffer.allocate(size).put(0, buffer, offset, size);
    if (size < PAYLOAD_AT) {
      throw new IllegalArgumentException("record at byte " + offset + " is not a log entry");
    }
    return new Entry(frame);
  }

  /** Returns the index of the entry at {@code offset} without verifying it. */
  public static long indexAt(ByteBuffer buffer, int offset) {
    return buffer.getLong(offset + INDEX_AT);
  }

  /** Returns the size of an entry with a payload of {@code payloadBytes}. */
  public static int sizeBytes(int payloadBytes) {
    return PAYLOAD_AT + payloadBytes;
  }

  /** Returns the size of all these entries. */
  public static long sizeBytes(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.sizeBytes();
    }
    return bytes;
  }

  /** Returns the position in the log. */
  public LogIndex index() {
    return new LogIndex(index);
  }

  /** Returns the term of the leader that created the entry. */
  public Term term() {
    return new Term(term);
  }

  /** Returns the purpose of the entry. */
  public Kind kind() {
    return Kind.of(frame[KIND_AT]);
  }

  /** Returns the log time. */
  public long timeMillis() {
    return ByteBuffer.wrap(frame).getLong(TIME_AT);
  }

  /** Returns a read-only view of the payload. */
  public ByteBuffer payload() {
    return ByteBuffer.wrap(frame, PAYLOAD_AT, frame.length - PAYLOAD_AT).slice().asReadOnlyBuffer();
  }

  /** Returns a read-only view of the whole frame. */
  public ByteBuffer frame() {
    return ByteBuffer.wrap(frame).asReadOnlyBuffer();
  }

  /** Returns the checksum of the frame. */
  public int checksum() {
    return Frame.checksumAt(ByteBuffer.wrap(frame), 0);
  }

  /** Returns the size of the frame. */
  public int sizeBytes() {
    return frame.length;
  }

  /** Returns {@code term/index}, the short form for logs and traces. */
  public String describe() {
    return term + "/" + index;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Entry entry && Arrays.equals(frame, entry.frame);
  }

  @Override
  public int hashCode() {
    return checksum();
  }

  @Override
  public String toString() {
    return describe();
  }
}
