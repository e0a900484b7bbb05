package io.mq.node.server.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/**
 * Brings one request and takes its response: on the client's own connection, or through a follower.
 * An {@link Exchange} treats both alike. No method blocks.
 */
public interface Transport extends Content.Sink {

  /** The header by which a follower tells the leader that the client of a request has left. */
  String CLIENT_LEFT = "Mq-Client-Left";

  /**
   * What is known of a request before its body.
   *
   * @param query null if the URL has none
   * @param isSecure true if the client uses TLS
   */
  record Head(
      String method,
      String path,
      String query,
      HttpFields headers,
      boolean isSecure,
      long beginNanos) {}

  Head head();

  Content.Source body();

  /** Returns the host that the client has called. */
  String serverName();

  String clientAddress();

  /** Returns the request if it has a connection of its own. */
  Optional<Request> direct();

  /** See {@link HttpRequest#tryWait}. */
  boolean tryWait();

  /** Returns what completes if the client leaves before its response ends. Called at most once. */
  CompletableFuture<Void> watch();

  /**
   * Returns true if the client is known to have closed its connection. Must be called after the
   * body was read, and not after {@link #watch}.
   */
  default boolean hasClientLeft() {
    return false;
  }

  /** Returns whether the metrics of this node count a response. Its error code may be null. */
  default boolean isCounted(String errorCode) {
    return true;
  }

  /**
   * Returns what completes if the follower that has the client stops or falls silent, so that a
   * wait must end.
   */
  default CompletableFuture<Void> stopping() {
    return new CompletableFuture<>();
  }

  /** Must be called before the last write. */
  void stopWatching();

  HttpFields.Mutable responseHeaders();

  /** Begins the response, whose status and headers leave with the first write. */
  void respond(int status);

  /** Returns true after the first write. */
  boolean isCommitted();

  /** Fails the pending read or write, and shows the client that its response is incomplete. */
  void disconnect();

  /** Ends the request; the failure is null if all of the response was written. */
  void end(Throwable failure);
}
