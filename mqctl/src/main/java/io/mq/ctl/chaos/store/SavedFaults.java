package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultInjected;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.shared.history.History;
import java.util.List;

/** Reads the faults of a run of any release. */
public final class SavedFaults {
  private SavedFaults() {}

  /** Returns the faults by their beginnings, except those that touched nothing. */
  public static List<FaultSpan> read(History history, Evidence evidence) {
    return evidence.all(FaultInjected.class).isEmpty()
        ? OldFaults.read(history, evidence)
        : FaultSpan.all(evidence);
  }
}
