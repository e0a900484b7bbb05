package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.schedule.PlannedFault;
import io.mq.ctl.fault.Shape;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Reset;
import java.util.List;
import java.util.stream.Stream;

/** The kinds of faults that need nothing but a {@link SystemUnderTest}. */
public final class FaultKinds {

  /** Victims of effects on links. */
  public static final List<String> LINKS = List.of("leader", "leader", "", "all");

  private static final List<String> PARTITIONS =
      List.of("minority | rest", "leader | rest", "majority | rest");

  private static final List<String> RESTARTS =
      List.of("kill", "terminate", "restart", "crash-loop", "power-loss", "torn-tail");

  /** Faults of processes. */
  public static final List<FaultKind> PROCESS =
      List.of(
          new FaultKind("kill", RandomFault::onProcesses, ProcessFaults::kill),
          new FaultKind("terminate", RandomFault::onProcesses, ProcessFaults::kill),
          new FaultKind(
              "restart", random -> random.instant(random.processes()), ProcessFaults::kill),
          new FaultKind(
              "crash-loop",
              random -> random.instant(random.leaderOrNode()),
              ProcessFaults::crashLoop),
          new FaultKind("pause", RandomFault::onProcesses, ProcessFaults::pause));

  /** Faults of the network between the nodes. */
  public static final List<FaultKind> NETWORK =
      List.of(
          new FaultKind(
              "partition",
              random -> random.lasting(random.oneOf(PARTITIONS)),
              LinkFaults::partition),
          FaultKind.withSettings("one-way", FaultKinds::oneWay, LinkFaults::oneWay),
          shape("isolate", Shape.ISOLATE),
          shape("majority-ring", Shape.MAJORITY_RING),
          shape("bridge", Shape.BRIDGE),
          shape("minority-third", Shape.MINORITY_THIRD),
          shape("random-cut", Shape.RANDOM),
          FaultKind.ofEffect(Effect.Type.DELAY, LINKS, FaultKinds::delay),
          FaultKind.ofEffect(Effect.Type.DROP, LINKS, random -> new Drop(random.rate(10, 40))),
          FaultKind.ofEffect(
              Effect.Type.BANDWIDTH,
              LINKS,
              random -> new Bandwidth(10_000 + random.generator().nextLong(200_000))),
          FaultKind.ofEffect(Effect.Type.RESET, LINKS, random -> new Reset(random.rate(1, 10))));

  /** Faults of the clients. */
  public static final List<FaultKind> CLIENT =
      List.of(
          FaultKind.withSettings(
              "load",
              random ->
                  random
                      .lasting("all")
                      .with("clients", Integer.toString(8 + random.generator().nextInt(25))),
              ProcessFaults::load),
          new FaultKind(
              "client-pause", random -> random.lasting("all"), ProcessFaults::clientPause),
          FaultKind.withSettings(
              "client-timeout",
              random ->
                  random
                      .lasting("all")
                      .with("timeoutMillis", Integer.toString(random.generator().nextInt(5, 51))),
              ProcessFaults::clientTimeout));

  /** All of them. */
  public static final List<FaultKind> ALL =
      Stream.of(PROCESS, NETWORK, CLIENT).flatMap(List::stream).toList();

  private FaultKinds() {}

  private static FaultKind shape(String name, Shape shape) {
    return new FaultKind(
        name,
        shape == Shape.ISOLATE || shape == Shape.BRIDGE
            ? RandomFault::onLeaderOrNode
            : random -> random.lasting("all"),
        (plan, target) -> LinkFaults.cut(shape, plan, target));
  }

  private static PlannedFault oneWay(RandomFault random) {
    PlannedFault fault = random.lasting(random.leaderOrNode());
    return random.maybeRestricted(fault.with("direction", random.oneOf(List.of("in", "out"))));
  }

  private static Effect delay(RandomFault random) {
    long millis = random.generator().nextLong(10, 250);
    return new Delay(millis, random.generator().nextLong(millis));
  }

  /** Returns true for faults of the clients. */
  public static boolean isOfClients(String kind) {
    return CLIENT.stream().anyMatch(each -> each.name().equals(kind));
  }

  /** Returns true for faults of the network between the nodes. */
  public static boolean isNetwork(String name) {
    return NETWORK.stream().anyMatch(kind -> kind.name().equals(name));
  }

  /** Returns true for faults after which a node is a new process. */
  public static boolean restarts(String kind) {
    return RESTARTS.contains(kind);
  }

  /** Returns true for faults that stop processes. */
  static boolean stopsNodes(PlannedFault fault) {
    return !fault.kind().equals("pause")
        && PROCESS.stream().anyMatch(kind -> kind.name().equals(fault.kind()));
  }
}
