package io.mq.ctl.checker.workload;

import io.mq.ctl.chaos.judge.HistoryVerdict;
import io.mq.ctl.chaos.words.HistoryText;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Judges the proof of a history in which one operation was planted. */
record ProofJudge(HistoryVerdict verdict, Plant plant, Operation planted) {

  private static final int SCREEN_LINES = 24;
  private static final int ATTEMPTS = 100;

  /** Trying to leave out each operation of a longer proof would take too long. */
  private static final int MAX_TRIED = 30;

  /** Plants anomalies in a sound history, one at a time, until one is a violation. */
  static Optional<ProofJudge> plantIn(History sound, List<Plant> plants, RandomGenerator random) {
    List<Operation> all = List.copyOf(sound.operations());
    for (int i = 0; i < ATTEMPTS; i++) {
      Plant plant = Plant.any(plants, random);
      Operation victim = random.nextInt(20) == 0 ? all.getLast() : Plant.any(all, random);
      Operation planted = plant.in(victim, all, random).orElse(victim);
      if (!planted.equals(victim)) {
        HistoryVerdict verdict =
            check(sound, all.stream().map(o -> o.equals(victim) ? planted : o));
        if (!verdict.report().violations().isEmpty()) {
          return Optional.of(new ProofJudge(verdict, plant, planted));
        }
      }
    }
    return Optional.empty();
  }

  private static HistoryVerdict check(History like, Stream<Operation> operations) {
    return HistoryVerdict.check(history(like, operations), CheckSettings.DEFAULT);
  }

  private static History history(History like, Stream<Operation> operations) {
    List<Operation> sorted =
        operations.sorted(Comparator.comparingLong(Operation::callIndex)).toList();
    return new History(like.header(), sorted, List.of(), false);
  }

  /** Returns what is wrong with the proof. */
  List<String> flaws() {
    List<String> flaws = new ArrayList<>();
    if (new HistoryText(verdict).evidence().size() > SCREEN_LINES) {
      flaws.add("does not fit a screen");
    }
    // Each violation of a kind is a proof of its own.
    for (Violation violation : verdict.report().violations()) {
      flaw(violation).ifPresent(flaws::add);
    }
    return flaws;
  }

  private Optional<String> flaw(Violation violation) {
    List<Operation> proof = violation.subHistory();
    // A write that was lost looks like any other, so the read that misses it is named. And a
    // message that was not delivered has only its put.
    boolean isLoss = violation.kind() == Violation.Kind.LOST && planted.f().equals("dequeue");
    if (!has(proof, planted) && !isLoss) {
      return Optional.of("lacks the planted operation");
    }
    if (plant != Plant.FALSE_ACKNOWLEDGEMENT && !isLoss && !has(violation.operations(), planted)) {
      return Optional.of("accuses an innocent operation");
    }
    Optional<String> alone = sentence(violation, proof);
    if (alone.isEmpty()) {
      return Optional.of("does not show the violation by itself");
    }
    if (proof.size() > MAX_TRIED) {
      return Optional.empty();
    }
    if (isCurable(proof, 1)) {
      return Optional.of("leaves out an operation that would explain it");
    }
    if (violation.kind().name().equals("WRONG_SUM")) {
      return Optional.empty(); // Without an addition, the sum is often wrong for another reason.
    }
    return proof.stream()
        .map(gone -> proof.stream().filter(o -> !o.equals(gone)).toList())
        .filter(rest -> sentence(violation, rest).equals(alone))
        .filter(rest -> !isCurable(rest, 1) && !isCurableByThePast(rest) && !isCurable(rest, 2))
        .findFirst()
        .map(_ -> "has an operation that could be left out");
  }

  /** Returns what a check of some operations says about the same violation, if it finds that. */
  private Optional<String> sentence(Violation violation, List<Operation> operations) {
    return check(verdict.history(), operations.stream()).report().violations().stream()
        .filter(again -> again.kind().name().equals(violation.kind().name()))
        .filter(again -> again.operations().stream().anyMatch(o -> has(violation.operations(), o)))
        .map(Violation::explanation)
        .findFirst();
  }

  /** Returns true if at most so many more operations of the history make these valid. */
  private boolean isCurable(List<Operation> operations, int more) {
    if (isValid(history(verdict.history(), operations.stream()))) {
      return true;
    }
    return more > 0
        && verdict.history().operations().stream()
            .filter(o -> o.outcome() != Operation.Outcome.FAIL && !has(operations, o))
            .map(o -> Stream.concat(operations.stream(), Stream.of(o)).toList())
            .anyMatch(longer -> isCurable(longer, more - 1));
  }

  /** Returns true if the beginning of the history, up to some point, makes these valid. */
  private boolean isCurableByThePast(List<Operation> operations) {
    List<Operation> others =
        verdict.history().operations().stream().filter(o -> !has(operations, o)).toList();
    return IntStream.range(0, others.size())
        .mapToObj(end -> Stream.concat(others.stream().limit(end), operations.stream()))
        .anyMatch(all -> isValid(history(verdict.history(), all)));
  }

  /** Asks only the checker, which is cheaper than getting a proof. */
  private static boolean isValid(History history) {
    Findings findings = new Findings(CheckSettings.DEFAULT);
    Workloads.named(history.header().workload()).check(history, findings);
    return findings.report(history.operations(), "").violations().isEmpty();
  }

  private static boolean has(List<Operation> operations, Operation wanted) {
    return operations.stream().anyMatch(o -> o.op() == wanted.op());
  }

  @Override
  public String toString() {
    return "%s: %s\n%s\n%s"
        .formatted(
            plant,
            planted.describe(),
            verdict.report().verdict().line(),
            String.join("\n", new HistoryText(verdict).evidence()));
  }
}
