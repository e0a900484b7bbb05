package io.mq.node.server.sqs;

import static io.mq.node.server.auth.Authenticator.FORWARDED;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.ConnectionBudget;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.ProxyClient;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Forwards requests to the leader, and cancels them when the leader changes or, for receives, when
 * the client leaves. Thread-safe.
 */
final class Forwarder implements AutoCloseable {

  /** Longer than a receive may wait. */
  private static final long MAX_WAIT_MILLIS = 25_000;

  /** The wait of a receive that names none, which only the leader knows. */
  private static final int OF_QUEUE = -1;

  private static final int CONNECTIONS_OF_OTHERS = 256;
  private static final Executor AFTER_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final int timeoutMillis;
  private final int maxConnections;
  private final Semaphore receives;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
  private final AtomicLong leaderChanges = new AtomicLong();

  /** Started by the first request, so that nodes without SQS clients do not pay for it. */
  private ProxyClient client;

  Forwarder(int timeoutMillis, int maxReceives) {
    this.timeoutMillis = timeoutMillis;
    this.maxConnections =
        Math.min(maxReceives + CONNECTIONS_OF_OTHERS, ConnectionBudget.OF_PROCESS.forwarded());
    // Receives may wait for long, so they must leave connections to the other requests.
    int ofOthers = Math.min(CONNECTIONS_OF_OTHERS, maxConnections / 2);
    this.receives = new Semaphore(Math.min(maxReceives, maxConnections - ofOthers));
  }

  /** Such a request is not forwarded again. */
  static boolean isForwarded(HttpRequest http) {
    return http.header(FORWARDED) != null;
  }

  /**
   * Returns how long a request has waited before it was forwarded to this node: the value of {@link
   * Authenticator#FORWARDED}. Nodes of release 0.2 send {@code true} instead.
   */
  static long waitedMillis(HttpRequest http) {
    String value = http.header(FORWARDED);
    return value != null && value.matches("[0-9]{1,9}") ? Long.parseLong(value) : 0;
  }

  /** Returns a number that changes with the leader. Read it before asking who leads. */
  long leaderChanges() {
    return leaderChanges.get();
  }

  /** Cancels all requests, so that they are repeated at the next leader. Does not block. */
  void onLeaderChange() {
    leaderChanges.incrementAndGet();
    List<CompletableFuture<?>> obsolete = List.copyOf(pending);
    if (!obsolete.isEmpty()) {
      Thread.startVirtualThread(() -> obsolete.forEach(reply -> reply.cancel(false)));
    }
  }

  /**
   * Sends a request to the leader with its host and signature.
   *
   * @param seenChanges {@link #leaderChanges} before {@code leaderUrl} was learned
   * @return the response; empty if the request must be repeated
   */
  CompletableFuture<Optional<HttpResponse>> forward(
      Request request, String leaderUrl, long seenChanges) {
    return (request.isReceive()
            ? receive(request, leaderUrl, seenChanges)
            : send(request, leaderUrl, seenChanges))
        .thenApply(reply -> reply.flatMap(Forwarder::relay));
  }

  private CompletableFuture<Optional<ProxyClient.Reply>> receive(
      Request request, String leaderUrl, long seenChanges) {
    HttpRequest http = request.http();
    boolean mayWait = http.tryWait();
    if (mayWait && receives.tryAcquire()) {
      http.endTurn();
      return send(request, leaderUrl, seenChanges).whenComplete((_, _) -> receives.release());
    }
    // No connection is left to wait on. A receive may always return early and empty, so this
    // consumer polls once a second instead.
    return send(request.after(MAX_WAIT_MILLIS), leaderUrl, seenChanges)
        .thenCompose(
            reply -> {
              int waitSeconds = waitSeconds(request);
              if (waitSeconds == 0 || reply.filter(Forwarder::hasNoMessages).isEmpty()) {
                return CompletableFuture.completedFuture(reply);
              }
              if (mayWait) {
                http.endTurn();
                return CompletableFuture.supplyAsync(() -> reply, AFTER_A_SECOND);
              }
              return waitSeconds == OF_QUEUE
                  ? CompletableFuture.completedFuture(reply)
                  : CompletableFuture.failedFuture(http.noRoomToWait());
            });
  }

  private static int waitSeconds(Request receive) {
    try {
      return receive
          .parameters()
          .number("WaitTimeSeconds", 0, ReceiveOperations.MAX_WAIT_SECONDS)
          .orElse(OF_QUEUE);
    } catch (SqsException e) {
      return 0; // The leader reports that.
    }
  }

  /** Each message has a receipt handle, in JSON as in XML. */
  private static boolean hasNoMessages(ProxyClient.Reply reply) {
    return reply.status() == 200
        && !new String(reply.body(), StandardCharsets.ISO_8859_1).contains("ReceiptHandle");
  }

  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity, as intended.
  private CompletableFuture<Optional<ProxyClient.Reply>> send(
      Request request, String leaderUrl, long seenChanges) {
    HttpRequest http = request.http();
    CompletableFuture<Void> left =
        request.isReceive() ? http.watchForDisconnect() : new CompletableFuture<>();
    if (left.isDone()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    CompletableFuture<ProxyClient.Reply> reply =
        client(http)
            .send(
                http,
                leaderUrl,
                Map.of(
                    Request.INVOCATION,
                    request.id(),
                    FORWARDED,
                    Long.toString(request.waitedMillis())),
                timeoutMillis + MAX_WAIT_MILLIS);
    pending.add(reply);
    if (leaderChanges.get() != seenChanges) {
      reply.cancel(false);
    }
    var _ = left.thenRun(() -> reply.cancel(false));
    return reply.handle(
        (received, failure) -> {
          pending.remove(reply);
          return failure == null ? Optional.of(received) : Optional.empty();
        });
  }

  private synchronized ProxyClient client(HttpRequest http) {
    if (client == null) {
      client = new ProxyClient(maxConnections, http);
    }
    return client;
  }

  private static Optional<HttpResponse> relay(ProxyClient.Reply reply) {
    String error = reply.headers().get(Headers.ERROR);
    // A newer version may have more codes.
    if (Stream.of(ErrorCode.values())
        .anyMatch(code -> code.name().equals(error) && Attempts.isTransient(code))) {
      return Optional.empty();
    }
    HttpResponse response =
        HttpResponse.of(
            reply.status(),
            reply.headers().getOrDefault("Content-Type", "text/plain"),
            reply.body());
    reply
        .headers()
        .forEach(
            (name, value) -> {
              if (name.toLowerCase(Locale.ROOT).startsWith("x-amzn-")) {
                response.header(name, value);
              }
            });
    return Optional.of(response);
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
    }
  }
}
