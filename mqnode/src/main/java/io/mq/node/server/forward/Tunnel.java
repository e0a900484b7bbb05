package io.mq.node.server.forward;

import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Transfer;
import io.mq.node.server.http.Transport;
import io.mq.node.server.peer.Pipe;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/**
 * A follower's end of its tunnel to the leader. A request needs no timer: the leader answers within
 * its own limits, or else the tunnel is closed, by its pings or by a change of leader. Thread-safe.
 */
final class Tunnel extends TunnelEnd {

  private static final Packet.Piece BROKEN =
      new Packet.Piece(0, 0, HttpFields.EMPTY, true, new byte[0]);

  private final CompletableFuture<Void> open = new CompletableFuture<>();
  private final AtomicLong lastId = new AtomicLong();

  /** At most one for each connection of a client. */
  private final Map<Long, Call> calls = new ConcurrentHashMap<>();

  private final BooleanSupplier isStopping;

  Tunnel(Executor selector, BooleanSupplier isBlocked, BooleanSupplier isStopping) {
    super(selector, isBlocked);
    this.isStopping = isStopping;
  }

  @Override
  public void opened(Pipe pipe) {
    super.opened(pipe);
    open.complete(null);
  }

  /**
   * Sends a request once.
   *
   * @param more headers to add or replace
   * @param waits whether the request may wait for messages
   */
  CompletableFuture<Reply> forward(HttpRequest request, Map<String, String> more, boolean waits) {
    return open.thenCompose(_ -> new Call(request).start(more, waits));
  }

  /**
   * Asks the leader to end all waits. To abort them could lose the messages that they are taking.
   */
  void endWaits() {
    calls.keySet().forEach(id -> send(new Packet.Stop(id)));
  }

  /** Closes the tunnel to a former leader, unless all that is left are downloads. */
  void retire() {
    if (!open.isDone() || calls.values().stream().anyMatch(call -> !call.isDownload)) {
      closed();
    }
  }

  @Override
  void handle(Packet packet) {
    Call call = calls.get(packet.id());
    if (call != null && packet instanceof Packet.Piece piece) {
      call.received(piece);
    } else if (call != null) {
      call.abort();
    }
  }

  @Override
  void abortAll() {
    open.completeExceptionally(Reply.notServed());
    calls.values().forEach(Call::abort);
  }

  private final class Call {
    private final long id = lastId.incrementAndGet();
    private final HttpRequest request;
    private final CompletableFuture<Reply> reply = new CompletableFuture<>();

    /** The leader sends no more than {@link Packet#WINDOW} ahead. */
    private final BlockingQueue<Packet.Piece> pieces = new LinkedBlockingQueue<>();

    private volatile boolean isDownload;

    Call(HttpRequest request) {
      this.request = request;
    }

    CompletableFuture<Reply> start(Map<String, String> more, boolean waits) {
      Transport from = request.transport();
      HttpFields.Mutable headers = HttpFields.build(from.head().headers());
      request.forwardingHeaders().forEach(headers::put);
      more.forEach(headers::put);
      Packet packet =
          new Packet.Request(
              id,
              request.method(),
              request.target(),
              headers,
              request.isSecure(),
              String.valueOf(from.serverName()),
              from.clientAddress(),
              waits && request.tryWait(),
              request.body());
      CompletableFuture<Void> left = waits ? beginWait() : new CompletableFuture<>();
      calls.put(id, this);
      // Checked after the put: either this sees the end of the tunnel, or that sees this call.
      if (isClosed() || left.isDone()) {
        calls.remove(id);
        throw Reply.notServed();
      }
      send(packet);
      if (isStopping.getAsBoolean()) {
        send(new Packet.Stop(id));
      }
      var _ = left.thenRun(this::abort);
      return reply;
    }

    /** A request with a large body stays in flight, since it needs that body to be repeated. */
    private CompletableFuture<Void> beginWait() {
      request.endTurn();
      return request.body().length <= HttpRequest.KEPT_BODY_BYTES
          ? request.startWaiting()
          : request.watchForDisconnect();
    }

    void received(Packet.Piece piece) {
      if (piece.isLast()) {
        calls.remove(id);
      }
      if (reply.isDone()) {
        pieces.add(piece);
      } else if (piece.isLast()) {
        reply.complete(
            new Reply(piece.headers(), HttpResponse.relayed(piece.status(), piece.bytes())));
      } else {
        pieces.add(piece);
        isDownload = !piece.headers().contains(HttpHeader.CONTENT_TYPE, "text/event-stream");
        request.whenEnded(this::abort);
        // A subscription holds pieces only while its client is slow, and is counted then.
        long memoryBytes = isDownload ? (long) Packet.WINDOW * Transfer.STEP_BYTES : 0;
        reply.complete(
            new Reply(
                piece.headers(), HttpResponse.relayed(piece.status(), memoryBytes, this::copyTo)));
      }
    }

    private void copyTo(OutputStream out) throws IOException {
      try {
        for (Packet.Piece piece = pieces.take(); piece.id() == id; piece = pieces.take()) {
          out.write(piece.bytes());
          if (piece.isLast()) {
            return;
          }
          out.flush();
          send(new Packet.Taken(id));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // The node is stopping.
      }
      throw Reply.lost();
    }

    void abort() {
      if (calls.remove(id) != null) {
        send(new Packet.Abort(id));
        pieces.add(BROKEN);
        reply.completeExceptionally(Reply.lost());
      }
    }
  }
}
