package io.mq.shared.client;

import io.mq.shared.client.Lease.State;
import io.mq.shared.client.Lease.Step;
import io.mq.shared.wire.Pipelining;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The messages that one consumer holds, and what the cluster has to be told about each. Pure; not
 * thread-safe.
 *
 * <p>Invariants: a message is started at most once, and only while its lease certainly lasts. It is
 * acknowledged only after its handler has returned. In an ordered topic, it is started only after
 * the handler has succeeded with all earlier messages of its group.
 *
 * <p>The cluster does not count a prefetched lease that expires, unless its start was announced. So
 * the last attempt that a topic allows is announced before its handler starts. If such a message
 * has also lost a lease before, it is a <em>suspect</em>: it may be what crashes the process. A
 * process runs one suspect at a time, so that the next crash makes no other one a dead letter.
 */
final class Leases {

  /**
   * Messages that were held together come back together, and could crash together for ever. After
   * so many lost leases, each start is announced with one of a few lengths of lease, which parts
   * them.
   */
  private static final int SCATTERED_LOSSES = 2;

  private static final int SCATTER_SECONDS = 4;
  private static final int SUSPECT_PATIENCE = 10;

  /**
   * One step for some messages.
   *
   * @param pauseMillis until the messages come again; for an announcement, beyond the usual lease
   */
  record Update(Step step, List<Lease> leases, long pauseMillis) {
    List<String> receipts() {
      return leases.stream().map(lease -> lease.receipt).toList();
    }
  }

  private final int threads;
  private final long leaseNanos;

  /** Has one permit for all consumers of the process. */
  private final Semaphore suspectsTurn;

  private final Set<Lease> held = new LinkedHashSet<>();
  private final ArrayDeque<Lease> waiting = new ArrayDeque<>();

  /** The leases whose acknowledgement is due and not under way. */
  private final List<Lease> finished = new ArrayList<>();

  /** The same for all other steps but renewals. */
  private final List<Lease> unreported = new ArrayList<>();

  /** Those that have a thread, and wait for their announcement. */
  private final List<Lease> announced = new ArrayList<>();

  /** In an ordered topic, how many messages of each group wait or have a thread. */
  private final Map<Optional<String>, Integer> groups = new HashMap<>();

  private final Set<Optional<String>> busyGroups = new HashSet<>();
  private boolean isOrdered;
  private int busyThreads;
  private int waitingSuspects;
  private long suspectBytes;
  private int returning;
  private long waitingBytes;
  private long finishedSince;

  /** No lease has to be renewed earlier. */
  private long renewAt = Long.MAX_VALUE;

  private boolean isRenewing;

  /** The suspect that has the turn, until its end is confirmed. Null without one. */
  private Lease runningSuspect;

  /** The last attempts that have started, until their ends are confirmed. */
  private final Set<Lease> atRisk = new HashSet<>();

  Leases(int threads, long leaseNanos, Semaphore suspectsTurn) {
    this.suspectsTurn = suspectsTurn;
    this.threads = threads;
    this.leaseNanos = leaseNanos;
  }

  void setOrdered(boolean ordered) {
    isOrdered = ordered;
  }

  boolean isOrdered() {
    return isOrdered;
  }

  /** Returns the number of leases, without those that the next request can acknowledge. */
  int unacknowledged() {
    return held.size() - finished.size() - blockedSuspects();
  }

  /** Returns the number of messages that have a thread, or wait for nothing else. */
  int work() {
    return busyThreads + waiting.size() - blockedSuspects();
  }

  /** Returns how many suspects wait for their turn, while a thread could do something else. */
  private int blockedSuspects() {
    return hasIdleThread() && suspectsTurn.availablePermits() == 0 ? waitingSuspects : 0;
  }

  /** Returns true if an acknowledgement must not wait, because a start may depend on it. */
  boolean hasLastAttempts() {
    return !atRisk.isEmpty();
  }

  long waitingBytes() {
    return waitingBytes;
  }

  int groups() {
    return groups.size();
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** A single thread keeps the order of the topic, so it waits until the next suspect may start. */
  boolean hasIdleThread() {
    return busyThreads < threads && (threads > 1 || runningSuspect == null);
  }

  /** Returns true if messages are on their way back, which later ones could overtake. */
  boolean isReturning() {
    return returning > 0;
  }

  /** Returns true if the handler has nothing left to do. */
  boolean isAllHandled() {
    return busyThreads == 0 && waiting.isEmpty();
  }

  boolean isEmpty() {
    return held.isEmpty() && busyThreads == 0;
  }

  void add(
      List<MqMessage> messages, boolean arePrefetched, long maxDeliveries, long expires, long now) {
    for (MqMessage message : messages) {
      Lease lease = new Lease(message, arePrefetched, maxDeliveries, expires, now);
      held.add(lease);
      waiting.add(lease);
      countWaiting(lease, 1);
      if (isOrdered) {
        groups.merge(lease.group, 1, Integer::sum);
      }
      renewAt = Math.min(renewAt, renewalTime(lease));
    }
  }

  private void countWaiting(Lease lease, int sign) {
    waitingBytes += sign * lease.message.size;
    waitingSuspects += lease.isSuspect ? sign : 0;
    suspectBytes += lease.isSuspect ? sign * lease.message.size : 0;
  }

  /** A lease is renewed after a third of its length, which leaves the rest for an election. */
  private long renewalTime(Lease lease) {
    return lease.expires - leaseNanos * 2 / 3;
  }

  /** Returns true if {@link #start} has something to do. */
  boolean canStart(long now) {
    return nextAnnounced(now) != null || nextToStart(now) != null;
  }

  /** A crash must not also take the message that the same thread has just finished. */
  private Lease nextAnnounced(long now) {
    for (Lease lease : announced) {
      if (lease.state == State.ANNOUNCED && now < lease.expires && atRisk.size() < threads) {
        return lease;
      }
    }
    return null;
  }

  private Lease nextToStart(long now) {
    if (!hasIdleThread() || (isOrdered && busyGroups.size() == groups.size())) {
      return null;
    }
    boolean isTurnFree = suspectsTurn.availablePermits() > 0;
    Set<Optional<String>> passedGroups = waitingSuspects > 0 ? new HashSet<>() : Set.of();
    for (Lease lease : waiting) {
      if (now >= lease.expires) {
        return null; // Another consumer may have it by now. The renewal will tell.
      }
      if (lease.isSuspect && !isTurnFree) {
        passedGroups.add(lease.group);
      } else if (!isOrdered
          || !(busyGroups.contains(lease.group) || passedGroups.contains(lease.group))) {
        return lease;
      }
    }
    return null;
  }

  /** Returns the next message for the handler, or null if none may start now. */
  Lease start(long now) {
    Lease lease = nextAnnounced(now);
    while (lease == null) {
      lease = nextToStart(now);
      if (lease == null || (lease.isSuspect && !suspectsTurn.tryAcquire())) {
        return null;
      }
      runningSuspect = lease.isSuspect ? lease : runningSuspect;
      waiting.remove(lease);
      countWaiting(lease, -1);
      busyThreads++;
      if (isOrdered) {
        busyGroups.add(lease.group);
      }
      lease.startedAt = now;
      if (lease.isLastAttempt || lease.message.lostLeases >= SCATTERED_LOSSES) {
        announce(lease);
        lease = null;
      }
    }
    if (announced.remove(lease) && lease.isLastAttempt) {
      atRisk.add(lease);
    }
    lease.state = State.RUNNING;
    return lease;
  }

  private void announce(Lease lease) {
    lease.state = State.ANNOUNCING;
    lease.step = Step.ANNOUNCE;
    int seconds = new SplittableRandom(lease.receipt.hashCode()).nextInt(SCATTER_SECONDS);
    lease.pauseMillis = lease.isLastAttempt ? 0 : 1_000L * seconds;
    announced.add(lease);
    unreported.add(lease);
  }

  /** Notes that the handler has returned. Returns true if that was the last of its group here. */
  boolean succeeded(Lease lease, long now) {
    end(lease, Step.ACKNOWLEDGE, 0, now);
    return isOrdered && !groups.containsKey(lease.group);
  }

  void failed(Lease lease, long pauseMillis, long now) {
    // A reported failure would make the cluster forgive the lost leases, whose handlers may have
    // run.
    end(lease, lease.isSuspect ? Step.EXPIRE : Step.RETRY, pauseMillis, now);
    returnRestOfGroup(lease, now);
  }

  /** The message will come again, and those behind it must not overtake it. */
  private void returnRestOfGroup(Lease first, long now) {
    if (isOrdered) {
      returnWaiting(other -> other.group.equals(first.group), now);
    }
  }

  /** Returns some waiting messages to the topic, with those behind them in their groups. */
  void returnWaiting(Predicate<Lease> which, long now) {
    release(which, Step.RETURN, 0, now);
  }

  private void release(Predicate<Lease> which, Step step, long pauseMillis, long now) {
    Set<Optional<String>> broken = new HashSet<>();
    for (int left = waiting.size(); left > 0; left--) {
      Lease lease = waiting.remove();
      if (isOrdered && broken.contains(lease.group)) {
        end(lease, Step.RETURN, 0, now);
      } else if (which.test(lease)) {
        broken.add(lease.group);
        end(lease, step, pauseMillis, now);
      } else {
        waiting.add(lease);
      }
    }
  }

  /**
   * Makes room for other messages if suspects take half of it. Returned, they would be at the head
   * of the topic again, so they stay away for a while.
   */
  void postponeSuspects(long pauseMillis, long now) {
    BooleanSupplier areTooMany =
        () ->
            2 * suspectBytes > Prefetch.MAX_WAITING_BYTES
                || waitingSuspects > Pipelining.MAX_MESSAGES;
    if (blockedSuspects() > 0 && areTooMany.getAsBoolean()) {
      release(each -> each.isSuspect && areTooMany.getAsBoolean(), Step.EXPIRE, pauseMillis, now);
    }
  }

  /** Returns all messages that no handler has started to the topic. */
  void returnAll(long now) {
    returnWaiting(lease -> true, now);
    List.copyOf(announced).forEach(lease -> end(lease, Step.RETURN, 0, now));
  }

  /**
   * Returns when a message will have waited too long, so that another consumer should get it. That
   * is never if its return would count as a delivery.
   */
  long overdueAt(long maxWaitNanos) {
    long first = Long.MAX_VALUE;
    for (Lease lease : waiting) {
      first = Math.min(first, overdueAt(lease, maxWaitNanos));
      if (!lease.isSuspect) {
        break;
      }
    }
    return first;
  }

  /** A suspect that lacks only its turn would mostly be fetched again, so it waits far longer. */
  long overdueAt(Lease lease, long maxWaitNanos) {
    int factor = lease.isSuspect && hasIdleThread() ? SUSPECT_PATIENCE : 1;
    return lease.isPrefetched ? lease.arrivedAt + factor * maxWaitNanos : Long.MAX_VALUE;
  }

  /** Lets the leases of the messages that are being handled expire. */
  void abandonRunning() {
    held.removeIf(lease -> lease.state == State.RUNNING);
    busyThreads = 0;
    if (runningSuspect != null) {
      forget(runningSuspect);
    }
  }

  /** Ends the handler's part. A lease that is not held any more has nothing to report. */
  private void end(Lease lease, Step step, long pauseMillis, long now) {
    if (announced.remove(lease)) {
      unreported.remove(lease);
    }
    if (lease.state == State.WAITING) {
      countWaiting(lease, -1);
    } else {
      busyThreads--;
      busyGroups.remove(lease.group);
    }
    if (isOrdered) {
      groups.computeIfPresent(lease.group, (group, count) -> count == 1 ? null : count - 1);
    }
    lease.state = State.ENDED;
    lease.message = null;
    lease.step = step;
    lease.pauseMillis = pauseMillis;
    if (held.contains(lease)) {
      returning += step == Step.RETURN ? 1 : 0;
      queue(lease, now);
    } else {
      forget(lease);
    }
  }

  private void forget(Lease lease) {
    atRisk.remove(lease);
    if (lease.equals(runningSuspect)) {
      runningSuspect = null;
      suspectsTurn.release();
    }
  }

  private void queue(Lease ended, long now) {
    if (ended.step != Step.ACKNOWLEDGE) {
      unreported.add(ended);
      return;
    }
    finishedSince = finished.isEmpty() ? now : finishedSince;
    finished.add(ended);
  }

  /** Returns since when an acknowledgement has been due, or {@link Long#MAX_VALUE}. */
  long finishedSince() {
    return finished.isEmpty() ? Long.MAX_VALUE : finishedSince;
  }

  /** Begins to acknowledge the messages that are finished. There may be none. */
  Update acknowledgement() {
    List<Lease> first = finished.subList(0, Math.min(finished.size(), Pipelining.MAX_MESSAGES));
    Update update = new Update(Step.ACKNOWLEDGE, List.copyOf(first), 0);
    first.clear();
    return update;
  }

  long renewAt() {
    return isRenewing ? Long.MAX_VALUE : renewAt;
  }

  /** Begins the renewal if it is due, for all leases together. Returns null otherwise. */
  Update renewal(long now) {
    if (now < renewAt()) {
      return null;
    }
    List<Lease> live =
        held.stream().filter(each -> each.state != State.ENDED && !each.isBeingExtended).toList();
    renewAt = live.stream().mapToLong(this::renewalTime).min().orElse(Long.MAX_VALUE);
    if (now < renewAt) {
      return null;
    }
    isRenewing = true;
    // Those that expire first, since there may be more than one request can carry.
    return begin(
        new Update(
            Step.RENEW,
            live.stream()
                .sorted(Comparator.comparingLong(each -> each.expires))
                .limit(Pipelining.MAX_MESSAGES)
                .toList(),
            0));
  }

  private static Update begin(Update update) {
    update.leases().forEach(lease -> lease.isBeingExtended = isExtension(update));
    return update;
  }

  /** Begins an announcement, retry or return. Returns null if none can leave now. */
  Update report() {

    List<Lease> alike = new ArrayList<>();
    for (Iterator<Lease> all = unreported.iterator(); all.hasNext(); ) {
      Lease lease = all.next();
      Lease first = alike.isEmpty() ? lease : alike.getFirst();
      if (!lease.isBeingExtended
          && lease.step == first.step
          && lease.pauseMillis == first.pauseMillis
          && lease.isPrefetched == first.isPrefetched
          && alike.size() < Pipelining.MAX_MESSAGES) {
        alike.add(lease);
        all.remove();
      }
    }
    return alike.isEmpty()
        ? null
        : begin(new Update(alike.getFirst().step, alike, alike.getFirst().pauseMillis));
  }

  /**
   * Ends an update that the cluster has answered.
   *
   * @return how many leases turned out to have expired before their messages were handled
   */
  int updated(Update update, Set<String> stale, long sent, long now) {
    int lost = 0;
    for (Lease lease : update.leases()) {
      if (!isExtension(update)) {
        held.remove(lease);
        returning -= lease.step == Step.RETURN ? 1 : 0;
        forget(lease);
      } else if (lease.state != State.ENDED && stale.contains(lease.receipt)) {
        lose(lease, now);
        lost++;
      } else {
        lease.expires = Math.max(lease.expires, sent + leaseNanos);
        boolean isAnnounced = update.step() == Step.ANNOUNCE && lease.state == State.ANNOUNCING;
        lease.state = isAnnounced ? State.ANNOUNCED : lease.state;
      }
    }
    extended(update);
    return lost;
  }

  private void lose(Lease lease, long now) {
    held.remove(lease);
    if (lease.state != State.RUNNING) {
      waiting.remove(lease);
      end(lease, Step.RETURN, 0, now);
    }
    returnRestOfGroup(lease, now);
  }

  /** Ends an update without an answer. It is due again, and repeating it is harmless. */
  void unanswered(Update update, long now) {
    update.leases().stream()
        .filter(lease -> lease.step == update.step())
        .forEach(lease -> queue(lease, now));
    extended(update);
  }

  private static boolean isExtension(Update update) {
    return update.step() == Step.RENEW || update.step() == Step.ANNOUNCE;
  }

  private void extended(Update update) {
    if (isExtension(update)) {
      isRenewing &= update.step() != Step.RENEW;
      for (Lease lease : update.leases()) {
        lease.isBeingExtended = false;
        renewAt = Math.min(renewAt, renewalTime(lease));
      }
    }
  }
}
