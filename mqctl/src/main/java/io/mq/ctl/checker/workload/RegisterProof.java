package io.mq.ctl.checker.workload;

import static io.mq.shared.check.LinearizationSearch.newValue;
import static io.mq.shared.check.LinearizationSearch.seenValue;

import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.LinearizationSearch;
import io.mq.shared.check.LinearizationSearch.Result;
import io.mq.shared.check.Model.Register;
import io.mq.shared.check.Shrinker;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Kind;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the few operations that show why a register is not linearizable.
 *
 * <p>Simply leaving out operations would be unsound: without a write, a correct read looks wrong.
 * So an update that is left out stays in every test, as one that may or may not have taken effect.
 * What is impossible even then is impossible in the whole history.
 */
final class RegisterProof {

  /** In steps of the search, and operations looked at. */
  private static final long BUDGET = 20_000_000;

  private static final long MAX_STEPS_OF_A_TEST = 200_000;

  /** A value may come from a long chain of compare-and-sets, which explains nothing. */
  private static final int MAX_SOURCES = 8;

  private static final int MAX_SUSPECTS = 8;
  private static final int MAX_PAST = 16;

  private final List<Operation> history;
  private final Register start;
  private final Operation failed;
  private final CheckSettings settings;
  private final Shrinker shrinker = new Shrinker(BUDGET);

  /** The updates that began before the search failed, by the value that they leave behind. */
  private final Map<Object, List<Operation>> writers = new HashMap<>();

  /** The answers that contradict each other, whatever the other operations did. */
  private final List<Operation> conflict;

  /** The update that probably wrote the value that the failed operation saw, if any. */
  private final List<Operation> source;

  /**
   * Finds the conflict.
   *
   * @param history the operations that were not refused, in the order of their calls
   * @param failed the first operation for which the search found no order
   */
  RegisterProof(List<Operation> history, Register start, Operation failed, CheckSettings settings) {
    this.history = history;
    this.start = start;
    this.failed = failed;
    this.settings = settings;
    history.stream()
        .filter(o -> o.kind() != Kind.READ && o.callIndex() < failed.returnIndex())
        .forEach(o -> writers.computeIfAbsent(newValue(o), _ -> new ArrayList<>()).add(o));
    List<Operation> answered =
        history.stream().filter(o -> o.returnIndex() < failed.returnIndex()).toList();
    // A write needs no source, and an update is better evidence than a read, which may be stale.
    List<Operation> others =
        Stream.of(Set.of(Kind.WRITE), Set.of(Kind.WRITE, Kind.CAS), Set.of(Kind.values()))
            .map(kinds -> answered.stream().filter(o -> kinds.contains(o.kind())).toList())
            .flatMap(some -> shrinker.find(some, this::contradictFailed).stream())
            .findFirst()
            .orElse(answered);
    this.conflict = both(others, List.of(failed));
    this.source = sourceOfFailed();
  }

  /** Returns the answers that contradict each other. The one that came last is at the end. */
  List<Operation> conflict() {
    return conflict;
  }

  /**
   * Returns the conflict, and the updates that its values come from.
   *
   * @param origin what a reader knows about the value with which the register starts
   */
  List<Operation> operations(Register origin) {
    List<Operation> known = both(conflict.subList(0, conflict.size() - 1), source);
    // The source may be an update without an answer so far, which cannot have taken effect at all.
    List<Operation> others =
        withSources(known, some -> isPossible(some, Outcome.OK, origin))
            .or(() -> withSources(known, some -> isPossible(some, Outcome.UNKNOWN, origin)))
            .orElse(known);
    return both(others, List.of(failed));
  }

  private Optional<List<Operation>> withSources(
      List<Operation> known, Predicate<List<Operation>> isExplained) {
    List<Operation> updates = updatesFor(known);
    updates.sort(Comparator.comparingLong(Operation::callIndex));
    // A source may show what another operation was chosen for, so all are shrunk once more.
    Predicate<List<Operation>> isProof =
        some -> hasSource(some) && isExplained.test(some) && contradictFailed(some);
    return shrinker
        .find(updates, some -> isExplained.test(both(known, optional(some))))
        .filter(needed -> needed.size() <= MAX_SOURCES + conflict.size())
        .map(needed -> shrinker.shrink(both(known, needed), isProof));
  }

  /**
   * Returns the operations that may have found a wrong value, the last one first. A wrong read can
   * go unnoticed until it contradicts a correct one, so the rest of the history has a say: if it is
   * valid without some of these findings, the others are cleared.
   */
  List<Operation> suspects() {
    List<Operation> finders =
        conflict.reversed().stream().filter(o -> o.kind() != Kind.WRITE).toList();
    if (finders.size() == 1 || finders.size() > MAX_SUSPECTS) {
      return List.of(failed);
    }
    List<Operation> possible = new ArrayList<>();
    List<Operation> sufficient = new ArrayList<>();
    boolean isSure = true;
    for (Operation finder : finders) {
      Result result = searchWithout(finder);
      isSure &= !(result instanceof Result.GaveUp);
      if (!(result instanceof Result.Impossible(Operation next) && next.op() == failed.op())) {
        possible.add(finder);
      }
      if (result instanceof Result.Linearizable) {
        sufficient.add(finder);
      }
    }
    return isSure && !sufficient.isEmpty() ? sufficient : possible;
  }

  private Result searchWithout(Operation finder) {
    List<Operation> rest = new ArrayList<>(history);
    rest.remove(finder);
    if (finder.kind() == Kind.CAS) {
      rest.add(finder.with("write", newValue(finder), null));
    }
    return new LinearizationSearch(rest, start, settings).run();
  }

  private List<Operation> sourceOfFailed() {
    return writers.getOrDefault(seenValue(failed), List.of()).stream()
        .filter(o -> isSource(o) && !Objects.equals(seenValue(failed), start.value()))
        .max(
            Comparator.<Operation, Boolean>comparing(conflict::contains)
                .thenComparing(o -> o.returnIndex() < failed.callIndex())
                .thenComparingLong(Operation::callIndex))
        .stream()
        .toList();
  }

  private boolean isSource(Operation update) {
    Object value = seenValue(failed);
    return Objects.equals(value, newValue(update))
        && !Objects.equals(value, seenValue(update))
        && !update.equals(failed);
  }

  private boolean hasSource(List<Operation> operations) {
    return source.isEmpty() || operations.stream().anyMatch(this::isSource);
  }

  private boolean contradictFailed(List<Operation> others) {
    List<Operation> required =
        both(
            others.stream().filter(o -> o.returnIndex() < failed.returnIndex()).toList(),
            List.of(failed));
    long first = required.stream().mapToLong(Operation::callIndex).min().orElseThrow();
    List<Operation> updates = updatesFor(required);
    List<Operation> recent = updates.stream().filter(o -> o.returnIndex() > first).toList();
    // A long past is too slow to search. In its place, the register may begin with any value.
    Result result =
        updates.size() - recent.size() > MAX_PAST
            ? search(both(required, optional(recent)), Register.ANY)
            : search(both(required, optional(updates)), start);
    return result instanceof Result.Impossible;
  }

  /**
   * If the source is still running when the failed operation ends, it ends then, with an outcome.
   */
  private boolean isPossible(List<Operation> operations, Outcome ofSource, Register origin) {
    List<Operation> all = new ArrayList<>(operations);
    all.replaceAll(o ->
        source.contains(o) && o.returnIndex() > failed.returnIndex()
            ? o.ended(ofSource, failed.returnIndex(), failed.returnNanos())
            : o);
    return search(all, origin) instanceof Result.Linearizable;
  }

  /** Returns the other updates that can lead to a value which these operations have found. */
  private List<Operation> updatesFor(List<Operation> operations) {
    Set<Long> taken = new HashSet<>(List.of(failed.op()));
    operations.forEach(o -> taken.add(o.op()));
    Set<Object> values = new HashSet<>();
    List<Operation> updates = new ArrayList<>();
    Deque<Operation> open = new ArrayDeque<>(operations);
    while (!open.isEmpty()) {
      Operation finder = open.remove();
      if (finder.kind() != Kind.WRITE && values.add(seenValue(finder))) {
        List<Operation> more = writers.getOrDefault(seenValue(finder), List.of());
        more.stream().filter(o -> !taken.contains(o.op())).forEach(updates::add);
        more.stream().filter(o -> o.kind() == Kind.CAS).forEach(open::add);
      }
    }
    shrinker.spend(updates.size());
    return updates;
  }

  private Result search(List<Operation> operations, Register initial) {
    CheckSettings limits = new CheckSettings(0, MAX_STEPS_OF_A_TEST, settings.searchMemory());
    LinearizationSearch search = new LinearizationSearch(operations, initial, limits);
    Result result = search.run();
    shrinker.spend(search.steps());
    return result;
  }

  private static List<Operation> optional(List<Operation> updates) {
    return updates.stream()
        .map(o -> o.ended(Outcome.UNKNOWN, o.returnIndex(), o.returnNanos()))
        .toList();
  }

  private static List<Operation> both(List<Operation> some, List<Operation> more) {
    return Stream.concat(some.stream(), more.stream()).distinct().toList();
  }
}
