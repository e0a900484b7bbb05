package io.mq.shared.client;

import io.mq.shared.client.Numbering.Opened;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The sessions that a client has in its cluster, apart from those of consumers. An {@link
 * MqSession} borrows one only while it has calls, so their number follows the calls under way, and
 * not the objects that a program creates. Thread-safe.
 */
final class SessionPool {

  /** Further idle ones are closed. */
  private static final int MAX_IDLE = 1_000;

  /** As many as a cluster holds. If there are more, the oldest have expired. */
  private static final int MAX_KNOWN = 10_000;

  /** In a burst, the other calls wait, and then mostly get a session that has become idle. */
  private static final int MAX_OPENING = 128;

  /** Less than the five minutes after which the cluster forgets an idle session. */
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(4);

  private record Idle(Opened session, long since) {}

  private final Deque<Idle> idle = new ArrayDeque<>();
  private final SequencedSet<Long> known = new LinkedHashSet<>();
  private final Semaphore opening = new Semaphore(MAX_OPENING);

  /** Returns the session that was used last, or null if none is idle. */
  synchronized Opened borrow() {
    while (!idle.isEmpty() && Clock.now() - idle.getFirst().since() > IDLE_NANOS) {
      known.remove(idle.removeFirst().session().id());
    }
    return idle.isEmpty() ? null : idle.removeLast().session();
  }

  /** Returns false if the caller has to close the session instead. */
  synchronized boolean offer(Opened session) {
    if (idle.size() == MAX_IDLE) {
      known.remove(session.id());
      return false;
    }
    return idle.add(new Idle(session, Clock.now()));
  }

  /** Runs a call that opens a session, unless one becomes idle before its turn. */
  void open(Call<Opened> call, Runnable run) {
    try {
      if (opening.tryAcquire()
          || opening.tryAcquire(call.leftMillis(Clock.now()), TimeUnit.MILLISECONDS)) {
        try {
          Opened session = borrow();
          if (session == null) {
            run.run();
          } else {
            call.skip(new Outcome.Done<>(session));
          }
          return;
        } finally {
          opening.release();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    call.skip(new Outcome.Refused<>(ErrorCode.NO_LEADER, "no leader opened a session in time"));
  }

  synchronized void opened(long id) {
    if (known.add(id) && known.size() > MAX_KNOWN) {
      known.removeFirst();
    }
  }

  /**
   * Forgets a lost session. If that was one of the idle ones, so are the others, as after a
   * restore.
   */
  synchronized void expired(long id, boolean wasIdle) {
    if (known.remove(id) && wasIdle) {
      idle.clear();
    }
  }

  /** Forgets all sessions, and returns their ids. */
  synchronized List<Long> drain() {
    List<Long> all = List.copyOf(known);
    known.clear();
    idle.clear();
    return all;
  }
}
