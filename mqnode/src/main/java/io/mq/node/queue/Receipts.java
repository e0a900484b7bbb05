package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Handling;
import io.mq.node.queue.command.Command.ReceiptCommand;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Acknowledges, returns and extends the leases of one topic by their receipts. Serves one command.
 *
 * @param identity of the cluster. The receipts of another one are stale, whatever they name
 */
record Receipts(TopicQueue topic, ReceiptCommand command, ClusterIdentity identity, int format) {

  /** Removes the message of each valid receipt from the topic, and does what the command says. */
  Result settle(long timeMillis) {
    Consumer<QueuedMessage> next =
        switch (command) {
          case Command.Acknowledge _ -> this::acknowledge;
          case Command.Return _ -> this::giveBack;
          case Command.Extend extend -> message -> extend(message, extend, timeMillis);
        };
    List<Receipt> honoured = new ArrayList<>();
    List<Receipt> stale = new ArrayList<>();
    for (Receipt receipt : command.receipts()) {
      Optional<QueuedMessage> taken =
          identity.mayHaveIssued(receipt) ? take(receipt) : Optional.empty();
      taken.ifPresent(next);
      (taken.isPresent() ? honoured : stale).add(receipt);
    }
    return new Result.ReceiptsChecked(honoured, stale);
  }

  private Optional<QueuedMessage> take(Receipt receipt) {
    Optional<QueuedMessage> leased = topic.messages().takeLeased(receipt);
    return leased.isEmpty() && acceptsExpired() ? topic.messages().takeExpired(receipt) : leased;
  }

  private void acknowledge(QueuedMessage message) {
    // A message that was handled has had its delivery, just like one that has failed.
    QueuedMessage handled = reported(message, Handling.FAILED);
    if (topic.comesBack(handled)) {
      topic.messages().add(handled);
    }
  }

  private void giveBack(QueuedMessage message) {
    topic.messages().add(message.with(message.ahead().givenBack()));
  }

  /** Lets a lease end at another time. */
  private void extend(QueuedMessage leased, Command.Extend extend, long timeMillis) {
    QueuedMessage message = reported(leased, extend.handling());
    if (extend.leaseMillis() > 0) {
      long millis = Math.min(extend.leaseMillis(), TopicQueue.MAX_WAIT_MILLIS);
      topic.messages().lease(new Timed(message, timeMillis + millis));
    } else {
      giveBack(message);
    }
  }

  private QueuedMessage reported(QueuedMessage message, Handling handling) {
    AheadLeases leases = message.ahead().after(handling);
    QueuedMessage counted = leases.equals(message.ahead()) ? message : message.with(leases);
    boolean marks = handling == Handling.BINARY && format < Formats.CONTENT_MARKS;
    return marks ? counted.with(Content.BINARY) : counted;
  }

  /** Returns the answer of {@link #settle} if that would honour no receipt. */
  Optional<Result> preview(long timeMillis) {
    return command.receipts().stream()
            .anyMatch(receipt -> identity.mayHaveIssued(receipt) && isValid(receipt, timeMillis))
        ? Optional.empty()
        : Optional.of(new Result.ReceiptsChecked(List.of(), command.receipts()));
  }

  private boolean isValid(Receipt receipt, long timeMillis) {
    Optional<Timed> lease = topic.messages().findLease(receipt);
    return acceptsExpired()
        ? lease.isPresent() || topic.messages().findExpired(receipt).isPresent()
        : lease.isPresent() && lease.get().untilMillis() > timeMillis;
  }

  /** Returns true if the receipt of an expired lease works until the next delivery. */
  private boolean acceptsExpired() {
    return topic.settings().acceptsExpired()
        && (command instanceof Command.Acknowledge || format >= Formats.LIKE_SQS);
  }
}
