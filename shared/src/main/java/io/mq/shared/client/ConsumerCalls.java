package io.mq.shared.client;

import io.mq.shared.client.Leases.Update;
import io.mq.shared.client.RetryingCall.Backoff;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The requests of one thread of a consumer, in a session of its own. */
final class ConsumerCalls {

  /**
   * Short, so that a consumer soon leaves a leader that hangs, and can stop without abandoning a
   * request whose messages would stay leased.
   */
  private static final long WAIT_MILLIS = 1_000;

  /**
   * The end of a {@link Leases.Fetch}.
   *
   * @param isAcknowledged false if its acknowledgement must be sent again
   */
  record Fetched(Outcome<List<MqMessage>> messages, boolean isAcknowledged) {}

  private final MqSession session;
  private final String topic;
  private final ConsumerSettings settings;
  private final int timeoutMillis;

  ConsumerCalls(MqClient client, String topic, ConsumerSettings settings) {
    this.session = client.session();
    this.topic = topic;
    this.settings = settings;
    this.timeoutMillis = client.settings().deadlineMillis();
  }

  Outcome<Boolean> isOrdered() {
    return session.topic(topic).map(info -> Boolean.TRUE.equals(info.settings().get("ordered")));
  }

  Fetched fetch(Leases.Fetch fetch) {
    Change lease = MqSession.leaseOf(topic, fetch.max(), settings.leaseMillis);
    List<String> receipts = fetch.finished().receipts();
    if (receipts.isEmpty()) {
      return new Fetched(lease(lease, WAIT_MILLIS), true);
    }
    Piggyback acknowledgement =
        new Piggyback(MqSession.settlementOf("acknowledge", "", "", topic, receipts));
    Outcome<List<MqMessage>> messages = lease(lease.carrying(acknowledgement), 0);
    return new Fetched(
        messages,
        acknowledgement.isAnswered()
            || (messages instanceof Outcome.Done
                && send(fetch.finished()) instanceof Outcome.Done));
  }

  private Outcome<List<MqMessage>> lease(Change lease, long waitMillis) {
    Outcome<List<MqMessage>> leased =
        session.change(lease, ConsumerCalls::read, new Backoff(timeoutMillis, waitMillis));
    return MqSession.isRefused(leased, ErrorCode.QUEUE_EMPTY)
        ? new Outcome.Done<>(List.of())
        : leased;
  }

  private static List<MqMessage> read(Reply reply) throws IOException {
    List<MqMessage> messages = new ArrayList<>();
    for (JsonObject each : reply.json().objects("messages")) {
      messages.add(new MqMessage(each));
    }
    return messages;
  }

  /** Returns the receipts that were stale. */
  Outcome<List<String>> send(Update update) {
    List<String> receipts = update.receipts();
    Outcome<List<String>> stale =
        switch (update.step()) {
          case RENEW -> session.extend(topic, receipts, settings.leaseMillis);
          case ACKNOWLEDGE -> session.acknowledge(topic, receipts);
          case RETRY -> session.extend(topic, receipts, settings.retryDelayMillis);
          case RETURN -> session.returnMessages(topic, receipts);
        };
    return MqSession.isRefused(stale, ErrorCode.RECEIPT_STALE)
        ? new Outcome.Done<>(receipts)
        : stale;
  }
}
