package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.load.WorkloadPlan;
import io.mq.ctl.chaos.nemesis.FaultKind.Fault;
import io.mq.ctl.chaos.nemesis.FaultKind.Injected;
import io.mq.ctl.chaos.schedule.PlannedFault;
import io.mq.shared.id.NodeId;
import java.util.List;

/** Faults of processes and clients. Stopped nodes start again when the fault ends. */
final class ProcessFaults {

  private static final int CRASHES = 3;

  private ProcessFaults() {}

  static Injected kill(PlannedFault plan, Target target) {
    boolean gracefully = plan.kind().equals("terminate");
    List<NodeId> stopped = target.stop(target.select(plan.nodes()), gracefully);
    String detail = gracefully ? "terminated" : "killed";
    return new Injected(detail, stopped, () -> target.start(stopped));
  }

  static Injected crashLoop(PlannedFault plan, Target target) {
    List<NodeId> killed = target.stop(target.select(plan.nodes()), false);
    for (int i = 1; i < CRASHES; i++) {
      target.start(killed);
      target.stop(killed, false);
    }
    return new Injected("crashed " + CRASHES + " times", killed, () -> target.start(killed));
  }

  static Injected pause(PlannedFault plan, Target target) {
    List<NodeId> paused = target.system().pause(target.select(plan.nodes()));
    return new Injected("paused", paused, () -> target.resume(paused));
  }

  static Fault load(PlannedFault plan) {
    int clients = plan.number("clients", 16, 1, WorkloadPlan.MAX_CLIENTS);
    return target ->
        new Injected(
            "serving " + clients + " more clients",
            target.all(),
            target.load().addClients(clients));
  }

  static Injected clientPause(PlannedFault plan, Target target) {
    Runnable end = target.load().pauseClients();
    return new Injected("hear nothing from half of the clients", target.all(), end);
  }

  static Fault clientTimeout(PlannedFault plan) {
    int millis = plan.number("timeoutMillis", 20, 1, 60_000);
    return target ->
        new Injected(
            "clients time out after " + millis + " ms",
            target.all(),
            target.load().limitTimeout(millis));
  }
}
