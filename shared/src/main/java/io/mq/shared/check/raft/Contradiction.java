package io.mq.shared.check.raft;

import java.util.List;

/**
 * States that no correct Raft can all report.
 *
 * @param accused the state that breaks the rule
 * @param others the states that it contradicts; only a lack of votes has more than one
 */
public record Contradiction(RaftRule rule, RaftState accused, List<RaftState> others) {

  Contradiction(RaftRule rule, RaftState accused, RaftState other) {
    this(rule, accused, List.of(other));
  }

  public RaftState other() {
    return others.getFirst();
  }

  /** Returns when the last of its states was reported. */
  public long nanos() {
    return others.stream().mapToLong(RaftState::nanos).reduce(accused.nanos(), Math::max);
  }
}
