package io.mq.ctl.search.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Task;
import java.util.List;
import java.util.Set;

/** Names the jobs of a search, for people and for their folders. */
public final class TrialNames {
  private TrialNames() {}

  /** Returns the name of a job, for its folder. */
  public static String ofFolder(Task task) {
    return switch (task) {
      case Task.Start _, Task.Baseline _ -> "learn";
      case Task.Pair _ -> "pair";
      case Task.Repeat _ -> "repeat";
      case Task.Watch _ -> "watch";
      case Task.Control _ -> "control";
      case Task.Try it -> {
        Attempt first = it.attempts().getFirst();
        if (it.attempts().size() > 1) {
          yield "round";
        }
        yield first.isCell() || first.isStorm()
            ? first.name().replaceAll("[: ]", "-")
            : first.outage().word();
      }
    };
  }

  /** Returns the name of a job that has not ended, such as {@code db:kill}. */
  public static String of(Task task, Layout layout) {
    List<Attempt> attempts = task.attempts();
    String what =
        Set.copyOf(attempts).size() == 1
            ? place(attempts.getFirst(), attempts.getFirst().nodes(), 1, layout)
            : "a round of " + attempts.size() + " trials";
    return switch (task) {
      case Task.Start _ -> "the start of a cluster";
      case Task.Baseline _, Task.Pair _, Task.Control _ -> "a run without faults";
      case Task.Watch _ -> "a longer wait for a recovery";
      case Task.Try _ -> what;
      case Task.Repeat _ -> what + " on a new cluster";
    };
  }

  /** Returns the name of a run that has ended, with the node and the faults that it really had. */
  static String of(Round round, Layout layout) {
    if (Set.copyOf(round.attempts()).size() != 1) {
      return Words.count(round.attempts().size(), "trial") + " in one run";
    }
    Attempt attempt = round.attempts().getFirst();
    // It may have waited for whichever node came to the point.
    List<String> nodes =
        round.result().faults().begun().stream()
            .filter(it -> it.index() == attempt.aimed())
            .findFirst()
            .map(Cued.FaultBegun::nodes)
            .orElse(attempt.nodes());
    return place(attempt, nodes, round.result().faults().timesOfLast(), layout);
  }

  /** Returns a suffix such as " 6 times" or " for 65s", for a run with at most so many strikes. */
  public static String manner(Attempt attempt, int strikes) {
    Move move = attempt.mainMove();
    if (move.isProlonged()) {
      return " for " + Math.ceilDiv(move.forMillis(), 1_000) + "s";
    }
    int times = Math.min(move.times(), strikes);
    return times > 1 ? " " + times + " times" : "";
  }

  private static String place(Attempt attempt, List<String> nodes, int strikes, Layout layout) {
    String place = layout.name(attempt) + manner(attempt, strikes);
    if (attempt.aimed() >= 0) {
      return String.join(" or ", layout.names(nodes)) + ": " + place.replace(" to n*", "");
    }

    return place;
  }
}
