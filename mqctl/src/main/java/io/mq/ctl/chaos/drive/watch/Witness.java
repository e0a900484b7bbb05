package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.store.EvidenceLog;

/** Fetches one kind of evidence from a system, once it has had its time to recover. */
public interface Witness {

  /**
   * Adds what has happened since the start of the run. A cluster may have served earlier runs.
   *
   * @param clock converts the times of the system to those of the run
   */
  void report(SystemUnderTest system, RunClock clock, EvidenceLog log);
}
