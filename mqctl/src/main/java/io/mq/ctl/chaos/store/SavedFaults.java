package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultInjected;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Puts together what the history and the evidence of a run say about each of its faults. */
public final class SavedFaults {
  private SavedFaults() {}

  /** Returns the faults by their beginnings, except those that touched nothing. */
  public static List<FaultSpan> read(History history, Evidence evidence) {
    Map<Long, FaultInjected> recorded = new HashMap<>();
    evidence.all(FaultInjected.class).forEach(it -> recorded.put(it.time(), it));
    List<Cued.FaultBegun> cued = evidence.all(Cued.FaultBegun.class);
    Map<Long, FaultSpan> spans = new LinkedHashMap<>();
    for (FaultEvent event : history.faults()) {
      FaultSpan begun = spans.get(event.op());
      if (begun == null) {
        FaultInjected fault =
            Objects.requireNonNullElseGet(
                recorded.get(event.timeNanos()), () -> OldFaultWords.read(event, cued));
        spans.put(event.op(), FaultSpan.begun(event, fault));
      } else {
        spans.put(event.op(), begun.until(event.timeNanos()));
      }
    }
    evidence.all(FaultOutcome.class).stream()
        .filter(outcome -> !outcome.hasActed())
        .forEach(idle -> spans.remove(idle.op()));
    return List.copyOf(spans.values());
  }
}
