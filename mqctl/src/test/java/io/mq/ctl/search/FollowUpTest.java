package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.failingOnce;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.shop;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.support.finding.Status;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** What a search has seen and cannot explain comes before anything new. */
class FollowUpTest {
  /** Returns the jobs with faults that began after the first one that passes a test had ended. */
  private static List<Task> after(SimulatedSearch search, Predicate<Result> test) {
    long endMillis =
        search.jobs.stream()
            .filter(it -> it.result().filter(test).isPresent())
            .findFirst()
            .orElseThrow()
            .endMillis();
    return search.jobs.stream()
        .filter(it -> it.startMillis() >= endMillis && !it.job().task().attempts().isEmpty())
        .sorted(Comparator.comparingLong(SimulatedSearch.Running::startMillis))
        .map(it -> it.job().task())
        .toList();
  }

  @Test
  void after_an_odd_failure_in_a_pause_the_reply_that_was_under_way_is_lost_next() {
    Model model =
        shop(
            Effect.WRONG_ONCE,
            (hit, _, _) ->
                hit.is(Outage.RESET, "reply INSERT")
                    || (hit.move().outage() == Outage.PAUSE
                        && hit.node().equals("n1")
                        && hit.spot().isEmpty()));
    model.failsInOutage = false;

    SimulatedSearch search =
        search(model, "", "")
            .withJobs(1)
            .rewriting((script, it) ->
                script.moves().stream().anyMatch(move -> move.outage() == Outage.PAUSE)
                        && it.outcome().failures() > 0
                    ? Stories.failing(
                            "expected 1, got 2",
                            SeenFailure.Sign.UNUSUAL,
                            SeenFailure.Absence.PARTLY)
                        .apply(it)
                    : it)
            .callUntilViolation(HOURS);

    List<String> next =
        after(search, it -> it.outcome().failures() > 0).stream()
            .filter(Task.Try.class::isInstance)
            .map(it -> it.attempts().getFirst())
            .filter(it -> !it.isCell() || it.outage() != Outage.RESET)
            .map(Attempt::name)
            .toList();
    assertTrue(next.stream().allMatch(it -> it.startsWith("reset before reply")), next.toString());
    assertTrue(next.contains("reset before reply INSERT on 5432 to n*"), next.toString());
    assertEquals(Status.VIOLATION, search.status());
  }

  @Test
  void a_failure_to_recover_gets_all_its_repeats_before_anything_new_is_tried() {
    SimulatedSearch search =
        search(soundShop(), "", "points")
            .withJobs(1)
            .distorting(failingOnce(Symptom.Kind.NOT_BACK))
            .call(HOURS);

    List<Task> next = after(search, Result::accuses);
    assertTrue(
        next.stream().limit(3).allMatch(Task.Repeat.class::isInstance),
        next.stream().map(Object::getClass).toList().toString());
  }
}
