package io.mq.node.sim;

import java.util.Set;
import java.util.function.Supplier;

/** What all machines of a run share: time, chance, the network, and the journal. */
class World {

  final Scheduler scheduler;
  final Recorder recorder;
  final Seeds seeds;
  final Assembly assembly;
  final Counters counters;
  final SimLinks links;
  final SimNetwork network;
  final AdmissionInvariants admissions = new AdmissionInvariants();

  /**
   * Creates a world with room for the nodes n1 to n{@code machines}.
   *
   * @param faults those of the run; the network takes its own from them
   */
  World(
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
  void trace(Object who, Supplier<String> what) {
    recorder.line(who, what);
  }
}
