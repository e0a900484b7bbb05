package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Setting.Unit;
import io.mq.ctl.cluster.fault.Disks;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The common settings and the injection of faults that consist of an {@link Effect}. */
final class Effects {

  static final Setting<Long> DELAY =
      Setting.number("delayMillis").withOption("--delay", Unit.TIME, "Delay, such as 200ms");

  static final Setting<Long> JITTER =
      Setting.number("jitterMillis")
          .orElse(0L)
          .withOption("--jitter", Unit.TIME, "Maximum deviation from the delay");

  static final Setting<Double> RATE = Setting.share("rate").orElse(1.0);

  static final Setting<Direction> DIRECTION =
      Setting.choice("direction", List.of(Direction.BOTH, Direction.IN, Direction.OUT));

  static final Setting<List<NodeId>> PEERS =
      Setting.list(
          "peers",
          "nodes such as n2, or client",
          word -> NodeId.parseHost(word).orElseThrow(IllegalArgumentException::new));

  static final Setting<List<MessageType>> MESSAGES =
      Setting.list("messages", "types of messages", MessageType::new);

  /** 0 stands for all traffic. */
  static final Setting<Integer> PORT = Setting.number("port", 1, FaultSpec.MAX_PORT).orElse(0);

  private Effects() {}

  /**
   * Returns {@link #RATE} with the default and the help that {@code fault add} has for one fault.
   * This is the only setting with two defaults: releases have used 100% in schedules and a lower
   * rate by hand, and scripts and saved schedules rely on both.
   */
  static Setting<Double> rate(String byDefault, String description) {
    return RATE.withDivergingOption("--rate", Unit.RATE, byDefault, description);
  }

  /** Throws an {@link IllegalArgumentException} for values out of range. */
  static FaultSpec spec(FaultKind kind, Settings settings) {
    FaultSpec spec =
        new FaultSpec(
            kind.effect().orElseThrow().apply(settings),
            settings.get(DIRECTION),
            selected(settings, PEERS),
            selected(settings, MESSAGES),
            settings.get(PORT),
            OptionalLong.empty(),
            SystemUnderTest.LEASE_MILLIS);
    return kind.links().apply(spec);
  }

  private static <T> SortedSet<T> selected(Settings settings, Setting<List<T>> setting) {
    if (settings.has(setting) && settings.get(setting).isEmpty()) {
      throw new IllegalArgumentException(
          setting.name() + " must not be empty; omit the field to select all");
    }
    return new TreeSet<>(settings.get(setting));
  }

  /** Injects the effect of a fault, and starts its victims afterwards if it has ended them. */
  static Injected inject(PlannedFault fault, Target target) {
    FaultKind kind = fault.kind();
    if (kind.needs().contains(Need.DISKS) && target.system().disks().isPresent()) {
      return injectSupervised(fault, target);
    }
    Injected injected = inject(fault, target, () -> target.select(fault.nodes()));
    return kind.has(Impact.RESTARTS)
        ? injected.then(() -> target.start(injected.victims()))
        : injected;
  }

  /** Injects the effect of a fault into some nodes. */
  static Injected inject(PlannedFault fault, Target target, Supplier<List<NodeId>> victims) {
    return inject(fault, target, victims, (spec, nodes) -> FaultPlan.of(spec, nodes, target.all()));
  }

  /** Does the same, with a choice of the nodes that enforce the fault of its victims. */
  static Injected inject(
      PlannedFault fault,
      Target target,
      Supplier<List<NodeId>> victims,
      BiFunction<FaultSpec, List<NodeId>, FaultPlan> plan) {
    FaultSpec spec = spec(fault.kind(), fault.settings());
    FaultSpec seeded = spec.effect().isRandom() ? spec.seeded(target.random().nextLong()) : spec;
    List<NodeId> nodes = victims.get();
    String peers = String.join(" ", spec.peers().stream().map(NodeId::toString).toList());
    String way =
        switch (spec.direction()) {
          case IN -> peers.isEmpty() ? " on incoming links" : " on the links from " + peers;
          case OUT -> peers.isEmpty() ? " on outgoing links" : " on the links to " + peers;
          case BOTH -> peers.isEmpty() ? "" : " on the links with " + peers;
        };
    String where = spec.peers().contains(NodeId.CLIENT) ? " on the links to the clients" : way;
    return target.inject(
        plan.apply(seeded, nodes),
        nodes,
        FaultDetails.of(spec.effect().describe() + where).onPort(fault.settings().get(PORT)));
  }

  /** Injects a fault of its victims' links. */
  static Injected inject(
      FaultKind.Wiring wiring,
      Function<Settings, String> words,
      PlannedFault fault,
      Target target) {
    List<NodeId> nodes = target.select(fault.nodes());
    boolean carriesClients = target.system().traits().carriesClients();
    LinkScope scope =
        new LinkScope(nodes, target.all(), carriesClients, SystemUnderTest.LEASE_MILLIS);
    Settings settings = fault.settings();
    return target.inject(
        wiring.plan(settings, scope),
        nodes,
        FaultDetails.of(words.apply(settings)).onPort(settings.get(PORT)));
  }

  /** Returns true if the settings of a fault select a port or the clients. */
  static boolean needsSandbox(PlannedFault fault) {
    return (fault.kind().settings().contains(PORT) && fault.settings().has(PORT))
        || (fault.kind().settings().contains(PEERS)
            && fault.settings().get(PEERS).contains(NodeId.CLIENT));
  }

  /**
   * Injects an effect of the disk, which counts only if it meets a call. A program may give up in
   * any way after an error of its disk, so it is restarted at the end, as its operator would do.
   */
  private static Injected injectSupervised(PlannedFault fault, Target target) {
    FaultKind kind = fault.kind();
    Effect.Type type = spec(kind, fault.settings()).effect().type();
    Disks disks = target.system().disks().orElseThrow();
    var before = disks.records(Long.MAX_VALUE);
    Injected injected = inject(fault, target, () -> target.select(fault.nodes()));
    Set<NodeId> hit = new TreeSet<>();
    Runnable restart =
        () -> {
          var after = disks.records(Long.MAX_VALUE);
          List<NodeId> fresh =
              injected.victims().stream()
                  .filter(node -> after.get(node).hits(type) > before.get(node).hits(type))
                  .filter(hit::add)
                  .toList();
          if (kind.has(Impact.RESTARTS, Impact.RESTARTS_OTHER_PROGRAMS)) {
            target.stop(fresh, false);
            target.start(List.copyOf(hit));
          }
        };
    return injected.then(restart).countingIf(() -> !hit.isEmpty());
  }
}
