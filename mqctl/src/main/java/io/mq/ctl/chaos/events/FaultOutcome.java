package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.fault.FaultEvidence;
import java.util.List;
import java.util.Optional;

/**
 * What became of a planned fault.
 *
 * @param time when it began
 * @param name of its kind, as the schedule has it
 * @param op its number in the history; -1 if it is not there
 * @param victims the nodes that confirmed it; empty if it had no effect
 * @param problem why it had no effect, if that is known; else empty
 * @param traffic what the switch, the proxies or mqnode saw it affect; empty if that is not counted
 * @param behind the nodes that may not have caught up after a restart when it stopped others
 * @param escape why a victim kept serving although it was stopped or paused; else empty
 * @param ended when it was cleared; empty if it has no {@link FaultInjected}
 */
public record FaultOutcome(
    long time,
    String name,
    long op,
    List<String> victims,
    String problem,
    Optional<FaultEvidence> traffic,
    List<String> behind,
    String escape,
    Optional<Long> ended)
    implements Observation {

  /** Returns the outcome of a fault that has touched nothing. */
  public static FaultOutcome missed(long time, String name, String problem) {
    return new FaultOutcome(
        time, name, -1, List.of(), problem, Optional.empty(), List.of(), "", Optional.empty());
  }

  /** Returns true if its kind has one of these impacts. */
  public boolean has(Impact... impacts) {
    return FaultCatalog.has(name, impacts);
  }

  /** Returns true if the fault has touched anything, even if some traffic escaped it. */
  public boolean hasActed() {
    return !victims.isEmpty()
        && traffic.map(FaultEvidence::hasActed).orElse(true)
        && escape.isEmpty();
  }

  /** Returns true if it has acted on a node that served, and nothing seems to have escaped it. */
  public boolean hadEffect() {
    return hasActed() && problem.isEmpty() && doubt().isEmpty();
  }

  /** Returns why traffic or a server may have escaped the fault, if something suggests that. */
  public Optional<String> doubt() {
    return Optional.of(traffic.map(FaultEvidence::doubt).orElse(escape))
        .filter(doubt -> !doubt.isEmpty());
  }

  /** Returns a text such as {@code affected 12 messages}, for network faults. */
  public Optional<String> describeTraffic() {
    return traffic.map(it -> "affected " + it.describe());
  }
}
