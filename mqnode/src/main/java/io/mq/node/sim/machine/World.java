package io.mq.node.sim.machine;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.journal.Recorder;
import io.mq.node.sim.plan.Counters;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.SimOptions;
import java.util.Set;
import java.util.function.Supplier;

/** What all machines of a run share: time, chance, the network, and the journal. */
public class World {

  public final Scheduler scheduler;
  public final Recorder recorder;
  public final Seeds seeds;
  public final Assembly assembly;
  public final Counters counters;
  public final SimLinks links;
  public final SimNetwork network;
  public final AdmissionInvariants admissions = new AdmissionInvariants();

  /**
   * Creates a world with room for the nodes n1 to n{@code machines}.
   *
   * @param faults those of the run; the network takes its own from them
   */
  public World(
      Scheduler scheduler,
      Recorder recorder,
      Seeds seeds,
      Assembly assembly,
      Counters counters,
      int machines,
      SimOptions.Network conditions,
      Set<FaultKind> faults) {
    this.scheduler = scheduler;
    this.recorder = recorder;
    this.seeds = seeds;
    this.assembly = assembly;
    this.counters = counters;
    this.links = new SimLinks(scheduler, recorder, seeds, counters, machines, conditions, faults);
    this.network = new SimNetwork(scheduler, recorder, seeds, links, admissions, machines);
  }

  /** Adds a line to the trace, if there is one. */
  public void trace(Object who, Supplier<String> what) {
    recorder.line(who, what);
  }
}
