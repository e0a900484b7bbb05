package io.mq.shared.fault;

import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.id.NodeId;
import java.util.Optional;

/**
 * A fault that one node is meant to have.
 *
 * @param id as on that node: f1, f2, ... One that waits for a paused node has w1, w2, ...
 * @param endMillis by the wall clock, which keeps running while the node is down
 * @param injection the same for all faults that were injected together, such as the blocks of a
 *     partition
 */
public record RecordedFault(
    NodeId node, String id, FaultSpec spec, long endMillis, long injection, Status status) {

  /** Why a fault is on record. */
  public enum Status {
    /** A command has asked for it. */
    ASKED,
    /** Its node has joined a cluster that had the fault. */
    INHERITED,
    /**
     * It was cleared while its node was paused or did not answer, so the node may still have it.
     */
    CLEARED
  }

  /** Returns the number in the id, or 0 if the fault has none yet. */
  public int number() {
    return id.matches("[fw]\\d{1,9}") ? Integer.parseInt(id.substring(1)) : 0;
  }

  /** Returns true if its node has this fault when it starts. */
  public boolean outlivesProcess() {
    return status != Status.CLEARED && spec.effect().isLasting();
  }

  /** Returns true if a fault that the node reports is this one. */
  public boolean matches(FaultView reported) {
    FaultSpec other = reported.spec();
    return id.equals(reported.id())
        && spec.effect().equals(other.effect())
        && spec.direction() == other.direction()
        && spec.peers().equals(other.peers());
  }

  /** Returns the fault as its node would report it, before it has met any traffic. */
  public FaultView view(long nowMillis) {
    Optional<FaultEvidence> evidence =
        spec.effect() instanceof NetworkEffect ? Optional.of(FaultEvidence.NONE) : Optional.empty();
    return new FaultView(id, spec, Math.max(0, endMillis - nowMillis), evidence);
  }

  /** Returns the same fault under another id. */
  public RecordedFault named(String otherId) {
    return new RecordedFault(node, otherId, spec, endMillis, injection, status);
  }

  /** Returns another fault of the same injection and node, with the same end. */
  public RecordedFault replacedBy(String otherId, FaultSpec otherSpec) {
    return new RecordedFault(node, otherId, otherSpec, endMillis, injection, status);
  }

  /** Returns the same fault with another end. */
  public RecordedFault until(long otherEndMillis) {
    return new RecordedFault(node, id, spec, otherEndMillis, injection, status);
  }

  /** Returns the same fault with the status {@link Status#CLEARED}. */
  public RecordedFault cleared() {
    return new RecordedFault(node, id, spec, endMillis, injection, Status.CLEARED);
  }
}
