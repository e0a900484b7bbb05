package io.mq.node.server.forward;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.ConnectionBudget;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.ProxyClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Forwards SQS during an upgrade, to a leader of release 0.8.0 or before. Each request then needs a
 * connection to its client port. Thread-safe.
 */
final class EarlierLeader implements AutoCloseable {

  /** Longer than a receive may wait. */
  private static final long MAX_WAIT_MILLIS = 25_000;

  private static final int CONNECTIONS_OF_OTHERS = 256;
  private static final Executor AFTER_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final int timeoutMillis;
  private final int maxConnections;
  private final Semaphore receives;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

  /** Started by the first request. */
  private ProxyClient client;

  EarlierLeader(int timeoutMillis, int maxReceives) {
    this.timeoutMillis = timeoutMillis;
    this.maxConnections =
        Math.min(maxReceives + CONNECTIONS_OF_OTHERS, ConnectionBudget.OF_PROCESS.forwarded());
    // Receives may wait for long, so they must leave connections to the other requests.
    int ofOthers = Math.min(CONNECTIONS_OF_OTHERS, maxConnections / 2);
    this.receives = new Semaphore(Math.min(maxReceives, maxConnections - ofOthers));
  }

  /** Cancels all requests, so that they are repeated at the next leader. Does not block. */
  void cancelAll() {
    List<CompletableFuture<?>> obsolete = List.copyOf(pending);
    if (!obsolete.isEmpty()) {
      Thread.startVirtualThread(() -> obsolete.forEach(reply -> reply.cancel(false)));
    }
  }

  CompletableFuture<Reply> forward(
      String url,
      HttpRequest request,
      Map<String, String> more,
      boolean waits,
      BooleanSupplier isDeposed) {
    if (!waits) {
      return send(url, request, more, new CompletableFuture<>(), isDeposed);
    }
    request.endTurn();
    CompletableFuture<Void> left = request.watchForDisconnect();
    boolean mayWait = request.tryWait();
    if (mayWait && receives.tryAcquire()) {
      return send(url, request, more, left, isDeposed).whenComplete((_, _) -> receives.release());
    }
    // No connection is left to wait on. A receive may always return early and empty, so this
    // consumer polls once a second instead.
    Map<String, String> hasWaited = new HashMap<>(more);
    hasWaited.put(Authenticator.FORWARDED, Long.toString(MAX_WAIT_MILLIS));
    return CompletableFuture.runAsync(() -> {}, mayWait ? AFTER_A_SECOND : Runnable::run)
        .thenCompose(_ -> send(url, request, hasWaited, left, isDeposed));
  }

  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity, as intended.
  private CompletableFuture<Reply> send(
      String url,
      HttpRequest request,
      Map<String, String> more,
      CompletableFuture<Void> left,
      BooleanSupplier isDeposed) {
    if (left.isDone()) {
      return CompletableFuture.failedFuture(Reply.notServed());
    }
    CompletableFuture<ProxyClient.Reply> reply =
        client(request).send(request, url, more, timeoutMillis + MAX_WAIT_MILLIS);
    pending.add(reply);
    if (isDeposed.getAsBoolean()) {
      reply.cancel(false);
    }
    var _ = left.thenRun(() -> reply.cancel(false));
    return reply.handle(
        (received, failure) -> {
          pending.remove(reply);
          if (failure != null) {
            throw Reply.lost();
          }
          return new Reply(
              received.headers(), HttpResponse.relayed(received.status(), received.body()));
        });
  }

  private synchronized ProxyClient client(HttpRequest first) {
    if (client == null) {
      client = new ProxyClient(maxConnections, first);
    }
    return client;
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
    }
  }
}
