package io.mq.shared.client;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Batches;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Carries the operations of a client's threads to one node. While few requests are under way, an
 * operation leaves at once, on its caller's thread and its own route. Otherwise it queues, and all
 * that have queued leave together when a request ends.
 *
 * <p>This is one attempt: each caller retries for itself, with its own session and deadline. Shared
 * requests are sent by background threads, so that the deadline or the interrupt of one caller
 * cannot end the request of the others. The queue has at most one entry for each blocked caller.
 * Thread-safe.
 */
final class Lane {

  /** With one, two threads would take turns. With more, less gathers for each request. */
  static final int MAX_UNDER_WAY = 2;

  /**
   * A request that takes several times as long as usual has stalled. It no longer counts as under
   * way, so that one that hangs holds up no other. A fixed time would end the sharing on a machine
   * that is overloaded, where it helps most.
   */
  private static final int STALL_FACTOR = 4;

  private static final long MAX_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int MAX_REQUEST_CHARS = 128 << 10;

  /** How long operations travel alone after a node has refused a shared request. */
  private static final long FALLBACK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** How an attempt has ended. */
  private sealed interface End {}

  private record Answered(Reply reply) implements End {}

  private record Lost(NoResponseException failure) implements End {}

  /** The shared request had no effect, and the caller is to send a request of its own. */
  private record SendAlone() implements End {}

  /** An operation whose caller is blocked. */
  private static final class Waiter {
    final Thread thread = Thread.currentThread();
    final HttpRequest request;
    final String operation;
    final Patience patience;

    /** Set under the lane's lock when it leaves the queue. From then on, it may take effect. */
    volatile boolean hasLeft;

    volatile End end;

    Waiter(HttpRequest request, String operation, Patience patience) {
      this.request = request;
      this.operation = operation;
      this.patience = patience;
    }

    /** Called by one thread. The first end counts. */
    void finish(End how) {
      if (end == null) {
        end = how;
        LockSupport.unpark(thread);
      }
    }
  }

  /** A request under way. Compared by identity. */
  private static final class Flight {
    final long start = System.nanoTime();
    final List<Waiter> waiters = new ArrayList<>();
  }

  private final String url;
  private final Transfers transfers;
  private final Executor senders;
  private final long maxStallNanos;
  private final long fallbackNanos;
  private final ArrayDeque<Waiter> queue = new ArrayDeque<>();

  /** The requests that have neither ended nor stalled, oldest first. */
  private final ArrayDeque<Flight> underWay = new ArrayDeque<>();

  /** From a quarter of the maximum to all of it. Written under the lock. */
  private volatile long stallNanos;

  private volatile long sharesFrom = System.nanoTime();

  Lane(String url, Transfers transfers, Executor senders) {
    this(url, transfers, senders, MAX_STALL_NANOS, FALLBACK_NANOS);
  }

  Lane(String url, Transfers transfers, Executor senders, long maxStallNanos, long fallbackNanos) {
    this.maxStallNanos = maxStallNanos;
    this.stallNanos = maxStallNanos;
    this.fallbackNanos = fallbackNanos;
    this.url = url;
    this.transfers = transfers;
    this.senders = senders;
  }

  /** Returns true if operations are under way. */
  synchronized boolean isBusy() {
    return !underWay.isEmpty();
  }

  /** Makes one attempt at an operation of a session, together with its piggyback if it has one. */
  Reply send(Change change, Patience patience) throws NoResponseException {
    Piggyback piggyback = change.piggyback();
    if (piggyback == null || piggyback.isAnswered()) {
      return send(change.request(), change.operation(), patience);
    }
    Waiter carried = new Waiter(piggyback.change.request(), piggyback.change.operation(), patience);
    Waiter own = new Waiter(change.request(), change.operation(), patience);
    deliver(List.of(carried, own));
    if (carried.end instanceof Answered(Reply reply)) {
      piggyback.received(reply);
    }
    return reply(own, own.end);
  }

  /**
   * Makes one attempt at an operation of a session.
   *
   * @param request the operation as a request of its own
   * @param operation its fields in a shared request
   */
  Reply send(HttpRequest request, String operation, Patience patience) throws NoResponseException {
    long now = System.nanoTime();
    if (now - sharesFrom < 0) {
      return transfers.send(url, request, patience);
    }
    Waiter waiter = new Waiter(request, operation, patience);
    Flight own = startOrQueue(waiter);
    if (own != null) {
      try {
        return transfers.send(url, request, patience);
      } finally {
        sendInBackground(next(own));
      }
    }
    return reply(waiter, await(waiter));
  }

  private Reply reply(Waiter waiter, End end) throws NoResponseException {
    return switch (end) {
      case Answered(Reply reply) -> reply;
      case Lost(NoResponseException failure) -> throw failure;
      case SendAlone() -> transfers.send(url, waiter.request, waiter.patience);
    };
  }

  /** Returns null if the operation has to queue. */
  private synchronized Flight startOrQueue(Waiter waiter) {
    if (queue.isEmpty() && hasRoom()) {
      underWay.add(new Flight());
      return underWay.getLast();
    }
    queue.add(waiter);
    return null;
  }

  private boolean hasRoom() {
    long now = System.nanoTime();
    while (!underWay.isEmpty() && now - underWay.getFirst().start >= stallNanos) {
      underWay.removeFirst();
    }
    return underWay.size() < MAX_UNDER_WAY;
  }

  /**
   * Returns the next request, which the caller must send, or null if none can leave now.
   *
   * @param ended null if no request has ended
   */
  private synchronized Flight next(Flight ended) {
    if (ended != null) {
      underWay.remove(ended);
      long latest = Math.min(STALL_FACTOR * (System.nanoTime() - ended.start), maxStallNanos);
      stallNanos = Math.max((7 * stallNanos + latest) / 8, maxStallNanos / 4);
    }
    if (queue.isEmpty() || !hasRoom()) {
      return null;
    }
    Flight flight = new Flight();
    int chars = 0;
    while (!queue.isEmpty()
        && flight.waiters.size() < Batches.MAX_OPERATIONS
        && chars < MAX_REQUEST_CHARS) {
      Waiter waiter = queue.remove();
      waiter.hasLeft = true;
      chars += waiter.operation.length();
      flight.waiters.add(waiter);
    }
    underWay.add(flight);
    return flight;
  }

  /** Returns true if the operation was still in the queue, and so will never be sent. */
  private synchronized boolean withdraw(Waiter waiter) {
    return !waiter.hasLeft && queue.remove(waiter);
  }

  /** Like a request of its own, one that has left is interrupted only on a virtual thread. */
  private End await(Waiter waiter) {
    long start = Clock.now();
    boolean interrupted = false;
    try {
      while (waiter.end == null) {
        // Otherwise the link decides how long the request may take.
        boolean hasLimit = waiter.patience.isStrict() || !waiter.hasLeft;
        long left = hasLimit ? waiter.patience.deadline() - Clock.now() : Long.MAX_VALUE;
        interrupted |= Thread.interrupted();
        if (left <= 0 || interrupted) {
          boolean sent = !withdraw(waiter);
          if (left <= 0 || !sent || waiter.thread.isVirtual()) {
            String why =
                interrupted
                    ? "interrupted"
                    : NoResponseException.noResponseWithin(
                        TimeUnit.NANOSECONDS.toMillis(Clock.now() - start));
            return new Lost(new NoResponseException(why, true, sent, !interrupted, null));
          }
        }
        LockSupport.parkNanos(this, waiter.hasLeft ? left : Math.min(left, stallNanos));
        if (!waiter.hasLeft) {
          sendInBackground(next(null));
        }
      }
      return waiter.end;
    } finally {
      if (interrupted) {
        waiter.thread.interrupt();
      }
    }
  }

  private void sendInBackground(Flight first) {
    if (first != null) {
      senders.execute(() -> {
        for (Flight flight = first; flight != null; flight = next(flight)) {
          deliver(flight.waiters);
        }
      });
    }
  }

  private void deliver(List<Waiter> waiters) {
    End rest;
    try {
      rest = exchange(waiters);
    } catch (NoResponseException e) {
      if (e.getCause() instanceof JsonException) {
        fallBack();
      }
      rest = new Lost(e);
    }
    for (Waiter waiter : waiters) {
      waiter.finish(rest);
    }
  }

  /** Sends a request, and returns the end of the operations that got no result of their own. */
  private End exchange(List<Waiter> waiters) throws NoResponseException {
    Patience patience = waiters.getFirst().patience;
    for (Waiter waiter : waiters) {
      patience = patience.or(waiter.patience);
    }
    if (waiters.size() == 1) {
      return new Answered(transfers.send(url, waiters.getFirst().request, patience));
    }
    if (System.nanoTime() - sharesFrom < 0) {
      return new SendAlone();
    }
    StringBuilder body = new StringBuilder(256 * waiters.size()).append("{\"operations\":[");
    for (Waiter waiter : waiters) {
      body.append('{').append(waiter.operation).append("},");
    }
    body.setLength(body.length() - 1);
    HttpRequest request =
        HttpRequest.json("POST", Batches.PATH, body.append("]}").toString())
            .with(Headers.ONLY_TEXT, "true");
    Optional<HttpResponse> other =
        transfers.stream(url, request, patience, results -> distribute(results, waiters));
    int status = other.map(HttpResponse::status).orElse(200);
    if (status / 100 == 4 || status == 501) {
      // The node has a lower limit on bodies, or a proxy knows no such path.
      // If the reason also applies to single operations, each will hear it for itself.
      fallBack();
      return new SendAlone();
    }
    if (status / 100 != 2) {
      return new Answered(other.orElseThrow());
    }
    if (waiters.stream().allMatch(waiter -> waiter.end != null)) {
      return null;
    }
    fallBack();
    throw new NoResponseException("the response lacks a result", true, true, false, null);
  }

  private static Void distribute(InputStream results, List<Waiter> waiters) throws IOException {
    Json.readEach(
        results,
        "results",
        (JsonObject result) -> {
          Waiter waiter = waiters.get((int) result.number("index", 0, waiters.size() - 1));
          waiter.finish(new Answered(new Reply.Part((int) result.number("status"), result)));
        });
    return null;
  }

  private void fallBack() {
    sharesFrom = System.nanoTime() + fallbackNanos;
  }
}
