package io.mq.node.server.loop;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;

/**
 * The operations of a replica that the HTTP API uses. Thread-safe; never blocks. Futures never
 * complete exceptionally. They complete on the event loop's thread, so callbacks must not block.
 */
public interface ReplicaPort {

  /**
   * Replicates a command and completes when it is applied. Answers BUSY if there is no memory for
   * the messages it receives.
   */
  CompletableFuture<Answer> execute(Command command, AnswerMemory memory);

  /**
   * Replicates a command that receives messages. If the topic is empty, waits for a message first.
   * A waiting request whose future is cancelled takes no message. It holds no memory while it
   * waits. Once {@code cutShort} completes, the answer is STOPPING, unless messages were taken.
   */
  CompletableFuture<Answer> execute(
      Command command, AnswerMemory memory, long waitMillis, CompletableFuture<Void> cutShort);

  /**
   * Like {@link #execute(Command, AnswerMemory)} for each command. They succeed or fail one by one.
   *
   * @param client gets each answer once, with the position of its command
   */
  default void executeAll(
      List<Command> commands, AnswerMemory memory, ObjIntConsumer<Answer> client) {
    for (int i = 0; i < commands.size(); i++) {
      int index = i;
      var _ = execute(commands.get(i), memory).thenAccept(answer -> client.accept(answer, index));
    }
  }

  /** Runs a linearizable query, or answers BUSY if there is no memory for its messages. */
  CompletableFuture<Answer> query(Query query, AnswerMemory memory);

  /** Runs a query on this node's state, which may be stale. */
  CompletableFuture<Answer> queryLocally(Query query, AnswerMemory memory);

  /** Returns the current queues, for a backup. The caller closes it. */
  CompletableFuture<AdminOutcome<Backup>> backUp();

  /** Takes a snapshot and compacts the log. Completes when the snapshot is durable. */
  CompletableFuture<AdminOutcome<LogIndex>> takeSnapshot();

  /**
   * Transfers leadership to {@code target}, or to the active voter with the longest log if empty.
   * Holds new requests during the transfer, so that clients see a pause instead of an error.
   */
  CompletableFuture<AdminOutcome<NodeId>> transfer(Optional<NodeId> target);

  /**
   * Starts an election on this node at once, as if the leader had transferred leadership to it.
   * Safe, but disruptive; for demonstrations and tests.
   */
  CompletableFuture<AdminOutcome<NodeId>> startElection();

  /**
   * Changes the cluster's members. Completes when the change is committed, or when this node can no
   * longer tell whether it will be.
   */
  CompletableFuture<AdminOutcome<Configuration>> changeMembers(MemberChange change);

  /**
   * Returns up to {@code max} log entries after an index, or after the last one that only a
   * snapshot covers.
   */
  CompletableFuture<AdminOutcome<LogExcerpt>> log(LogIndex after, int max);

  /** Returns a recent status without waiting for the event loop. */
  ReplicaStatus status();

  /** See {@link ReplicaSettings#retryRoom}. */
  long retryRoom();
}
