package io.mq.node.server.peer;

import io.mq.node.server.http.ApiException;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Accepts every peer that is neither removed nor said to have lost its data. */
final class FakeAuthorizer implements PeerEndpoint.Authorizer {
  final Set<NodeId> removed = ConcurrentHashMap.newKeySet();
  final Set<NodeId> strangers = ConcurrentHashMap.newKeySet();

  final AtomicInteger admitted = new AtomicInteger();

  @Override
  public void authorize(NodeId peer, Optional<String> greeting) throws ApiException {
    if (!isAuthorized(peer)) {
      throw new ApiException(ErrorCode.NODE_REMOVED, peer + " is out");
    }
    if (strangers.contains(peer)) {
      throw new ApiException(ErrorCode.DATA_LOST, peer + " has lost its data");
    }
    admitted.incrementAndGet();
  }

  @Override
  public boolean isAuthorized(NodeId peer) {
    return !removed.contains(peer);
  }

  @Override
  public Optional<String> greet(NodeId peer) {
    return Optional.empty();
  }

  @Override
  public Optional<String> url(NodeId peer) {
    return Optional.empty();
  }
}
