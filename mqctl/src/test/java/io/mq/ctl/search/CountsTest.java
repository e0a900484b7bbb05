package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.changed;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.shop;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each count and sentence of a search agrees with the runs that it has made. */
class CountsTest {
  private final List<String> lines = new ArrayList<>();

  private static String screen(SimulatedSearch search) {
    return String.join("\n", search.result().lines(false));
  }

  private static Result failing(Result result, Symptom.Kind kind, String label) {
    Symptom symptom = new Symptom(kind, label, label, "it fails", Optional.empty(), 1_000);
    return changed(
        result,
        new Outcome(Outcome.Kind.FAILED, Optional.of(symptom), result.outcome().run(), 0, 0)
            .quoting(result.outcome().quote())
            .because("It fails."),
        false);
  }

  /** Lets the runs with faults end in these ways, in this order, and then in the last way. */
  @SafeVarargs
  private static UnaryOperator<Result> inTurn(UnaryOperator<Result>... ends) {
    Deque<UnaryOperator<Result>> left = new ArrayDeque<>();
    for (UnaryOperator<Result> end : ends) {
      left.add(end);
    }
    return result ->
        result.faults().haveActed()
            ? (left.size() > 1 ? left.remove() : left.element()).apply(result)
            : result;
  }

  @Test
  void a_finding_of_several_trials_is_never_said_to_have_shown_once() {
    SimulatedSearch search =
        search(soundShop(), "db,kill,restart,pause", "points")
            .distorting(inTurn(it -> failing(it, Symptom.Kind.WRONG_RESULT, "LOST")))
            .call(HOURS);

    assertTrue(screen(search).contains("tries (db:kill), and in 2 other trials"), screen(search));
  }

  @Test
  void the_progress_counts_down_the_trials_that_the_result_calls_left() {
    List<String> lines = new ArrayList<>();
    SimulatedSearch search = search(soundShop(), "", "points").narrating(lines::add).call(HOURS);

    List<Integer> left =
        lines.stream()
            .filter(it -> it.matches("\\S+:\\S+.*: back in .* \\[\\d+ trials? left]"))
            .map(it -> Integer.parseInt(it.replaceAll(".*\\[| trial.*", "")))
            .toList();
    long trials = search.jobs.stream().filter(it -> !it.job().task().attempts().isEmpty()).count();
    assertEquals(IntStream.range(0, (int) trials).boxed().toList().reversed(), left);
  }

  @Test
  void the_simplest_trial_tells_a_finding_although_it_came_later() {
    SimulatedSearch search =
        search(soundShop(), "db,kill,pause", "points")
            .rewriting((script, it) -> {
              if (!it.faults().haveActed()) {
                return it;
              }
              Result lost = failing(it, Symptom.Kind.WRONG_RESULT, "LOST");
              return script.moves().getFirst().outage().stopsNodes() ? lost : beforeAnyFault(lost);
            })
            .call(HOURS);

    assertEquals("VIOLATION No fault needed.", search.verdict());
  }

  private static Result beforeAnyFault(Result result) {
    Outcome old = result.outcome();
    Outcome.Notes notes = new Outcome.Notes(false, List.of(), List.of(), true);
    Outcome.Run run =
        new Outcome.Run(old.run().folder(), List.of(), List.of(), Optional.empty(), notes);
    return result.with(
        new Outcome(old.kind(), old.symptom(), run, 0, 0).because("No fault needed."));
  }

  @Test
  void a_try_that_missed_the_bug_counts_although_the_next_one_had_another_schedule() {
    UnaryOperator<Result> exits = it -> failing(it, Symptom.Kind.EXIT, "web EXITS");

    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .distorting(inTurn(exits, it -> it, exits))
            .callUntilViolation(HOURS);

    assertTrue(screen(search).contains("It has shown in 2 of 3 tries"), screen(search));
    Recount.check(search);
  }

  @Test
  void a_repeat_that_fails_in_another_way_is_not_counted_as_the_same_failure() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .narrating(lines::add)
            .distorting(
                inTurn(
                    it -> failing(it, Symptom.Kind.STALLED, "STALLED"),
                    it -> failing(it, Symptom.Kind.WRONG_RESULT, "STALE READ")))
            .callUntilViolation(HOURS);

    assertTrue(lines.contains("db:kill on a new cluster: STALE READ"), lines.toString());
    assertTrue(screen(search).contains("It has shown in 1 of 2 tries"), screen(search));
  }

  @Test
  void a_series_that_a_failure_ends_early_is_named_with_the_outages_that_struck() {
    AtomicInteger kills = new AtomicInteger();
    Model model = shop(Effect.EXITS, (hit, _, _) -> hit.stops() && kills.incrementAndGet() != 2);

    SimulatedSearch search =
        search(model, "db:kill", "").narrating(lines::add).callUntilViolation(HOURS);

    int struck = kills.get() - 2; // The trial and its first repeat had one kill each.
    assertTrue(
        struck < search.progress().findings().getFirst().recipe().moves().getFirst().times());
    assertTrue(
        lines.contains("db:kill " + struck + " times on a new cluster: EXIT"), lines.toString());
  }

  @Test
  void a_trial_whose_test_may_have_got_a_wrong_answer_is_not_just_called_back() {
    search(soundShop(), "db:kill", "")
        .distorting(
            Stories.failing(
                "expected 1, got 2", SeenFailure.Sign.ANSWERED, SeenFailure.Absence.PARTLY))
        .narrating(lines::add)
        .callUntilViolation(HOURS);

    assertTrue(
        lines.stream().anyMatch(it -> it.contains("back, but a test may have got a wrong answer")),
        lines.toString());
  }

  @Test
  void a_storm_of_which_no_try_reached_its_situation_is_not_called_ok() {
    Model model = Models.all().stream().filter(it -> it.elects).findFirst().orElseThrow().fixed();
    model.failsOver = false;

    SimulatedSearch search =
        search(model, "storm cut-leader", "").narrating(lines::add).call(HOURS);

    assertTrue(
        lines.stream().anyMatch(it -> it.contains(": no try reached its situation")),
        lines.toString());
    assertTrue(lines.stream().noneMatch(it -> it.matches("storm .*: BACK.*")), lines.toString());
    Recount.check(search);
  }

  @Test
  void load_is_not_blamed_for_a_failure_unless_starvation_was_measured() {
    AtomicInteger runs = new AtomicInteger();

    SimulatedSearch search =
        search(soundShop(), "", "points")
            .withJobs(4)
            .distorting(it ->
                it.faults().haveActed() && runs.incrementAndGet() == 3
                    ? failing(it, Symptom.Kind.EXIT, "web EXITS")
                    : it)
            .call(HOURS);

    assertFalse(search.progress().findings().getFirst().first().wasAlone());
    assertTrue(
        search.verdict().matches(".* It did not show again on [0-9] new clusters[.]"),
        search.verdict());
  }

  @Test
  void outside_a_terminal_each_run_gets_one_line_and_a_long_wait_one_a_minute() {
    SimulatedSearch search =
        search(soundShop(), "db:long-cut", "").narrating(lines::add).call(HOURS);

    assertEquals(3, lines.size(), lines.toString());
    assertTrue(lines.get(1).matches("Running db:long-cut \\(6\\d s\\).*"), lines.get(1));
    assertEquals("Verdict: OK", search.result().lines(false).getLast());
  }

  @Test
  void a_wrong_result_is_confirmed_at_once_so_only_its_repeats_are_left() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .distorting(inTurn(it -> failing(it, Symptom.Kind.WRONG_RESULT, "TWO LEADERS")))
            .callUntilViolation(HOURS);

    String screen = screen(search);
    assertTrue(screen.contains("Left: repeating db:kill."), screen);
    assertTrue(screen.endsWith("(1 confirmed, unfinished)"), screen);
  }

  @Test
  void a_failure_that_may_be_chance_is_left_to_confirm() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "").distorting(Stories.failingOnce(Symptom.Kind.EXIT));

    search.narrating(_ -> lines.add(screen(search))).call(HOURS);

    assertTrue(lines.toString().contains("Left: confirming db:kill."), lines.toString());
  }
}
