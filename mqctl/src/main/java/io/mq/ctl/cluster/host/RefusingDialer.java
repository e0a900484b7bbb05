package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sandbox.Entrance;
import io.mq.shared.client.Dialer;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Refuses connections to a node in a sandbox that does not listen, as its own machine would.
 *
 * <p>The port that leads into the sandbox accepts every connection and only then resets it, so a
 * client could not know that its request has had no effect. Each such get might have taken a
 * message, and hundreds of them would excuse any loss. Thread-safe.
 */
public final class RefusingDialer implements Dialer {

  /** Reading a table of sockets takes about 10 ms, which a starting node needs for itself. */
  private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Check(Path process, boolean listens, long nanos) {}

  private final ClusterFolder folder;
  private final ClusterState state;
  private final Dialer forwarded;
  private final Map<NodeId, Check> checks = new HashMap<>();

  private RefusingDialer(ClusterFolder folder, ClusterState state, Dialer forwarded) {
    this.folder = folder;
    this.state = state;
    this.forwarded = forwarded;
  }

  /** Returns the dialer for the clients of a cluster; without a sandbox, that of its host. */
  public static Dialer of(ClusterFolder folder, ClusterState state) {
    Dialer dialer = Host.of(state).route().dialer();
    return state.isSandboxed() ? new RefusingDialer(folder, state, dialer) : dialer;
  }

  @Override
  public InetSocketAddress route(String host, int port) throws IOException {
    for (NodeRecord node : state.nodes()) {
      if (node.host().equals(host) && !listens(node)) {
        throw new ConnectException("Connection refused");
      }
    }
    return forwarded.route(host, port);
  }

  private synchronized boolean listens(NodeRecord node) {
    Optional<Path> process = Entrance.node(folder.nodeFolder(node.id()));
    if (process.isEmpty()) {
      return false;
    }
    Check last = checks.get(node.id());
    if (last == null
        || !last.process().equals(process.get())
        || (!last.listens() && System.nanoTime() - last.nanos() >= RECHECK_NANOS)) {
      last = new Check(process.get(), Inside.listens(folder, state, node), System.nanoTime());
      checks.put(node.id(), last);
    }
    return last.listens();
  }
}
