package io.mq.ctl.checker.workload;

import static io.mq.ctl.checker.workload.CounterWorkload.ADD;
import static io.mq.ctl.checker.workload.CounterWorkload.FINAL_READ;
import static io.mq.ctl.checker.workload.CounterWorkload.READ;
import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks the reads of one counter against its additions. */
final class CounterChecker {

  private static final Violation.Kind WRONG_SUM =
      new Violation.Kind("WRONG_SUM", "a counter is not the sum of what was added");

  /** With more ranges of possible sums, the gaps between them count as possible, too. */
  private static final int MAX_RANGES = 256;

  private final String key;
  private final Findings findings;

  /** Those that were not refused, in the order of their calls. */
  private final List<Operation> additions;

  private final List<Operation> reads;

  private CounterChecker(String key, List<Operation> operations, Findings findings) {
    this.key = key;
    this.findings = findings;
    additions = operations.stream().filter(o -> ADD.is(o) && o.outcome() != Outcome.FAIL).toList();
    reads = operations.stream().filter(READ::succeeded).toList();
  }

  static void check(
      String key, List<Operation> operations, Map<String, String> options, Findings findings) {
    List<Operation> finalReads = operations.stream().filter(FINAL_READ::succeeded).toList();
    if (finalReads.isEmpty()) {
      findings.undecided(key + " was not read after the run, so its sum is unknown");
    }
    CounterChecker checker = new CounterChecker(key, operations, findings);
    try {
      if (finalReads.stream().allMatch(checker::checkFinalRead) && checker.checkOtherReads()) {
        checker.checkLag(options);
      }
    } catch (NumberFormatException | ArithmeticException e) {
      findings.undecided(
          "an addition to " + key + ", or their sum, is not a whole number of 64 bits");
    }
  }

  private static long delta(Operation addition) {
    return Long.parseLong(String.valueOf(addition.argument()));
  }

  /** Returns false if there is no need to check more reads. */
  private boolean checkFinalRead(Operation read) {
    long certain = 0;
    Set<Long> uncertain = new HashSet<>(List.of(0L));
    for (Operation addition : before(read)) {
      long delta = delta(addition);
      if (addition.returnIndex() < read.callIndex()) {
        certain = Math.addExact(certain, delta);
      } else {
        uncertain.addAll(uncertain.stream().map(sum -> sum + delta).toList());
      }
      if (uncertain.size() > findings.settings().searchSteps()) {
        findings.undecided("too many outcomes are unknown to tell what " + key + " must contain");
        return false;
      }
    }
    if (read.result() instanceof Long sum && uncertain.contains(sum - certain)) {
      return true;
    }
    convict(
        read, Sentence.of("the final read by %s, but %s", found(read), arithmetic(read)), false);
    return false;
  }

  /** A read may miss any of the additions, but returns the sum of the others. */
  private boolean checkOtherReads() {
    NavigableMap<Long, Long> sums = new TreeMap<>(Map.of(0L, 0L));
    int next = 0;
    for (Operation read : byReturn(reads)) {
      while (next < additions.size() && additions.get(next).callIndex() < read.returnIndex()) {
        sums = withOptional(sums, delta(additions.get(next++)));
      }
      Map.Entry<Long, Long> range = read.result() instanceof Long sum ? sums.floorEntry(sum) : null;
      if (range == null || range.getValue() < (Long) read.result()) {
        convict(
            read,
            found(read).plus(", but no choice of the additions until then has that sum"),
            true);
        return false;
      }
    }
    return true;
  }

  /** Returns the ranges of sums, each from its key to its value, with or without an addition. */
  private static NavigableMap<Long, Long> withOptional(NavigableMap<Long, Long> sums, long delta) {
    NavigableMap<Long, Long> both = new TreeMap<>(sums);
    sums.forEach(
        (from, to) -> both.merge(Math.addExact(from, delta), Math.addExact(to, delta), Math::max));
    NavigableMap<Long, Long> merged = new TreeMap<>();
    boolean closesGaps = sums.size() > MAX_RANGES;
    both.forEach((from, to) -> {
      boolean joins =
          !merged.isEmpty() && (closesGaps || from - 1 <= merged.lastEntry().getValue());
      merged.merge(joins ? merged.lastKey() : from, to, Math::max);
    });
    return merged;
  }

  /**
   * Jepsen's own checker demands that no read lags behind, and Maelstrom's does not. A history that
   * does not tell which of them it was made for is undecided if they disagree.
   */
  private void checkLag(Map<String, String> options) {
    String demanded = options.get(Options.LINEARIZABLE);
    if (demanded == null ? !options.containsKey(Options.JEPSEN) : !demanded.equals("true")) {
      return;
    }
    // The sums of the positive and of the negative additions, up to each call and each return.
    NavigableMap<Long, Totals> called = new TreeMap<>(Map.of(-1L, new Totals(0, 0)));
    NavigableMap<Long, Totals> done = new TreeMap<>(called);
    for (Operation addition : additions) {
      called.put(addition.callIndex(), called.lastEntry().getValue().plus(delta(addition)));
    }
    for (Operation addition : byReturn(additions)) {
      done.put(addition.returnIndex(), done.lastEntry().getValue().plus(delta(addition)));
    }
    for (Operation read : reads) {
      Totals may = called.floorEntry(read.returnIndex()).getValue();
      Totals must = done.floorEntry(read.callIndex()).getValue();
      long least = must.up() + may.down();
      long most = may.up() + must.down();
      if ((Long) read.result() < least || (Long) read.result() > most) {
        Sentence lag = found(read).plus(", but %s", arithmetic(read));
        if (demanded == null) {
          findings.undecided(lag + "; say whether reads may lag with --linearizable=true or false");
        } else {
          convict(read, lag, false);
        }
        return;
      }
    }
  }

  private record Totals(long up, long down) {
    Totals plus(long delta) {
      return new Totals(up + Math.max(0, delta), down + Math.min(0, delta));
    }
  }

  private static List<Operation> byReturn(List<Operation> operations) {
    return operations.stream().sorted(Comparator.comparingLong(Operation::returnIndex)).toList();
  }

  private List<Operation> before(Operation read) {
    return additions.stream().filter(add -> add.callIndex() < read.returnIndex()).toList();
  }

  private Sentence found(Operation read) {
    return Sentence.of(
        "%s found %s in %s %s", read.process(), show(read.result()), key, at(read.returnNanos()));
  }

  /** Says what the additions that began before the end of a read add up to. */
  private String arithmetic(Operation read) {
    Totals certain = new Totals(0, 0);
    Totals open = certain;
    int others = 0;
    for (Operation addition : before(read)) {
      if (addition.returnIndex() < read.callIndex()) {
        certain = certain.plus(delta(addition));
      } else if (delta(addition) != 0) {
        open = open.plus(delta(addition));
        others++;
      }
    }
    long sum = certain.up() + certain.down();
    String acknowledged = "the acknowledged additions make " + sum;
    if (others == 0) {
      return acknowledged;
    }
    long least = sum + open.down();
    long most = sum + open.up();
    boolean isInGap = read.result() instanceof Long found && found >= least && found <= most;
    return "%s, and with the %s that may have taken effect, the sum is between %d and %d%s"
        .formatted(
            acknowledged,
            others == 1 ? "one" : others,
            least,
            most,
            isInGap ? ", but never " + read.result() : "");
  }

  private void convict(Operation read, Sentence sentence, boolean mayLag) {
    List<Operation> proof = new ArrayList<>(List.of(read));
    List<Operation> all = before(read).stream().filter(add -> delta(add) != 0).toList();
    Predicate<Operation> isCertain = add -> !mayLag && add.returnIndex() < read.callIndex();
    proof.addAll(
        Stream.of(1, -1)
            .flatMap(sign -> overshooting(read, all, isCertain, sign).stream())
            .findFirst()
            .orElse(all));
    findings.violation(new Violation(WRONG_SUM, key, sentence.plus("."), List.of(read), proof));
  }

  /**
   * If every possible sum lies beyond what was read, in the direction of the sign, returns the
   * additions that show it. Those that are left out could only take the sum further away.
   */
  private static Optional<List<Operation>> overshooting(
      Operation read, List<Operation> additions, Predicate<Operation> isCertain, int sign) {
    if (!(read.result() instanceof Long found)) {
      return Optional.of(List.of());
    }
    List<Operation> needed =
        new ArrayList<>(additions.stream().filter(add -> sign * delta(add) < 0).toList());
    long nearest = needed.stream().mapToLong(CounterChecker::delta).sum();
    Iterator<Operation> largestFirst =
        additions.stream()
            .filter(add -> sign * delta(add) > 0 && isCertain.test(add))
            .sorted(Comparator.comparingLong(add -> -sign * delta(add)))
            .iterator();
    while (sign * Integer.signum(Long.compare(nearest, found)) <= 0 && largestFirst.hasNext()) {
      needed.add(largestFirst.next());
      nearest += delta(needed.getLast());
    }
    return sign * Integer.signum(Long.compare(nearest, found)) > 0
        ? Optional.of(needed)
        : Optional.empty();
  }
}
