package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.store.SentMessages;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/** The rules about faults that did less than they should, so that surviving them proves little. */
final class FaultRules {

  private FaultRules() {}

  /** Is a rule of its own to come early: such a server also keeps its node from restarting. */
  static Optional<Answer> escapedServer(Facts facts) {
    return unprovenFault(facts).filter(_ -> facts.hasEscape());
  }

  static Optional<Answer> unprovenFault(Facts facts) {
    return facts.faults().stream()
        .flatMap(
            fault -> fault.doubt().map(why -> fault.describe() + " is unproven: " + why).stream())
        .findFirst()
        .map(Answer::doubt);
  }

  /** The rule that each fault with a cue must have happened. */
  static Optional<Answer> missedFault(Facts facts) {
    List<Operation> operations = facts.history().history().operations();
    // Tests that never pass end a run before its faults, and another rule quotes them.
    if (!operations.isEmpty()
        && operations.stream()
            .allMatch(
                it -> TestsWorkload.Phase.BEFORE.has(it) && TestEnd.of(it) != TestEnd.PASSED)) {
      return Optional.empty();
    }
    return facts.evidence().all(Cued.FaultMissed.class).stream()
        .findFirst()
        .map(missed -> Answer.doubt(missed.reason()));
  }

  static Optional<Answer> incompleteLoss(Facts facts) {
    return facts.disks().doubt().filter(_ -> facts.plan().needsDisks()).map(Answer::doubt);
  }

  static Optional<Answer> ineffectiveNetwork(Facts facts) throws IOException {
    List<FaultOutcome> network =
        facts.faults().stream()
            .filter(fault -> fault.traffic().isPresent() || fault.has(Impact.LINKS))
            .toList();
    if (facts.timeline().nodes().size() == 1
        || network.stream().anyMatch(FaultOutcome::hadEffect)
        || needsNoNetwork(facts)) {
      return Optional.empty();
    }
    return network.stream()
        .map(
            fault ->
                fault.traffic().isPresent()
                    ? "no traffic between the nodes met one"
                    : fault.problem())
        .filter(problem -> !problem.isEmpty())
        .findFirst()
        .map(problem -> Answer.doubt("no network fault had any effect: " + problem));
  }

  static Optional<Answer> ineffectiveFaults(Facts facts) throws IOException {
    return facts.plan().faults().isEmpty()
            || facts.faults().stream().anyMatch(FaultOutcome::hadEffect)
            || needsNoNetwork(facts)
        ? Optional.empty()
        : Optional.of(Answer.doubt("no fault had any effect, so the run proves nothing"));
  }

  /**
   * Returns true if the nodes were partitioned, but never sent each other anything. That is known
   * only where mqctl carries all messages. Such nodes, for example a good generator of ids, have
   * passed the test although no partition held anything back.
   */
  private static boolean needsNoNetwork(Facts facts) throws IOException {
    if (!Files.exists(facts.folder().messages())
        || facts.counted().isEmpty()
        || facts.faults().stream()
            .anyMatch(fault -> fault.hadEffect() || !fault.name().equals("partition"))) {
      return false;
    }
    List<Long> beginnings = facts.faults().stream().map(FaultOutcome::time).toList();
    return SentMessages.read(facts.folder(), SentMessages.started(facts.events()), beginnings)
        .sorted()
        .stream()
        .noneMatch(
            sent ->
                facts.timeline().nodes().containsAll(List.of(sent.from(), sent.to()))
                    && !sent.from().equals(sent.to()));
  }
}
