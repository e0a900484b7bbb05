package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.faults.FaultKind.Impact;

/** Faults of the clients, which need nothing from a cluster. */
final class ClientFaults {

  private static final Setting<Integer> CLIENTS =
      Setting.number("clients", 1, WorkloadPlan.MAX_CLIENTS).orElse(16);
  private static final Setting<Integer> TIMEOUT_MILLIS =
      Setting.number("timeoutMillis", 1, 60_000).orElse(20);

  static final FaultKind LOAD =
      FaultKind.named("load", "Add clients without a rate limit")
          .settings(CLIENTS)
          .impacts(Impact.CLIENTS)
          .planner(
              random -> random.lasting("all").with(CLIENTS, random.generator().nextInt(25) + 8))
          .injector(ClientFaults::load)
          .build();

  static final FaultKind PAUSE =
      FaultKind.named("client-pause", "Stop half of the clients between two operations")
          .impacts(Impact.CLIENTS)
          .planner(random -> random.lasting("all"))
          .injector(ClientFaults::pause)
          .build();

  static final FaultKind TIMEOUT =
      FaultKind.named("client-timeout", "Make clients give up within milliseconds")
          .settings(TIMEOUT_MILLIS)
          .impacts(Impact.CLIENTS)
          .planner(random ->
              random.lasting("all").with(TIMEOUT_MILLIS, random.generator().nextInt(5, 51)))
          .injector(ClientFaults::timeout)
          .build();

  private ClientFaults() {}

  private static Injected load(PlannedFault fault, Target target) {
    int clients = fault.settings().get(CLIENTS);
    Runnable end = target.load().addClients(clients);
    return new Injected("serving " + clients + " more clients", target.all(), end);
  }

  private static Injected pause(PlannedFault fault, Target target) {
    Runnable end = target.load().pauseClients();
    return new Injected("hear nothing from half of the clients", target.all(), end);
  }

  private static Injected timeout(PlannedFault fault, Target target) {
    int millis = fault.settings().get(TIMEOUT_MILLIS);
    Runnable end = target.load().limitTimeout(millis);
    return new Injected("clients time out after " + millis + " ms", target.all(), end);
  }
}
