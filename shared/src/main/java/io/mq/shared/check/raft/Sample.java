package io.mq.shared.check.raft;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An answer of a node, with the answer that had come before it was asked for.
 *
 * <p>An answer may be torn: a server reads its fields one after another, and the node moves on
 * meanwhile. But terms only rise. So if two answers have the same term, that was the node's term
 * from the first reading to the second, and each other field was read once during that time. What
 * both answers say has therefore held in that term.
 *
 * @param before the answer itself, if that is taken to describe one moment
 * @param leads whether the node has certainly led this term
 */
record Sample(Optional<RaftState> before, RaftState now, boolean leads) {

  /** Takes an answer at its word. */
  static Sample whole(RaftState state) {
    return new Sample(Optional.of(state), state, state.leads());
  }

  /** Returns true if both answers are of one term, and have a property. */
  boolean both(Predicate<RaftState> property) {
    return agreeOn(RaftState::term) && property.test(before.orElseThrow()) && property.test(now);
  }

  boolean agreeOn(Function<RaftState, Object> field) {
    return before.isPresent() && field.apply(before.get()).equals(field.apply(now));
  }

  /** Returns true if the node has certainly had this vote, or none, in this term. */
  boolean showsVote() {
    return now.term() > 0 && both(it -> it.vote().isPresent()) && agreeOn(RaftState::vote);
  }

  /** Returns true if the hash belongs to {@code applied}, because the node has stood still. */
  boolean showsHash() {
    return agreeOn(RaftState::applied) && agreeOn(RaftState::hash);
  }
}
