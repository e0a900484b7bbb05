package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The saved state of a cluster that runs another program than mqnode: the program, and the process
 * with the proxies between its nodes.
 *
 * @param controlPort where that process serves the admin API on behalf of the nodes
 * @param proxies one or two for each ordered pair of nodes
 * @param process the sidecar that was started last, unless it was stopped
 */
public record ProgramState(
    OtherProgram program, int controlPort, List<Proxy> proxies, Optional<ProcessIdentity> process) {

  public static final String CONTROL_IP = "127.0.0.1";

  /**
   * A proxy through which one node reaches another.
   *
   * @param from the same as {@code to} if all other nodes use this proxy; {@link NodeId#CLIENT} if
   *     it leads from this machine into a sandbox
   * @param reaches the port of {@code to} to which it connects
   * @param port on which it listens
   */
  public record Proxy(NodeId from, NodeId to, PeerPort reaches, int port) {}

  /** Returns a copy with another process. */
  public ProgramState with(Optional<ProcessIdentity> other) {
    return new ProgramState(program, controlPort, proxies, other);
  }

  public String adminUrl(NodeId node) {
    return "http://" + CONTROL_IP + ":" + controlPort + "/" + node;
  }

  /** Returns the port of the proxy through which a node reaches a port of another. */
  public Optional<Integer> port(NodeId from, NodeId to, PeerPort reaches) {
    return proxies.stream()
        .filter(
            each -> each.from().equals(from) && each.to().equals(to) && each.reaches() == reaches)
        .map(Proxy::port)
        .findFirst();
  }
}
