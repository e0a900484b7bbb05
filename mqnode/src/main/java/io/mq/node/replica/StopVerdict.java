package io.mq.node.replica;

import io.mq.shared.id.NodeId;
import java.util.List;

/** Whether the cluster would keep its quorum if a node stopped now. */
public sealed interface StopVerdict {

  /** It would. */
  record Safe() implements StopVerdict {}

  /**
   * It would not.
   *
   * @param missing the other voters that cannot help; empty if the cluster is too small anyway
   */
  record QuorumAtRisk(List<NodeId> missing) implements StopVerdict {}

  /** The node is a voter and knows no leader, whose election may need it. */
  record NoLeader() implements StopVerdict {}

  /** The node could not find out. */
  record Unknown(String reason) implements StopVerdict {}
}
