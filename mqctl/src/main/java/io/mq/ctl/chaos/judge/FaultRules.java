package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import java.util.List;
import java.util.stream.Stream;

/** The rules about faults that did less than they should, so that surviving them proves little. */
final class FaultRules {
  private FaultRules() {}

  /** Is a rule of its own to come early: such a server also keeps its node from restarting. */
  static Stream<Doubt> escapedServer(Facts facts) {
    return facts.faults().stream()
        .filter(fault -> !fault.escape().isEmpty() && fault.doubt().isPresent())
        .map(Doubt.EscapedServer::new);
  }

  static Stream<Doubt> unprovenFault(Facts facts) {
    return facts.faults().stream()
        .filter(fault -> fault.doubt().isPresent())
        .map(Doubt.UnprovenFault::new);
  }

  /** The rule that each fault with a cue must have happened. */
  static Stream<Doubt> missedFault(Facts facts) {
    // Tests that never pass end a run before its faults, and another rule quotes them.
    if (!facts.operations().isEmpty()
        && facts.operations().stream()
            .allMatch(
                it -> TestsWorkload.Phase.BEFORE.has(it) && TestEnd.of(it) != TestEnd.PASSED)) {
      return Stream.empty();
    }
    return facts.evidence().all(Cued.FaultMissed.class).stream().map(Doubt.MissedFault::new);
  }

  static Stream<Doubt> incompleteLoss(Facts facts) {
    return facts.plan().needsDisks() ? facts.disks().doubt().stream() : Stream.empty();
  }

  static Stream<Doubt> ineffectiveNetwork(Facts facts) {
    List<FaultOutcome> network =
        facts.faults().stream()
            .filter(fault -> fault.traffic().isPresent() || fault.has(Impact.LINKS))
            .toList();
    if (facts.timeline().nodes().size() == 1
        || network.stream().anyMatch(FaultOutcome::hadEffect)
        || needsNoNetwork(facts)) {
      return Stream.empty();
    }
    return network.stream()
        .filter(fault -> fault.traffic().isPresent() || !fault.problem().isEmpty())
        .limit(1)
        .map(Doubt.IneffectiveNetwork::new);
  }

  static Stream<Doubt> ineffectiveFaults(Facts facts) {
    return facts.plan().faults().isEmpty()
            || facts.faults().stream().anyMatch(FaultOutcome::hadEffect)
            || needsNoNetwork(facts)
        ? Stream.empty()
        : Stream.of(new Doubt.IneffectiveFaults());
  }

  /**
   * Returns true if the nodes were partitioned, but never sent each other anything. That is known
   * only where mqctl carries all messages. Such nodes, for example a good generator of ids, have
   * passed the test although no partition held anything back.
   */
  private static boolean needsNoNetwork(Facts facts) {
    return facts.messages().isPresent()
        && !facts.counted().isEmpty()
        && facts.faults().stream().allMatch(it -> !it.hadEffect() && it.name().equals("partition"))
        && facts.messages().get().stream()
            .noneMatch(sent ->
                facts.timeline().nodes().containsAll(List.of(sent.from(), sent.to()))
                    && !sent.from().equals(sent.to()));
  }
}
