package io.mq.node.server.http;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/** A request on a connection of Jetty. */
final class DirectTransport implements Transport {

  private final Request request;
  private final Response response;
  private final Callback done;
  private final ConnectionLimit connections;
  private final ConnectionMemory memory;
  private DisconnectWatch watch;
  private boolean countsAsWaiting;
  private boolean closesAtEnd;

  /** The body that a client is still sending over TLS, or null. */
  private RefusedBody refused;

  DirectTransport(Request request, Response response, Callback done, Limits limits) {
    this.request = request;
    this.response = response;
    this.done = done;
    this.connections = limits.connections();
    this.memory = limits.memory();
    // A handler may take longer than the idle timeout, which still ends reads and writes.
    request.addIdleTimeoutListener(_ -> false);
  }

  @Override
  public Head head() {
    HttpURI uri = request.getHttpURI();
    return new Head(
        request.getMethod(),
        uri.getPath(),
        uri.getQuery(),
        request.getHeaders(),
        request.getConnectionMetaData().isSecure(),
        request.getBeginNanoTime());
  }

  @Override
  public Content.Source body() {
    return request;
  }

  @Override
  public String serverName() {
    return Request.getServerName(request);
  }

  @Override
  public String clientAddress() {
    // A connection that was reset at once has no address.
    return String.valueOf(Request.getRemoteAddr(request));
  }

  @Override
  public Optional<Request> direct() {
    return Optional.of(request);
  }

  @Override
  public boolean tryWait() {
    endWait();
    countsAsWaiting = memory.hasRoomToWait() && connections.tryWait();
    return countsAsWaiting;
  }

  private void endWait() {
    if (countsAsWaiting) {
      countsAsWaiting = false;
      connections.endWait();
    }
  }

  @Override
  public CompletableFuture<Void> watch() {
    return input().start();
  }

  @Override
  public boolean hasClientLeft() {
    return input().hasEnded();
  }

  private DisconnectWatch input() {
    if (watch == null) {
      watch = new DisconnectWatch(request.getConnectionMetaData().getConnection());
    }
    return watch;
  }

  /** Lets Jetty read the connection again, which it does as soon as the response has ended. */
  @Override
  public void stopWatching() {
    if (watch != null && !watch.stop()) {
      // The client must send its next requests again, on another connection.
      if (isCommitted()) {
        closesAtEnd = true;
      } else {
        responseHeaders().put(HttpHeader.CONNECTION, "close");
      }
    }
  }

  @Override
  public HttpFields.Mutable responseHeaders() {
    return response.getHeaders();
  }

  @Override
  public void respond(int status) {
    response.setStatus(status);
    if (!hasWholeBody()) {
      // The rest of a rejected body is still on its way.
      responseHeaders().put(HttpHeader.CONNECTION, "close");
    } else if ((connections.isCrowded() || memory.isExhausted())
        && status != HttpStatus.SWITCHING_PROTOCOLS_101) {
      closesAtEnd = true; // Jetty would wait for the client to close its half.
      responseHeaders().put(HttpHeader.CONNECTION, "close");
    }
  }

  private boolean hasWholeBody() {
    if (!request.getConnectionMetaData().isSecure()) {
      return request.consumeAvailable();
    }
    RefusedBody rest = new RefusedBody(request);
    refused = rest.dropAvailable() ? null : rest;
    return refused == null;
  }

  @Override
  public void write(boolean isLast, ByteBuffer bytes, Callback written) {
    if (!isLast && WholeChunks.suit(request, response)) {
      WholeChunks.write(request, response, bytes, written);
    } else if (isLast && refused != null && !isCommitted()) {
      // The client gets the whole response now. Only the last write closes the connection.
      responseHeaders().put(HttpHeader.CONTENT_LENGTH, bytes.remaining());
      Runnable end = () -> response.write(true, BufferUtil.EMPTY_BUFFER, written);
      response.write(false, bytes, Callback.from(() -> refused.dropRest(end), written::failed));
    } else {
      response.write(isLast, bytes, written);
    }
  }

  @Override
  public boolean isCommitted() {
    return response.isCommitted();
  }

  @Override
  public void disconnect() {
    request.getConnectionMetaData().getConnection().getEndPoint().close();
  }

  @Override
  public void end(Throwable failure) {
    endWait();
    if (closesAtEnd || failure != null) {
      disconnect();
    }
    if (failure == null) {
      done.succeeded();
    } else {
      done.failed(new Request.Handler.AbortException(failure));
    }
  }
}
