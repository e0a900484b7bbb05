package io.mq.node.server.peer;

import io.mq.node.replica.link.Receiver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import okhttp3.WebSocket;
import okio.ByteString;

/**
 * The connection on which one peer is sent snapshots. The first piece opens it; it closes when
 * idle. Its state says nothing about the link to the peer and is not reported.
 *
 * <p>While the connection opens, only the newest message is kept. Messages that do not fit are
 * dropped; the sender repeats them. All state is guarded by {@code this}, which is never held while
 * listeners are called.
 */
final class SnapshotConnection implements PeerConnector.Events {

  private final PeerConnector connector;
  private final ScheduledExecutorService timer;
  private final long idleNanos;
  private final Receiver answers;
  private final ConnectionLog log;

  private WebSocket current;
  private boolean open;
  private Optional<ByteBuffer> waiting = Optional.empty();
  private long lastUsedNanos;
  private boolean closed;

  SnapshotConnection(
      PeerConnector connector,
      ScheduledExecutorService timer,
      Duration idle,
      Receiver answers,
      ConnectionLog log) {
    this.connector = connector;
    this.timer = timer;
    this.idleNanos = idle.toNanos();
    this.answers = answers;
    this.log = log;
  }

  /** Sends a message without blocking, or drops it. */
  synchronized void send(ByteBuffer message) {
    if (closed) {
      return;
    }
    lastUsedNanos = System.nanoTime();
    if (open) {
      enqueue(message);
      return;
    }
    waiting = Optional.of(message);
    if (current == null) {
      current = connector.dial(Channel.SNAPSHOT, this);
    }
  }

  private void enqueue(ByteBuffer message) {
    if (current.queueSize() + message.remaining() <= Channel.MAX_QUEUED_BYTES) {
      current.send(ByteString.of(message.duplicate()));
    }
  }

  void reset() {
    WebSocket socket;
    synchronized (this) {
      socket = open ? current : null;
    }
    if (socket != null) {
      socket.cancel();
    }
  }

  void close() {
    WebSocket last;
    synchronized (this) {
      closed = true;
      last = current;
      clear();
    }
    if (last != null) {
      last.cancel();
    }
  }

  private void clear() {
    current = null;
    open = false;
    waiting = Optional.empty();
  }

  @Override
  public void up(WebSocket socket) {
    synchronized (this) {
      if (!socket.equals(current)) {
        return;
      }
      open = true;
      waiting.ifPresent(this::enqueue);
      waiting = Optional.empty();
    }
    log.debug(Channel.SNAPSHOT.title() + " to " + connector.peer() + " up");
    checkIdleAfter(socket, idleNanos);
  }

  @Override
  public void received(WebSocket socket, ByteBuffer message) {
    synchronized (this) {
      if (!open || !socket.equals(current)) {
        return; // Not authenticated, or replaced by a newer connection.
      }
      lastUsedNanos = System.nanoTime();
    }
    answers.received(connector.peer(), message);
  }

  @Override
  public void down(WebSocket socket, Optional<PeerConnector.Refused> refused) {
    boolean wasOpen;
    synchronized (this) {
      if (!socket.equals(current)) {
        return;
      }
      wasOpen = open;
      clear();
    }
    if (wasOpen) {
      log.debug(Channel.SNAPSHOT.title() + " to " + connector.peer() + " down");
    }
  }

  private void closeIfIdle(WebSocket socket) {
    synchronized (this) {
      if (!socket.equals(current)) {
        return;
      }
      long left = idleNanos - (System.nanoTime() - lastUsedNanos);
      if (left > 0) {
        checkIdleAfter(socket, left);
        return;
      }
      clear();
    }
    socket.cancel();
    log.debug(Channel.SNAPSHOT.title() + " to " + connector.peer() + " closed: not used any more");
  }

  private void checkIdleAfter(WebSocket socket, long nanos) {
    try {
      var _ = timer.schedule(() -> closeIfIdle(socket), nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // All connections are being closed.
    }
  }
}
