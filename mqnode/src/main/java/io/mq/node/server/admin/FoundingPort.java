package io.mq.node.server.admin;

import io.mq.node.replica.AdminOutcome;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What the admin API needs of a node's founding, and of the peers that it admits. Thread-safe. */
public interface FoundingPort {

  /** Orders this node to take part in the founding of a cluster. Returns its name. */
  CompletableFuture<AdminOutcome<NodeId>> found();

  /** Returns what the data directory knows of the founding. */
  AdminState.Founding founding();

  /** Returns why this node has refused a peer at its last greeting, if it has. */
  Optional<String> objection(NodeId peer);
}
