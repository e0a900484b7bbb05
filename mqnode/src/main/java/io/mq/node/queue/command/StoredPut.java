package io.mq.node.queue.command;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Finds messages in an encoded {@link Command.Put} without decoding the others, and trims it to
 * those that are still needed.
 *
 * <p>A trimmed put is {@code [tag u8][tag of the put u8]}, and then {@code [position u32][length
 * u32][message]} for each message that remains. A message keeps its position, so that every {@link
 * BodyRef} to it stays valid. A trimmed put is no command: it is never in the log, only among the
 * entries that a snapshot keeps. Stateless.
 */
public final class StoredPut {

  private static final int TRIMMED_HEADER_BYTES = 2;

  private StoredPut() {}

  /** Steps through the messages of a whole or trimmed put. */
  private static final class Cursor {
    private final ByteBuffer in;
    private final boolean isTrimmed;
    private final byte tag;
    private int position = -1;

    /** The offsets of the current message's length, and of what follows the message. */
    private int start;

    private int end;

    Cursor(ByteBuffer put) {
      in = put.slice();
      isTrimmed = isTrimmed(in);
      int tagAt = isTrimmed ? 1 : CommandCodec.envelopeBytes(in.get(0));
      tag = in.get(tagAt);
      if (tag != CommandCodec.PUT && tag != CommandCodec.PUT_WITH_OPTIONS) {
        throw new IllegalArgumentException("the log entry is not a put");
      }
      end = tagAt + 1;
      if (!isTrimmed) {
        end += Short.BYTES + Short.toUnsignedInt(in.getShort(end)) + Integer.BYTES;
      }
    }

    boolean next() {
      if (end >= in.limit()) {
        return false;
      }
      position = isTrimmed ? in.getInt(end) : position + 1;
      start = isTrimmed ? end + Integer.BYTES : end;
      end = start + Integer.BYTES + in.getInt(start);
      return true;
    }

    /** Moves on to a later position. Returns false if no message has it. */
    boolean seek(int wanted) {
      boolean hasMore = true;
      while (position < wanted && hasMore) {
        hasMore = next();
      }
      return position == wanted;
    }
  }

  private static boolean isTrimmed(ByteBuffer put) {
    return put.get(put.position()) == CommandCodec.TRIMMED_PUT;
  }

  /**
   * Returns one message.
   *
   * @throws IllegalArgumentException if the entry has no message at {@code position}
   */
  public static Message messageAt(ByteBuffer put, int position) {
    try {
      Cursor cursor = new Cursor(put);
      if (!cursor.seek(position)) {
        throw noMessage(position);
      }
      return CommandCodec.readMessage(cursor.in.position(cursor.start), cursor.tag);
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("truncated command", e);
    }
  }

  /** Receives the place of a message within its put. */
  @FunctionalInterface
  public interface Visitor {
    void accept(int position, int offset, int size);
  }

  /**
   * Visits each message, and returns the encoding that {@link #decode} needs for them.
   *
   * @throws IllegalArgumentException if this is no put
   */
  public static byte split(ByteBuffer put, Visitor visitor) {
    try {
      Cursor cursor = new Cursor(put);
      while (cursor.next()) {
        visitor.accept(cursor.position, cursor.start, cursor.end - cursor.start);
      }
      return cursor.tag;
    } catch (IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("truncated command", e);
    }
  }

  /** Returns the message in bytes that {@link #split} has found. */
  public static Message decode(ByteBuffer message, byte encoding) {
    return CommandCodec.readMessage(message, encoding);
  }

  /** Returns false if the message at a position was trimmed away. */
  public static boolean retains(ByteBuffer put, int position) {
    return !isTrimmed(put) || new Cursor(put).seek(position);
  }

  /** Returns false if the message at any of these positions was trimmed away. */
  public static boolean retains(ByteBuffer put, BitSet positions) {
    return !isTrimmed(put) || positions.stream().allMatch(new Cursor(put)::seek);
  }

  /**
   * Returns the put with only the messages at these positions, or {@code put} itself if that would
   * not be smaller.
   *
   * @throws IllegalArgumentException if it lacks one of them
   */
  public static ByteBuffer trim(ByteBuffer put, BitSet positions) {
    Cursor cursor = new Cursor(put);
    int size = TRIMMED_HEADER_BYTES;
    for (int at = positions.nextSetBit(0); at >= 0; at = positions.nextSetBit(at + 1)) {
      if (!cursor.seek(at)) {
        throw noMessage(at);
      }
      size += Integer.BYTES + cursor.end - cursor.start;
    }
    if (size >= put.remaining()) {
      return put;
    }
    ByteBuffer out = ByteBuffer.allocate(size).put(CommandCodec.TRIMMED_PUT).put(cursor.tag);
    for (Cursor each = new Cursor(put); out.hasRemaining() && each.next(); ) {
      if (positions.get(each.position)) {
        out.putInt(each.position).put(each.in.slice(each.start, each.end - each.start));
      }
    }
    return out.flip();
  }

  private static IllegalArgumentException noMessage(int position) {
    return new IllegalArgumentException("the log entry has no message " + position);
  }
}
