package io.mq.shared.config;

import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The configuration of a node.
 *
 * @param addresses of all nodes, in the order of the file
 * @param self the node to start
 * @param clusterId nodes reject peers with another id
 * @param hostNames that client requests may be sent to, besides {@code localhost} and IP addresses
 * @param sharedPort a second client port, the same for all nodes of a machine
 * @param listen the local address of both ports, if it is not the one that the node advertises
 * @param forwards whether a follower forwards the requests of clients, instead of redirecting them
 * @param failsFast whether a node that has long known no leader refuses SQS requests at once
 */
public record NodeConfig(
    List<NodeAddress> addresses,
    NodeId self,
    String clusterId,
    NodeTiming timing,
    NodeLimits limits,
    NodeSnapshots snapshots,
    Set<String> hostNames,
    OptionalInt sharedPort,
    Optional<String> listen,
    boolean forwards,
    boolean failsFast) {

  /** How long a node leaves the shared port when it is told that it is about to be suspended. */
  public static final long SHARED_PORT_ABSENCE_MILLIS = 1_000;

  /** Copies the collections. */
  public NodeConfig {
    addresses = List.copyOf(addresses);
    hostNames = Set.copyOf(hostNames);
  }

  /** Returns the host name or address at which the node listens. */
  public String listenIp() {
    return listen.orElse(selfAddress().ip());
  }

  /** Returns the address of the node to start. */
  public NodeAddress selfAddress() {
    return addresses.stream()
        .filter(address -> address.node().equals(self))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no address of " + self));
  }
}
