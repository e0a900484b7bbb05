package io.mq.node.tools.convert;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.Entry;
import io.mq.node.tools.convert.OldSessions.Answer;
import io.mq.node.tools.offline.CombinedLog;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state machine of release 0.1. Its rules must never change, because its log is replayed with
 * them.
 */
final class OldQueues {

  private static final int STATE_VERSION = 1;

  // These two commands have more fields today. All others are encoded as they were.
  private static final byte CREATE_TOPIC = 1;
  private static final byte IN_SESSION = 10;

  private final Map<String, OldTopic> topics = new LinkedHashMap<>();
  private final OldSessions sessions = new OldSessions();
  private long timeMillis;

  /** Reads the snapshot of a log, and applies all its entries. */
  OldQueues(CombinedLog log) throws IOException {
    Optional<InputStream> snapshot = log.openSnapshot();
    if (snapshot.isPresent()) {
      try (DataInputStream in = new DataInputStream(snapshot.get())) {
        read(in);
      }
    }
    for (Entry entry : log.entries()) {
      if (entry.kind() == Entry.Kind.COMMAND) {
        apply(entry);
      }
    }
  }

  private void read(DataInputStream in) throws IOException {
    int version = in.readInt();
    if (version != STATE_VERSION) {
      throw new IOException("the snapshot has version " + version + ", which no release wrote");
    }
    timeMillis = in.readLong();
    in.skipNBytes(Long.BYTES); // The hash of the state.
    for (int left = in.readInt(); left > 0; left--) {
      String name = new String(OldTopic.readBytes(in), StandardCharsets.UTF_8);
      in.skipNBytes(Long.BYTES); // The index of its creation; topics come in that order.
      topics.put(name, OldTopic.read(in));
    }
    sessions.read(in);
  }

  private void apply(Entry entry) {
    timeMillis = Math.max(timeMillis, entry.timeMillis());
    sessions.expire(timeMillis);
    ByteBuffer payload = entry.payload();
    if (payload.get(0) == IN_SESSION) {
      long session = payload.position(1).getLong();
      long sequence = payload.getLong();
      Command command = decode(payload.slice());
      sessions.once(session, sequence, timeMillis, () -> applyToTopic(command));
      return;
    }
    switch (decode(payload)) {
      case Command.OpenSession(long idleMillis) ->
          sessions.open(entry.index().value(), idleMillis, timeMillis);
      case Command.CloseSession(long session) -> sessions.close(session);
      case Command command -> applyToTopic(command);
    }
  }

  private static Command decode(ByteBuffer command) {
    if (command.get(0) != CREATE_TOPIC) {
      return CommandCodec.decode(command);
    }
    command.position(1 + Short.BYTES);
    return new Command.CreateTopic(StandardCharsets.UTF_8.decode(command).toString());
  }

  private Answer applyToTopic(Command command) {
    String name = command.affectedTopic().orElseThrow();
    OldTopic topic = topics.get(name);
    if (command instanceof Command.CreateTopic) {
      return topics.putIfAbsent(name, new OldTopic()) == null
          ? new OldSessions.Other(new Result.TopicChanged())
          : refused(Result.Refusal.TOPIC_EXISTS);
    }
    if (topic == null) {
      return refused(Result.Refusal.TOPIC_UNKNOWN);
    }
    topic.endLeases(timeMillis);
    return switch (command) {
      case Command.DeleteTopic _ -> {
        topics.remove(name);
        yield new OldSessions.Other(new Result.TopicChanged());
      }
      case Command.Put put -> new OldSessions.Other(topic.put(put.messages()));
      case Command.Get get -> messages(topic.get(get.max()));
      case Command.Lease lease ->
          messages(topic.lease(lease.max(), timeMillis, lease.leaseMillis()));
      case Command.Acknowledge done -> new OldSessions.Other(topic.settle(done.receipts(), false));
      case Command.Return back -> new OldSessions.Other(topic.settle(back.receipts(), true));
      default ->
          throw new IllegalArgumentException("no command of layout 1: " + command.describe());
    };
  }

  private static Answer messages(List<OldTopic.Delivered> messages) {
    return messages.isEmpty()
        ? refused(Result.Refusal.QUEUE_EMPTY)
        : new OldSessions.Messages(messages);
  }

  private static Answer refused(Result.Refusal reason) {
    return new OldSessions.Other(new Result.Refused(reason));
  }

  /** Gives everything to a loader. */
  void copyTo(BackupLoader<IOException> loader) throws IOException {
    loader.time(timeMillis);
    for (Map.Entry<String, OldTopic> topic : topics.entrySet()) {
      loader.topic(topic.getKey(), topic.getValue().nextId(), Collections.emptySortedMap());
      topic.getValue().copyTo(loader, timeMillis);
    }
    sessions.copyTo(loader);
  }

  /** Returns the numbers of topics, messages and sessions as a phrase. */
  String describe() {
    long messages = topics.values().stream().mapToLong(OldTopic::size).sum();
    return "topics: %d, messages: %d, sessions: %d"
        .formatted(topics.size(), messages, sessions.size());
  }
}
