package io.mq.node.server.forward;

import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * The leader's end of a tunnel: hands each request to the server of the client port. Thread-safe.
 */
public final class ForwardedRequests extends TunnelEnd {

  private static final long CHECK_MILLIS = 100;

  private final HttpServer server;

  /** The server admits or refuses each, by its usual limits. */
  private final Map<Long, Forwarded> requests = new ConcurrentHashMap<>();

  private final long maxSilentMillis;
  private final LongSupplier silentMillis;
  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  /** When the last packet came. Confined to the selector's thread. */
  private long heardNanos;

  /**
   * Creates the end of a follower's tunnel.
   *
   * @param maxSilentMillis the silence after which the follower's waits end
   * @param silentMillis returns for how long the follower has answered no heartbeat
   */
  public ForwardedRequests(
      HttpServer server,
      BooleanSupplier isBlocked,
      long maxSilentMillis,
      LongSupplier silentMillis) {
    super(server.selector(), isBlocked);
    this.server = server;
    this.maxSilentMillis = maxSilentMillis;
    this.silentMillis = silentMillis;
  }

  private void checkLater() {
    if (isCheckDue.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, server.selector())
          .execute(this::endWaitsIfSilent);
    }
  }

  /**
   * A follower that has frozen or vanished closes no connection, and its waits would take messages
   * that reach no client. They end with a refusal, so a follower that was only slow sends them
   * again.
   */
  private void endWaitsIfSilent() {
    isCheckDue.set(false);
    long tunnelMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heardNanos);
    if (Math.min(tunnelMillis, silentMillis.getAsLong()) > maxSilentMillis) {
      requests.values().forEach(request -> request.stopping.complete(null));
    }
    if (!requests.isEmpty()) {
      checkLater();
    }
  }

  @Override
  void handle(Packet packet) {
    heardNanos = System.nanoTime();
    Optional<Forwarded> known = Optional.ofNullable(requests.get(packet.id()));
    switch (packet) {
      case Packet.Request request -> {
        Forwarded forwarded = new Forwarded(request);
        requests.put(request.id(), forwarded);
        server.serve(forwarded);
      }
      case Packet.Stop _ -> known.ifPresent(it -> it.stopping.complete(null));
      case Packet.Taken _ -> known.ifPresent(Forwarded::taken);
      case Packet.Abort _, Packet.Piece _ -> known.ifPresent(Forwarded::disconnect);
    }
  }

  @Override
  void abortAll() {
    requests.values().forEach(Forwarded::disconnect);
  }

  private final class Forwarded implements Transport {
    private final Packet.Request packet;
    private final Head head;
    private final HttpFields.Mutable responseHeaders = HttpFields.build();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();
    private byte[] body;
    private int status;
    private boolean isCommitted;

    // The pieces that the client has not taken yet, and the write that waits for it. Guarded by
    // this.
    private int ahead;
    private Callback blocked;

    Forwarded(Packet.Request request) {
      packet = request.withoutBody();
      body = request.body();
      String[] target = request.target().split("\\?", 2);
      String query = target.length > 1 ? target[1] : null;
      head =
          new Head(
              request.method(),
              target[0],
              query,
              request.headers(),
              request.isSecure(),
              System.nanoTime());
    }

    @Override
    public Head head() {
      return head;
    }

    /** Forgets the body, for which a request that waits has no memory. */
    @Override
    public Content.Source body() {
      ByteBuffer whole = ByteBuffer.wrap(body);
      body = packet.body();
      return Content.Source.from(whole);
    }

    @Override
    public String serverName() {
      return packet.serverName();
    }

    @Override
    public String clientAddress() {
      return packet.clientAddress();
    }

    @Override
    public Optional<Request> direct() {
      return Optional.empty();
    }

    @Override
    public boolean tryWait() {
      return packet.mayWait();
    }

    @Override
    public CompletableFuture<Void> watch() {
      checkLater();
      return left;
    }

    @Override
    public CompletableFuture<Void> stopping() {
      return stopping;
    }

    @Override
    public void stopWatching() {}

    /** The follower counts a request that it gives up, and tries one again that was not served. */
    @Override
    public boolean isCounted(String errorCode) {
      return !left.isDone()
          && (errorCode == null
              || Attempts.NOT_SERVED.stream().noneMatch(code -> code.name().equals(errorCode)));
    }

    @Override
    public HttpFields.Mutable responseHeaders() {
      return responseHeaders;
    }

    @Override
    public void respond(int with) {
      status = with;
    }

    @Override
    public boolean isCommitted() {
      return isCommitted;
    }

    @Override
    public void write(boolean isLast, ByteBuffer bytes, Callback written) {
      HttpFields headers = isCommitted ? HttpFields.EMPTY : responseHeaders;
      isCommitted = true;
      send(
          new Packet.Piece(packet.id(), status, headers, isLast, BufferUtil.toArray(bytes)),
          isLast ? written::succeeded : () -> awaitClient(written));
    }

    private void awaitClient(Callback written) {
      synchronized (this) {
        ahead++;
        blocked = written;
      }
      resume();
    }

    void taken() {
      synchronized (this) {
        ahead--;
      }
      resume();
    }

    private void resume() {
      Callback written;
      boolean isOpen = requests.containsKey(packet.id());
      synchronized (this) {
        if (blocked == null || (isOpen && ahead >= Packet.WINDOW)) {
          return;
        }
        written = blocked;
        blocked = null;
      }
      if (isOpen) {
        written.succeeded();
      } else {
        written.failed(new IOException("the client has disconnected"));
      }
    }

    @Override
    public void disconnect() {
      if (requests.remove(packet.id()) != null) {
        send(new Packet.Abort(packet.id()));
        left.complete(null);
        resume();
      }
    }

    @Override
    public void end(Throwable failure) {
      if (failure != null) {
        disconnect();
      }
      requests.remove(packet.id());
    }
  }
}
