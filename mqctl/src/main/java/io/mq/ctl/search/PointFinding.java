package io.mq.ctl.search;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Something that went wrong after faults at points.
 *
 * @param symptom the same for all trials that fail alike, which are taken to have one cause
 * @param moves the shortest list that is known to show it
 * @param earlier the moves that its cluster had seen before, in case they are needed too
 * @param attempts how many attempts its moves come from
 * @param fragile the value of {@code --fragile} in its trials
 * @param tries how often its moves were tried again on a new cluster
 * @param repeats how many of those showed it
 * @param needed how many of its last moves are known to be needed
 * @param control why a run without faults failed too, or empty
 * @param also the other faults and points at which it has shown
 */
public record PointFinding(
    String symptom,
    Outcome outcome,
    List<Move> moves,
    List<Move> earlier,
    int attempts,
    long lingerMillis,
    Optional<String> fragile,
    int tries,
    int repeats,
    int needed,
    String control,
    List<String> also) {

  private static final int MAX_ALSO = 100;
  private static final long MIN_CONTROL_MILLIS = 5_000;
  private static final long MAX_EXTRA_MILLIS = 60_000;

  /** Longer than its own run, so that a test that merely fails now and then is likely to show. */
  long controlMillis() {
    long millis = outcome.millis();
    return Math.max(MIN_CONTROL_MILLIS, Math.min(3 * millis, millis + MAX_EXTRA_MILLIS));
  }

  /** Returns true if it is a violation, once a run without faults has passed for some time. */
  boolean isProven(long controlledMillis) {
    return outcome.kind() == Outcome.Kind.WRONG
        || (repeats > 0 && control.isEmpty() && controlledMillis >= outcome.millis());
  }

  private PointFinding with(Outcome run, List<Move> shown, int runs, int failed, int kept) {
    return new PointFinding(
        symptom,
        run,
        shown,
        failed > 0 ? List.of() : earlier,
        attempts,
        lingerMillis,
        fragile,
        runs,
        failed,
        kept,
        control,
        also);
  }

  /** Counts a run of its moves. The first that repeats it has had no other fault, and is kept. */
  PointFinding triedAgain(Optional<Outcome> again) {
    boolean isBetter =
        repeats == 0
            && again
                .filter(it -> it.kind() == outcome.kind() || it.kind() == Outcome.Kind.WRONG)
                .isPresent();
    return with(
        isBetter ? again.orElseThrow() : outcome,
        again.isPresent() ? nextTry() : moves,
        tries + 1,
        repeats + (again.isPresent() ? 1 : 0),
        needed);
  }

  /**
   * Returns the moves for the next run on a new cluster. The first snapshot of a cluster has no
   * older one to lose, so moves that no run has repeated yet aim at ever later occurrences.
   */
  List<Move> nextTry() {
    return repeats > 0 ? moves : moves.stream().map(move -> move.later(tries)).toList();
  }

  /** Returns the position of the move to leave out next; negative if all have been tried. */
  int candidate() {
    return moves.size() - 1 - needed;
  }

  PointFinding shortened(List<Move> fewer, Outcome run) {
    return with(run, fewer, 1, 1, Math.min(needed, fewer.size()));
  }

  PointFinding needingCandidate() {
    return with(outcome, moves, tries, repeats, needed + 1);
  }

  PointFinding withEarlierMoves() {
    List<Move> all = Stream.concat(earlier.stream(), moves.stream()).toList();
    return new PointFinding(
        symptom, outcome, all, List.of(), attempts, lingerMillis, fragile, 0, 0, 0, control, also);
  }

  PointFinding with(String failedControl, List<String> places) {
    return new PointFinding(
        symptom,
        outcome,
        moves,
        earlier,
        attempts,
        lingerMillis,
        fragile,
        tries,
        repeats,
        needed,
        failedControl,
        places.stream().distinct().limit(MAX_ALSO).toList());
  }
}
