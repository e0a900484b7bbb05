package io.mq.node.server.peer;

import io.mq.node.replica.link.LinkEvents;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import okhttp3.WebSocket;
import okio.ByteString;

/**
 * The link that this node opens to one peer. Reconnects whenever the connection ends. Drops
 * messages while the link is down or its queue is full.
 *
 * <p>After a change of certificates, it opens a second connection before the first one ends, so
 * that neither node sees the link go down, which would start an election.
 *
 * <p>All state is guarded by {@code this}, which is never held while listeners are called or
 * messages sent.
 */
final class OutboundLink implements PeerConnector.Events {

  /** Delay before reconnecting to a peer that has removed this node. */
  private static final long REMOVED_RETRY_MILLIS = 10_000;

  /**
   * The same for a peer that refuses this node's directory. It is short, because the greetings of
   * each attempt are how two foundings find out that both have begun to serve.
   */
  private static final long REFUSED_RETRY_MILLIS = 1_000;

  private final PeerConnector connector;
  private final NodeId peer;
  private final ScheduledExecutorService timer;
  private final LinkEvents events;
  private final PeerLinks.RefusalListener refusals;
  private final ConnectionLog log;

  private final Backoff backoff = new Backoff(ThreadLocalRandom.current());
  private volatile WebSocket open;
  private WebSocket current;
  private WebSocket replacement;

  /** Replaced, and about to be closed by the peer. */
  private WebSocket former;

  /** Counts {@link #renew}; a connection is outdated if it was dialed at a lower count. */
  private int renewals;

  private int currentRenewals;
  private int replacementRenewals;
  private boolean reported;
  private boolean closed;

  OutboundLink(
      PeerConnector connector,
      ScheduledExecutorService timer,
      LinkEvents events,
      PeerLinks.RefusalListener refusals,
      ConnectionLog log) {
    this.connector = connector;
    this.peer = connector.peer();
    this.timer = timer;
    this.events = events;
    this.refusals = refusals;
    this.log = log;
  }

  /** Opens a connection unless there is one that is up to date. */
  synchronized void dial() {
    if (closed) {
      return;
    }
    if (current == null) {
      currentRenewals = renewals;
      current = connector.dial(Channel.LINK, this);
    } else if (isOutdated() && current.equals(open) && replacement == null) {
      replacementRenewals = renewals;
      replacement = connector.dial(Channel.LINK, this);
    }
  }

  /** Replaces the connection with a new one, and keeps using it until that works. */
  synchronized void renew() {
    renewals++;
    dial();
  }

  /** Returns true if the connection is from before the last {@link #renew}. */
  synchronized boolean isOutdated() {
    return current != null && currentRenewals != renewals;
  }

  @Override
  public synchronized void confirming(WebSocket socket) {
    if (socket.equals(replacement)) {
      cancel(former);
      former = current;
      current = replacement;
      currentRenewals = replacementRenewals;
      replacement = null;
    }
  }

  private void cancelSpares() {
    cancel(replacement);
    cancel(former);
    replacement = null;
    former = null;
  }

  private static void cancel(WebSocket socket) {
    if (socket != null) {
      socket.cancel();
    }
  }

  /** Sends a message without blocking, or drops it. */
  void send(ByteBuffer message) {
    WebSocket socket = open;
    if (socket != null && socket.queueSize() + message.remaining() <= Channel.MAX_QUEUED_BYTES) {
      socket.send(ByteString.of(message.duplicate()));
    }
  }

  boolean isUp() {
    return open != null;
  }

  void reset() {
    cancel(open);
  }

  void close() {
    WebSocket last;
    synchronized (this) {
      closed = true;
      last = current;
      current = null;
      open = null;
      cancelSpares();
    }
    cancel(last);
  }

  @Override
  public void up(WebSocket socket) {
    boolean wasUp;
    synchronized (this) {
      if (!socket.equals(current)) {
        return;
      }
      wasUp = open != null;
      open = socket;
      reported = true;
      backoff.reset();
      dial(); // The certificates may have changed meanwhile.
    }
    log.debug("link to " + peer + (wasUp ? " renewed" : " up"));
    events.linkUp(peer);
  }

  @Override
  public void received(WebSocket socket, ByteBuffer message) {
    if (socket.equals(open)) { // Only authenticated peers reach this state.
      events.received(peer, message);
    }
  }

  @Override
  public void down(WebSocket socket, Optional<PeerConnector.Refused> refused) {
    boolean tell;
    boolean wasUp;
    synchronized (this) {
      if (socket.equals(replacement)) {
        replacement = null;
        redialAfter(backoff.nextMillis());
      }
      if (!socket.equals(current)) {
        return;
      }
      cancelSpares();
      wasUp = open != null;
      tell = wasUp || !reported;
      reported = true;
      open = null;
      current = null;
    }
    if (tell) {
      events.linkDown(peer);
    }
    if (wasUp) {
      log.debug("link to " + peer + " down");
    }
    Optional<ErrorCode> permanent = refused.flatMap(PeerConnector.Refused::permanent);
    if (permanent.isPresent()) {
      refusals.refused(peer, permanent.get(), refused.get().reason());
      redialAfter(
          permanent.get() == ErrorCode.NODE_REMOVED ? REMOVED_RETRY_MILLIS : REFUSED_RETRY_MILLIS);
    } else {
      redialAfter(backoff.nextMillis());
    }
  }

  private synchronized void redialAfter(long millis) {
    if (closed) {
      return;
    }
    try {
      var _ = timer.schedule(this::dialOrDie, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      closed = true; // the links are being closed
    }
  }

  /** The timer would swallow the error of a host that refuses a thread, and never dial again. */
  private void dialOrDie() {
    try {
      dial();
    } catch (OutOfMemoryError e) {
      Thread.currentThread()
          .getUncaughtExceptionHandler()
          .uncaughtException(Thread.currentThread(), e);
    }
  }
}
