package io.mq.ctl.chaos.faults;

import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * An injected fault.
 *
 * @param victims the nodes that confirmed it; empty if it had no effect
 * @param clear ends the fault; called again later if it fails
 * @param evidence the traffic that it has affected, once it is cleared; empty if not counted
 * @param hasActed whether it has affected anything, once it is cleared
 */
public record Injected(
    FaultDetails details,
    List<NodeId> victims,
    Runnable clear,
    Supplier<Optional<FaultEvidence>> evidence,
    BooleanSupplier hasActed) {

  /** Creates a fault that is not one of the network. */
  public Injected(String detail, List<NodeId> victims, Runnable clear) {
    this(FaultDetails.of(detail), victims, clear, Optional::empty, () -> true);
  }

  /** Returns the same fault with another way to end it. */
  public Injected withClear(Runnable other) {
    return new Injected(details, victims, other, evidence, hasActed);
  }

  /** Returns the same fault with one more step after it is cleared. */
  Injected then(Runnable step) {
    return withClear(() -> {
      clear.run();
      step.run();
    });
  }

  /** Returns the same fault, which counts only if a condition holds once it is cleared. */
  Injected countingIf(BooleanSupplier condition) {
    return new Injected(details, victims, clear, evidence, condition);
  }
}
