package io.mq.node.replica.link;

import io.mq.shared.id.NodeId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Addresses of all nodes, as this node knows them now. Thread-safe. */
public final class AddressBook {

  private volatile SortedMap<NodeId, MemberAddress> addresses = new TreeMap<>();

  /** Replaces all addresses with those of a configuration. Skips malformed ones. */
  public void replace(SortedMap<NodeId, String> texts) {
    TreeMap<NodeId, MemberAddress> next = new TreeMap<>();
    texts.forEach(
        (node, text) -> MemberAddress.parse(text).ifPresent(address -> next.put(node, address)));
    addresses = Collections.unmodifiableSortedMap(next);
  }

  /** Returns an immutable snapshot of all addresses. */
  public SortedMap<NodeId, MemberAddress> all() {
    return addresses;
  }

  /** Returns all nodes except {@code self}. */
  public SortedSet<NodeId> others(NodeId self) {
    TreeSet<NodeId> others = new TreeSet<>(addresses.keySet());
    others.remove(self);
    return others;
  }

  /** Returns the base URL of a node's client API, if known. */
  public Optional<String> clientUrl(NodeId node) {
    return Optional.ofNullable(addresses.get(node)).map(MemberAddress::clientUrl);
  }

  /** Returns the base URL of a node's peer and admin API, if known. */
  public Optional<String> peerUrl(NodeId node) {
    return Optional.ofNullable(addresses.get(node)).map(MemberAddress::peerUrl);
  }
}
