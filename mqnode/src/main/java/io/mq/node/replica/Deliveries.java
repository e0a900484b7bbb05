package io.mq.node.replica;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.Result.Reference;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftCore;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.shared.id.LogIndex;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Answers clients with the messages that the state machine refers to. Recent messages are in the
 * log in memory; others are read from the disk, and their clients wait.
 */
final class Deliveries {

  private static final Answer UNREADABLE =
      Answer.failed(
          ErrorCode.OUTCOME_UNKNOWN,
          "a message is in a damaged file, and no other node has sent it in time; see mqctl"
              + " explain");

  private final RaftCore core;
  private final ReplicaEnvironment environment;
  private final Map<Long, Consumer<Answer>> waiting = new LinkedHashMap<>();
  private long lastId;

  Deliveries(RaftCore core, ReplicaEnvironment environment) {
    this.core = core;
    this.environment = environment;
  }

  /** Returns the number of clients that wait for the disk. */
  int size() {
    return waiting.size();
  }

  /** Answers a query, if there is memory for its messages. */
  void answer(Result result, AnswerMemory memory, Consumer<Answer> client) {
    long bytes = result.deliveredBytes();
    if (bytes == 0 || memory.reserve(bytes)) {
      answer(result, client);
    } else {
      client.accept(Answer.failed(ErrorCode.BUSY));
    }
  }

  /** Answers a command, and names its entry if it has put or taken messages. */
  void answer(Result result, Entry entry, Consumer<Answer> client) {
    if (!(result instanceof Result.Appended || result instanceof Result.References)) {
      answer(result, client);
      return;
    }
    var at = Optional.of(new Answer.Position(entry.term().value(), entry.index().value()));
    answer(
        result,
        it ->
            client.accept(
                it instanceof Answer.Done done ? new Answer.Done(done.result(), at) : it));
  }

  /** Answers now or when the messages are read. */
  void answer(Result result, Consumer<Answer> client) {
    if (!(result instanceof Result.References(List<Reference> messages))) {
      client.accept(new Answer.Done(result));
      return;
    }
    StoredMessage[] stored = new StoredMessage[messages.size()];
    List<BodyRef> onDisk = new ArrayList<>();
    for (int i = 0; i < stored.length; i++) {
      BodyRef body = messages.get(i).body();
      if (body.index() > core.logStart().value()) {
        stored[i] = SnapshotFiles.messageIn(core.entry(new LogIndex(body.index())), body);
      } else {
        onDisk.add(body);
      }
    }
    if (onDisk.isEmpty()) {
      client.accept(done(messages, stored, List.of()));
      return;
    }
    lastId++;
    long id = lastId;
    waiting.put(id, client);
    environment.readMessages(
        onDisk,
        read -> {
          Consumer<Answer> still = waiting.remove(id);
          if (still != null) {
            still.accept(read.isEmpty() ? UNREADABLE : done(messages, stored, read));
          }
        });
  }

  /** Returns the answer with {@code read} in the place of the messages that are missing. */
  private static Answer done(
      List<Reference> messages, StoredMessage[] stored, List<StoredMessage> read) {
    Iterator<StoredMessage> others = read.iterator();
    List<Delivered> delivered = new ArrayList<>(stored.length);
    for (int i = 0; i < stored.length; i++) {
      Reference message = messages.get(i);
      delivered.add(
          new Delivered(
              message.receipt(),
              stored[i] == null ? others.next() : stored[i],
              message.deadLetter(),
              message.times(),
              message.ahead()));
    }
    return new Answer.Done(new Result.Messages(delivered));
  }

  /**
   * Returns a backup of a state.
   *
   * @param recent the entries of the log in memory, up to those of the state
   */
  Backup backup(FrozenState state, List<Entry> recent) {
    long start = core.logStart().value();
    KeptEntries.View kept = environment.keptEntries();
    BodyRef.Reader<IOException> bodies =
        body ->
            body.index() > start
                ? SnapshotFiles.messageIn(recent.get((int) (body.index() - start - 1)), body)
                : SnapshotFiles.readMessage(kept, body);
    return new Backup(state, bodies, kept::close);
  }

  /** Fails the clients that wait. Their messages may have been removed from the queue. */
  void close() {
    waiting.values().forEach(client -> client.accept(Answer.failed(ErrorCode.OUTCOME_UNKNOWN)));
    waiting.clear();
  }
}
