package io.mq.node.main;

import io.mq.node.raft.Configuration;
import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.NodeId;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides where the members are, from three sources. Not thread-safe.
 *
 * <ol>
 *   <li>A node knows its own address best. If it has moved, it announces that to each peer, and is
 *       believed while it is connected.
 *   <li>The replicated configuration has the recorded addresses. The leader records announced ones
 *       there, for nodes that the member does not reach now, and for new ones.
 *   <li>The configuration file may be newer or older than that, so its addresses are only tried as
 *       well. They let nodes find each other after all have moved.
 * </ol>
 */
final class MemberAddresses {

  private final NodeId self;
  private final SortedMap<NodeId, String> file;
  private final Configuration first;
  private SortedMap<NodeId, String> recorded;
  private SortedMap<NodeId, MemberAddress> announced = new TreeMap<>();

  /**
   * Starts with the addresses that the node had first.
   *
   * @param file the addresses in the configuration file, including that of this node
   * @param first the configuration with which the data directory was created
   */
  MemberAddresses(NodeId self, SortedMap<NodeId, String> file, Configuration first) {
    this.self = self;
    this.file = file;
    this.first = first;
    this.recorded = first.addresses();
  }

  void setRecorded(SortedMap<NodeId, String> addresses) {
    recorded = addresses;
  }

  void setAnnounced(SortedMap<NodeId, MemberAddress> addresses) {
    announced = addresses;
  }

  /**
   * Returns the address of this node if it has moved. One that has not moved announces nothing,
   * because its peers may reach it through a proxy, or at a public address with which it was added.
   */
  Optional<MemberAddress> own() {
    String own = file.get(self);
    boolean hasJoined = first.voters().isEmpty();
    boolean hasLeft = !own.equals(first.addresses().getOrDefault(self, own));
    boolean isBack = !hasJoined && !own.equals(recorded.getOrDefault(self, own));
    return MemberAddress.parse(own).filter(address -> (hasLeft || isBack) && !address.isWildcard());
  }

  /** Returns the announced addresses of members, if other ones are recorded. */
  SortedMap<NodeId, MemberAddress> unrecorded() {
    SortedMap<NodeId, MemberAddress> moves = new TreeMap<>(announced);
    own().ifPresent(address -> moves.put(self, address));
    moves.keySet().retainAll(recorded.keySet());
    moves.entrySet().removeIf(move -> move.getValue().text().equals(recorded.get(move.getKey())));
    return moves;
  }

  /** Returns the best address of each member. */
  SortedMap<NodeId, String> current() {
    SortedMap<NodeId, String> current = new TreeMap<>(recorded);
    // A leader that listens on 0.0.0.0 records that for itself.
    current.replaceAll((node, text) ->
        MemberAddress.parse(text).filter(MemberAddress::isWildcard).isPresent()
            ? file.getOrDefault(node, text)
            : text);
    unrecorded().forEach((node, address) -> current.put(node, address.text()));
    return current;
  }
}
