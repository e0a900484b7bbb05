package io.mq.node.main;

import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.Receiver;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.server.admin.AdminApi;
import io.mq.node.server.fault.FaultyLinks;
import io.mq.node.server.forward.ForwardedRequests;
import io.mq.node.server.forward.Forwarder;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Route;
import io.mq.node.server.peer.ConnectionLog;
import io.mq.node.server.peer.PeerEndpoint;
import io.mq.node.server.peer.PeerIdentity;
import io.mq.node.server.peer.PeerLinks;
import io.mq.node.server.tls.NodeTls;
import io.mq.shared.fault.Direction;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The connections between a node and its peers, for Raft messages and for snapshots, with the
 * faults injected into them. Thread-safe.
 */
final class PeerConnections implements AdminApi.Links, AutoCloseable {

  private final PeerIdentity identity;
  private final PeerLinks links;
  private final Optional<NodeTls> tls;
  private final PeerEndpoint endpoint;
  private final NodeFaults faults;
  private final Links messages;
  private final SnapshotLinks snapshots;
  private final LinkEvents incoming;
  private final Receiver incomingAnswers;
  private final ConnectionLog log;

  PeerConnections(
      PeerIdentity identity,
      PeerEndpoint.Authorizer authorizer,
      PeerLinks links,
      Optional<NodeTls> tls,
      NodeFaults faults,
      LinkEvents loop,
      ConnectionLog log) {
    this.identity = identity;
    this.links = links;
    this.tls = tls;
    this.faults = faults;
    this.log = log;
    Receiver incomingPieces;
    if (faults.allowed()) {
      FaultyLinks faultyMessages = faults.links(links, this::resetLink);
      FaultyLinks faultyPieces = faults.links(links::sendPiece, this::resetPieces);
      FaultyLinks faultyAnswers = faults.links(this::answerPiece, this::resetAnswers);
      messages = faultyMessages;
      snapshots = new SnapshotLinks(faultyPieces, faultyAnswers);
      incoming = faultyMessages.incoming(loop);
      incomingPieces = faultyPieces.receiving(loop);
      incomingAnswers = faultyAnswers.receiving(loop);
    } else {
      messages = links;
      snapshots = new SnapshotLinks(links::sendPiece, this::answerPiece);
      incoming = loop;
      incomingPieces = loop;
      incomingAnswers = loop;
    }
    endpoint = new PeerEndpoint(identity, authorizer, links, incoming, incomingPieces, log);
  }

  /** Returns the links that send Raft messages. */
  Links messages() {
    return messages;
  }

  /** Returns the links that send snapshots and the replies to them. */
  SnapshotLinks snapshots() {
    return snapshots;
  }

  /** Returns the route to which peers connect. */
  List<Route> routes() {
    return endpoint.routes();
  }

  /** Lets followers forward requests to a server from now on. */
  void serveForwarded(
      HttpServer clients, long maxSilentMillis, ToLongFunction<NodeId> silentMillis) {
    endpoint.acceptPipes(peer ->
        new ForwardedRequests(
            clients,
            () -> faults.blocks(peer),
            maxSilentMillis,
            () -> silentMillis.applyAsLong(peer)));
  }

  /** Returns the way on which requests are forwarded to a node. */
  Forwarder.Leader wayTo(NodeId leader) {
    return new Forwarder.Leader(
        leader, listener -> links.openPipe(leader, listener), () -> faults.blocks(leader));
  }

  /** Returns how many peers this node keeps links to. */
  int peers() {
    return links.count();
  }

  /** Starts connecting to the members. */
  void start(PeerLinks.RefusalListener refusals) {
    links.start(identity, endpoint::send, incoming, incomingAnswers, refusals, log);
  }

  /** Closes the connections of removed members, after a delay for the last messages to them. */
  void dismissLater() {
    links.later(endpoint::disconnectRemoved);
  }

  @Override
  public boolean outgoing(NodeId peer) {
    return links.isUp(peer);
  }

  @Override
  public boolean incoming(NodeId peer) {
    return endpoint.isConnected(peer);
  }

  @Override
  public Optional<String> problem(NodeId peer) {
    return links.problem(peer);
  }

  @Override
  public Optional<AdminState.Tls> tls() {
    return tls.map(NodeTls::status);
  }

  private void answerPiece(NodeId to, ByteBuffer answer) {
    endpoint.answerPiece(to, answer);
  }

  /** Messages use the connection that their receiver opened, if it is up. */
  private void resetLink(Direction direction, NodeId peer) {
    boolean openedByPeer =
        direction == Direction.OUT ? endpoint.isConnected(peer) : !links.isUp(peer);
    if (openedByPeer) {
      endpoint.reset(peer);
    } else {
      links.reset(peer);
    }
  }

  /** The sender of a snapshot opens the connection. */
  private void resetPieces(Direction direction, NodeId peer) {
    resetSnapshots(direction == Direction.OUT, peer);
  }

  /** Replies use the connection of the snapshot's sender. */
  private void resetAnswers(Direction direction, NodeId peer) {
    resetSnapshots(direction == Direction.IN, peer);
  }

  private void resetSnapshots(boolean openedHere, NodeId peer) {
    if (openedHere) {
      links.resetSnapshots(peer);
    } else {
      endpoint.resetSnapshots(peer);
    }
  }

  @Override
  public void close() {
    links.close();
  }
}
