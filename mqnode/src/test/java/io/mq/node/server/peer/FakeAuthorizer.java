package io.mq.node.server.peer;

import io.mq.node.server.http.ApiException;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Accepts every peer that is not removed and keeps its data directory. */
final class FakeAuthorizer implements PeerEndpoint.Authorizer {
  final Set<NodeId> removed = ConcurrentHashMap.newKeySet();
  final Map<NodeId, String> incarnations = new ConcurrentHashMap<>();

  final AtomicInteger admitted = new AtomicInteger();

  @Override
  public void authorize(NodeId peer, String incarnation, Optional<String> greeting)
      throws ApiException {
    if (!isAuthorized(peer)) {
      throw new ApiException(ErrorCode.NODE_REMOVED, peer + " is out");
    }
    String before = incarnations.putIfAbsent(peer, incarnation);
    if (before != null && !before.equals(incarnation)) {
      throw new ApiException(ErrorCode.DATA_LOST, peer + " has lost its data");
    }
    admitted.incrementAndGet();
  }

  @Override
  public boolean isAuthorized(NodeId peer) {
    return !removed.contains(peer);
  }
}
