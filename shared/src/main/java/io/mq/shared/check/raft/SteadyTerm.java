package io.mq.shared.check.raft;

import java.util.Optional;

/**
 * Notices when a node that reports only its role and term comes back from a restart with an earlier
 * term. That is advice, and never a proof.
 *
 * <p>A correct server may report a term before it has stored it, 0 while it starts, and the terms
 * of old entries while it replays them. So a term counts only if the node led it, or kept reporting
 * it, and 0 only if the node kept leading it.
 */
final class SteadyTerm {

  private static final long STEADY_NANOS = 1_000_000_000;

  private Optional<RaftState> highest = Optional.empty();

  /** The first of the answers that have the latest term. */
  private Optional<RaftState> since = Optional.empty();

  private boolean wasLower;

  Optional<Contradiction> see(Sample sample) {
    RaftState now = sample.now();
    since = since.filter(it -> it.term() == now.term()).or(() -> Optional.of(now));
    boolean isSteady = now.nanos() - since.orElseThrow().nanos() >= STEADY_NANOS;
    boolean isSure = now.leads() || isSteady;
    RaftState known = highest.orElse(now);
    boolean isLower = now.term() < known.term();
    wasLower |= isLower;
    // A candidate raises its term, so a follower can lead its own only if it has forgotten it.
    boolean isElectedAgain =
        wasLower && now.term() == known.term() && !known.leads() && now.leads();
    boolean counts =
        now.term() > 0 ? isSure || now.role().equals("candidate") : sample.leads() && isSteady;
    if ((isLower || isElectedAgain) && counts && !now.isOfSameProcess(known)) {
      return Optional.of(new Contradiction(RaftRule.RISING_TERMS, now, known));
    }
    if (isSure && !isLower) {
      highest = Optional.of(now);
      wasLower = false;
    }
    return Optional.empty();
  }
}
