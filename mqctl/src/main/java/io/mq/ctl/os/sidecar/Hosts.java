package io.mq.ctl.os.sidecar;

import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Where a {@link Sidecar} starts nodes and connects to them: this machine, or a sandbox. */
public interface Hosts extends Closeable {

  /** The nodes share this machine with the sidecar. */
  Hosts THIS_MACHINE =
      new Hosts() {
        @Override
        public Process start(NodeId node, ProcessBuilder command, Optional<Starter> supervisor)
            throws IOException {
          return supervisor.orElse(ProcessBuilder::start).start(command);
        }

        @Override
        public SocketChannel openSocket() throws IOException {
          return SocketChannel.open();
        }

        @Override
        public InetSocketAddress route(NodeId node, String host, int port) {
          return new InetSocketAddress(host, port);
        }

        @Override
        public void close() {}
      };

  /** Starts a process in a session of its own. */
  interface Starter {
    Process start(ProcessBuilder command) throws IOException;
  }

  /** Starts a node, under its supervisor if it has one. */
  Process start(NodeId node, ProcessBuilder command, Optional<Starter> supervisor)
      throws IOException;

  /**
   * Hides the coming end of a node from all but some hosts, until its next start. Outside a sandbox
   * it cannot be hidden.
   *
   * @param closes whether its connections close all the same, so that only new ones meet silence
   */
  default void unplug(NodeId node, Set<NodeId> told, boolean closes) {}

  /**
   * Answers the HTTP requests to a node with a status for as long as that is wanted; 0 ends it.
   *
   * @return what has been answered since the call before
   */
  default FaultEvidence standIn(NodeId node, int status, BooleanSupplier isWanted)
      throws IOException {
    throw new IOException("only a sandbox can answer in the place of a node");
  }

  /** Gives a node a new address, to which its names lead from now on. */
  default void move(NodeId node) throws IOException {
    throw new IOException("only a sandbox can give a node a new address");
  }

  /** Resets what a node keeps resending to addresses that are gone, and counts the connections. */
  default int resetDeadConnections(NodeId node) throws IOException {
    return 0;
  }

  /** Starts a command of mqctl's own, whose connections to the nodes are not those of a test. */
  default Process startProbe(ProcessBuilder command) throws IOException {
    return command.start();
  }

  /** Returns an unconnected socket that reaches the nodes as their clients do. */
  SocketChannel openSocket() throws IOException;

  /**
   * Returns where an ordinary socket connects to reach the host and port in a URL of a node.
   *
   * <p>The caller must be a platform thread. A socket belongs to the network namespace of the
   * thread that opens it. The JVM creates the carriers of virtual threads on demand, and each
   * inherits the namespace of whichever thread needed it, which may be that of a sandbox.
   */
  InetSocketAddress route(NodeId node, String host, int port) throws IOException;
}
