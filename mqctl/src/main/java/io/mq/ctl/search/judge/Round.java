package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.events.Cued.FaultMissed;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads from the result of one run what became of each of its attempts. */
public record Round(List<Attempt> attempts, Result result) {

  /** Returns the position in the run of the first move of an attempt. */
  public int first(int attempt) {
    return Attempt.moves(attempts.subList(0, attempt)).size();
  }

  /** Returns the position of the attempt to which a move belongs. */
  public int owner(int move) {
    int attempt = 0;
    for (int rest = move; rest >= attempts.get(attempt).moves().size(); attempt++) {
      rest -= attempts.get(attempt).moves().size();
    }
    return attempt;
  }

  /** Returns how many attempts the run has got to. One that breaks the system ends it. */
  public int reached() {
    if (result.isWell() || attempts.isEmpty()) {
      return attempts.size();
    }
    return 1 + result.faults().begun().stream().mapToInt(it -> owner(it.index())).max().orElse(0);
  }

  Optional<FaultMissed> missed(int attempt) {
    return result.faults().missed().stream().filter(it -> owner(it.index()) == attempt).findFirst();
  }

  /**
   * Returns the attempts that have begun, the last one without the moves that it did not get to.
   */
  public List<Attempt> begun() {
    List<FaultBegun> faults = result.faults().begun();
    List<Attempt> begun =
        new ArrayList<>(
            faults.stream().map(it -> owner(it.index())).distinct().map(attempts::get).toList());
    if (!begun.isEmpty()) {
      int last = faults.getLast().index();
      Attempt cut = begun.removeLast();
      begun.add(cut.with(List.copyOf(cut.moves().subList(0, last - first(owner(last)) + 1))));
    }
    return List.copyOf(begun);
  }

  /** Returns the state of an attempt in a run that accuses no one. */
  State state(int attempt) {
    Optional<FaultMissed> missed = missed(attempt);
    if (result.isWell() && missed.filter(FaultMissed::wasArmed).isPresent()) {
      return State.MISSED;
    }
    boolean isGood =
        switch (result.outcome().kind()) {
          case BACK, BLOCKED -> true;
          case IDLE -> attempts.get(attempt).point().isEmpty();
          case UNTRIED, DOUBT, FAILED -> false;
        };
    if (isGood
        && (missed.isEmpty() || result.outcome().kind() == Outcome.Kind.BLOCKED)
        && !result.faults().begun().isEmpty()) {
      return State.PASSED;
    }
    return result.isStarved() ? State.STARVED : State.UNCLEAR;
  }

  /** Returns the outcome of an attempt that proves nothing. */
  Outcome doubt(int attempt, Layout layout) {
    Why why = result.isStarved() ? Why.STARVED : Why.PROVES_NOTHING;
    Outcome doubt = result.outcome().remarking(why.about(layout.name(attempts.get(attempt))));
    if (result.isWell() && missed(attempt).isPresent()) {
      doubt = doubt.because(missed(attempt).get().reason());
    }
    // What a busy machine could not time stays a suspicion until another run has settled it.
    return result.isStarved()
        ? result.outcome().symptom().map(doubt::suspecting).orElse(doubt)
        : doubt;
  }
}
