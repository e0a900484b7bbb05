package io.mq.node.server.http;

import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.Invocable;

/**
 * Keeps a burst of requests from delaying all others before they are even read. Jetty reads all
 * ready connections before it writes a response or looks for more, and ten thousand take seconds.
 *
 * <p>Here the selector reads for one time slice in each of its rounds. The connections that are
 * left over are grouped by what is known without reading them, and the groups take turns. A probe,
 * or a client that was there before, then does not wait behind a crowd of new consumers.
 *
 * <p>Only the selector's thread uses the state. A connection that is left over is not selected for
 * reading again, so the limit on connections also limits the groups.
 */
final class FairConnector extends ServerConnector {

  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** The requests of a flood are much alike. All with a large body are in one class. */
  private static final int SIZE_STEP = 16;

  private record Group(Object address, boolean isFirstRequest, int sizeClass) {}

  private final LinkedHashMap<Group, ArrayDeque<Runnable>> leftOver = new LinkedHashMap<>();
  private final ConnectionMemory memory;
  private boolean isInRound;
  private long sliceEnd;

  FairConnector(Server server, ConnectionMemory memory, ConnectionFactory... protocols) {
    super(server, 1, 1, protocols);
    this.memory = memory;
  }

  @Override
  protected SocketChannelEndPoint newEndPoint(
      SocketChannel channel, ManagedSelector selector, SelectionKey key) {
    SocketChannelEndPoint end =
        new EvictableEndPoint(channel, selector, key, getScheduler(), memory) {
          @Override
          public Runnable onSelected() {
            return nowOrLater(super.onSelected(), this, selector);
          }
        };
    end.setIdleTimeout(getIdleTimeout());
    return end;
  }

  /** Returns the task if Jetty is to run it now, or else null. */
  private Runnable nowOrLater(Runnable task, EvictableEndPoint end, ManagedSelector selector) {
    if (task == null
        || Invocable.getInvocationType(task) != Invocable.InvocationType.NON_BLOCKING) {
      return task; // It does not run on the selector's thread.
    }
    if (!isInRound) {
      beginRound(selector);
    }
    if (leftOver.isEmpty() && System.nanoTime() - sliceEnd < 0) {
      return task;
    }
    leftOver.computeIfAbsent(groupOf(end), _ -> new ArrayDeque<>()).add(task);
    return null;
  }

  private void beginRound(ManagedSelector selector) {
    isInRound = true;
    sliceEnd = System.nanoTime() + SLICE_NANOS;
    selector.submit(_ -> endRound(selector));
  }

  private void endRound(ManagedSelector selector) {
    long end = System.nanoTime() + SLICE_NANOS;
    try {
      while (!leftOver.isEmpty() && System.nanoTime() - end < 0) {
        Map.Entry<Group, ArrayDeque<Runnable>> next = leftOver.pollFirstEntry();
        Runnable task = next.getValue().remove();
        if (!next.getValue().isEmpty()) {
          leftOver.put(next.getKey(), next.getValue());
        }
        task.run();
      }
    } finally {
      isInRound = false;
      if (!leftOver.isEmpty()) {
        beginRound(selector);
      }
    }
  }

  private static Group groupOf(EvictableEndPoint end) {
    return new Group(
        end.getChannel().socket().getInetAddress(),
        end.getConnection().getBytesOut() <= 0,
        Math.min(end.unreadBytes(), Limits.SMALL_BODY_BYTES) / SIZE_STEP);
  }
}
