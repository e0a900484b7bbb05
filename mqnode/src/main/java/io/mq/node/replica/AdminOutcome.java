package io.mq.node.replica;

import io.mq.node.raft.Output.AdminAnswer;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.function.Function;

/**
 * The outcome of an admin request.
 *
 * @param <T> the result of a successful request
 */
public sealed interface AdminOutcome<T> {

  /** The request succeeded. */
  record Done<T>(T result) implements AdminOutcome<T> {}

  /**
   * The request failed.
   *
   * @param code also tells whether the request may have taken effect
   * @param leader the node to ask instead, if known
   */
  record Failed<T>(ErrorCode code, String reason, Optional<NodeId> leader)
      implements AdminOutcome<T> {}

  /** Returns a failure without a leader to redirect to. */
  static <T> AdminOutcome<T> failed(ErrorCode code, String reason) {
    return new Failed<>(code, reason, Optional.empty());
  }

  /** Returns the failure of a node that is not the leader. */
  static <T> AdminOutcome<T> notLeader(Optional<NodeId> leader) {
    return new Failed<>(
        leader.isPresent() ? ErrorCode.NOT_LEADER : ErrorCode.NO_LEADER,
        leader.map(node -> node + " is the leader").orElse("no leader is known"),
        leader);
  }

  /** Translates a request that got no answer from the state machine. */
  static <T> AdminOutcome<T> notDone(Answer answer) {
    return switch (answer) {
      case Answer.Failed(ErrorCode code, Optional<NodeId> leader, _)
          when code == ErrorCode.NOT_LEADER || code == ErrorCode.NO_LEADER ->
          notLeader(leader);
      case Answer.Failed(ErrorCode code, _, _) -> failed(code, "cannot start now; try again");
      case Answer.Done _ -> throw new IllegalArgumentException("done: " + answer);
    };
  }

  /** Translates the Raft core's answer. An accepted request succeeds with {@code result}. */
  static <T> AdminOutcome<T> of(AdminAnswer answer, T result) {
    return switch (answer) {
      case AdminAnswer.Started() -> new Done<>(result);
      case AdminAnswer.NotLeader(Optional<NodeId> leader) -> notLeader(leader);
      case AdminAnswer.NotYet(String reason) -> failed(ErrorCode.CHANGE_TOO_EARLY, reason);
      case AdminAnswer.Refused(String reason) -> failed(ErrorCode.CHANGE_REFUSED, reason);
    };
  }

  /** Returns a short description for logs and traces. */
  default String describe(Function<T, String> describeResult) {
    return switch (this) {
      case Done<T>(T result) -> describeResult.apply(result);
      case Failed<T>(ErrorCode code, String reason, Optional<NodeId> _) -> code + ": " + reason;
    };
  }
}
