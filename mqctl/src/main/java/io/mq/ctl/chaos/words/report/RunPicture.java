package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.events.ClusterEvent.LinksChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Lists the events from which the picture of a run is drawn, beside the reports of its nodes. Each
 * has the time of the sentence that tells it, which is earlier than any poll could be.
 */
final class RunPicture {

  /** The sentences of these faults say that their victims went down. */
  private static final Set<String> ENDING =
      Set.of("kill", "restart", "terminate", "power-loss", "new-address", "reschedule", "failover");

  private RunPicture() {}

  static List<TimedEvent> events(RunEvents recorded, List<FaultSpan> faults, List<Exit> exits) {
    List<TimedEvent> events = new ArrayList<>(links(recorded, faults));
    for (FaultSpan fault : faults) {
      if (ENDING.contains(fault.catalogName())) {
        events.addAll(absence(fault, Verb.KILL, Verb.START));
      } else if (fault.catalogName().equals("pause")) {
        events.addAll(absence(fault, Verb.PAUSE, Verb.RESUME));
      }
    }
    for (Exit exit : exits) {
      NodeId.parseFromZero(exit.node())
          .map(node -> new TimedEvent(exit.time(), new Exited(node, OptionalInt.empty())))
          .ifPresent(events::add);
    }
    return events;
  }

  private static List<TimedEvent> absence(FaultSpan fault, Verb begin, Verb end) {
    List<TimedEvent> events = new ArrayList<>();
    for (String victim : fault.victims()) {
      NodeId.parseFromZero(victim)
          .ifPresent(node -> {
            events.add(new TimedEvent(fault.fromNanos(), new Commanded(node, begin)));
            if (fault.toNanos() != Long.MAX_VALUE) {
              events.add(new TimedEvent(fault.toNanos(), new Commanded(node, end)));
            }
          });
    }
    return events;
  }

  /**
   * A run records its links once the nodes have confirmed a fault, but dates the fault from before
   * its injection. So the first change after the beginning of a fault moves to that beginning,
   * unless it only mends links: some faults, such as overloaded, change no link at all.
   */
  private static List<TimedEvent> links(RunEvents recorded, List<FaultSpan> faults) {
    List<TimedEvent> changes = new ArrayList<>();
    long previousNanos = Long.MIN_VALUE;
    LinksChanged before = new LinksChanged(List.of(), List.of());
    for (TimedEvent timed : recorded.all()) {
      if (timed.event() instanceof LinksChanged now) {
        boolean onlyMends =
            before.cut().containsAll(now.cut()) && before.slow().containsAll(now.slow());
        long afterNanos = previousNanos;
        long nanos =
            faults.stream()
                .filter(fault -> fault.has(Impact.LINKS) && fault.toNanos() >= timed.nanos())
                .mapToLong(FaultSpan::fromNanos)
                .filter(from -> from > afterNanos && from <= timed.nanos())
                .max()
                .orElse(timed.nanos());
        changes.add(new TimedEvent(onlyMends ? timed.nanos() : nanos, now));
        before = now;
        previousNanos = timed.nanos();
      }
    }
    return changes;
  }
}
