package io.mq.node.sim.engine;

import java.util.PriorityQueue;

/**
 * The event queue with the simulated time. Events at the same time run in the order in which they
 * were scheduled, so that runs are reproducible.
 */
public final class Scheduler {

  public static final long MICROS = 1_000;
  public static final long MILLIS = 1_000_000;
  public static final long SECONDS = 1_000_000_000;

  private record Event(long atNanos, long order, long cause, Runnable action)
      implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  /** Only replicas that flood each other with messages reach this limit. */
  private static final int MAX_WAITING = 200_000;

  private final PriorityQueue<Event> waiting = new PriorityQueue<>();
  private long nowNanos;
  private long scheduled;
  private long steps;
  private long cause;

  /** Returns the nanoseconds since the start of the run. */
  public long nowNanos() {
    return nowNanos;
  }

  /** Returns the number of events so far. */
  public long steps() {
    return steps;
  }

  /** Returns the id of the journal event that caused the current one, or 0. */
  public long cause() {
    return cause;
  }

  /** Sets the cause of the current event and of those that it schedules from now on. */
  public void cause(long journalEvent) {
    cause = journalEvent;
  }

  /** Schedules an event {@code delayNanos} from now. */
  public void after(long delayNanos, Runnable action) {
    at(nowNanos + Math.max(0, delayNanos), action);
  }

  /** Schedules an event; a time in the past counts as now. */
  public void at(long atNanos, Runnable action) {
    at(atNanos, cause, action);
  }

  /** Schedules an event with another cause than the current one. */
  public void at(long atNanos, long cause, Runnable action) {
    waiting.add(new Event(Math.max(atNanos, nowNanos), scheduled++, cause, action));
  }

  /** Drops all pending events. */
  public void clear() {
    waiting.clear();
  }

  /** Runs all events up to {@code untilNanos} and advances the time to it. */
  public void runUntil(long untilNanos) {
    while (!waiting.isEmpty() && waiting.peek().atNanos <= untilNanos) {
      if (waiting.size() > MAX_WAITING) {
        throw new InvariantViolation("traffic is bounded", waiting.size() + " pending events");
      }
      Event next = waiting.remove();
      nowNanos = next.atNanos;
      steps++;
      cause = next.cause;
      next.action.run();
    }
    nowNanos = Math.max(nowNanos, untilNanos);
  }
}
