package io.mq.node.queue;

import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Hashes;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import java.util.Optional;

/**
 * A message in a topic.
 *
 * @param id position in the topic, from 1 on
 * @param attempts number of leases so far, which makes each receipt different
 * @param sinceMillis log time from which on its time to live counts, see {@link TopicQueue}
 * @param group of the group's name; {@link Fingerprint#NONE} without one, or if the message was put
 *     to a topic that is not ordered. Dead letters keep it for their way back
 */
record QueuedMessage(
    long id,
    BodyRef body,
    int attempts,
    long sinceMillis,
    Fingerprint group,
    Optional<DeadLetter> deadLetter,
    MessageTimes times,
    AheadLeases ahead,
    Content content) {

  /** Creates a message that was never leased ahead. */
  QueuedMessage(
      long id,
      BodyRef body,
      int attempts,
      long sinceMillis,
      Fingerprint group,
      Optional<DeadLetter> deadLetter,
      MessageTimes times) {
    this(
        id,
        body,
        attempts,
        sinceMillis,
        group,
        deadLetter,
        times,
        AheadLeases.NONE,
        Content.UNCHECKED);
  }

  /** Creates a message that was never delivered. */
  QueuedMessage(long id, BodyRef body, long sinceMillis, Fingerprint group) {
    this(id, body, 0, sinceMillis, group, Optional.empty(), MessageTimes.NONE);
  }

  /** Returns the {@link #group} that a message names. */
  static Fingerprint groupOf(Message message, int format) {
    return message.group().map(name -> Fingerprint.of(name, format)).orElse(Fingerprint.NONE);
  }

  /** Returns the message with another fingerprint of its group. */
  QueuedMessage in(Fingerprint sameGroup) {
    return new QueuedMessage(
        id, body, attempts, sinceMillis, sameGroup, deadLetter, times, ahead, content);
  }

  /** Returns the message with one more attempt. */
  QueuedMessage leased(boolean isAhead) {
    return new QueuedMessage(
        id,
        body,
        attempts + 1,
        sinceMillis,
        group,
        deadLetter,
        times,
        ahead.leased(isAhead),
        content);
  }

  /** Returns how many of its leases count toward the limit for dead letters. */
  int deliveries() {
    return attempts - ahead.uncounted();
  }

  QueuedMessage with(AheadLeases leases) {
    return new QueuedMessage(
        id, body, attempts, sinceMillis, group, deadLetter, times, leases, content);
  }

  QueuedMessage with(MessageTimes others) {
    return new QueuedMessage(
        id, body, attempts, sinceMillis, group, deadLetter, others, ahead, content);
  }

  QueuedMessage with(Content mark) {
    return mark == content
        ? this
        : new QueuedMessage(id, body, attempts, sinceMillis, group, deadLetter, times, ahead, mark);
  }

  /** Returns a hash of everything that can affect a later command. */
  long hash(long seed, long untilMillis) {
    long hash =
        Hashes.of(seed, id, Hashes.of(body), attempts, untilMillis, sinceMillis, group.stateHash());
    if (!times.equals(MessageTimes.NONE)) {
      hash =
          Hashes.of(
              hash, times.enqueuedMillis(), times.firstLeaseMillis(), times.lastLeaseMillis());
    }
    hash =
        ahead.addTo(
            switch (content) {
              case UNCHECKED -> hash;
              case BINARY -> Hashes.of(hash);
              case XML_TEXT, TEXT -> Hashes.of(hash, content.code);
            });
    return deadLetter.isEmpty() ? hash : Hashes.of(hash, Hashes.of(deadLetter.get()));
  }
}
