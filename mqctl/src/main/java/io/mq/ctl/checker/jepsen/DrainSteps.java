package io.mq.ctl.checker.jepsen;

import static io.mq.shared.history.HistoryEvent.Type.INFO;

import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Translates Jepsen's {@code :drain}, which takes messages until it finds the queue empty. */
final class DrainSteps implements Step.Splitter {

  private final Survey survey;
  private final boolean isOrdered;
  private boolean hasCrashed;

  DrainSteps(Survey survey, boolean isOrdered) {
    this.survey = survey;
    this.isOrdered = isOrdered;
  }

  @Override
  public Optional<List<Step>> split(Survey.Exchange drain) {
    if (!drain.f().equals("drain")) {
      return Optional.empty();
    }
    if (drain.outcome() == INFO) {
      // It may have taken every message that is missing, and may still do so. That also covers
      // what later drains of unknown outcome may take.
      int gets = hasCrashed ? 1 : Math.max(1, undelivered());
      hasCrashed = true;
      return Optional.of(Collections.nCopies(gets, new Step("dequeue", null, null)));
    }
    if (!isOrdered) {
      return Optional.empty();
    }
    // The history does not tell when each message was taken. Placing them all at the beginning
    // keeps their order, but is right only if no other client was active.
    List<Step> steps = new ArrayList<>();
    for (Object message : Values.elements(survey.result(drain))) {
      steps.add(new Step("dequeue", null, message, drain.isUndisturbed()));
    }
    steps.add(new Step("dequeue", null, null));
    return Optional.of(steps);
  }

  private int undelivered() {
    Set<Object> delivered = new HashSet<>();
    for (Survey.Exchange operation : survey.operations()) {
      if (operation.f().equals("dequeue")) {
        delivered.add(survey.result(operation));
      } else if (operation.f().equals("drain")) {
        delivered.addAll(Values.elements(survey.result(operation)));
      }
    }
    return (int)
        survey.operations().stream()
            .filter(put -> put.f().equals("enqueue") && !delivered.contains(survey.argument(put)))
            .count();
  }
}
