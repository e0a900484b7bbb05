package io.mq.node.server.peer;

import java.nio.ByteBuffer;
import java.util.Optional;
import okhttp3.WebSocket;
import okio.ByteString;

/** A pipe that this node opens. It closes if 16 MiB wait to be sent, which is OkHttp's limit. */
final class OutboundPipe implements Pipe, PeerConnector.Events {

  private final Listener listener;
  private volatile WebSocket open;

  OutboundPipe(Listener listener) {
    this.listener = listener;
  }

  @Override
  public void up(WebSocket socket) {
    open = socket;
    listener.opened(this);
  }

  @Override
  public void received(WebSocket socket, ByteBuffer message) {
    if (open != null) { // Only then is the peer authenticated.
      listener.received(message);
    }
  }

  @Override
  public void down(WebSocket socket, Optional<PeerConnector.Refused> refused) {
    listener.closed();
  }

  @Override
  public void send(ByteBuffer message, Runnable whenSent) {
    if (!open.send(ByteString.of(message))) {
      close();
    }
    whenSent.run();
  }

  @Override
  public void close() {
    open.cancel();
  }
}
