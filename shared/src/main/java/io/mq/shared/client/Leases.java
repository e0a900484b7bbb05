package io.mq.shared.client;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The messages that one consumer holds, and what is due for each. It has no threads and no clock;
 * times are those of {@link System#nanoTime}. Not thread-safe.
 *
 * <p>Invariants: a message is started at most once, and only while its lease certainly lasts. It is
 * acknowledged only after its handler has returned. In an ordered topic, it is started only after
 * the handler has succeeded with all earlier messages of its group.
 */
final class Leases {

  /** How long an acknowledgement waits for a request for messages that could carry it. */
  static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The most messages that a node leases at once. */
  private static final int MAX_FETCH = 256;

  /** A lease is renewed after this part of its length, which leaves the rest for an election. */
  private static final int RENEWAL_PART = 3;

  /** What the cluster can be told about leases. */
  enum Step {
    RENEW,
    ACKNOWLEDGE,
    /** Deliver the messages again after the retry delay. */
    RETRY,
    /** Deliver the messages again at once. */
    RETURN
  }

  /** One step for some messages. */
  record Update(Step step, List<String> receipts) {}

  /** A request for up to {@code max} messages, which also acknowledges those that are finished. */
  record Fetch(int max, Update finished) {}

  private static final class Lease {
    final MqMessage message;

    /** The lease began no earlier than this. */
    long start;

    /** How it must end; null while it is waiting or being handled. */
    Step end;

    long endsSince;
    boolean isEndUnderWay;

    Lease(MqMessage message, long start) {
      this.message = message;
      this.start = start;
    }
  }

  private final int limit;
  private final long leaseNanos;
  private final Map<String, Lease> held = new LinkedHashMap<>();
  private final ArrayDeque<Lease> waiting = new ArrayDeque<>();
  private final Set<Optional<String>> runningGroups = new HashSet<>();
  private boolean isOrdered;
  private boolean isStopping;
  private boolean isPolling;
  private int running;

  /** The leases whose acknowledgement is due and not under way. */
  private int finished;

  Leases(ConsumerSettings settings) {
    this.limit = settings.maxUnacknowledged();
    this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(settings.leaseMillis);
  }

  void setOrdered(boolean ordered) {
    isOrdered = ordered;
  }

  /** Returns true if a thread may be idle, or there is room for a batch that is worth a request. */
  boolean wantsMore() {
    return room() > 0 && (waiting.isEmpty() || 2 * room() >= limit);
  }

  private int room() {
    return limit - held.size() + finished;
  }

  /** Begins a request for messages. One without acknowledgements may wait for them. */
  Fetch fetch() {
    Fetch fetch = new Fetch(Math.min(room(), MAX_FETCH), begin(Step.ACKNOWLEDGE));
    isPolling = fetch.finished().receipts().isEmpty();
    return fetch;
  }

  /** Ends a request for messages that was sent at {@code sent}. */
  void fetched(List<MqMessage> messages, long sent) {
    isPolling = false;
    for (MqMessage message : messages) {
      Lease lease = new Lease(message, sent);
      if (held.putIfAbsent(message.receipt, lease) == null) {
        waiting.add(lease);
      }
    }
    if (isStopping) {
      stop(sent);
    }
  }

  /** Returns the next message for the handler, or null if none may start now. */
  MqMessage start(long now) {
    for (Iterator<Lease> each = waiting.iterator(); each.hasNext(); ) {
      Lease lease = each.next();
      if (now - lease.start >= leaseNanos) {
        return null; // Another consumer may have it by now. The renewal will tell.
      }
      if (!isOrdered || runningGroups.add(lease.message.group())) {
        each.remove();
        running++;
        return lease.message;
      }
    }
    return null;
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Notes that the handler has returned or thrown. */
  void handled(MqMessage message, boolean succeeded, long now) {
    running--;
    runningGroups.remove(message.group());
    Lease lease = held.get(message.receipt);
    if (lease != null) {
      end(lease, succeeded ? Step.ACKNOWLEDGE : Step.RETRY, now);
    }
    if (!succeeded) {
      returnRestOfGroup(message, now);
    }
  }

  /** The message will come again, and those behind it must not overtake it. */
  private void returnRestOfGroup(MqMessage first, long now) {
    if (isOrdered) {
      returnWaiting(other -> other.message.group().equals(first.group()), now);
    }
  }

  private void returnWaiting(Predicate<Lease> which, long now) {
    waiting.stream().filter(which).forEach(lease -> end(lease, Step.RETURN, now));
    waiting.removeIf(which);
  }

  private void end(Lease lease, Step step, long now) {
    lease.end = step;
    lease.endsSince = now;
    finished += isDue(lease, Step.ACKNOWLEDGE) ? 1 : 0;
  }

  /** Releases the messages that have not started, and any that arrive later. */
  void stop(long now) {
    isStopping = true;
    returnWaiting(lease -> true, now);
  }

  /** Returns true if no message is held or being handled. */
  boolean isEmpty() {
    return held.isEmpty() && running == 0;
  }

  /** Returns true if the handler has nothing left to do. */
  boolean isAllHandled() {
    return running == 0 && waiting.isEmpty();
  }

  /** Returns true if waiting would not let an acknowledgement share a request. */
  boolean isPressing() {
    return isStopping || (isPolling && isAllHandled());
  }

  /** Returns the time until {@link #update} has something to do, unless anything changes. */
  long nanosUntilUpdate(long now) {
    long nanos = Long.MAX_VALUE;
    for (Lease lease : held.values()) {
      nanos = Math.min(nanos, Math.min(untilRenewal(lease, now), untilEnd(lease, now)));
    }
    return nanos;
  }

  private long untilRenewal(Lease lease, long now) {
    // An acknowledgement that is under way may hang at a former leader.
    return lease.end == null || lease.isEndUnderWay
        ? lease.start + leaseNanos / RENEWAL_PART - now
        : Long.MAX_VALUE;
  }

  private long untilEnd(Lease lease, long now) {
    if (lease.end == null || lease.isEndUnderWay) {
      return Long.MAX_VALUE;
    }
    return lease.endsSince + (isPressing() ? 0 : LINGER_NANOS) - now;
  }

  /** Begins the update that is most overdue. Requires that one is due. */
  Update update(long now) {
    long soonest = nanosUntilUpdate(now);
    for (Lease lease : held.values()) {
      if (untilEnd(lease, now) == soonest) {
        return begin(lease.end);
      }
    }
    // All together, so that there are three requests in the length of a lease.
    return new Update(
        Step.RENEW,
        held.values().stream()
            .sorted(Comparator.comparingLong(lease -> lease.start - now))
            .limit(ConsumerSettings.MAX_UNACKNOWLEDGED)
            .map(lease -> lease.message.receipt)
            .toList());
  }

  private Update begin(Step step) {
    List<Lease> due =
        held.values().stream()
            .filter(lease -> isDue(lease, step))
            .limit(ConsumerSettings.MAX_UNACKNOWLEDGED)
            .toList();
    due.forEach(lease -> lease.isEndUnderWay = true);
    finished -= step == Step.ACKNOWLEDGE ? due.size() : 0;
    return new Update(step, due.stream().map(lease -> lease.message.receipt).toList());
  }

  private static boolean isDue(Lease lease, Step step) {
    return lease.end == step && !lease.isEndUnderWay;
  }

  /**
   * Ends an update that the cluster has answered.
   *
   * @return how many leases turned out to have expired before their messages were handled
   */
  int updated(Update update, Collection<String> stale, long sent) {
    int lost = 0;
    for (String receipt : update.receipts()) {
      Lease lease = held.get(receipt);
      if (update.step() != Step.RENEW) {
        held.remove(receipt);
      } else if (lease != null && lease.end == null && stale.contains(receipt)) {
        held.remove(receipt);
        waiting.remove(lease);
        returnRestOfGroup(lease.message, sent);
        lost++;
      } else if (lease != null) {
        lease.start = sent;
      }
    }
    return lost;
  }

  /** Ends an update without an answer. It is due again, and repeating it is harmless. */
  void failed(Update update) {
    if (update.step() != Step.RENEW) {
      for (String receipt : update.receipts()) {
        Lease lease = held.get(receipt);
        lease.isEndUnderWay = false;
        end(lease, lease.end, lease.endsSince);
      }
    }
  }
}
