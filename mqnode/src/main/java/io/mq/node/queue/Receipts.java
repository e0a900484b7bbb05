package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Handling;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Acknowledges, returns and extends the leases of one topic by their receipts. Serves one command.
 *
 * @param acceptsExpired whether the receipt of an expired lease works until the next delivery
 * @param comesBack selects the acknowledged messages that are delivered once more
 */
record Receipts(
    TopicMessages messages,
    boolean acceptsExpired,
    int format,
    Predicate<QueuedMessage> comesBack) {

  Result acknowledge(List<Receipt> receipts) {
    return settle(
        receipts,
        acceptsExpired,
        message -> {
          // A message that was handled has had its delivery, just like one that has failed.
          QueuedMessage handled = reported(message, Handling.FAILED);
          if (comesBack.test(handled)) {
            messages.add(handled);
          }
        });
  }

  Result giveBack(List<Receipt> receipts) {
    return settle(
        receipts,
        changesExpired(),
        message -> messages.add(message.with(message.ahead().givenBack())));
  }

  /** Lets leases end at another time. */
  Result extend(Command.Extend extend, long timeMillis) {
    long untilMillis = timeMillis + Math.min(extend.leaseMillis(), TopicQueue.MAX_WAIT_MILLIS);
    return settle(
        extend.receipts(),
        changesExpired(),
        leased -> {
          QueuedMessage message = reported(leased, extend.handling());
          if (extend.leaseMillis() > 0) {
            messages.lease(new Timed(message, untilMillis));
          } else {
            messages.add(message.with(message.ahead().givenBack()));
          }
        });
  }

  private static QueuedMessage reported(QueuedMessage message, Handling handling) {
    AheadLeases leases = message.ahead().after(handling);
    QueuedMessage counted = leases.equals(message.ahead()) ? message : message.with(leases);
    return handling == Handling.BINARY ? counted.binary(true) : counted;
  }

  /** Returns true if {@link #acknowledge} would honour no receipt. */
  boolean nothingToAcknowledge(List<Receipt> receipts, long timeMillis) {
    return receipts.stream().noneMatch(receipt -> isValid(receipt, timeMillis, acceptsExpired));
  }

  /** Returns true if {@link #giveBack} and {@link #extend} would honour no receipt. */
  boolean nothingToChange(List<Receipt> receipts, long timeMillis) {
    return receipts.stream().noneMatch(receipt -> isValid(receipt, timeMillis, changesExpired()));
  }

  private boolean changesExpired() {
    return acceptsExpired && format >= Formats.LIKE_SQS;
  }

  /** Removes the message of each valid receipt from the topic, and hands it to {@code next}. */
  private Result settle(List<Receipt> receipts, boolean orExpired, Consumer<QueuedMessage> next) {
    List<Receipt> honoured = new ArrayList<>();
    List<Receipt> stale = new ArrayList<>();
    for (Receipt receipt : receipts) {
      Optional<QueuedMessage> taken = messages.takeLeased(receipt);
      if (taken.isEmpty() && orExpired) {
        taken = messages.takeExpired(receipt);
      }
      taken.ifPresent(next);
      (taken.isPresent() ? honoured : stale).add(receipt);
    }
    return new Result.ReceiptsChecked(honoured, stale);
  }

  private boolean isValid(Receipt receipt, long timeMillis, boolean orExpired) {
    Optional<Timed> lease = messages.findLease(receipt);
    return orExpired
        ? lease.isPresent() || messages.findExpired(receipt).isPresent()
        : lease.isPresent() && lease.get().untilMillis() > timeMillis;
  }
}
