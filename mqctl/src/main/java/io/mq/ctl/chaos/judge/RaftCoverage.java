package io.mq.ctl.chaos.judge;

import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.check.raft.RaftState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which rules of Raft one or more runs have checked. Searches save it.
 *
 * @param fields those that the nodes have sent
 * @param hasLostData whether a fault that can take synced data away has ended most checks early
 * @param wantsStored whether the user could make restarts count by sending {@code stored}
 * @param notes a sentence about each field that was of no use
 * @param suspected a rule that only unconfirmed answers have contradicted
 */
public record RaftCoverage(
    List<RaftRule> checked,
    List<Field> fields,
    boolean hasLostData,
    boolean wantsStored,
    List<String> notes,
    Optional<RaftRule> suspected) {

  /** Of nodes that do not send the object {@code raft}. */
  static final RaftCoverage TERMS_ONLY =
      new RaftCoverage(
          List.of(RaftRule.ELECTION_SAFETY), List.of(), false, false, List.of(), Optional.empty());

  /** A field of the answer to {@code status}. */
  public enum Field {
    TERM,
    APPLIED,
    COMMIT,
    LAST_INDEX,
    LAST_TERM,
    VOTED_FOR,
    HASH,
    STORED;

    static List<Field> of(RaftState state) {
      return Stream.of(values()).filter(it -> it.isIn(state)).toList();
    }

    private boolean isIn(RaftState state) {
      return switch (this) {
        case TERM -> state.term() != RaftState.UNKNOWN;
        case APPLIED -> state.applied() != RaftState.UNKNOWN;
        case COMMIT -> state.commit() != RaftState.UNKNOWN;
        case LAST_INDEX -> state.lastIndex() != RaftState.UNKNOWN;
        case LAST_TERM -> state.lastTerm() != RaftState.UNKNOWN;
        case VOTED_FOR -> state.hasVoted();
        case HASH -> state.hash().isPresent();
        case STORED -> state.stored();
      };
    }
  }

  /** Returns what this and a later run have checked together. */
  public RaftCoverage plus(RaftCoverage later) {
    // The sentences about one field differ in the value that they quote, so they would add up.
    return new RaftCoverage(
        Stream.concat(checked.stream(), later.checked.stream()).distinct().sorted().toList(),
        Stream.concat(fields.stream(), later.fields.stream()).distinct().sorted().toList(),
        hasLostData || later.hasLostData,
        wantsStored || later.wantsStored,
        later.notes.size() > notes.size() ? later.notes : notes,
        suspected.or(later::suspected));
  }

  /** Returns the fields that a rule needs, and that no node has sent. */
  public List<Field> missing(RaftRule rule) {
    Stream<Field> needed =
        switch (rule) {
          case ELECTION_SAFETY, RISING_TERMS -> Stream.of(Field.TERM);
          case LEADER_COMPLETENESS -> Stream.of(Field.TERM, Field.COMMIT, Field.LAST_INDEX);
          case STATE_MACHINE_SAFETY -> Stream.of(Field.APPLIED, Field.HASH);
          case ONE_VOTE_PER_TERM, MAJORITY_OF_VOTES -> Stream.of(Field.TERM, Field.VOTED_FOR);
          case LOG_MATCHING -> Stream.empty();
          case DURABLE_COMMITS -> Stream.of(Field.COMMIT, Field.LAST_INDEX);
        };
    return needed.filter(it -> !fields.contains(it)).toList();
  }
}
