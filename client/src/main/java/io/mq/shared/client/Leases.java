package io.mq.shared.client;

import io.mq.shared.wire.Pipelining;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The messages that one consumer holds, and what the cluster has to be told about each. Pure; not
 * thread-safe.
 *
 * <p>Invariants: a message is started at most once, and only while its lease certainly lasts. It is
 * acknowledged only after its handler has returned. In an ordered topic, it is started only after
 * the handler has succeeded with all earlier messages of its group.
 *
 * <p>A message whose leases keep expiring is a <em>suspect</em>: it may crash its process. Its
 * start is announced, so that the next expiry counts against it. Only one suspect of a process is
 * on trial at a time, so that a crash counts against no other.
 */
final class Leases {

  /** One expiry is usual after any crash, and announcing all those messages would be slow. */
  private static final int SUSPECT_LOSSES = 2;

  /** What the cluster can be told about leases. */
  enum Step {
    RENEW,
    /** The handler is about to get a suspect. */
    ANNOUNCE,
    ACKNOWLEDGE,
    /** The handler has failed. Deliver the messages again after a pause. */
    RETRY,
    /** No handler has seen the messages. */
    RETURN
  }

  /**
   * One step for some messages.
   *
   * @param pauseMillis for {@link Step#RETRY}
   */
  record Update(Step step, List<Lease> leases, long pauseMillis) {
    List<String> receipts() {
      return leases.stream().map(lease -> lease.receipt).toList();
    }
  }

  private enum State {
    WAITING,
    /** A thread is set aside for it, and the cluster has not confirmed that yet. */
    ANNOUNCING,
    ANNOUNCED,
    RUNNING,
    ENDED
  }

  /** One message on lease. */
  static final class Lease {
    /** False if the lease counts as a delivery, whatever becomes of it. */
    final boolean isAhead;

    /** Null once the handler is done with it, so that it takes no memory. */
    MqMessage message;

    long startedAt;

    private final String receipt;
    private final Optional<String> group;
    private final boolean isSuspect;
    private final long arrivedAt;
    private State state = State.WAITING;

    /** The lease certainly lasts until then. */
    private long expires;

    /** Whether an extension is under way, which a second one could overtake. */
    private boolean isBeingExtended;

    private Step end;
    private long pauseMillis;

    private Lease(MqMessage message, boolean isAhead, long expires, long now) {
      this.message = message;
      this.isAhead = isAhead;
      this.receipt = message.receipt;
      this.group = message.group();
      this.isSuspect = isAhead && message.lostLeases >= SUSPECT_LOSSES;
      this.arrivedAt = now;
      this.expires = expires;
    }
  }

  private final int threads;
  private final long leaseNanos;
  private final Court court;
  private final Set<Lease> held = new LinkedHashSet<>();
  private final ArrayDeque<Lease> waiting = new ArrayDeque<>();

  /** The leases whose acknowledgement is due and not under way. */
  private final List<Lease> finished = new ArrayList<>();

  /** The same for those to retry or return. */
  private final List<Lease> unfinished = new ArrayList<>();

  /** In an ordered topic, how many messages of each group wait or have a thread. */
  private final Map<Optional<String>, Integer> groups = new HashMap<>();

  private final Set<Optional<String>> busyGroups = new HashSet<>();
  private boolean isOrdered;
  private int busyThreads;
  private int waitingSuspects;
  private int returning;
  private long waitingBytes;
  private long finishedSince;

  /** No lease has to be renewed earlier. */
  private long renewAt = Long.MAX_VALUE;

  private boolean isRenewing;

  /** The suspect whose start is announced, until its end is confirmed. Null without one. */
  private Lease onTrial;

  Leases(int threads, long leaseNanos, Court court) {
    this.court = court;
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
    return held.size() - finished.size();
  }

  /** Returns the number of messages that have a thread, or wait for nothing else. */
  int work() {
    return busyThreads + waiting.size() - (court.isFree() ? 0 : waitingSuspects);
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

  boolean hasIdleThread() {
    return busyThreads < threads;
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

  void add(List<MqMessage> messages, boolean areAhead, long expires, long now) {
    for (MqMessage message : messages) {
      Lease lease = new Lease(message, areAhead, expires, now);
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
  }

  /** A lease is renewed after a third of its length, which leaves the rest for an election. */
  private long renewalTime(Lease lease) {
    return lease.expires - leaseNanos * 2 / 3;
  }

  /** Returns true if {@link #start} has something to do. */
  boolean canStart(long now) {
    return isAnnounced(now) || nextToStart(now) != null;
  }

  private boolean isAnnounced(long now) {
    return onTrial != null && onTrial.state == State.ANNOUNCED && now < onTrial.expires;
  }

  private Lease nextToStart(long now) {
    if (!hasIdleThread() || (isOrdered && busyGroups.size() == groups.size())) {
      return null;
    }
    boolean isCourtFree = court.isFree();
    Set<Optional<String>> passedGroups = waitingSuspects > 0 ? new HashSet<>() : Set.of();
    for (Lease lease : waiting) {
      if (now >= lease.expires) {
        return null; // Another consumer may have it by now. The renewal will tell.
      }
      if (lease.isSuspect && !isCourtFree) {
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
    if (isAnnounced(now)) {
      return run(onTrial, now);
    }
    Lease lease = nextToStart(now);
    if (lease == null || (lease.isSuspect && !court.tryEnter())) {
      return null;
    }
    waiting.remove(lease);
    countWaiting(lease, -1);
    busyThreads++;
    if (isOrdered) {
      busyGroups.add(lease.group);
    }
    if (!lease.isSuspect) {
      return run(lease, now);
    }
    lease.state = State.ANNOUNCING;
    onTrial = lease;
    return start(now);
  }

  private static Lease run(Lease lease, long now) {
    lease.state = State.RUNNING;
    lease.startedAt = now;
    return lease;
  }

  /** Notes that the handler has returned. Returns true if that was the last of its group here. */
  boolean succeeded(Lease lease, long now) {
    end(lease, Step.ACKNOWLEDGE, now);
    return isOrdered && !groups.containsKey(lease.group);
  }

  void failed(Lease lease, long pauseMillis, long now) {
    lease.pauseMillis = pauseMillis;
    end(lease, Step.RETRY, now);
    returnRestOfGroup(lease, now);
  }

  /** The message will come again, and those behind it must not overtake it. */
  private void returnRestOfGroup(Lease first, long now) {
    if (isOrdered) {
      returnWaiting(other -> other.group.equals(first.group), now);
    }
  }

  private void returnWaiting(Predicate<Lease> which, long now) {
    List<Lease> chosen = waiting.stream().filter(which).toList();
    waiting.removeIf(which);
    chosen.forEach(lease -> end(lease, Step.RETURN, now));
  }

  /** Returns all messages that no handler has started to the topic. */
  void returnAll(long now) {
    returnWaiting(lease -> true, now);
    if (onTrial != null
        && (onTrial.state == State.ANNOUNCING || onTrial.state == State.ANNOUNCED)) {
      end(onTrial, Step.RETURN, now);
    }
  }

  /** Returns since when the first message has waited, if it can be returned without harm. */
  long waitingSince() {
    return waiting.isEmpty() || !waiting.getFirst().isAhead
        ? Long.MAX_VALUE
        : waiting.getFirst().arrivedAt;
  }

  /** Returns the messages that have waited since a time to the topic, with their groups. */
  void returnOverdue(long since, long now) {
    Set<Optional<String>> overdue = new HashSet<>();
    waiting.stream()
        .filter(each -> each.arrivedAt <= since)
        .forEach(each -> overdue.add(each.group));
    returnWaiting(each -> isOrdered ? overdue.contains(each.group) : each.arrivedAt <= since, now);
  }

  /** Lets the leases of the messages that are being handled expire. */
  void abandonRunning() {
    held.removeIf(lease -> lease.state == State.RUNNING);
    busyThreads = 0;
    if (onTrial != null) {
      endTrial(onTrial);
    }
  }

  /** Ends the handler's part. A lease that is not held any more has nothing to report. */
  private void end(Lease lease, Step step, long now) {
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
    lease.end = step;
    if (held.contains(lease)) {
      returning += step == Step.RETURN ? 1 : 0;
      queue(lease, now);
    } else {
      endTrial(lease);
    }
  }

  private void endTrial(Lease lease) {
    if (lease.equals(onTrial)) {
      onTrial = null;
      court.leave();
    }
  }

  private void queue(Lease ended, long now) {
    if (ended.end != Step.ACKNOWLEDGE) {
      unfinished.add(ended);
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
    return extension(Step.RENEW, live.subList(0, Math.min(live.size(), Pipelining.MAX_MESSAGES)));
  }

  private static Update extension(Step step, List<Lease> leases) {
    leases.forEach(lease -> lease.isBeingExtended = true);
    return new Update(step, leases, 0);
  }

  /** Begins an announcement, retry or return. Returns null if none can leave now. */
  Update report() {
    if (onTrial != null && onTrial.state == State.ANNOUNCING && !onTrial.isBeingExtended) {
      return extension(Step.ANNOUNCE, List.of(onTrial));
    }
    List<Lease> alike = new ArrayList<>();
    for (Iterator<Lease> all = unfinished.iterator(); all.hasNext(); ) {
      Lease lease = all.next();
      Lease first = alike.isEmpty() ? lease : alike.getFirst();
      if (!lease.isBeingExtended
          && lease.end == first.end
          && lease.pauseMillis == first.pauseMillis
          && lease.isAhead == first.isAhead
          && alike.size() < Pipelining.MAX_MESSAGES) {
        alike.add(lease);
        all.remove();
      }
    }
    return alike.isEmpty()
        ? null
        : new Update(alike.getFirst().end, alike, alike.getFirst().pauseMillis);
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
        returning -= lease.end == Step.RETURN ? 1 : 0;
        endTrial(lease);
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
      end(lease, Step.RETURN, now);
    }
    returnRestOfGroup(lease, now);
  }

  /** Ends an update without an answer. It is due again, and repeating it is harmless. */
  void unanswered(Update update, long now) {
    if (!isExtension(update)) {
      update.leases().forEach(lease -> queue(lease, now));
    }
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
