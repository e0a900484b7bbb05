package io.mq.ctl.cli.fault;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Injected;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.FaultEnded;
import io.mq.ctl.cluster.events.ClusterEvent.Reason;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Threads;
import io.mq.shared.config.ConfigException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl fault add KIND} for a fault that the nodes cannot end by themselves. */
@Command(
    description = {
      "",
      "Stays in the foreground until the time is over, and then undoes the fault.",
      "Ctrl-C undoes it earlier."
    })
final class HoldingCommand extends BaseCommand implements Destructive {

  private static final long POLL_MILLIS = 50;
  private static final long START_MILLIS = 60_000;

  private final FaultKind kind;

  @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
  List<String> nodes;

  @Option(names = "--for", paramLabel = "TIME", description = InjectingCommand.FOR)
  TimeSpan time;

  HoldingCommand(FaultKind kind) {
    this.kind = kind;
  }

  /** A container that is created again loses its files outside of volumes. */
  @Override
  public boolean destroys(Cluster cluster) {
    return kind.needs().contains(Need.CONTAINERS)
        || kind.has(Impact.DROPS_UNSYNCED, Impact.DAMAGES);
  }

  @Override
  protected ExitCode run() throws ConfigException {
    Settings settings = FaultOptions.read(kind, spec);
    TimeSpan duration = time == null ? FaultOptions.usualTime(kind) : time.ofFault();
    Cluster cluster = cluster();
    String selected = arguments(select(cluster, nodes));
    PlannedFault fault = PlannedFault.at(0, kind.name(), selected, 0).with(settings);
    try (ShutdownGuard _ = new ShutdownGuard();
        SystemUnderTest system = Systems.open(cluster, QueueWorkload.QUEUE)) {
      new SupportedFaults(system.traits()).require(List.of(fault));
      confirmFaults(cluster);
      Target target = Target.ofTest(system);
      Injected injected = inject(fault, target);
      boolean hasRunItsTime = hold(cluster, injected, duration);
      Optional<String> escape = target.takeEscape();
      if (escape.isPresent()) {
        throw ClusterException.failed(escape.get() + ".");
      }
      if (hasRunItsTime && kind.has(Impact.RESTARTS)) {
        // The next line of a script may use them. After an early end, the cluster may be stopping.
        cluster.start(injected.victims(), START_MILLIS, briefProgress());
      }
    }
    return ExitCode.OK;
  }

  /** Ctrl-C waits for this, because a fault that is half injected has no way to be undone. */
  private Injected inject(PlannedFault fault, Target target) {
    AtomicReference<Injected> injected = new AtomicReference<>();
    Threads.finish(() -> {
      try {
        injected.set(fault.inject(target));
        if (injected.get().victims().isEmpty()) {
          throw ClusterException.failed(
              kind + " had no effect, because " + fault.nodes() + " was not running.");
        }
      } catch (ClusterException e) {
        target.startStopped();
        throw e;
      }
    });
    return injected.get();
  }

  /** Waits for the end of a fault, and undoes it. Returns false if it was ended early. */
  private boolean hold(Cluster cluster, Injected injected, TimeSpan duration) {
    List<NodeId> victims = injected.victims();
    long endMillis = System.currentTimeMillis() + duration.millis();
    HeldFault.Hold hold;
    try {
      hold = HeldFault.record(cluster.folder(), kind.name(), victims, endMillis);
    } catch (ClusterException e) {
      Threads.finish(injected.clear());
      throw e;
    }
    try (hold) {
      String text = kind + " on " + NodeNames.join(" ", victims);
      cluster.actions().record(new FaultBegan(text, duration.millis(), List.of()));
      note("Injected %s on %s for %s, or until Ctrl-C.".formatted(kind, names(victims), duration));
      Threads.untilInterrupted(() -> {
        while (System.currentTimeMillis() < endMillis
            && !hold.isCalledOff()
            && cluster.folder().exists()) {
          Thread.sleep(POLL_MILLIS);
        }
      });
      if (!cluster.folder().exists()) {
        throw ClusterException.failed("the cluster was removed during the fault.");
      }
      Threads.finish(injected.clear());
      note("Ended " + kind + " on " + names(victims) + ".");
      boolean hasExpired = !hold.isCalledOff() && !Thread.currentThread().isInterrupted();
      Reason reason = hasExpired ? Reason.EXPIRED : Reason.CLEARED;
      Threads.finish(() -> cluster.actions().record(new FaultEnded(text, reason, List.of())));
      return hasExpired;
    }
  }
}
