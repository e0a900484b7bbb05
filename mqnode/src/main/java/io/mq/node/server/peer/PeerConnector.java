package io.mq.node.server.peer;

import io.mq.node.replica.link.Greeter;
import io.mq.shared.id.NodeId;
import io.mq.shared.tls.TlsErrors;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;
import okio.ByteString;

/**
 * Opens connections to one peer and authenticates both sides. Logs a refusal once, not on every
 * attempt. Tries the peer's URLs in turn, and stays with one that works. Thread-safe.
 */
final class PeerConnector {

  /**
   * A refusal by the peer.
   *
   * @param permanent the error code, if retrying soon cannot succeed
   */
  record Refused(Optional<ErrorCode> permanent, String reason) {}

  /** Receives the events of a connection, in this order. */
  interface Events {

    /** The peer is about to accept this connection, and then closes an earlier one. */
    default void confirming(WebSocket socket) {}

    /** The connection is open and the peer is authenticated. */
    void up(WebSocket socket);

    /** A message has arrived, possibly before the peer was authenticated. */
    void received(WebSocket socket, ByteBuffer message);

    /** The connection has closed or could not be opened. May be called twice. */
    void down(WebSocket socket, Optional<Refused> refused);
  }

  /** So many attempts take a few seconds, which is longer than a restart of the peer. */
  private static final int FAILURES_TO_REPORT = 20;

  private final NodeId peer;
  private final Handshake handshake;
  private final Greeter greeter;
  private final OkHttpClient client;
  private final ConnectionLog log;
  private String lastRefusal = "";
  private List<String> urls;
  private volatile String url;
  private volatile Optional<String> problem = Optional.empty();
  private int failures;

  PeerConnector(
      NodeId peer,
      List<String> urls,
      Handshake handshake,
      Greeter greeter,
      OkHttpClient client,
      ConnectionLog log) {
    this.peer = peer;
    this.urls = urls;
    this.url = urls.getFirst();
    this.handshake = handshake;
    this.greeter = greeter;
    this.client = client;
    this.log = log;
  }

  NodeId peer() {
    return peer;
  }

  /** Replaces the URLs. Returns false, and changes nothing, if the one in use is not among them. */
  synchronized boolean keepsUrl(List<String> others) {
    if (!others.contains(url)) {
      return false;
    }
    urls = others;
    return true;
  }

  /** Turns to the next URL after an attempt that has not reached the peer. */
  private void missed(Optional<String> unexplained) {
    String tried;
    synchronized (this) {
      unexplained.ifPresent(
          text -> problem = Optional.of("no answer at " + url + " (" + text + ")"));
      url = urls.get((urls.indexOf(url) + 1) % urls.size());
      if (unexplained.isEmpty()
          || failures == FAILURES_TO_REPORT
          || ++failures < FAILURES_TO_REPORT) {
        return;
      }
      tried = String.join(" or ", urls);
    }
    String line = "cannot reach %s at %s (%s)".formatted(peer, tried, unexplained.get());
    if (tried.matches("\\w+://127\\.[\\d.:]+")) {
      log.debug(line); // A node on this machine has been stopped, and has not moved.
    } else {
      log.accept(line + "; if it has moved, correct its address in the configuration file");
    }
  }

  /** Starts to open a connection. Events arrive on other threads. */
  WebSocket dial(Channel channel, Events events) {
    Request hello = hello(channel);
    return client.newWebSocket(hello, new Listener(hello::header, channel, events));
  }

  /**
   * Exchanges greetings again, and leaves the link alone. A node takes the greeting of a request
   * before it finds that no WebSocket is asked for. A peer that misses it gets it with the next
   * connection.
   */
  void greetAgain() {
    Request hello = hello(Channel.LINK);
    client
        .newCall(hello.newBuilder().header("Connection", "close").build())
        .enqueue(
            new Callback() {
              @Override
              public void onResponse(Call call, Response response) {
                response.close();
                Optional<String> answer = greeting(hello::header, response);
                refusal(response)
                    .flatMap(Refused::permanent)
                    .ifPresentOrElse(
                        code -> greeter.refusedBy(peer, code, answer),
                        () -> answer.ifPresent(text -> greeter.answered(peer, text)));
              }

              @Override
              public void onFailure(Call call, IOException e) {}
            });
  }

  /** Returns why the last attempt to open a link has failed, unless a later one has succeeded. */
  Optional<String> problem() {
    return problem;
  }

  private Request hello(Channel channel) {
    Request.Builder request = new Request.Builder().url(url + PeerEndpoint.PATH);
    handshake.hello(peer, channel, greeter.greet(peer)).forEach(request::header);
    return request.build();
  }

  private Optional<String> greeting(Handshake.Hello hello, Response response) {
    return handshake.greeting(hello, false, response.header(Handshake.STORAGE));
  }

  private static Optional<Refused> refusal(Response response) {
    if (response == null || response.header(Headers.REASON) == null) {
      return Optional.empty();
    }
    String code = response.header(Headers.ERROR);
    Optional<ErrorCode> permanent =
        Stream.of(ErrorCode.NODE_REMOVED, ErrorCode.DATA_LOST)
            .filter(known -> known.name().equals(code))
            .findFirst();
    return Optional.of(new Refused(permanent, response.header(Headers.REASON)));
  }

  /** A refusal needs an operator, but repeating it on every attempt would flood the log. */
  private void reportOnce(Channel channel, String reason) {
    if (channel == Channel.LINK) {
      problem = Optional.of(reason);
    }
    synchronized (this) {
      if (reason.equals(lastRefusal)) {
        return;
      }
      lastRefusal = reason;
    }
    log.accept(channel.title() + " to " + peer + " at " + url + " refused: " + reason);
  }

  private synchronized void forgetRefusal() {
    problem = Optional.empty();
    failures = 0;
    lastRefusal = "";
  }

  private final class Listener extends WebSocketListener {
    private final Handshake.Hello hello;
    private final Channel channel;
    private final Events events;
    private volatile boolean wasUp;

    Listener(Handshake.Hello hello, Channel channel, Events events) {
      this.hello = hello;
      this.channel = channel;
      this.events = events;
    }

    @Override
    public void onOpen(WebSocket socket, Response response) {
      Optional<String> objection =
          greeting(hello, response).flatMap(text -> greeter.answered(peer, text));
      if (objection.isPresent()) {
        reportOnce(channel, objection.get());
        socket.cancel();
        return;
      }
      String challenge = response.header(Handshake.CHALLENGE);
      Optional<String> confirmation =
          handshake.confirm(hello, challenge, response.header(Handshake.PROOF));
      if (confirmation.isPresent()) {
        wasUp = true;
        forgetRefusal();
        events.confirming(socket);
        socket.send(ByteString.encodeUtf8(confirmation.get()));
        events.up(socket);
      } else {
        reportOnce(channel, "the node there does not know the cluster secret");
        socket.cancel();
      }
    }

    @Override
    public void onMessage(WebSocket socket, ByteString bytes) {
      events.received(socket, ByteBuffer.wrap(bytes.toByteArray()));
    }

    @Override
    public void onClosing(WebSocket socket, int code, String reason) {
      socket.cancel();
      events.down(socket, Optional.empty());
    }

    @Override
    public void onFailure(WebSocket socket, Throwable failure, Response response) {
      Optional<Refused> refused = refusal(response);
      refused
          .flatMap(Refused::permanent)
          .ifPresent(code -> greeter.refusedBy(peer, code, greeting(hello, response)));
      Optional<String> reason = refused.map(Refused::reason).or(() -> TlsErrors.explain(failure));
      reason.ifPresent(text -> reportOnce(channel, text));
      if (!wasUp && channel == Channel.LINK && refused.flatMap(Refused::permanent).isEmpty()) {
        missed(Optional.of(String.valueOf(failure.getMessage())).filter(_ -> reason.isEmpty()));
      }
      events.down(socket, refused);
    }
  }
}
