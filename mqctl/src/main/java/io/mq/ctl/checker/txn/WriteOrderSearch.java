package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.ctl.checker.txn.Schedule.Attempt;
import io.mq.shared.check.CheckSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Searches for an order of the writes that explains all reads, where the dependencies leave it
 * open. That is NP-complete (Papadimitriou 1979), so the search has limits.
 *
 * <p>It executes a {@link Schedule}, which begins as the order of the answers, and repairs each
 * {@link Clash} in it by one of two edges. If one of them would close a cycle, the other is
 * <i>inferred</i>; otherwise one is <i>guessed</i>. If both would, the newest guess among the
 * causes is reversed, and only what was inferred from it is removed (dynamic backtracking, Ginsberg
 * 1993). So unrelated parts of a long history do not undo each other's progress. A contradiction
 * that rests on no guess refutes the history, and a schedule without clashes proves it valid.
 */
final class WriteOrderSearch {

  /** What a search has found out. */
  sealed interface Result {}

  /** An order explains all reads. */
  record Explained() implements Result {}

  /** No order resolves all these clashes, given the dependencies among these transactions. */
  record Refuted(List<Clash> clashes, Set<Integer> transactions) implements Result {}

  /** A limit was reached. */
  record GaveUp() implements Result {}

  /**
   * Steps that are in an impossible order.
   *
   * @param read saw {@code write}, so {@code rival} must come before that write or after this read;
   *     NONE if the two writes overlap, which snapshot isolation forbids
   */
  record Clash(int read, int write, int rival) {}

  // The limits grow with the history, because even one without clashes must be executed.
  private static final int STEPS_PER_SETTING = 50;
  private static final int STEPS_PER_HISTORY_STEP = 500;
  private static final int WORDS_PER_OBJECT = 16;

  /** Why an edge must be added, or why there is a contradiction, if these guesses are right. */
  private static final class Reason {
    final List<Clash> clashes = new ArrayList<>(1);
    final List<Integer> edges = new ArrayList<>(0);
    final List<Reason> premises = new ArrayList<>(0);

    /**
     * The guesses on which this reason rests, each by the number of the edge that it added. Later
     * edges have higher numbers, so the last one is the newest guess, which is reversed first.
     */
    final TreeSet<Integer> guesses = new TreeSet<>();

    void include(Reason premise) {
      premises.add(premise);
      guesses.addAll(premise.guesses);
    }
  }

  /** An edge that was added although the one from {@code otherFrom} to {@code otherTo} would do. */
  private record Guess(Clash clash, int otherFrom, int otherTo, List<Integer> inferred) {}

  private final Inference inference;
  private final Transactions history;
  private final Schedule schedule;
  private final long maxSteps;
  private final long maxWords;

  /** The transactions that have committed. It is never wrong to assume that the others have not. */
  private final BitSet committed = new BitSet();

  // By edge, as long as that is in the schedule.
  private final Map<Integer, Guess> guesses = new HashMap<>();
  private final Map<Integer, Reason> reasons = new HashMap<>();

  private long steps;
  private long words;

  /** Takes a history in which neither single reads nor cycles rule out the level. */
  WriteOrderSearch(Inference inference, Graph graph, Level level, CheckSettings settings) {
    this.inference = inference;
    this.history = inference.history;
    this.schedule = new Schedule(history, graph, level);
    this.maxSteps =
        STEPS_PER_SETTING * Math.min(settings.searchSteps(), Integer.MAX_VALUE)
            + (long) STEPS_PER_HISTORY_STEP * history.stepCount();
    this.maxWords = settings.searchMemory();
    for (int step = 0; step < history.stepCount(); step++) {
      if (inference.hasCommitted(step)
          || (history.isWrite(step) && history.states.firstState(history.element(step)) != NONE)) {
        committed.set(history.owner(step));
      }
    }
  }

  Result run() {
    for (List<Clash> clashes = execute(); !clashes.isEmpty(); clashes = execute()) {
      for (Clash clash : clashes) {
        while (!isResolved(clash)) {
          if (steps + schedule.steps() > maxSteps || words > maxWords) {
            return new GaveUp();
          }
          Reason contradiction = resolve(clash);
          while (contradiction != null) {
            if (contradiction.guesses.isEmpty()) {
              return refutation(contradiction);
            }
            contradiction = reverseNewestGuess(contradiction);
          }
        }
      }
    }
    if (!schedule.respectsEdges()) {
      throw new IllegalStateException("the order of the transactions breaks a dependency");
    }
    return new Explained();
  }

  /** Executes the transactions in the order of the schedule, and returns what goes wrong. */
  private List<Clash> execute() {
    List<Clash> clashes = new ArrayList<>();
    int[] lastWrites = Ints.none(history.states.keyCount());
    schedule.forEachEvent(event -> {
      int transaction = schedule.node(event);
      if (committed.get(transaction)) {
        if (event == schedule.snapshot(transaction)) {
          read(transaction, lastWrites, clashes);
        }
        if (event == schedule.commit(transaction)) {
          write(transaction, lastWrites, clashes);
        }
      }
    });
    steps += history.stepCount();
    return clashes;
  }

  private void read(int transaction, int[] lastWrites, List<Clash> clashes) {
    for (int step = history.firstStep(transaction); step < history.endStep(transaction); step++) {
      if (history.isKnownRead(step) && inference.previousWrite[step] == NONE) {
        // The graph already puts a read of an empty key before all writes.
        int write = history.lastWrite(history.stateRead(step));
        if (write != lastWrites[history.key(step)]) {
          clashes.add(new Clash(step, write, lastWrites[history.key(step)]));
        }
      }
    }
  }

  private void write(int transaction, int[] lastWrites, List<Clash> clashes) {
    for (int step = history.firstStep(transaction); step < history.endStep(transaction); step++) {
      if (history.isWrite(step) && inference.nextWrite[step] == NONE) {
        int rival = lastWrites[history.key(step)];
        if (rival != NONE && !schedule.isBefore(commit(rival), snapshot(step))) {
          clashes.add(new Clash(NONE, step, rival));
        }
        lastWrites[history.key(step)] = step;
      }
    }
  }

  private int snapshot(int step) {
    return schedule.snapshot(history.owner(step));
  }

  private int commit(int step) {
    return schedule.commit(history.owner(step));
  }

  /** Returns the events of the two edges that resolve a clash: the rival goes first, or last. */
  private int[] remedies(Clash clash) {
    boolean isOfWrites = clash.read() == NONE;
    return new int[] {
      commit(clash.rival()),
      snapshot(clash.write()),
      isOfWrites ? commit(clash.write()) : snapshot(clash.read()),
      isOfWrites ? snapshot(clash.rival()) : commit(clash.rival())
    };
  }

  private boolean isResolved(Clash clash) {
    int[] events = remedies(clash);
    return schedule.isBefore(events[0], events[1]) || schedule.isBefore(events[2], events[3]);
  }

  /** Adds an edge and returns null, or returns why neither edge is possible. */
  private Reason resolve(Clash clash) {
    int[] events = remedies(clash);
    List<Attempt> possible = new ArrayList<>();
    Reason reason = new Reason();
    reason.clashes.add(clash);
    for (int i = 0; i < events.length; i += 2) {
      Attempt attempt = schedule.attempt(events[i], events[i + 1]);
      if (attempt.isPossible()) {
        possible.add(attempt);
      } else {
        blame(attempt, reason);
      }
    }
    if (possible.isEmpty()) {
      return reason;
    }
    if (possible.size() == 1) {
      infer(possible.getFirst(), reason);
    } else {
      // Even where the level allows otherwise, systems rarely reorder writes that did not overlap.
      if (endedBefore(clash.write(), clash.rival())
          || (!endedBefore(clash.rival(), clash.read() == NONE ? clash.write() : clash.read())
              && possible.getLast().moved().size() < possible.getFirst().moved().size())) {
        Collections.reverse(possible);
      }
      Attempt other = possible.getLast();
      guesses.put(
          schedule.add(possible.getFirst()),
          new Guess(clash, other.from(), other.to(), new ArrayList<>(0)));
      words += WORDS_PER_OBJECT;
    }
    return null;
  }

  private boolean endedBefore(int step, int other) {
    return history.returnIndex(history.owner(step)) < history.callIndex(history.owner(other));
  }

  /** Adds the path that makes an edge impossible to a reason. */
  private void blame(Attempt attempt, Reason reason) {
    for (int edge : attempt.cycle()) {
      reason.edges.add(edge);
      if (guesses.containsKey(edge)) {
        reason.guesses.add(edge);
      } else if (reasons.containsKey(edge)) {
        reason.include(reasons.get(edge));
      }
    }
    words += 2 * WORDS_PER_OBJECT + 3L * attempt.cycle().size() + 5L * reason.guesses.size();
  }

  private void infer(Attempt attempt, Reason reason) {
    int edge = schedule.add(attempt);
    reasons.put(edge, reason);
    reason.guesses.forEach(guess -> guesses.get(guess).inferred().add(edge));
  }

  /** Takes the other edge and returns null, or returns why that is impossible, too. */
  private Reason reverseNewestGuess(Reason contradiction) {
    int edge = contradiction.guesses.removeLast();
    Guess guess = guesses.remove(edge);
    schedule.remove(edge);
    for (int inferred : guess.inferred()) {
      if (reasons.remove(inferred) != null) {
        schedule.remove(inferred);
      }
    }
    contradiction.clashes.add(guess.clash());
    Attempt other = schedule.attempt(guess.otherFrom(), guess.otherTo());
    if (!other.isPossible()) {
      blame(other, contradiction);
      return contradiction;
    }
    infer(other, contradiction);
    return null;
  }

  private Refuted refutation(Reason contradiction) {
    Set<Clash> clashes = new LinkedHashSet<>();
    Set<Integer> transactions = new TreeSet<>();
    Set<Reason> seen = new HashSet<>();
    Deque<Reason> open = new ArrayDeque<>(List.of(contradiction));
    while (!open.isEmpty()) {
      Reason reason = open.removeFirst();
      clashes.addAll(reason.clashes);
      reason.edges.forEach(
          edge -> transactions.addAll(Arrays.asList(schedule.source(edge), schedule.target(edge))));
      reason.premises.stream().filter(seen::add).forEach(open::add);
    }
    transactions.removeIf(node -> node >= history.size());
    for (Clash clash : clashes) {
      transactions.add(history.owner(clash.write()));
      transactions.add(history.owner(clash.rival()));
      transactions.add(history.owner(clash.read() == NONE ? clash.write() : clash.read()));
    }
    return new Refuted(List.copyOf(clashes), transactions);
  }
}
