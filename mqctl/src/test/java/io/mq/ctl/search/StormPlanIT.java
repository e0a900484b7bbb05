package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.search;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.support.finding.Status;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Which storms a search plays, and what it says of them. */
class StormPlanIT {

  private final Model raft = Models.named("stale leader after a long cut").fixed();

  private static List<Attempt> tried(SimulatedSearch search) {
    return search.jobs.stream().flatMap(it -> it.job().task().attempts().stream()).toList();
  }

  private List<Situation> planned(String only, String skip) {
    return search(raft, only, skip).call(1).progress().storms().stream()
        .map(Attempt::situation)
        .distinct()
        .toList();
  }

  @Test
  void each_situation_comes_before_any_other_trial_and_an_ok_counts_the_elections() {
    SimulatedSearch search = search(raft, "", "").withJobs(1).call(HOURS);

    assertEquals(
        List.of(Situation.values()),
        tried(search).stream().limit(Situation.values().length).map(Attempt::situation).toList());
    assertTrue(
        search.verdict().matches("OK .*53 storms ran, with 106 elections. Passed: cut-leader, .*"),
        search.verdict());
    assertFalse(search.result().lines(true).toString().contains("overloaded"));
  }

  @Test
  void a_primary_that_is_never_replaced_is_cut_off_once_and_such_storms_prove_nothing() {
    raft.failsOver = false;

    SimulatedSearch search = search(raft, "storm", "").withJobs(1).call(HOURS);

    assertTrue(
        search
            .verdict()
            .matches(
                "UNDECIDED .* 0 elections. Cut short .*: cut-leader, blackout, staggered-stops."
                    + " Not tried: random, quick-leaders, .*"),
        search.verdict());
  }

  @Test
  void the_search_of_one_node_has_all_storms_because_each_can_hit_that_node() {
    assertEquals(planned("", ""), planned("n1", ""));
    assertEquals(List.of(), planned("n1", "storm"));
    assertEquals(List.of(), planned("n1:kill", ""));
  }

  @Test
  void a_search_that_was_narrowed_gets_no_fault_that_it_did_not_ask_for() {
    assertEquals(List.of(), planned("kill", ""));
    assertEquals(List.of(), planned("", "points"));
    assertEquals(List.of(), planned("", "storm"));
    assertEquals(List.of(Situation.BLACKOUT), planned("", "n2:cut-off,kill"));
    assertEquals(List.of(Situation.SHORT_LOG), planned("storm short-log", ""));
  }

  @Test
  void the_first_storm_is_counted_although_it_fails() {
    SimulatedSearch search =
        search(raft, "", "")
            .withJobs(1)
            .distorting(Stories.failingOnce(Symptom.Kind.WRONG_RESULT))
            .callUntilViolation(HOURS);

    String screen = String.join("\n", search.result().lines(false));
    assertTrue(
        screen.contains("1 storm ran, with 2 elections. Showed a failure: cut-leader."), screen);
    assertFalse(screen.contains("new cluster"), screen);
  }

  @Test
  void a_search_continues_after_a_finding_of_the_random_storm() {
    SimulatedSearch search =
        search(raft, "storm random", "")
            .distorting(Stories.failingOnce(Symptom.Kind.WRONG_RESULT))
            .callUntilViolation(HOURS);

    assertTrue(search.call(HOURS).progress().isFinished());
    assertTrue(search.verdict().startsWith("VIOLATION"), search.verdict());
  }

  @Test
  void a_wrong_result_is_repeated_by_one_longer_storm() {
    SimulatedSearch search =
        search(raft, "storm short-log", "")
            .distorting(Stories.failingOnce(Symptom.Kind.WRONG_RESULT))
            .call(HOURS);

    assertEquals(Status.VIOLATION, search.status());
    assertEquals(List.of("storm short-log"), search.result().entries().getFirst().places());
    assertEquals(
        List.of(30_000L),
        search.jobs.getLast().job().task().script().moves().stream().map(Move::forMillis).toList());
  }

  @Test
  void a_cluster_whose_members_have_changed_serves_no_further_trial() {
    SimulatedSearch search = search(raft, "storm member-change", "").withJobs(1).call(HOURS);

    assertEquals(
        List.of(true, true), search.jobs.stream().skip(2).map(it -> it.job().isFresh()).toList());
    assertEquals("n4", raft.layout().service("n4").name());
  }

  @Test
  void a_call_is_stopped_five_minutes_after_its_time_unless_it_has_finished_no_trial() {
    SimulatedSearch search = search(raft, "storm", "").call(1);
    assertFalse(search.isOverdueAfter(HOURS));

    search = search.call(1);
    assertFalse(search.isOverdueAfter(299_000));
    assertTrue(search.isOverdueAfter(300_000));
  }

  @Test
  void storms_keep_most_of_the_time_until_each_has_had_its_second_round() {
    SimulatedSearch search = search(raft, "", "").withJobs(1).call(HOURS);
    List<SimulatedSearch.Running> storms =
        search.jobs.reversed().stream()
            .dropWhile(it ->
                it.job().task().attempts().stream()
                    .noneMatch(attempt -> attempt.share() == Attempt.Share.STORMS))
            .filter(it -> it.job().task().attempts().stream().anyMatch(Attempt::isStorm))
            .toList();

    long stormMillis = storms.stream().mapToLong(SimulatedSearch.Running::millis).sum();
    long percent = 100 * stormMillis / storms.getFirst().endMillis();
    assertTrue(percent >= 75, percent + "%");
  }

  @Test
  void storms_keep_most_of_the_first_five_minutes_when_many_clusters_work() {
    raft.processors = 0.3;
    long allMillis = 0;
    long stormMillis = 0;

    for (SimulatedSearch.Running it : search(raft, "", "").call(300_000).jobs) {
      long millis = Math.min(it.endMillis(), 300_000) - it.startMillis();
      allMillis += millis;
      stormMillis += it.job().task().attempts().stream().anyMatch(Attempt::isStorm) ? millis : 0;
    }

    assertTrue(stormMillis >= 0.7 * allMillis, stormMillis + " of " + allMillis);
  }

  @Test
  void the_random_storm_does_without_the_faults_that_are_skipped() {
    assertEquals(
        Set.of("partition", "one-way", "delay", "link-reset", "torn-tail", "power-loss"),
        Attempt.moves(search(raft, "storm random", "n2:kill,pause").call(1).progress().storms())
            .stream()
            .flatMap(it -> it.storm().orElseThrow().steps().orElseThrow().stream())
            .collect(Collectors.toSet()));
  }
}
