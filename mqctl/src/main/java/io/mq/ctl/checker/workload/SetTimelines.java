package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Follows each element through all reads, as Jepsen's {@code set-full} does. An element is
 * <i>known</i> once it was acknowledged or read. It is <i>stable</i> from the moment after which
 * every read that begins has it, and <i>stale</i> if a read missed it between these two moments.
 * Takes time in proportion to the elements that were added and read.
 */
final class SetTimelines {

  private static final Violation.Kind STALE_ELEMENT =
      new Violation.Kind("STALE_ELEMENT", "reads missed values that were already in the set");

  private static final List<String> QUANTILES = List.of("0", "0.5", "0.95", "0.99", "1");

  private record Stale(String set, Object element, Operation proof, Operation lastMiss) {

    long nanos() {
      return lastMiss.callNanos() - proof.returnNanos();
    }
  }

  private final List<Long> stableNanos = new ArrayList<>();
  private final List<Long> lostNanos = new ArrayList<>();
  private final List<Stale> stale = new ArrayList<>();
  private long attempted;

  /**
   * Follows the elements of one set.
   *
   * @param operations in the order of their calls
   * @param known by element, the operation that returned first of those that prove its existence
   */
  void add(String set, List<Operation> operations, Map<Object, Operation> known) {
    Set<Object> added = new HashSet<>();
    List<Operation> reads = new ArrayList<>();
    Map<Object, Operation> lastHits = new HashMap<>();
    for (Operation operation : operations) {
      if (operation.f().equals("add")) {
        added.add(operation.argument());
      } else if (operation.outcome() == Outcome.OK) {
        reads.add(operation);
        Values.elements(operation.result()).forEach(element -> lastHits.put(element, operation));
      }
    }
    attempted += added.size();
    // From the last read backward, these are the elements that no read has missed yet.
    List<Object> unmissed =
        reads.isEmpty() ? List.of() : added.stream().filter(known::containsKey).toList();
    for (Operation read : reads.reversed()) {
      Set<Object> found = new HashSet<>(Values.elements(read.result()));
      for (Object element : unmissed) {
        if (!found.contains(element)) {
          classify(set, element, known.get(element), lastHits.get(element), read);
        }
      }
      unmissed = unmissed.stream().filter(found::contains).toList();
    }
    unmissed.forEach(_ -> stableNanos.add(0L));
  }

  private void classify(
      String set, Object element, Operation proof, Operation lastHit, Operation lastMiss) {
    boolean wasKnown = proof.returnIndex() < lastMiss.callIndex();
    if (lastHit != null && lastHit.callIndex() > lastMiss.callIndex()) {
      stableNanos.add(Math.max(0, lastMiss.callNanos() - proof.returnNanos()));
      if (wasKnown) {
        stale.add(new Stale(set, element, proof, lastMiss));
      }
    } else if (wasKnown) {
      lostNanos.add(lastHit == null ? 0 : Math.max(0, lastHit.callNanos() - proof.returnNanos()));
    }
  }

  /** Reports the figures of all sets, and the stalest element if none may be stale. */
  void report(boolean isLinearizable, Findings findings) {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("attempted", attempted);
    figures.put("stable", stableNanos.size());
    figures.put("stale", stale.size());
    figures.put("lost", lostNanos.size());
    figures.put("never_read", attempted - stableNanos.size() - lostNanos.size());
    figures.put("stable_latency_ms", quantiles(stableNanos));
    figures.put("lost_latency_ms", quantiles(lostNanos));
    findings.detail("elements", figures);
    Optional<Stale> worst =
        stale.stream()
            .max(
                Comparator.comparingLong(Stale::nanos)
                    .thenComparingLong(each -> -each.proof().callIndex()));
    if (stableNanos.isEmpty()) {
      findings.undecided(
          "no element is in the last read of its set, so none is known to be stable");
    }
    findings.proven(
        "no element lost, %d stable, %s"
            .formatted(
                stableNanos.size(),
                worst
                    .map(each ->
                        "%d of them stale for up to %s"
                            .formatted(stale.size(), Operation.millis(each.nanos())))
                    .orElse("none stale")));
    worst.filter(_ -> isLinearizable).map(this::violation).ifPresent(findings::violation);
  }

  private Violation violation(Stale worst) {
    return new Violation(
        STALE_ELEMENT,
        worst.set(),
        Sentence.of(
            "%s was %s %s, but is missing in the read that %s began %s. Later reads have it. Stale"
                + " elements: %d.",
            show(worst.element()),
            worst.proof().f().equals("add") ? "acknowledged" : "read by " + worst.proof().process(),
            at(worst.proof().returnNanos()),
            worst.lastMiss().process(),
            at(worst.lastMiss().callNanos()),
            stale.size()),
        List.of(worst.proof(), worst.lastMiss()));
  }

  private static Map<String, Long> quantiles(List<Long> nanos) {
    List<Long> sorted = nanos.stream().sorted().toList();
    Map<String, Long> quantiles = new LinkedHashMap<>();
    for (String share : sorted.isEmpty() ? List.<String>of() : QUANTILES) {
      int place = Math.min(sorted.size() - 1, (int) (sorted.size() * Double.parseDouble(share)));
      quantiles.put(share, TimeUnit.NANOSECONDS.toMillis(sorted.get(place)));
    }
    return quantiles;
  }
}
