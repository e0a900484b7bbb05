package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Request;
import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Takes messages out of one topic: for a consumer, or into another topic. Serves one command. */
record Departures(
    TopicQueue topic,
    TopicMessages messages,
    TopicSettings settings,
    Transfer transfer,
    Slice slice,
    int format) {

  /** Moves messages to other topics. */
  @FunctionalInterface
  interface Transfer {
    /**
     * Returns false, and does nothing, if the target does not exist, is the same topic or would
     * drop all its messages for this one, or if the slice ends before the target is ready.
     */
    boolean move(QueuedMessage message, Optional<DeadLetter> deadLetter, String target);
  }

  Result get(Command.Get get) {
    Delivery delivery = new Delivery(get.max());
    messages.offerOnly(get.accepts());
    while (hasNext() && fits(messages.first(), get, delivery)) {
      delivery.add(messages.take(), 0);
    }
    messages.offerOnly(Content.BINARY);
    return result(get, delivery);
  }

  private boolean fits(QueuedMessage message, Command command, Delivery delivery) {
    return delivery.hasRoomFor(message)
        && !(message.content() == Content.UNCHECKED && needsMarks(command));
  }

  /** Returns true if a command must not get a message whose content is not known. */
  private boolean needsMarks(Command command) {
    return format >= Formats.CONTENT_MARKS && command.accepts() != Content.BINARY;
  }

  /** Leases messages, whose receipts get the tag of the cluster. */
  Result lease(Lease lease, long timeMillis, int tag) {
    long askedMillis =
        lease.leaseMillis() == Lease.OF_TOPIC ? settings.leaseMillis() : lease.leaseMillis();
    long untilMillis = timeMillis + Math.clamp(askedMillis, 1, TopicQueue.MAX_WAIT_MILLIS);
    Delivery delivery = new Delivery(lease.max(), Delivery.maxBytes(lease), tag);
    List<Timed> earlier = messages.leasedBy(lease, timeMillis);
    if (!earlier.isEmpty()) {
      for (Timed each : earlier.subList(0, Math.min(lease.max(), earlier.size()))) {
        messages.renew(each, untilMillis);
        delivery.add(each.message(), each.message().attempts());
      }
      return delivery.result();
    }
    List<QueuedMessage> taken = takeAll(lease, delivery, timeMillis);
    Optional<Request> request =
        lease.requestKey().equals(Fingerprint.NONE)
            ? Optional.empty()
            : Optional.of(new Request(lease.requestKey(), timeMillis));
    // Last, because a lease holds back its group, of which this client may get several messages.
    taken.forEach(message -> messages.lease(new Timed(message, untilMillis, request)));
    return result(lease, delivery);
  }

  /** A topic is not known to be empty while dead letters are left to move, or messages to check. */
  private Result result(Command command, Delivery delivery) {
    Result result = delivery.result();
    boolean isBehind = slice.isCut() || (needsMarks(command) && messages.offers(Content.UNCHECKED));
    return isBehind && result instanceof Result.Refused ? Result.Refused.BEHIND : result;
  }

  /** Removes the messages of a new lease, and adds them to its answer. */
  private List<QueuedMessage> takeAll(Lease lease, Delivery delivery, long timeMillis) {
    int perGroup = lease.ahead().map(Command.Ahead::perGroup).orElse(Integer.MAX_VALUE);
    List<QueuedMessage> taken = new ArrayList<>();
    List<Fingerprint> passed = new ArrayList<>();
    int ofGroup = 0;
    messages.offerOnly(lease.accepts());
    while (hasNext() && fits(messages.first(), lease, delivery)) {
      QueuedMessage next = takeForLease(lease, delivery).leased(lease.ahead().isPresent());
      if (format >= Formats.MESSAGE_TIMES) {
        next = next.with(next.times().leasedAt(timeMillis));
      }
      ofGroup = !taken.isEmpty() && taken.getLast().group().equals(next.group()) ? ofGroup + 1 : 1;
      taken.add(next);
      delivery.add(next, next.attempts());
      if (settings.ordered() && ofGroup >= perGroup) {
        passed.add(next.group());
        messages.passOver(next.group());
      } else if (format >= Formats.LIKE_SQS) {
        messages.continueWith(Optional.of(next.group()));
      }
    }
    messages.offerOnly(Content.BINARY);
    messages.continueWith(Optional.empty());
    passed.forEach(messages::offerAgain);
    return taken;
  }

  /** Removes the message to lease next. The first one must be fit for delivery. */
  private QueuedMessage takeForLease(Lease lease, Delivery delivery) {
    Predicate<QueuedMessage> isFit =
        next -> fits(next, lease, delivery) && !topic.isSpent(next) && !topic.isExpired(next);
    return Faithful.appliesTo(settings) ? topic.faithful().take(messages, isFit) : messages.take();
  }

  /** Returns true if a message is ready, after moving those that were delivered too often. */
  private boolean hasNext() {
    while (messages.first() != null
        && (hasExpiredOutOfOrder(messages.first()) ? slice.step() : moves(messages.first()))) {
      messages.take();
    }
    return messages.first() != null && !slice.isCut();
  }

  /** Dead letters that keep their age can expire behind a younger one, where pass() stops. */
  private boolean hasExpiredOutOfOrder(QueuedMessage message) {
    return settings.deadLettersKeepAge() && topic.isExpired(message);
  }

  private boolean moves(QueuedMessage message) {
    return topic.isSpent(message)
        && slice.step()
        && transfer.move(
            message,
            Optional.of(new DeadLetter(topic.name(), message.id(), message.deliveries())),
            settings.deadLetters().orElseThrow().topic());
  }

  /** See {@link Command.Redrive}. The search ends at the last dead letter that has a target. */
  Result redrive(Command.Redrive redrive, long movable) {
    Optional<String> target = redrive.target();
    if (redrive.takesAll() && target.isPresent()) {
      int moved = 0;
      while (moved < redrive.max()
          && messages.first() != null
          && transfer.move(messages.first(), Optional.empty(), target.get())) {
        messages.take();
        moved++;
      }
      return moved == 0 && slice.isCut() ? Result.Refused.BEHIND : new Result.Counted(moved);
    }
    return new Result.Counted(
        messages.removeAdded(
            (int) Math.min(redrive.max(), movable),
            message ->
                message.deadLetter().isPresent()
                    && transfer.move(
                        message,
                        Optional.empty(),
                        target.orElse(message.deadLetter().get().topic()))));
  }
}
