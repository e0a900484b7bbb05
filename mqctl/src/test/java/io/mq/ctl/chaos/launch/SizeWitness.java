package io.mq.ctl.chaos.launch;

import io.mq.ctl.chaos.evidence.EvidenceLog;
import io.mq.ctl.chaos.evidence.Observation;
import io.mq.ctl.chaos.evidence.Witness;
import io.mq.ctl.chaos.load.RunClock;
import io.mq.ctl.chaos.system.SystemUnderTest;

/** An example of a kind of evidence: how many nodes a system has at the end of a run. */
public final class SizeWitness implements Witness {

  /** One line of the evidence. */
  public record ClusterSize(long time, int nodes) implements Observation {}

  @Override
  public void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    log.add(new ClusterSize(clock.nanos(), system.nodes().size()));
  }
}
