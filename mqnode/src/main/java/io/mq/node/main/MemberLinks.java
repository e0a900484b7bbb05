package io.mq.node.main;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.ReplicaEvent.MembersChanged;
import io.mq.node.replica.identity.Admission;
import io.mq.node.replica.link.AddressBook;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.node.server.peer.PeerEndpoint;
import io.mq.node.server.peer.PeerLinks;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.id.NodeId;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Applies changes of members and their addresses to this node's connections: which peers it
 * connects to, which it accepts, and where it redirects clients. Thread-safe.
 */
final class MemberLinks implements PeerEndpoint.Authorizer {

  private final NodeId self;
  private final Admission admission;
  private final PeerLinks links;
  private final AddressBook book;

  private final MemberAddresses addresses;
  private volatile Configuration configuration;
  private volatile Optional<MemberAddress> movedTo;
  private boolean wasRemoved;

  MemberLinks(
      NodeConfig config,
      Configuration initial,
      Admission admission,
      PeerLinks links,
      AddressBook book) {
    this.self = config.self();
    this.addresses = new MemberAddresses(self, Node.members(config, false).addresses(), initial);
    this.movedTo = addresses.own();
    this.configuration = initial;
    this.admission = admission;
    this.links = links;
    this.book = book;
    links.setGreeter(admission);
    book.replace(addresses.current());
    TreeMap<NodeId, String> fromFile = new TreeMap<>();
    config.addresses().forEach(address -> fromFile.put(address.node(), address.peerUrl()));
    links.setFallbacks(fromFile);
  }

  /** Applies a membership change. */
  synchronized void follow(MembersChanged now) {
    configuration = now.configuration();
    wasRemoved = isRemoved(now);
    addresses.setRecorded(now.addresses());
    boolean hadMoved = movedTo.isPresent();
    movedTo = addresses.own();
    apply();
    if (movedTo.isPresent() && !hadMoved) {
      links.reopen(); // Only the log has told this node that it was elsewhere.
    }
  }

  @Override
  public synchronized void moved(SortedMap<NodeId, MemberAddress> announced) {
    SortedMap<NodeId, String> before = addresses.current();
    addresses.setAnnounced(announced);
    if (!addresses.current().equals(before)) {
      apply();
    }
  }

  private void apply() {
    book.replace(addresses.current());
    links.setMembers(wasRemoved ? new TreeMap<>() : peerUrls());
  }

  /** Returns the address of this node if its peers may know an earlier one. */
  Optional<MemberAddress> movedTo() {
    return movedTo;
  }

  /**
   * Has the replica record new addresses whenever it leads, until the links close. Failed attempts
   * are repeated, for example until all nodes support that.
   */
  void recordMoves(ReplicaPort replica, Consumer<String> log) {
    SortedMap<NodeId, MemberAddress> moves = unrecorded();
    if (!moves.isEmpty() && replica.status().raft().role() == RoleName.LEADER) {
      var _ =
          replica
              .changeMembers(new MemberChange.Move(moves))
              .thenAccept(outcome -> {
                if (outcome instanceof AdminOutcome.Done<Configuration>) {
                  moves.forEach((node, to) -> log.accept(node + " has moved to " + to.text()));
                }
              });
    }
    links.later(() -> recordMoves(replica, log));
  }

  private synchronized SortedMap<NodeId, MemberAddress> unrecorded() {
    return addresses.unrecorded();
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
  public void authorize(NodeId peer, Optional<String> greeting) throws ApiException {
    Optional<Admission.Objection> objection =
        admission.dialedBy(peer, !isAuthorized(peer), greeting);
    if (objection.isPresent()) {
      throw new ApiException(objection.get().code(), objection.get().reason());
    }
  }

  @Override
  public Optional<String> greet(NodeId peer) {
    return admission.greet(peer);
  }

  @Override
  public Optional<String> url(NodeId peer) {
    return book.peerUrl(peer);
  }

  @Override
  public boolean isAuthorized(NodeId peer) {
    return !configuration.isOutside(peer) || book.all().containsKey(peer);
  }
}
