package io.mq.shared.fault;

import java.util.Collection;
import java.util.Optional;

/**
 * An active fault as reported by its node.
 *
 * @param id unique on that node: f1, f2, ...
 * @param spec includes the seed that the node chose
 * @param remainingMillis until the lease expires
 * @param evidence what a network fault has affected so far; empty for other faults, and from nodes
 *     of versions that do not count it
 */
public record FaultView(
    String id, FaultSpec spec, long remainingMillis, Optional<FaultEvidence> evidence) {

  /** Creates a view without evidence. */
  public FaultView(String id, FaultSpec spec, long remainingMillis) {
    this(id, spec, remainingMillis, Optional.empty());
  }

  /**
   * Returns what faults have affected together. Empty if none is a network fault, or if nothing was
   * counted but some node does not count.
   */
  public static Optional<FaultEvidence> total(Collection<FaultView> views) {
    boolean isComplete =
        views.stream()
            .allMatch(view ->
                view.evidence.isPresent() || !(view.spec.effect() instanceof Effect.NetworkEffect));
    return views.stream()
        .flatMap(view -> view.evidence.stream())
        .reduce(FaultEvidence::plus)
        .filter(sum -> isComplete || sum.hasActed());
  }
}
