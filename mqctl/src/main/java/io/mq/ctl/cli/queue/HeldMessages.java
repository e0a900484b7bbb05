package io.mq.ctl.cli.queue;

import io.mq.ctl.support.Threads;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedAhead;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Gatherers;

/**
 * The messages that a command has leased, and has neither removed nor returned. They are leased
 * ahead, so none uses up a delivery until {@link #start} or {@link #fail} is called for it.
 */
final class HeldMessages {

  /** The maximum number of messages in one request. */
  static final int BATCH = 256;

  private static final int RENEWALS_PER_LEASE = 3;

  private final MqSession session;
  private final String topic;
  private final long leaseMillis;

  /** After Ctrl-C, one thread may return the messages while another hangs in a write. */
  private final Set<String> receipts = ConcurrentHashMap.newKeySet();

  /** Other programs than mqnode give no receipts, and remove a message at once. */
  private final AtomicInteger withoutLease = new AtomicInteger();

  private long renewedAt;
  private boolean wasEmpty;

  HeldMessages(MqSession session, String topic, long leaseMillis) {
    this.session = session;
    this.topic = topic;
    this.leaseMillis = leaseMillis;
  }

  /**
   * Leases messages. May return none before the wait is over, so the caller asks again. An
   * interrupt ends only a wait on an empty topic: the messages of an abandoned request would be
   * hidden until their leases expire.
   */
  Outcome<List<LeasedAhead>> lease(int max, long waitMillis) {
    if (wasEmpty || waitMillis == 0) {
      return request(max, waitMillis);
    }
    AtomicReference<Outcome<List<LeasedAhead>>> outcome =
        new AtomicReference<>(new Outcome.Unknown<>("interrupted"));
    Threads.finish(() -> outcome.set(request(max, 0)), ReceiveCommand.GRACE_MILLIS);
    return outcome.get();
  }

  private Outcome<List<LeasedAhead>> request(int max, long waitMillis) {
    renewIfDue();
    long wait = receipts.isEmpty() ? waitMillis : Math.min(waitMillis, millisUntilRenewal());
    Outcome<List<LeasedAhead>> outcome = session.leaseAhead(topic, max, leaseMillis, wait);
    wasEmpty = ReceiveCommand.isEmpty(outcome);
    if (outcome instanceof Outcome.Done<List<LeasedAhead>>(List<LeasedAhead> messages)) {
      if (receipts.isEmpty()) {
        renewedAt = System.nanoTime();
      }
      List<String> leased = receiptsOf(messages);
      receipts.addAll(leased);
      withoutLease.addAndGet(messages.size() - leased.size());
    }
    return outcome;
  }

  long millisUntilRenewal() {
    long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - renewedAt);
    return Math.max(0, leaseMillis / RENEWALS_PER_LEASE - age);
  }

  /** Extends all leases if it is time. If this fails, the messages may be delivered again. */
  void renewIfDue() {
    if (millisUntilRenewal() == 0) {
      renewedAt = System.nanoTime();
      for (List<String> batch : batches(receipts)) {
        var _ = session.extend(topic, batch, leaseMillis);
      }
    }
  }

  /** Reports that a handler gets a message. Returns false if its lease has already ended. */
  boolean start(LeasedAhead message) {
    boolean isStale =
        !message.receipt().isEmpty()
            && switch (session.reportStarted(topic, message.receipt(), leaseMillis)) {
              case Outcome.Done<List<String>>(List<String> stale) -> !stale.isEmpty();
              case Outcome.Refused<?>(ErrorCode code, String _) -> code == ErrorCode.RECEIPT_STALE;
              case Outcome.Unknown<?> _ -> false;
            };
    if (isStale) {
      receipts.remove(message.receipt());
    }
    return !isStale;
  }

  /** Counts a delivery, and lets the message come again after a pause. */
  void fail(LeasedAhead message, long pauseMillis) {
    if (receipts.remove(message.receipt())) {
      var _ = session.reportFailed(topic, message.receipt(), pauseMillis);
    }
  }

  /** Removes messages from the topic. Returns false if some may be delivered again. */
  boolean remove(List<LeasedAhead> messages) {
    List<String> leased = receiptsOf(messages);
    leased.forEach(receipts::remove);
    withoutLease.addAndGet(leased.size() - messages.size());
    return batches(leased).stream()
        .allMatch(batch ->
            session.acknowledge(topic, batch).equals(new Outcome.Done<>(List.<String>of())));
  }

  /** Returns messages to the topic. If this fails, they return when their leases expire. */
  void giveBack(List<LeasedAhead> messages) {
    endLeases(receiptsOf(messages));
  }

  void giveBackAll() {
    endLeases(receipts);
  }

  private void endLeases(Collection<String> ended) {
    for (List<String> batch : batches(ended)) {
      batch.forEach(receipts::remove);
      var _ = session.returnMessages(topic, batch);
    }
  }

  /** Returns how many messages were not handed over, and cannot be returned. */
  int lost() {
    return withoutLease.get();
  }

  private static List<List<String>> batches(Collection<String> receipts) {
    return receipts.stream().gather(Gatherers.windowFixed(BATCH)).toList();
  }

  private static List<String> receiptsOf(List<LeasedAhead> messages) {
    return messages.stream()
        .map(LeasedAhead::receipt)
        .filter(receipt -> !receipt.isEmpty())
        .toList();
  }
}
