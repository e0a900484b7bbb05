package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.ClockEvents.MovedClock;
import io.mq.ctl.chaos.events.ClockEvents.UnknownClocks;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.LogEvents.UnmatchedLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules about runs that did not take their full course, or were not observed in full. */
final class RunRules {
  private RunRules() {}

  static Stream<Doubt> unfinished(Facts facts) {
    return facts.evidence().last(Course.End.class).isPresent()
        ? Stream.empty()
        : Stream.of(new Doubt.Unfinished());
  }

  static Stream<Doubt> ownFailure(Facts facts) {
    return facts.evidence().last(Course.OwnFailure.class).stream().map(Doubt.OwnFailure::new);
  }

  static Stream<Doubt> unfaithfulClock(Facts facts) {
    List<Doubt> doubts = new ArrayList<>();
    for (MovedClock clock : facts.evidence().all(MovedClock.class)) {
      for (String problem : clock.doubts()) {
        doubts.add(new Doubt.UnfaithfulClock(Optional.of(clock.node()), problem));
      }
    }
    for (UnknownClocks it : facts.evidence().all(UnknownClocks.class)) {
      doubts.add(new Doubt.UnfaithfulClock(Optional.empty(), it.problem()));
    }
    return doubts.stream();
  }

  static Stream<Doubt> interrupted(Facts facts) {
    return facts.evidence().last(Course.Interrupt.class).stream().map(Doubt.Interrupted::new);
  }

  static Stream<Doubt> uncheckedLogs(Facts facts) {
    return facts.evidence().all(UnmatchedLines.class).stream().map(Doubt.UncheckedLogs::new);
  }

  static Stream<Doubt> failedDrain(Facts facts) {
    return facts.drained().filter(it -> !it.problem().isEmpty()).stream()
        .map(Doubt.FailedDrain::new);
  }

  static Stream<Doubt> inconclusiveHistory(Facts facts) {
    return facts.history().undecided().stream().map(Doubt.InconclusiveHistory::new);
  }
}
