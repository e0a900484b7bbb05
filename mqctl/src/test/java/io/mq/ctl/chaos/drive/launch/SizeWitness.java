package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.watch.Witness;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.store.EvidenceLog;

/** An example of a kind of evidence: how many nodes a system has at the end of a run. */
public final class SizeWitness implements Witness {

  /** One line of the evidence. */
  public record ClusterSize(long time, int nodes) implements Observation {}

  @Override
  public void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    log.add(new ClusterSize(clock.nanos(), system.nodes().size()));
  }
}
