package io.mq.node.main;

import io.mq.node.http.ApiException;
import io.mq.node.link.AddressBook;
import io.mq.node.peer.PeerEndpoint;
import io.mq.node.peer.PeerLinks;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.ReplicaEvent.MembersChanged;
import io.mq.node.storage.KnownPeers;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Applies membership changes to this node's connections: which peers it connects to, which it
 * accepts, and where it redirects clients. Thread-safe.
 */
final class MemberLinks implements PeerEndpoint.Authorizer {

  private final NodeId self;
  private final KnownPeers known;
  private final PeerLinks links;
  private final AddressBook book;
  private final Consumer<IOException> onDiskFailure;
  private volatile Configuration configuration;

  MemberLinks(
      NodeId self,
      Configuration initial,
      KnownPeers known,
      PeerLinks links,
      AddressBook book,
      Consumer<IOException> onDiskFailure) {
    this.self = self;
    this.configuration = initial;
    this.known = known;
    this.links = links;
    this.book = book;
    this.onDiskFailure = onDiskFailure;
    book.replace(initial.addresses());
  }

  /** Applies a membership change. */
  void follow(MembersChanged now) {
    configuration = now.configuration();
    book.replace(now.addresses());
    links.setMembers(isRemoved(now) ? new TreeMap<>() : peerUrls());
  }

  /** Returns true if this node was removed from the cluster. */
  boolean isRemoved(MembersChanged now) {
    return now.settled() && now.configuration().isOutside(self);
  }

  private SortedMap<NodeId, String> peerUrls() {
    TreeMap<NodeId, String> urls = new TreeMap<>();
    book.all().forEach((node, address) -> urls.put(node, address.peerUrl()));
    urls.remove(self);
    return urls;
  }

  @Override
  public void authorize(NodeId peer, String incarnation) throws ApiException {
    if (!isAuthorized(peer)) {
      throw new ApiException(
          ErrorCode.NODE_REMOVED, peer + " was removed from the cluster and can be stopped");
    }
    if (!isSame(peer, incarnation)) {
      throw new ApiException(
          ErrorCode.DATA_LOST,
          peer
              + " has a different data directory than before and may have lost votes and entries;"
              + " let it rejoin under a new name with mqctl node rejoin "
              + peer);
    }
  }

  private boolean isSame(NodeId peer, String incarnation) throws ApiException {
    try {
      return known.isSame(peer, incarnation);
    } catch (IOException e) {
      onDiskFailure.accept(e);
      throw new ApiException(ErrorCode.STOPPING, "the disk of this node has failed");
    }
  }

  @Override
  public boolean isAuthorized(NodeId peer) {
    return !configuration.isOutside(peer) || book.all().containsKey(peer);
  }
}
