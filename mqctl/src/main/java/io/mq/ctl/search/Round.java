package io.mq.ctl.search;

import io.mq.ctl.chaos.evidence.Cued.FaultBegun;
import io.mq.ctl.chaos.evidence.Cued.FaultMissed;
import io.mq.ctl.search.PointProgress.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads from the evidence of one run what became of each of its attempts. */
record Round(List<Attempt> attempts, Reading reading) {

  /** Reads a run of ambushes as one of the attempts that have won them. */
  static Round of(List<Ambush> ambushes, Reading reading) {
    List<FaultBegun> begun = reading.evidence().all(FaultBegun.class);
    List<Attempt> winners = new ArrayList<>();
    for (Ambush ambush : ambushes) {
      int first = Attempt.moves(winners).size();
      winners.add(
          ambush.winner(
              index ->
                  begun.stream()
                      .filter(fault -> fault.index() == first + index)
                      .map(FaultBegun::point)
                      .findFirst()));
    }
    return new Round(winners, reading);
  }

  private int first(Attempt attempt) {
    return Attempt.moves(attempts.subList(0, attempts.indexOf(attempt))).size();
  }

  private boolean isOf(Attempt attempt, int index) {
    return index >= first(attempt) && index < first(attempt) + attempt.moves().size();
  }

  private List<FaultBegun> faults(Attempt attempt) {
    return reading.evidence().all(FaultBegun.class).stream()
        .filter(fault -> isOf(attempt, fault.index()))
        .toList();
  }

  private Optional<FaultMissed> missed(Attempt attempt) {
    return reading.evidence().all(FaultMissed.class).stream()
        .filter(fault -> isOf(attempt, fault.index()))
        .findFirst();
  }

  /** Returns the attempts of which some fault has begun. */
  List<Attempt> begun() {
    return attempts.stream().filter(attempt -> !faults(attempt).isEmpty()).toList();
  }

  /** Returns the state of an attempt in a run without a finding. */
  State state(Attempt attempt) {
    Optional<FaultMissed> missed = missed(attempt);
    if (missed.filter(FaultMissed::wasArmed).isPresent() && reading.isWell()) {
      return State.MISSED;
    }
    return missed.isEmpty() && !faults(attempt).isEmpty() && reading.isOk()
        ? State.PASSED
        : State.UNCLEAR;
  }

  /** Returns a sentence about an attempt that proves nothing. */
  String doubt(Attempt attempt) {
    return "%s proves nothing: %s; see %s."
        .formatted(
            place(attempt),
            missed(attempt)
                .filter(_ -> reading.isWell())
                .map(FaultMissed::reason)
                .orElse(reading.reason())
                .replaceFirst("[.]$", ""),
            reading.folder());
  }

  /** Returns a text such as {@code kill before write log after sync}, as --skip takes it. */
  String place(Attempt attempt) {
    return attempt.moves().reversed().stream()
        .flatMap(move -> move.aim().map(aim -> move.kind() + " before " + aim.point()).stream())
        .findFirst()
        .orElse(attempt.key());
  }

  /**
   * Returns the finding of the run, with the moves that had begun.
   *
   * @param earlier the moves of earlier runs on its cluster
   */
  Optional<PointFinding> finding(List<Move> earlier, long lingerMillis, Optional<String> fragile)
      throws IOException {
    List<Attempt> begun = begun();
    List<Move> moves = new ArrayList<>(Attempt.moves(begun));
    if (!begun.isEmpty()) {
      Attempt last = begun.getLast();
      int unused = first(last) + last.moves().size() - 1 - faults(last).getLast().index();
      moves.subList(moves.size() - unused, moves.size()).clear();
    }
    // What breaks before the first fault of a run may be the late effect of an earlier one.
    boolean isLate = moves.isEmpty();
    return reading
        .afterMoves()
        .filter(_ -> !isLate || !earlier.isEmpty())
        .map(
            outcome ->
                new PointFinding(
                    reading.signature(),
                    outcome,
                    isLate ? earlier : List.copyOf(moves),
                    isLate ? List.of() : earlier,
                    Math.max(1, begun.size()),
                    lingerMillis + (isLate ? reading.endNanos() / 1_000_000 : 0),
                    fragile,
                    0,
                    0,
                    0,
                    "",
                    List.of()));
  }
}
