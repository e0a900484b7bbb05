package io.mq.node.main;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Message.AppendRequest;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.link.Links;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.List;

/** A bug: some entries reach one peer with a different message. */
final class CorruptingLinks implements Links {

  private static final int EVERY = 20;

  private final Links links;

  CorruptingLinks(Links links) {
    this.links = links;
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    links.send(to, to.number() == 1 ? changed(message) : message);
  }

  private static ByteBuffer changed(ByteBuffer bytes) {
    if (SnapshotCodec.isSnapshotMessage(bytes)) {
      return bytes;
    }
    try {
      if (MessageCodec.decode(bytes.duplicate()) instanceof AppendRequest request) {
        List<Entry> entries = request.entries().stream().map(CorruptingLinks::changed).toList();
        return MessageCodec.encode(
            new AppendRequest(
                request.term(),
                request.prevIndex(),
                request.prevTerm(),
                entries,
                request.commit(),
                request.round(),
                request.timeMillis()));
      }
      return bytes;
    } catch (MessageCodec.UnreadableException e) {
      return bytes;
    }
  }

  private static Entry changed(Entry entry) {
    if (entry.kind() != Entry.Kind.COMMAND || entry.index().value() % EVERY != 0) {
      return entry;
    }
    return switch (CommandCodec.decode(entry.payload())) {
      case InSession in when in.command() instanceof Put put ->
          with(entry, in.with(other(put, entry)));
      case Put put -> with(entry, other(put, entry));
      case Command _ -> entry;
    };
  }

  private static Put other(Put put, Entry entry) {
    return Put.of(put.topic(), List.of(Body.of("corrupted-" + entry.index().value())));
  }

  private static Entry with(Entry entry, Command command) {
    return Entry.of(
        entry.index(),
        entry.term(),
        entry.kind(),
        entry.timeMillis(),
        CommandCodec.encode(command));
  }
}
