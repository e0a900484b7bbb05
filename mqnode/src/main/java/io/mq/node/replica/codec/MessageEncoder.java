package io.mq.node.replica.codec;

import io.mq.node.raft.Message;
import io.mq.node.raft.Message.AppendRequest;
import java.nio.ByteBuffer;

/** Encodes messages. Most followers get the same ones, which are encoded once. */
public final class MessageEncoder {

  private AppendRequest last;
  private ByteBuffer lastBytes;

  /** Returns the encoded message. */
  public ByteBuffer encode(Message message) {
    if (!(message instanceof AppendRequest request)) {
      return MessageCodec.encode(message);
    }
    if (!request.equals(last)) {
      last = request;
      lastBytes = MessageCodec.encode(request);
    }
    return lastBytes.duplicate();
  }
}
