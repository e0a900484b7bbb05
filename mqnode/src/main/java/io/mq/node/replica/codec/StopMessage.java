package io.mq.node.replica.codec;

import io.mq.node.raft.Frame;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages with which a follower asks its leader whether it may stop. Each is one {@link Frame} on
 * the connections of Raft. They change no state.
 */
public sealed interface StopMessage {

  /** Returns the frame. */
  ByteBuffer encode();

  /** Asks whether the other voters are a quorum without the sender. */
  record Query(long id) implements StopMessage {
    private static final byte TYPE = 56;

    @Override
    public ByteBuffer encode() {
      return Frame.seal(Frame.allocate(TYPE, Long.BYTES).putLong(id));
    }
  }

  /**
   * Answers a {@link Query}.
   *
   * @param missing the other voters that cannot help to commit now
   */
  record Reply(long id, boolean isSafe, List<NodeId> missing) implements StopMessage {
    private static final byte TYPE = 57;

    @Override
    public ByteBuffer encode() {
      ByteBuffer frame = Frame.allocate(TYPE, Long.BYTES + 1 + missing.size() * Integer.BYTES);
      frame.putLong(id).put((byte) (isSafe ? 1 : 0));
      missing.forEach(node -> frame.putInt(node.number()));
      return Frame.seal(frame);
    }
  }

  /** Returns true if the bytes have the type of such a message. They may still be damaged. */
  static boolean isStopMessage(ByteBuffer bytes) {
    byte type = MessageCodec.typeCode(bytes);
    return type == Query.TYPE || type == Reply.TYPE;
  }

  /**
   * Decodes bytes for which {@link #isStopMessage} is true.
   *
   * @throws UnreadableException if they are damaged
   */
  static StopMessage decode(ByteBuffer bytes) throws UnreadableException {
    return MessageCodec.decode(bytes, StopMessage::read);
  }

  private static StopMessage read(byte type, ByteBuffer in) {
    long id = in.getLong();
    if (type == Query.TYPE) {
      return new Query(id);
    }
    boolean isSafe = in.get() != 0;
    List<NodeId> missing = new ArrayList<>();
    while (in.hasRemaining()) {
      missing.add(new NodeId(in.getInt()));
    }
    return new Reply(id, isSafe, missing);
  }
}
