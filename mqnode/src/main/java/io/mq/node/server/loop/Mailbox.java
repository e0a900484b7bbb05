package io.mq.node.server.loop;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A bounded queue with many producers and one consumer. Producers take no lock and wake the
 * consumer only if it sleeps, so that neither side makes system calls under load.
 *
 * <p>Only the consumer's thread may call {@link #await} and {@link #drainTo}.
 */
final class Mailbox<T> {

  private final int capacity;
  private final ConcurrentLinkedQueue<T> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger size = new AtomicInteger();
  private volatile Thread sleeping;
  private volatile boolean woken;

  Mailbox(int capacity) {
    this.capacity = capacity;
  }

  /** Adds an element. Returns false if the mailbox is full. */
  boolean offer(T element) {
    if (size.incrementAndGet() > capacity) {
      size.decrementAndGet();
      return false;
    }
    queue.add(element);
    wakeIfAsleep();
    return true;
  }

  /** Ends the consumer's current wait, or else its next one. */
  void wake() {
    woken = true;
    wakeIfAsleep();
  }

  /**
   * Waits for an element or a wake-up, up to {@code maxNanos}.
   *
   * @throws InterruptedException if the thread was interrupted
   */
  void await(long maxNanos) throws InterruptedException {
    if (maxNanos > 0) {
      sleeping = Thread.currentThread();
      // Check after setting sleeping: producers that add later see it and wake this thread.
      if (queue.isEmpty() && !woken) {
        LockSupport.parkNanos(this, maxNanos);
      }
      sleeping = null;
    }
    woken = false;
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Moves up to {@code max} elements to the end of {@code list}. */
  void drainTo(List<? super T> list, int max) {
    int moved = 0;
    while (moved < max) {
      T element = queue.poll();
      if (element == null) {
        break;
      }
      list.add(element);
      moved++;
    }
    size.addAndGet(-moved);
  }

  private void wakeIfAsleep() {
    Thread receiver = sleeping;
    if (receiver != null) {
      sleeping = null; // One wake-up is enough.
      LockSupport.unpark(receiver);
    }
  }
}
