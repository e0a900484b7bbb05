package io.mq.node.sim.engine;

import java.util.function.Supplier;

/** An invariant was violated. */
public final class InvariantViolation extends RuntimeException {

  private final String invariant;

  /**
   * Creates a violation.
   *
   * @param invariant the violated invariant, the same text for every violation of it
   * @param found what was found instead
   */
  public InvariantViolation(String invariant, String found) {
    super(invariant + ": " + found);
    this.invariant = invariant;
  }

  /** Creates a violation that the replica itself has detected. */
  public InvariantViolation(String invariant, RuntimeException cause) {
    super(invariant + ": " + cause.getMessage(), cause);
    this.invariant = invariant;
  }

  /** Throws a violation if {@code holds} is false. */
  public static void check(boolean holds, String invariant, Supplier<String> found) {
    if (!holds) {
      throw new InvariantViolation(invariant, found.get());
    }
  }

  /** Returns the violated invariant. */
  public String invariant() {
    return invariant;
  }
}
