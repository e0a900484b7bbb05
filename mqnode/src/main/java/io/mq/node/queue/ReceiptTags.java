package io.mq.node.queue;

import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command.Acknowledge;
import io.mq.node.queue.command.Command.Extend;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Command.ReceiptCommand;
import io.mq.node.queue.command.Command.Return;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Reference;
import java.util.ArrayList;
import java.util.List;

/**
 * Stands between clients and topics, which know nothing of tags. Adds the cluster's tag to the
 * receipts that go out, and keeps those of other clusters from reaching a message.
 */
record ReceiptTags(ClusterIdentity identity) {

  /** Returns a command as its topic gets it: with this cluster's receipts only, without tags. */
  TopicCommand inward(TopicCommand command) {
    if (!(command instanceof ReceiptCommand settle)) {
      return command;
    }
    List<Receipt> own =
        settle.receipts().stream()
            .filter(identity::mayHaveIssued)
            .map(receipt -> receipt.withTag(Receipt.NO_TAG))
            .toList();
    return switch (settle) {
      case Acknowledge(String topic, _) -> new Acknowledge(topic, own);
      case Return(String topic, _) -> new Return(topic, own);
      case Extend extend ->
          new Extend(extend.topic(), own, extend.leaseMillis(), extend.handling());
    };
  }

  /** Returns a topic's answer as the client of {@code command} gets it. */
  Result outward(TopicCommand command, Result answer) {
    if (command instanceof Lease && answer instanceof Result.References(List<Reference> leased)) {
      return new Result.References(leased.stream().map(this::tagged).toList());
    }
    if (command instanceof ReceiptCommand settle
        && answer instanceof Result.ReceiptsChecked(List<Receipt> honoured, _)) {
      return asSent(settle.receipts(), honoured);
    }
    return answer;
  }

  private Reference tagged(Reference message) {
    return new Reference(
        message.receipt().withTag(identity.tag()),
        message.body(),
        message.deadLetter(),
        message.times(),
        message.ahead());
  }

  /** Relies on the topic to list the receipts that it has honoured in the order of the command. */
  private Result asSent(List<Receipt> sent, List<Receipt> honouredByTopic) {
    List<Receipt> honoured = new ArrayList<>();
    List<Receipt> stale = new ArrayList<>();
    for (Receipt receipt : sent) {
      boolean isNext =
          honoured.size() < honouredByTopic.size()
              && identity.mayHaveIssued(receipt)
              && receipt.withTag(Receipt.NO_TAG).equals(honouredByTopic.get(honoured.size()));
      (isNext ? honoured : stale).add(receipt);
    }
    return new Result.ReceiptsChecked(honoured, stale);
  }
}
