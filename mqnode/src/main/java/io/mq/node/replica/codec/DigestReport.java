package io.mq.node.replica.codec;

import io.mq.node.raft.Frame;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The latest digests of a node's state, as one {@link Frame} on the connections of Raft. It goes
 * only to peers that have asked for it when they connected, so it needs no format of the cluster.
 *
 * @param digests the hash of the queues after each of some log indexes
 */
public record DigestReport(SortedMap<Long, Long> digests) {

  /** The most digests in a report. */
  public static final int MAX_DIGESTS = 48;

  private static final byte TYPE = 58;
  private static final int DIGEST_BYTES = 2 * Long.BYTES;

  /** Returns the frame. */
  public ByteBuffer encode() {
    ByteBuffer frame = Frame.allocate(TYPE, digests.size() * DIGEST_BYTES);
    digests.forEach((index, digest) -> frame.putLong(index).putLong(digest));
    return Frame.seal(frame);
  }

  /** Returns true if the bytes have the type of a report. They may still be damaged. */
  public static boolean isReport(ByteBuffer bytes) {
    return MessageCodec.typeCode(bytes) == TYPE;
  }

  /**
   * Decodes bytes for which {@link #isReport} is true.
   *
   * @throws UnreadableException if they are damaged
   */
  public static DigestReport decode(ByteBuffer bytes) throws UnreadableException {
    return MessageCodec.decode(bytes, (_, in) -> read(in));
  }

  private static DigestReport read(ByteBuffer in) throws UnreadableException {
    if (in.remaining() % DIGEST_BYTES != 0 || in.remaining() > MAX_DIGESTS * DIGEST_BYTES) {
      throw new UnreadableException("malformed message " + TYPE);
    }
    SortedMap<Long, Long> digests = new TreeMap<>();
    while (in.hasRemaining()) {
      digests.put(in.getLong(), in.getLong());
    }
    return new DigestReport(digests);
  }
}
