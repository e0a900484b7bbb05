package io.mq.node.queue;

import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Receipt;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The messages of a topic that are neither on lease nor delayed. */
sealed interface ReadyMessages permits SplitQueue, GroupedQueues {

  /** Returns the number of messages, including those that wait for others of their group. */
  long size();

  /** Returns the number of groups with a message that can be delivered now. */
  long readyGroups();

  /** Returns true if no message of a group is here or on lease. */
  boolean isNewGroup(Fingerprint group);

  /** Returns the approximate heap size. */
  long memoryBytes();

  /** Returns the next message to deliver, or null if none is ready. */
  QueuedMessage first();

  /** Removes and returns the message that {@link #first} returned. */
  QueuedMessage take();

  /**
   * Makes the messages of one group the next ones, if messages are ordered by group, or the oldest
   * ones again. The group must not be held back.
   */
  default void continueWith(Optional<Fingerprint> group) {}

  /**
   * Makes {@link #first} and {@link #take} pass over the messages that {@code accepted} does not
   * include. If messages are ordered by group, they pass over each group that begins with one.
   */
  void offerOnly(Content accepted);

  /** Returns true if {@link #first} would find a message after such an {@link #offerOnly}. */
  boolean offers(Content accepted);

  /** Visits the first {@code max} unchecked messages that can come next, and perhaps others. */
  void forEachUnchecked(int max, Consumer<QueuedMessage> visitor);

  /** Returns the id of the oldest message, or {@link IdMap#NONE}. Its group may be held back. */
  long oldestId();

  /** Returns the oldest message. There must be one. */
  QueuedMessage oldest();

  /** Removes and returns the oldest message. There must be one. */
  QueuedMessage takeOldest();

  /**
   * Returns a message with the fingerprint under which its group is known here. Only such a message
   * may be appended or added.
   */
  QueuedMessage joined(QueuedMessage message);

  /** Appends a message that was just put. */
  void append(QueuedMessage message);

  /** Adds a message in the order of the ids. */
  void add(QueuedMessage message);

  /** Holds a group back while a message of it is on lease, if messages are ordered by group. */
  default void hold(Fingerprint group) {}

  /** Ends a {@link #hold}. */
  default void release(Fingerprint group) {}

  /**
   * Returns the message of an expired lease, if it was not delivered again. Never finds one if
   * messages are ordered by group.
   */
  Optional<QueuedMessage> find(Receipt receipt);

  /** Returns true if a message with this id is here, and was delivered before. */
  boolean hasDelivered(long id);

  /** Removes a message that {@link #find} returned. */
  void remove(QueuedMessage found);

  /**
   * Offers messages that were {@linkplain #add added}, in order, and removes those that are
   * accepted, up to {@code max}. Returns their number.
   */
  int removeAdded(int max, Predicate<QueuedMessage> accepts);

  /** Visits messages that pass a test. The first {@code max} are among them. */
  void forEach(int max, Predicate<QueuedMessage> test, Consumer<QueuedMessage> visitor);

  /** Takes a snapshot: one for each group that has messages. */
  List<MessageQueue.Snapshot> snapshot();
}
