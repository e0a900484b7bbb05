package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.id.NodeId;
import java.util.List;

/** Faults of processes. Stopped nodes start again when the fault ends. */
public final class ProcessFaults {

  static final int CRASHES = 3;

  public static final FaultKind KILL =
      stopping("kill", "Kill nodes with SIGKILL")
          .planner(RandomFault::onProcesses)
          .injector(ProcessFaults::kill)
          .build();

  static final FaultKind TERMINATE =
      stopping("terminate", "Stop nodes with SIGTERM")
          .planner(RandomFault::onProcesses)
          .injector((fault, target) -> terminate(target.select(fault.nodes()), target, () -> {}))
          .build();

  static final FaultKind RESTART =
      stopping("restart", "Stop nodes with SIGTERM and start them again")
          .lasts(0)
          .planner(random -> random.instant(random.processes()))
          .injector(TERMINATE.injector())
          .build();

  static final FaultKind LONG_STOP =
      stopping("long-stop", "Kill nodes and start them again after 65 seconds")
          .lasts(Outage.LONG_MILLIS)
          .planner(RandomFault::onProcesses)
          .injector(KILL.injector())
          .build();

  static final FaultKind CRASH_LOOP =
      stopping("crash-loop", "Kill and start nodes " + CRASHES + " times")
          .planner(random -> random.instant(random.leaderOrNode()))
          .injector(ProcessFaults::crashLoop)
          .build();

  public static final FaultKind PAUSE =
      FaultKind.named("pause", "Freeze nodes with SIGSTOP")
          .needs(Need.PAUSE)
          .planner(RandomFault::onProcesses)
          .injector(ProcessFaults::pause)
          .build();

  private ProcessFaults() {}

  private static FaultKind.Builder stopping(String name, String summary) {
    return FaultKind.named(name, summary).needs(Need.PROCESSES).impacts(Impact.RESTARTS);
  }

  private static Injected kill(PlannedFault fault, Target target) {
    List<NodeId> killed = target.stop(target.select(fault.nodes()), false);
    return new Injected("killed", killed, () -> target.start(killed));
  }

  static Injected terminate(List<NodeId> nodes, Target target, Runnable afterSignal) {
    List<NodeId> stopped = target.terminate(nodes, afterSignal);
    return new Injected("terminated", stopped, () -> target.start(stopped));
  }

  private static Injected crashLoop(PlannedFault fault, Target target) {
    List<NodeId> killed = target.stop(target.select(fault.nodes()), false);
    for (int i = 1; i < CRASHES; i++) {
      target.start(killed);
      target.stop(killed, false);
    }
    return new Injected("crashed " + CRASHES + " times", killed, () -> target.start(killed));
  }

  private static Injected pause(PlannedFault fault, Target target) {
    List<NodeId> paused = target.system().pause(target.select(fault.nodes()));
    return new Injected("paused", paused, () -> target.resume(paused));
  }
}
