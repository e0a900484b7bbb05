package io.mq.ctl.chaos;

import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One way to break a system.
 *
 * @param name in schedules and on the command line
 * @param planner chooses victims, settings and duration at random
 */
public record FaultKind(
    String name, Function<RandomFault, PlannedFault> planner, Injector injector) {

  /** Injects a fault. Throws a {@code ClusterException} if it could not, and leaves no trace. */
  public interface Injector {
    /** Injects what was planned. */
    Injected inject(PlannedFault plan, Target target);
  }

  /**
   * Returns a kind that injects an effect into nodes.
   *
   * @param victims selectors to choose from; an empty string stands for one node
   */
  public static FaultKind ofEffect(
      String name, Effect.Type type, List<String> victims, Function<RandomFault, Effect> effect) {
    return new FaultKind(
        name,
        random -> {
          String chosen = random.oneOf(victims);
          PlannedFault fault = random.lasting(chosen.isEmpty() ? random.leaderOrNode() : chosen);
          Effect parameters = effect.apply(random);
          for (Map.Entry<String, Object> each : parameters.parameters().entrySet()) {
            fault = fault.with(each.getKey(), each.getValue().toString());
          }
          return parameters instanceof NetworkEffect ? random.maybeRestricted(fault) : fault;
        },
        (plan, target) -> LinkFaults.effect(type, plan, target));
  }

  /** Returns a kind after which the victims are started again. */
  public FaultKind thenStart() {
    return new FaultKind(
        name,
        planner,
        (plan, target) -> {
          Injected injected = injector.inject(plan, target);
          return injected.withClear(
              () -> {
                injected.clear().run();
                target.start(injected.victims());
              });
        });
  }

  /**
   * An injected fault.
   *
   * @param detail what happened to the victims, such as {@code killed}
   * @param victims the nodes that confirmed it; empty if it had no effect
   * @param clear ends the fault; called again later if it fails
   * @param needsQuorum whether {@code clear} can only succeed while the cluster has a leader
   * @param evidence the traffic that it has affected, once it is cleared; empty if not counted
   */
  public record Injected(
      String detail,
      List<NodeId> victims,
      Runnable clear,
      boolean needsQuorum,
      Supplier<Optional<FaultEvidence>> evidence) {

    /** Creates a fault that is not one of the network. */
    public Injected(String detail, List<NodeId> victims, Runnable clear, boolean needsQuorum) {
      this(detail, victims, clear, needsQuorum, Optional::empty);
    }

    /** Creates a fault that can be cleared without a leader. */
    public Injected(String detail, List<NodeId> victims, Runnable clear) {
      this(detail, victims, clear, false);
    }

    /** Returns the same fault with another way to end it. */
    public Injected withClear(Runnable other) {
      return new Injected(detail, victims, other, needsQuorum, evidence);
    }
  }
}
