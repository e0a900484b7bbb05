package io.mq.node.server.http;

import io.mq.shared.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Shares a resource among requests, so that a flood delays only those who cause it. The requests of
 * one kind from one client are a <em>flow</em>. Three rules apply:
 *
 * <ul>
 *   <li>A flow gets more only while it holds less than is free. A single flow thus takes half, and
 *       the next one is admitted at once.
 *   <li>When they have to wait, clients take turns, and so do the flows of a client.
 *   <li>A request may wait only while its client has fewer waiting than there is room left, or if
 *       it is the first of its flow and there is any room.
 * </ul>
 *
 * <p>Thread-safe. Futures complete outside the lock.
 */
final class FairQueue {

  private static final class Flow {
    final ArrayDeque<Ticket> waiting = new ArrayDeque<>(1);
    long held;
  }

  private static final class Client {
    /** Only those that wait, in the order of their turns. */
    final LinkedHashMap<Key, Flow> flows = new LinkedHashMap<>();

    int waiting;
  }

  private record Key(Object client, Object kind) {}

  /** The claim of one request. */
  final class Ticket {
    private final Key key;
    private final long amount;
    private final long arrivalNanos = System.nanoTime();
    private final CompletableFuture<Void> admitted = new CompletableFuture<>();
    private boolean holds;

    private Ticket(Key key, long amount) {
      this.key = key;
      this.amount = amount;
    }

    /** Completes at the request's turn, or fails as throttled if that has come too late. */
    CompletableFuture<Void> admitted() {
      return admitted;
    }

    /** Gives back what an admitted request holds. Does nothing the second time. */
    void release() {
      leave(this).forEach(Runnable::run);
    }
  }

  private final int maxWaiting;
  private final long maxWaitNanos;

  /** Those that hold or wait. */
  private final Map<Key, Flow> flows = new HashMap<>();

  /** Only those that wait, in the order of their turns. */
  private final LinkedHashMap<Object, Client> clients = new LinkedHashMap<>();

  /** Negative after a request that was larger than the rest. */
  private long free;

  private int waiting;

  FairQueue(long capacity, int maxWaiting, Duration maxWait) {
    this.free = capacity;
    this.maxWaiting = maxWaiting;
    this.maxWaitNanos = maxWait.toNanos();
  }

  /**
   * Asks for a part of the resource.
   *
   * @throws ApiException {@link ErrorCode#BUSY} if the request can neither start nor wait
   */
  synchronized Ticket enter(Object client, Object kind, long amount) throws ApiException {
    Ticket ticket = new Ticket(new Key(client, kind), amount);
    Flow flow = flows.computeIfAbsent(ticket.key, _ -> new Flow());
    // Each release admits all flows that may go on, so this overtakes none of them.
    if (flow.held < free) {
      hold(flow, ticket);
      ticket.admitted.complete(null);
      return ticket;
    }
    int ahead = flow.waiting.isEmpty() ? 0 : clients.get(client).waiting;
    if (ahead >= maxWaiting - waiting) {
      forgetIfIdle(ticket.key, flow);
      throw ApiException.throttled(
          "%d requests are waiting for their turn, and this client has its share of the %d that may; send them more slowly"
              .formatted(waiting, maxWaiting));
    }
    Client owner = clients.computeIfAbsent(client, _ -> new Client());
    owner.flows.putIfAbsent(ticket.key, flow);
    flow.waiting.add(ticket);
    owner.waiting++;
    waiting++;
    return ticket;
  }

  private ApiException tooLate() {
    return ApiException.throttled(
        "this request has not had its turn within %d ms; send requests more slowly"
            .formatted(maxWaitNanos / 1_000_000));
  }

  private void hold(Flow flow, Ticket ticket) {
    ticket.holds = true;
    flow.held += ticket.amount;
    free -= ticket.amount;
  }

  /** Returns the notifications for the requests whose wait has ended. */
  private synchronized List<Runnable> leave(Ticket ticket) {
    List<Runnable> notifications = new ArrayList<>();
    if (!ticket.holds) {
      return notifications;
    }
    ticket.holds = false;
    Flow left = flows.get(ticket.key);
    left.held -= ticket.amount;
    free += ticket.amount;
    forgetIfIdle(ticket.key, left);
    for (Flow flow = nextFlow(); flow != null; flow = nextFlow()) {
      Ticket next = takeTurn(flow);
      // No timer is needed: each request that holds something ends at its own timeout.
      if (System.nanoTime() - next.arrivalNanos >= maxWaitNanos) {
        forgetIfIdle(next.key, flow);
        notifications.add(() -> next.admitted.completeExceptionally(tooLate()));
      } else {
        hold(flow, next);
        notifications.add(() -> next.admitted.complete(null));
      }
    }
    return notifications;
  }

  /** Returns null if none may go on. The search is short: it skips only flows that hold some. */
  private Flow nextFlow() {
    if (free > 0) {
      for (Client client : clients.values()) {
        for (Flow flow : client.flows.values()) {
          if (flow.held < free) {
            return flow;
          }
        }
      }
    }
    return null;
  }

  /** Removes the first request of a flow, and moves the flow and its client to the back. */
  private Ticket takeTurn(Flow flow) {
    Ticket ticket = flow.waiting.remove();
    Client client = clients.remove(ticket.key.client());
    client.flows.remove(ticket.key);
    if (!flow.waiting.isEmpty()) {
      client.flows.put(ticket.key, flow);
    }
    if (--client.waiting > 0) {
      clients.put(ticket.key.client(), client);
    }
    waiting--;
    return ticket;
  }

  private void forgetIfIdle(Key key, Flow flow) {
    if (flow.held == 0 && flow.waiting.isEmpty()) {
      flows.remove(key);
    }
  }
}
