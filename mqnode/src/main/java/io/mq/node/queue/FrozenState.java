package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.shared.backup.BackupContent;
import io.mq.shared.backup.BackupId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of a {@link QueueState}, safe to read from other threads.
 *
 * @param format the {@link QueueState#format} of that moment
 * @param stateHash the {@link QueueState#stateHash} of that moment
 */
public record FrozenState(
    int format,
    ClusterIdentity identity,
    long timeMillis,
    long stateHash,
    List<TopicQueue.Snapshot> topics,
    List<Sessions.Snapshot> sessions,
    RecentIds.Snapshot retriablePuts,
    DeletedTopics.Snapshot deleted) {

  /**
   * Receives bytes in pieces.
   *
   * @param <E> thrown if they cannot be stored
   */
  @FunctionalInterface
  public interface Sink<E extends Exception> {

    /** Takes the next piece, which the writer does not use again. */
    void accept(ByteBuffer piece) throws E;
  }

  /** Writes the state in pieces of 64 KiB; {@link QueueState#restore} reads it back. */
  public <E extends Exception> void writeTo(Sink<E> sink) throws E {
    new StateCodec.Writer<>(sink).write(this);
  }

  /**
   * Visits the references to all bodies that a later command may deliver: those of all messages,
   * and those in the answers that sessions remember. In no particular order, some more than once.
   */
  public <E extends Exception> void forEachBody(BodyRef.Visitor<E> visitor) throws E {
    for (TopicQueue.Snapshot topic : topics) {
      TopicMessages.Snapshot messages = topic.messages();
      for (MessageQueue.Snapshot queue : messages.ready()) {
        for (MessageChunks.Cursor message : queue.fresh()) {
          visitor.accept(message.index(), message.position(), message.size());
        }
        queue.added().forEach((_, message) -> visit(message.body(), visitor));
      }
      messages.leased().forEach((_, lease) -> visit(lease.message().body(), visitor));
      messages.delayed().forEach((_, delayed) -> visit(delayed.message().body(), visitor));
    }
    for (Sessions.Snapshot session : sessions) {
      for (Sessions.Remembered remembered : session.answers()) {
        if (remembered.answer() instanceof Result.References(List<Result.Reference> messages)) {
          for (Result.Reference message : messages) {
            visit(message.body(), visitor);
          }
        }
      }
    }
  }

  private static <E extends Exception> void visit(BodyRef body, BodyRef.Visitor<E> visitor)
      throws E {
    visitor.accept(body.index(), body.position(), body.size());
  }

  /**
   * Writes topics, messages and recent ids in the form of a backup. Leased messages are written as
   * they will be when their leases have expired.
   */
  public <E extends Exception> void writeTo(BackupContent<E> backup, BodyRef.Reader<E> bodies)
      throws E {
    backup.time(timeMillis);
    for (TopicQueue.Snapshot topic : topics) {
      backup.topic(topic.name(), topic.nextId(), topic.settings().toTexts());
      TopicMessages.Snapshot messages = topic.messages();
      IdMap.Visitor<QueuedMessage, E> writer =
          (_, message) -> save(message, Optional.empty(), topic, backup, bodies);
      // In the order in which BackupLoader can append most of them.
      for (MessageQueue.Snapshot queue : messages.ready()) {
        for (MessageChunks.Cursor each : queue.fresh()) {
          writer.accept(0, each.message());
        }
        queue.added().forEach(writer);
      }
      messages.leased().forEach((id, lease) -> writer.accept(id, lease.message()));
      IdMap.Visitor<Timed, E> delayedWriter =
          (id, delayed) -> {
            long dueMillis =
                id < messages.oldDelayFrom()
                    ? delayed.untilMillis()
                    : delayed.dueWith(topic.settings().delayMillis());
            save(delayed.message(), Optional.of(dueMillis), topic, backup, bodies);
          };
      messages.delayed().forEach(delayedWriter);
      for (int i = 0; i < topic.recent().size(); i++) {
        RecentIds.Recent id = topic.recent().get(i);
        backup.recentId(new BackupId(id.messageId(), id.untilMillis(), id.high(), id.low()));
      }
    }
  }

  private static <E extends Exception> void save(
      QueuedMessage message,
      Optional<Long> dueMillis,
      TopicQueue.Snapshot topic,
      BackupContent<E> backup,
      BodyRef.Reader<E> bodies)
      throws E {
    long sinceMillis = Math.max(message.sinceMillis(), topic.clock().setMillis());
    StoredMessage stored = bodies.read(message.body());
    backup.message(
        SavedMessage.of(message, sinceMillis, dueMillis, stored), stored.message().body().bytes());
  }
}
