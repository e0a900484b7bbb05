package io.mq.node.replica;

import io.mq.node.queue.command.Result;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;

/** The outcome of a client request. */
public sealed interface Answer {

  /**
   * The state machine answered. The result may itself be an error.
   *
   * @param entry the log entry of a command that has put or taken messages
   */
  record Done(Result result, Optional<Position> entry) implements Answer {
    /** Creates an answer that names no entry. */
    public Done(Result result) {
      this(result, Optional.empty());
    }
  }

  /** The place of an entry in the log. */
  record Position(long term, long index) {}

  /**
   * The request got no answer from the state machine.
   *
   * @param code also tells whether the request may have taken effect
   * @param leader the node to ask instead, if known
   * @param reason for the user; empty if the code says it all
   */
  record Failed(ErrorCode code, Optional<NodeId> leader, String reason) implements Answer {
    /** Creates a failure that its code explains. */
    public Failed(ErrorCode code, Optional<NodeId> leader) {
      this(code, leader, "");
    }
  }

  /** Returns a failure without a leader to redirect to. */
  static Answer failed(ErrorCode code) {
    return new Failed(code, Optional.empty());
  }

  /** Returns such a failure with a reason for the user. */
  static Answer failed(ErrorCode code, String reason) {
    return new Failed(code, Optional.empty(), reason);
  }

  /** Returns the failure of a node that is not the leader. */
  static Answer notLeader(Optional<NodeId> leader) {
    return new Failed(leader.isPresent() ? ErrorCode.NOT_LEADER : ErrorCode.NO_LEADER, leader);
  }

  /** Returns a short description for logs and traces. */
  default String describe() {
    return switch (this) {
      case Done(Result result, _) -> result.describe();
      case Failed(ErrorCode code, Optional<NodeId> leader, _) ->
          code + leader.map(node -> ", leader " + node).orElse("");
    };
  }
}
