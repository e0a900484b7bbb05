package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.schedule.PlannedFault;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One way to break a system.
 *
 * @param name in schedules and on the command line
 * @param aliases other names that are accepted there
 * @param planner chooses victims, settings and duration at random
 * @param reader turns the settings of a plan into typed values before a run begins, and throws a
 *     {@code ClusterException} if they are invalid
 */
public record FaultKind(
    String name,
    List<String> aliases,
    Function<RandomFault, PlannedFault> planner,
    Function<PlannedFault, Fault> reader) {

  /** A fault whose settings are valid. */
  public interface Fault {
    /** Injects it. Throws a {@code ClusterException} if it could not, and leaves no trace. */
    Injected inject(Target target);
  }

  /** Creates a kind without settings. */
  public FaultKind(String name, Function<RandomFault, PlannedFault> planner, Injector injector) {
    this(name, List.of(), planner, plan -> target -> injector.inject(plan, target));
  }

  /** Returns a kind with settings. */
  public static FaultKind withSettings(
      String name,
      Function<RandomFault, PlannedFault> planner,
      Function<PlannedFault, Fault> reader) {
    return new FaultKind(name, List.of(), planner, reader);
  }

  /** Returns this kind under a name that a user has chosen, which results then repeat. */
  Optional<FaultKind> named(String wanted) {
    return name.equals(wanted) || aliases.contains(wanted)
        ? Optional.of(new FaultKind(wanted, aliases, planner, reader))
        : Optional.empty();
  }

  /** Injects a fault that has no settings; see {@link Fault#inject}. */
  public interface Injector {
    /** Injects what was planned. */
    Injected inject(PlannedFault plan, Target target);
  }

  /**
   * Returns a kind that injects an effect into nodes, and has the name of that effect.
   *
   * @param victims selectors to choose from; an empty string stands for one node
   */
  public static FaultKind ofEffect(
      Effect.Type type, List<String> victims, Function<RandomFault, Effect> effect) {
    return new FaultKind(
        type.toString(),
        type.aliases(),
        random -> {
          String chosen = random.oneOf(victims);
          PlannedFault fault = random.lasting(chosen.isEmpty() ? random.leaderOrNode() : chosen);
          Effect parameters = effect.apply(random);
          for (Map.Entry<String, Object> each : parameters.parameters().entrySet()) {
            fault = fault.with(each.getKey(), each.getValue().toString());
          }
          return parameters instanceof NetworkEffect ? random.maybeRestricted(fault) : fault;
        },
        plan -> LinkFaults.effect(type, plan));
  }

  /** Returns a kind after which the victims are started again. */
  public FaultKind thenStart() {
    return new FaultKind(
        name,
        aliases,
        planner,
        reader.andThen(
            fault ->
                target -> {
                  Injected injected = fault.inject(target);
                  return injected.withClear(
                      () -> {
                        injected.clear().run();
                        target.start(injected.victims());
                      });
                }));
  }

  /**
   * An injected fault.
   *
   * @param detail what happened to the victims, such as {@code killed}
   * @param victims the nodes that confirmed it; empty if it had no effect
   * @param clear ends the fault; called again later if it fails
   * @param needsQuorum whether {@code clear} can only succeed while the cluster has a leader
   * @param evidence the traffic that it has affected, once it is cleared; empty if not counted
   * @param hasActed whether it has affected anything, once it is cleared
   */
  public record Injected(
      String detail,
      List<NodeId> victims,
      Runnable clear,
      boolean needsQuorum,
      Supplier<Optional<FaultEvidence>> evidence,
      BooleanSupplier hasActed) {

    /** Creates a fault that is not one of the network. */
    public Injected(String detail, List<NodeId> victims, Runnable clear, boolean needsQuorum) {
      this(detail, victims, clear, needsQuorum, Optional::empty, () -> true);
    }

    /** Creates a fault that can be cleared without a leader. */
    public Injected(String detail, List<NodeId> victims, Runnable clear) {
      this(detail, victims, clear, false);
    }

    /** Returns the same fault with another way to end it. */
    public Injected withClear(Runnable other) {
      return new Injected(detail, victims, other, needsQuorum, evidence, hasActed);
    }

    /** Returns the same fault, which counts only if a condition holds once it is cleared. */
    Injected countingIf(BooleanSupplier condition) {
      return new Injected(detail, victims, clear, needsQuorum, evidence, condition);
    }
  }
}
