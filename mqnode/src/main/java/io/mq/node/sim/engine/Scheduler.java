package io.mq.node.sim.engine;

import java.util.Arrays;

/**
 * The event queue with the simulated time. Events at the same time run in the order in which they
 * were scheduled, so that runs are reproducible.
 */
public final class Scheduler {

  public static final long MICROS = 1_000;
  public static final long MILLIS = 1_000_000;
  public static final long SECONDS = 1_000_000_000;

  private static final class Event {
    private final long atNanos;
    private final long order;
    private final long cause;
    private final Runnable action;

    Event(long atNanos, long order, long cause, Runnable action) {
      this.atNanos = atNanos;
      this.order = order;
      this.cause = cause;
      this.action = action;
    }

    boolean isBefore(Event other) {
      return atNanos != other.atNanos ? atNanos < other.atNanos : order < other.order;
    }
  }

  /** Only replicas that flood each other with messages reach this limit. */
  private static final int MAX_WAITING = 200_000;

  private Event[] heap = new Event[1024];
  private int size;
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

  /** Returns the id of the journal event that led to the current event, 0 if there is none. */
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
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * size);
    }
    Event event = new Event(Math.max(atNanos, nowNanos), scheduled++, cause, action);
    int hole = size++;
    while (hole > 0) {
      int parent = (hole - 1) / 2;
      if (!event.isBefore(heap[parent])) {
        break;
      }
      heap[hole] = heap[parent];
      hole = parent;
    }
    heap[hole] = event;
  }

  /** Drops all pending events. */
  public void clear() {
    Arrays.fill(heap, null);
    size = 0;
  }

  /** Runs all events up to {@code untilNanos} and advances the time to it. */
  public void runUntil(long untilNanos) {
    while (size > 0 && heap[0].atNanos <= untilNanos) {
      if (size > MAX_WAITING) {
        throw new InvariantViolation("traffic is bounded", size + " pending events");
      }
      Event next = takeFirst();
      nowNanos = next.atNanos;
      steps++;
      cause = next.cause;
      next.action.run();
    }
    nowNanos = Math.max(nowNanos, untilNanos);
  }

  private Event takeFirst() {
    Event first = heap[0];
    Event last = heap[--size];
    heap[size] = null;
    int hole = 0;
    while (2 * hole + 1 < size) {
      int child = 2 * hole + 1;
      if (child + 1 < size && heap[child + 1].isBefore(heap[child])) {
        child++;
      }
      if (!heap[child].isBefore(last)) {
        break;
      }
      heap[hole] = heap[child];
      hole = child;
    }
    if (size > 0) {
      heap[hole] = last;
    }
    return first;
  }
}
