package io.mq.shared.fault;

import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/** An active fault. Only the end of its lease and its evidence change. Thread-safe. */
public final class ActiveFault {

  private final String id;
  private final FaultSpec spec;
  private final AtomicReference<FaultEvidence> evidence = new AtomicReference<>(FaultEvidence.NONE);
  private final Map<String, PacketCount> packets = new ConcurrentHashMap<>();
  private volatile long endNanos;

  /**
   * Creates a fault.
   *
   * @param id unique on this node: f1, f2, ...
   * @param spec includes the seed
   * @param endNanos when the lease expires
   */
  ActiveFault(String id, FaultSpec spec, long endNanos) {
    this.id = id;
    this.spec = spec;
    this.endNanos = endNanos;
  }

  /** Returns the id. */
  public String id() {
    return id;
  }

  /** Returns what it does, with the seed. */
  public FaultSpec spec() {
    return spec;
  }

  boolean isExpired(long nowNanos) {
    return endNanos - nowNanos <= 0;
  }

  /** Extends the lease. Callers must hold the lock of the table. */
  void renew(long untilNanos) {
    if (untilNanos - endNanos > 0) {
      endNanos = untilNanos;
    }
  }

  /** Adds to the record of what the fault has affected. */
  public void record(FaultEvidence more) {
    evidence.accumulateAndGet(more, FaultEvidence::plus);
  }

  /** Adds to the count of one link, at a cost that does not depend on the number of links. */
  public void record(PacketCount more) {
    packets.merge(more.link(), more, PacketCount::plus);
  }

  FaultView view(long nowNanos) {
    return new FaultView(
        id,
        spec,
        Math.max(0, (endNanos - nowNanos) / 1_000_000),
        spec.effect() instanceof Effect.NetworkEffect
            ? Optional.of(
                evidence.get().plus(FaultEvidence.ofPackets(List.copyOf(packets.values()), 0)))
            : Optional.empty());
  }

  /** Returns the random generator for one use of the fault, independent of its other uses. */
  public RandomGenerator random(int use) {
    return new SplittableRandom(spec.seed().orElseThrow() + use);
  }

  /** Returns the random generator for the messages to or from a peer. */
  public RandomGenerator random(NodeId peer, boolean incoming) {
    return random(2 * peer.number() + (incoming ? 1 : 0));
  }
}
