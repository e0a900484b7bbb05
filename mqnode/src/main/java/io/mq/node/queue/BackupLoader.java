package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.TopicQueue.Clock;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.backup.BackupContent;
import io.mq.shared.backup.BackupId;
import io.mq.shared.backup.BackupMessage;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Builds a state from a backup: topics, messages with their ids, and recent deduplication ids, but
 * no sessions. Each message gets a log entry of its own.
 *
 * @param <E> thrown if a log entry cannot be stored
 */
public final class BackupLoader<E extends Exception> implements BackupContent<E> {

  /**
   * Stores the log entries of the messages.
   *
   * @param <E> thrown on failure
   */
  @FunctionalInterface
  public interface Log<E extends Exception> {

    /** Stores a put of one message. The indexes increase, the log times may not. */
    void append(long index, long timeMillis, Command.Put put) throws E;
  }

  private final QueueState state = new QueueState();
  private final Log<E> log;
  private int format = Formats.FIRST;
  private long index;
  private long timeMillis;
  private String name = "";
  private TopicSettings settings;
  private TopicQueue topic;

  /** Messages that a topic keeps in one queue: a group, or one lane of a {@link SplitQueue}. */
  private record Lane(Fingerprint group, boolean isBinary) {}

  /** The last message of each lane that was appended, and not added in between. */
  private final Map<Lane, QueuedMessage> appended = new LinkedHashMap<>();

  /** Creates a loader. */
  public BackupLoader(Log<E> log) {
    this.log = log;
  }

  /** Older backups give the state that older versions make of them, which may be members too. */
  @Override
  public void version(int version) {
    if (version >= BackupId.SINCE_VERSION) {
      format = Formats.STRONG_HASHES;
    }
  }

  @Override
  public void time(long logMillis) {
    timeMillis = logMillis;
  }

  @Override
  public void topic(String next, long nextMessageId, SortedMap<String, String> texts) {
    endTopic();
    index++;
    name = next;
    settings = TopicSettings.ofTexts(texts);
    topic = new TopicQueue(name, index, settings, nextMessageId, new Clock(0, 0));
  }

  /** Adds a message that is on lease to the current topic. Backups have none. */
  public void leased(Receipt receipt, long untilMillis, byte[] body) throws E {
    QueuedMessage message =
        new QueuedMessage(
            receipt.messageId(),
            store(body),
            receipt.attempt(),
            0,
            Fingerprint.NONE,
            Optional.empty(),
            MessageTimes.NONE);
    topic.messages().lease(new Timed(message, untilMillis));
  }

  /** Stores a message that is in no topic, for an answer that a {@link #session} remembers. */
  public BodyRef store(byte[] body) throws E {
    return store(Message.of(Body.of(body)), 0);
  }

  private BodyRef store(Message message, long putMillis) throws E {
    index++;
    log.append(index, putMillis, new Command.Put(name, List.of(message)));
    return new BodyRef(index, 0, message.size());
  }

  /**
   * Adds a session. Backups have none. The log must continue after {@code id}, too, because the ids
   * of sessions are log indexes.
   *
   * @param lastSequence the highest sequence number that it has seen
   * @param answers by sequence number
   */
  public void session(
      long id, long idleMillis, long expiresMillis, long lastSequence, Map<Long, Result> answers) {
    List<Sessions.Remembered> remembered = new ArrayList<>();
    answers.forEach((sequence, answer) ->
        remembered.add(new Sessions.Remembered(sequence, Sessions.ANY_REQUEST, answer)));
    state.sessions.restore(
        new Sessions.Snapshot(id, idleMillis, expiresMillis, lastSequence, remembered));
  }

  @Override
  public void message(BackupMessage saved, byte[] body) throws E {
    Message message = SavedMessage.message(saved, body);
    Optional<DeadLetter> deadLetter = SavedMessage.deadLetter(saved);
    QueuedMessage queued =
        new QueuedMessage(
                saved.id(),
                store(message, saved.putMillis()),
                saved.attempts(),
                settings.timeToLiveMillis() == 0 ? 0 : SavedMessage.sinceMillis(saved),
                settings.ordered() || deadLetter.isPresent()
                    ? QueuedMessage.groupOf(message, format)
                    : Fingerprint.NONE,
                deadLetter,
                format >= Formats.MESSAGE_TIMES ? SavedMessage.times(saved) : MessageTimes.NONE)
            .with(SavedMessage.content(saved));
    Optional<Long> dueMillis = SavedMessage.dueMillis(saved);
    if (dueMillis.isPresent()) {
      topic.messages().delay(new Timed(queued, dueMillis.get()));
    } else if (canAppend(queued)) {
      topic.messages().append(queued);
      appended.put(laneOf(queued), queued);
    } else {
      topic.messages().add(queued);
    }
  }

  @Override
  public void recentId(BackupId id) {
    topic.recent().add(new RecentIds.Recent(id.messageId(), id.high(), id.low(), id.untilMillis()));
  }

  private Lane laneOf(QueuedMessage message) {
    return new Lane(message.group(), message.content() == Content.BINARY && !settings.ordered());
  }

  private boolean canAppend(QueuedMessage message) {
    QueuedMessage last = appended.get(laneOf(message));
    return message.attempts() == 0
        && message.deadLetter().isEmpty()
        && message.times().equals(MessageTimes.NONE)
        && (last == null
            || (message.id() > last.id() && message.sinceMillis() >= last.sinceMillis()));
  }

  /** Returns the state. The log must continue after {@link #lastIndex} and {@link #timeMillis}. */
  public QueueState finish() {
    endTopic();
    state.restored(format, ClusterIdentity.NONE, timeMillis);
    return state;
  }

  /** Returns the log index of the finished state, 1 or more. */
  public long lastIndex() {
    return index + 1;
  }

  /** Returns the log time of the finished state. */
  public long timeMillis() {
    return timeMillis;
  }

  private void endTopic() {
    if (topic != null) {
      state.topics.add(topic);
      appended.clear();
    }
  }
}
