package io.mq.node.raft;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The encoding of all checksummed records, on disk and on the wire: {@code [length u32][crc32c
 * u32][type u8][payload]}, big-endian.
 *
 * <p>{@code length} counts the type byte and the payload. The checksum covers length, type and
 * payload (lesson 16). Stateless.
 */
public final class Frame {

  /** Bytes before the type byte. */
  public static final int HEADER_BYTES = 8;

  /** The largest {@code length} a reader accepts: 64 MiB. */
  public static final int MAX_LENGTH = 64 << 20;

  private Frame() {}

  /** Allocates a frame, positioned at its payload. Fill it, then call {@link #seal}. */
  public static ByteBuffer allocate(byte type, int payloadBytes) {
    ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + 1 + payloadBytes);
    frame.putInt(1 + payloadBytes).putInt(0).put(type);
    return frame;
  }

  /** Writes the checksum and returns the frame ready for reading. */
  public static ByteBuffer seal(ByteBuffer frame) {
    frame.putInt(4, checksum(frame, 0, frame.getInt(0)));
    return frame.position(0).limit(HEADER_BYTES + frame.getInt(0));
  }

  /**
   * Returns true if an intact frame starts at {@code offset}. Never throws on damaged input.
   *
   * @param offset from the start of the buffer, whatever its position
   */
  public static boolean isValidAt(ByteBuffer buffer, int offset) {
    if (offset < 0 || buffer.limit() - offset < HEADER_BYTES + 1) {
      return false;
    }
    int length = buffer.getInt(offset);
    if (length < 1 || length > MAX_LENGTH || length > buffer.limit() - offset - HEADER_BYTES) {
      return false;
    }
    return checksumAt(buffer, offset) == checksum(buffer, offset, length);
  }

  /** Returns the size of the whole frame at {@code offset}. */
  public static int sizeAt(ByteBuffer buffer, int offset) {
    return HEADER_BYTES + buffer.getInt(offset);
  }

  /** Returns the type of the frame at {@code offset}. */
  public static byte typeAt(ByteBuffer buffer, int offset) {
    return buffer.get(offset + HEADER_BYTES);
  }

  /** Returns the checksum of the frame at {@code offset}. */
  public static int checksumAt(ByteBuffer buffer, int offset) {
    return buffer.getInt(offset + 4);
  }

  /** Returns a view of the payload of the frame at {@code offset}. */
  public static ByteBuffer payloadAt(ByteBuffer buffer, int offset) {
    return buffer.slice(offset + HEADER_BYTES + 1, buffer.getInt(offset) - 1);
  }

  /** Returns the payload of the buffer's first frame, if that is intact and has this type. */
  public static Optional<ByteBuffer> payloadOf(ByteBuffer buffer, byte type) {
    return isValidAt(buffer, 0) && typeAt(buffer, 0) == type
        ? Optional.of(payloadAt(buffer, 0))
        : Optional.empty();
  }

  private static int checksum(ByteBuffer buffer, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.slice(offset, 4));
    crc.update(buffer.slice(offset + HEADER_BYTES, length));
    return (int) crc.getValue();
  }
}
