package io.mq.node.server.peer;

import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The identity that this node presents to its peers.
 *
 * @param clusterId must be the same on all members
 * @param url where peers reach this node
 * @param incarnation of the data directory, in hexadecimal
 * @param formats the current formats of this node
 * @param secrets the cluster secrets; without one, only peers on loopback addresses are accepted
 * @param moved returns the address of this node if its peers may know an earlier one
 */
public record PeerIdentity(
    NodeId node,
    String clusterId,
    String url,
    String incarnation,
    Supplier<Formats> formats,
    List<String> secrets,
    Supplier<Optional<MemberAddress>> moved) {

  /** Omits the secrets. */
  @Override
  public String toString() {
    return node + " of " + clusterId;
  }
}
