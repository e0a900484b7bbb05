package io.mq.ctl.search;

import static io.mq.ctl.search.SimulatedSearch.options;
import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.changed;
import static io.mq.ctl.search.Stories.column;
import static io.mq.ctl.search.Stories.failingOnce;
import static io.mq.ctl.search.Stories.failure;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.shop;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.words.report.JunitFile;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.judge.Proof;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.words.Narrator;
import io.mq.ctl.search.words.SearchLog;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a search concludes and how it confirms that, told as stories about simulated systems. */
class LoopIT {

  private static boolean killsDb(Model.Hit hit) {
    return hit.move().outage() == Outage.KILL && hit.node().equals("n1");
  }

  private static SimulatedSearch inSlices(SimulatedSearch search, long millis) {
    for (int calls = 0; !search.call(millis).progress().isFinished(); calls++) {
      assertNotEquals(Status.OK, search.status(), "work is left");
      assertTrue(calls < 2_000, "it makes no progress");
    }
    return search;
  }

  @Test
  void the_verdict_does_not_depend_on_how_the_time_is_cut() {
    for (long millis : List.of(100L, 10_000L, HOURS)) {
      String name = "old snapshot deleted early, in rounds";
      SimulatedSearch buggy =
          inSlices(search(Models.named(name), "kill before rename", ""), millis);
      SimulatedSearch fixed =
          inSlices(search(Models.named(name).fixed(), "kill before rename", ""), millis);

      assertEquals("VIOLATION EXIT of bug. It has shown in 4 of 4 tries.", buggy.verdictAndTries());
      assertEquals(Status.OK, fixed.status(), fixed.verdict());
    }
  }

  @Test
  void every_sound_system_ends_as_ok_with_all_its_points_tried() {
    for (String name :
        List.of("paused lease holder", "gives up after 10 s", "catch-up without syncs")) {
      SimulatedSearch search = search(Models.named(name).fixed(), "", "").call(HOURS);

      assertEquals(Status.OK, search.status(), name + ": " + search.verdict());
      assertEquals(List.of(), search.progress().open());
      assertEquals(List.of(), search.result().asMap().get("left"));
    }
  }

  @Test
  void a_result_names_the_services_faults_and_points_that_were_not_tried() {
    SimulatedSearch table = search(soundShop(), "db", "points,slow").call(HOURS);
    SimulatedSearch points = search(soundShop(), "kill before sync wal/*", "").call(HOURS);

    assertEquals(
        """
        Not tried: slow, disk-fail, disk-full, because of --only or --skip.
        Not tried: any fault of web; all points (single requests or file operations).\
        """,
        table.parts().notTried());
    assertTrue(
        points
            .verdict()
            .matches(
                ".*Faults were tried at 1 of 12 points .*; 5 did not occur again; 6 skipped[.]"),
        points.verdict());
  }

  @Test
  void the_first_finding_is_repeated_and_compared_even_after_the_time_has_ended() {
    SimulatedSearch search =
        search(shop(Effect.EXITS, (hit, _, _) -> killsDb(hit)), "db", "points");

    assertEquals(
        "UNDECIDED The time has ended; the same command continues. Left: db:kill, db:vanish,"
            + " db:late-start, db:new-address, db:reset, db:overloaded and others (27 trials in"
            + " all).",
        search.call(1).verdict());
    assertEquals(
        "VIOLATION EXIT of bug. It has shown in 2 of 2 tries.", search.call(1).verdictAndTries());
    assertEquals(
        List.of(Task.Baseline.class, Task.Try.class, Task.Repeat.class, Task.Control.class),
        search.jobs.stream().map(each -> each.job().task().getClass()).toList());
    assertEquals(
        "VIOLATION EXIT of bug. It has shown in 4 of 4 tries.",
        search.call(HOURS).verdictAndTries());
    assertEquals(JunitFile.Outcome.VIOLATION, search.result().cases(false).getFirst().outcome());
  }

  @Test
  void a_failure_that_no_new_cluster_repeats_neither_convicts_nor_acquits() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "").distorting(failingOnce(Symptom.Kind.EXIT)).call(HOURS);

    assertEquals("UNDECIDED It fails. It did not show again on 3 new clusters.", search.verdict());
    assertEquals(List.of("db", "FAILS?"), column(search, 0));
  }

  /** The first kill breaks it by luck. From then on, only the third on one cluster does. */
  private static Model losesOneRaceOfThree() {
    Set<String> isLuckSpent = new HashSet<>();
    return shop(
        Effect.DAMAGE,
        (hit, earlier, _) -> killsDb(hit) && (isLuckSpent.add("") || earlier.size() == 2));
  }

  @Test
  void a_race_that_one_outage_seldom_loses_is_repeated_with_several_in_a_row() {
    SimulatedSearch search = search(losesOneRaceOfThree(), "db:kill", "").call(HOURS);

    assertEquals(
        "VIOLATION KEEPS_FAILING of bug. It has shown in 4 of 5 tries.", search.verdictAndTries());
    assertEquals(List.of("db", "KEEPS_FAILING (tests keep failing)"), column(search, 0));
    assertTrue(search.progress().findings().getFirst().subject().isCounted());
  }

  @Test
  void
      a_series_leaves_a_fixed_system_the_time_for_all_its_outages_and_is_shorter_for_a_slow_suite() {
    Model slow = losesOneRaceOfThree().with(it -> it.suiteMillis = 20_000);

    Task.Script series =
        search(slow, "db:kill", "").call(HOURS).jobs.stream()
            .map(it -> it.job().task())
            .filter(it -> !(it instanceof Task.Start))
            .map(Task::script)
            .filter(it -> it.moves().stream().anyMatch(move -> move.times() > 1))
            .findFirst()
            .orElseThrow();

    assertTrue(
        series.comebackMillis() / 2 > slow.restartMillis + slow.suiteMillis, series.toString());
    assertEquals(2, series.moves().getFirst().times());
  }

  @Test
  void a_cluster_that_serves_only_one_trial_never_gets_a_series() {
    Model model = losesOneRaceOfThree().with(it -> it.passesOnce = true);

    SimulatedSearch search = search(model, "db:kill", "").call(HOURS);

    assertEquals(
        "UNDECIDED KEEPS_FAILING of bug. It did not show again on 3 new clusters.",
        search.verdict());
  }

  @Test
  void a_repeat_that_fails_without_confirming_its_finding_is_not_said_to_have_passed() {
    List<String> lines = new ArrayList<>();
    AtomicBoolean isFirst = new AtomicBoolean(true);
    UnaryOperator<Result> failsForGoodOnlyOnce =
        it ->
            it.faults().haveActed()
                ? Stories.changed(
                    it,
                    Stories.failure(
                        it,
                        isFirst.getAndSet(false)
                            ? Symptom.Kind.KEEPS_FAILING
                            : Symptom.Kind.TEST_FAILS),
                    false)
                : it;

    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .distorting(failsForGoodOnlyOnce)
            .narrating(lines::add)
            .call(HOURS);

    assertEquals(
        "UNDECIDED It fails. A new cluster has failed too, but that does not confirm it, because a"
            + " busy machine or a flaky test could have caused that failure.",
        search.verdict());
    assertTrue(
        lines.contains("db:kill on a new cluster: FAILS, which does not confirm the finding"),
        lines.toString());
  }

  @Test
  void a_wrong_result_convicts_even_if_it_does_not_come_again() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "").distorting(failingOnce(Symptom.Kind.ASSERTION));

    assertEquals(
        "VIOLATION It fails. It has shown in 1 of 4 tries.", search.call(HOURS).verdictAndTries());
  }

  @Test
  void an_assertion_beside_another_trial_convicts_only_if_it_also_fails_alone() {
    SimulatedSearch search =
        search(soundShop(), "", "points")
            .withJobs(2)
            .distorting(failingOnce(Symptom.Kind.ASSERTION));

    assertEquals(
        "UNDECIDED It fails. It did not show again on 3 new clusters.",
        search.call(HOURS).verdict());
  }

  @Test
  void a_system_that_also_breaks_without_faults_is_not_convicted() {
    Set<String> hasBegun = new HashSet<>();
    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .distorting(
                it -> hasBegun.add("") ? it : changed(it, failure(it, Symptom.Kind.EXIT), false));

    assertEquals("UNDECIDED It fails.", search.call(HOURS).verdict());
    assertTrue(search.progress().obstacle().isPresent());
    assertFalse(
        search.result().cases(false).stream()
            .anyMatch(it -> it.outcome() == JunitFile.Outcome.VIOLATION));
  }

  @Test
  void a_limit_that_expires_while_mqctl_starves_proves_nothing() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .distorting(it ->
                it.faults().haveActed()
                    ? changed(it, failure(it, Symptom.Kind.NOT_BACK), true)
                    : it);

    assertEquals(
        "UNDECIDED db:kill proves nothing: It fails. The machine was too busy to time it.",
        search.call(HOURS).verdict());
  }

  @Test
  void an_effect_that_comes_late_is_blamed_on_its_cause_and_not_on_the_next_trial() {
    SimulatedSearch search =
        search(Models.named("exits 15 s after a cut"), "db", "points,power-loss")
            .withJobs(1)
            .call(HOURS);

    assertEquals(
        List.of("db:cut-off"),
        search.progress().cells().stream()
            .filter(it -> !it.is(Outcome.Kind.BACK))
            .map(Cell::name)
            .toList());
  }

  @Test
  void an_outage_that_the_user_has_left_out_gets_no_finding_when_it_fails_once() {
    SimulatedSearch search =
        search(soundShop(), "kill before sync wal/*", "")
            .withJobs(1)
            .distorting(failingOnce(Symptom.Kind.EXIT))
            .call(HOURS);

    Task.Try first = (Task.Try) trials(search).getFirst().job().task();
    assertEquals("db:kill", first.attempts().getFirst().name());
    assertEquals(Status.OK, search.status(), search.verdict());
  }

  @Test
  void a_test_that_failed_once_convicts_only_when_chance_is_ruled_out() {
    SimulatedSearch search =
        search(Models.named("failed compensation"), "reset before request", "")
            .callUntilViolation(HOURS);

    Proof proof = search.progress().findings().getFirst().proof();
    double share = proof.testRuns() / (double) (proof.testRuns() + proof.calmRuns());
    assertTrue(proof.repeats() >= 3, proof.toString());
    assertTrue(Math.pow(share, proof.repeats()) <= 0.001, proof.toString());
  }

  @Test
  void a_flaky_case_is_named_and_no_longer_believed() {
    SimulatedSearch search =
        search(Models.named("a test that fails once in 20 runs").fixed(), "", "")
            .withJobs(1)
            .call(HOURS);

    assertEquals(Status.OK, search.status(), search.verdict());
    assertEquals(
        List.of("Flaky without any fault, so only lasting failures count: flaky."),
        search.parts().notes());
  }

  @Test
  void a_suite_that_cannot_run_twice_at_once_gets_one_cluster_and_no_finding() {
    for (String name :
        List.of("a suite that cannot run twice at once", "a suite whose runs seldom collide")) {
      for (int seed = 0; seed < 5; seed++) {
        SimulatedSearch search =
            new SimulatedSearch(Models.named(name).fixed(), seed, options("", "")).call(HOURS);

        assertEquals(Status.OK, search.status(), name + ": " + search.verdict());
        assertTrue(search.progress().runsTestsAlone(), name);
      }
    }
  }

  @Test
  void a_suite_that_writes_its_reports_into_its_folder_gets_one_cluster() {
    UnaryOperator<Result> withReports =
        it -> {
          Result.Tests old = it.tests();
          Result.Tests tests =
              new Result.Tests(
                  old.usualMillis(),
                  old.longestMillis(),
                  old.runs(),
                  old.failedCases(),
                  old.failures(),
                  old.keepFailing(),
                  true,
                  old.failedRuns(),
                  old.asked());
          return new Result(
              it.outcome(),
              it.isWell(),
              false,
              it.tookMillis(),
              it.faults(),
              tests,
              it.sights(),
              Observed.NOTHING);
        };

    SimulatedSearch search = search(soundShop(), "", "points").distorting(withReports).call(HOURS);

    assertEquals(Status.OK, search.status(), search.verdict());
    assertEquals(1, search.mostAtOnce());
  }

  @Test
  void clusters_work_side_by_side_only_while_the_machine_has_room() {
    assertTrue(search(soundShop(), "", "").call(HOURS).mostAtOnce() >= 4);
    List<SimulatedSearch.Running> trials =
        trials(search(Models.named("a busy machine").fixed(), "", "").call(HOURS));
    assertTrue(trials.stream().noneMatch(it -> hasCompany(it, trials)));
    assertEquals(
        2,
        search(Models.named("a busy machine").fixed(), "", "")
            .withJobs(2)
            .call(HOURS)
            .mostAtOnce());
  }

  @Test
  void on_a_busy_machine_other_trials_still_run_beside_a_long_outage() {
    List<SimulatedSearch.Running> trials =
        trials(search(soundShop().with(it -> it.otherLoad = 2), "", "").call(HOURS));

    assertTrue(
        trials.stream().anyMatch(it -> it.millis() > Outage.LONG_MILLIS && hasCompany(it, trials)));
  }

  private static List<SimulatedSearch.Running> trials(SimulatedSearch search) {
    return search.jobs.stream().filter(it -> it.job().task() instanceof Task.Try).toList();
  }

  private static boolean hasCompany(
      SimulatedSearch.Running one, List<SimulatedSearch.Running> all) {
    return all.stream()
            .filter(it -> it.startMillis() < one.endMillis() && one.startMillis() < it.endMillis())
            .count()
        > 1;
  }

  @Test
  void a_client_that_fails_a_failover_does_not_hide_the_bug_of_a_plainer_outage() {
    Model model =
        shop(
            Effect.DAMAGE,
            (hit, _, _) ->
                List.of(Outage.FAILOVER, Outage.LONG_STOP).contains(hit.move().outage()));

    SimulatedSearch search = search(model, "", "").call(500_000);

    assertEquals(
        List.of("db:long-stop", "db:failover"),
        search.progress().cells().stream().filter(Cell::isViolation).map(Cell::name).toList());
    assertEquals(
        "shown by: db:long-stop", search.result().entries().getFirst().details().getFirst());
  }

  @Test
  void a_finding_that_has_been_repeated_does_not_wait_for_the_repeats_of_others() {
    Model model = shop(Effect.DAMAGE, (hit, _, _) -> hit.move().forMillis() >= Outage.LONG_MILLIS);
    for (int seed = 1; seed <= 5; seed++) {
      List<SimulatedSearch.Running> jobs =
          new SimulatedSearch(model.with(it -> it.otherLoad = 2), seed, options("", ""))
              .call(HOURS)
              .jobs;

      assertTrue(
          first(jobs, Task.Control.class).startMillis()
              <= first(jobs, Task.Repeat.class).endMillis(),
          "seed " + seed);
    }
  }

  private static SimulatedSearch.Running first(
      List<SimulatedSearch.Running> jobs, Class<? extends Task> kind) {
    return jobs.stream()
        .filter(it -> kind.isInstance(it.job().task()))
        .min(Comparator.comparingLong(SimulatedSearch.Running::startMillis))
        .orElseThrow();
  }

  @Test
  void progress_names_the_service_that_a_fault_at_a_point_has_struck() {
    SimulatedSearch search = search(soundShop(), "kill before reply INSERT", "").call(HOURS);
    SimulatedSearch.Running trial =
        trials(search).stream()
            .filter(it -> it.job().task().attempts().getFirst().aimed() >= 0)
            .findFirst()
            .orElseThrow();
    Attempt aimed = trial.job().task().attempts().getFirst();
    Attempt onAny = new Attempt(aimed.key(), aimed.share(), aimed.moves(), List.of("n1", "n2"));
    List<String> lines = new ArrayList<>();

    new Narrator(new SearchLog(lines::add, lines::add, _ -> {}, _ -> {}), Path.of("runs"), () -> 0)
        .ran(trial.job(), trial.result().orElseThrow(), List.of(onAny), search.progress());

    assertTrue(
        lines.getFirst().startsWith("db: kill before reply INSERT on 5432: back ["),
        lines.toString());
  }

  @Test
  void a_bug_that_shows_in_many_cells_is_confirmed_once_before_the_table_is_full() {
    Model model = shop(Effect.EXITS, (hit, _, _) -> hit.stops() && hit.node().equals("n1"));
    SimulatedSearch search = search(model, "", "points").withJobs(1).call(HOURS);
    List<Task> tasks = search.jobs.stream().map(it -> it.job().task()).toList();
    List<Task> untilLastCell =
        tasks.reversed().stream().dropWhile(it -> !(it instanceof Task.Try)).toList();

    assertEquals(1, untilLastCell.stream().filter(Task.Repeat.class::isInstance).count());
    assertEquals(14, search.progress().findings().stream().filter(Suspicion::isProven).count());
    assertTrue(search.progress().findings().stream().allMatch(it -> it.proof().repeats() == 3));
  }

  @Test
  void a_slow_suite_is_tried_on_two_clusters_before_any_fault_although_a_start_fills_the_machine() {
    SimulatedSearch search = search(soundShop().with(it -> it.suiteMillis = 60_000), "", "");

    assertEquals(
        List.of(Task.Baseline.class, Task.Start.class, Task.Pair.class, Task.Pair.class),
        search.call(600_000).jobs.stream().limit(4).map(it -> it.job().task().getClass()).toList());
  }

  @Test
  void a_violation_is_told_once_and_a_failure_before_it_has_a_question_mark() {
    List<String> lines = new ArrayList<>();

    SimulatedSearch search =
        search(shop(Effect.DAMAGE, (hit, _, _) -> hit.stops()), "db,kill,restart", "points")
            .narrating(lines::add)
            .call(HOURS);

    assertTrue(lines.contains("db:kill: KEEPS_FAILING? [1 trial left]"), lines.toString());
    assertEquals(1, lines.stream().filter(it -> it.contains("VIOLATION")).count());
    assertEquals(1, search.result().entries().size());
  }

  @Test
  void the_count_of_trials_rises_only_by_those_that_it_calls_new_and_ends_at_zero() {
    List<String> lines = new ArrayList<>();
    search(Models.named("crash in recovery").fixed(), "", "").narrating(lines::add).call(HOURS);
    List<MatchResult> counts =
        Pattern.compile("\\[(\\d+) trials? left(?:, (\\d+) of them new)?]")
            .matcher(
                String.join("\n", lines.stream().filter(it -> !it.startsWith("Running")).toList()))
            .results()
            .toList();

    assertTrue(counts.stream().anyMatch(it -> it.group(2) != null), lines.toString());
    for (int i = 1; i < counts.size(); i++) {
      int before = Integer.parseInt(counts.get(i - 1).group(1));
      int added = Integer.parseInt(Objects.requireNonNullElse(counts.get(i).group(2), "0"));
      assertTrue(Integer.parseInt(counts.get(i).group(1)) <= before + added, lines.toString());
      assertTrue(before > 0, lines.toString());
    }
    assertEquals("[0 trials left]", counts.getLast().group());
  }

  @Test
  void only_a_search_in_which_nothing_went_wrong_may_pass_unfinished() {
    SearchResult sound = search(soundShop(), "", "").call(40_000).result();
    SearchResult doubtful =
        search(soundShop(), "", "")
            .distorting(failingOnce(Symptom.Kind.EXIT))
            .call(40_000)
            .result();

    assertTrue(sound.isOnlyUnfinished());
    assertEquals(
        Set.of(JunitFile.Outcome.OK, JunitFile.Outcome.SKIPPED),
        sound.cases(true).stream().map(JunitFile.Case::outcome).collect(Collectors.toSet()));
    assertFalse(doubtful.isOnlyUnfinished());
  }

  @Test
  void a_failure_without_an_error_is_convicted_if_it_repeats_and_stays_a_question_if_not() {
    Model hidden = Models.named("charges twice, ordinary tests");
    SimulatedSearch inTable = search(hidden, "db:reset", "").call(HOURS);
    Model raw = shop(Effect.WRONG_ONCE, (hit, _, _) -> hit.is(Outage.RESET, "reply INSERT"));
    SimulatedSearch atPoint = search(raw, "reset before reply INSERT", "").call(HOURS);

    AtomicInteger strikes = new AtomicInteger();
    SimulatedSearch once =
        search(
                shop(Effect.WRONG_ONCE, (_, _, _) -> strikes.incrementAndGet() == 1),
                "db:kill,db:pause",
                "")
            .withJobs(1)
            .call(HOURS);

    assertEquals(Status.VIOLATION, inTable.status(), inTable.verdict());
    assertEquals(Status.VIOLATION, atPoint.status(), atPoint.verdict());
    assertTrue(
        once.verdict()
            .matches(
                "UNDECIDED .*db:kill.*\"expected 1, got 2\". It did not show again on 3 new"
                    + " clusters."),
        once.verdict());
    // The suspicion is looked into before the next outage.
    assertEquals(
        List.of(Task.Try.class, Task.Repeat.class),
        once.jobs.stream().map(it -> it.job().task().getClass()).skip(1).limit(2).toList());
  }

  @Test
  void the_first_exit_is_repeated_at_once_even_if_other_trials_fill_the_machine() {
    Model heavy = Models.named("crash while installing a snapshot").with(it -> it.processors = 1.4);
    for (int seed = 1; seed <= 5; seed++) {
      List<SimulatedSearch.Running> jobs =
          new SimulatedSearch(heavy, seed, options("", "")).callUntilViolation(HOURS).jobs;

      long seenMillis =
          jobs.stream()
              .filter(it -> it.result().flatMap(run -> run.outcome().symptom()).isPresent())
              .findFirst()
              .orElseThrow()
              .endMillis();
      assertEquals(seenMillis, first(jobs, Task.Repeat.class).startMillis(), "seed " + seed);
    }
  }

  @Test
  void tests_that_pass_only_once_get_a_new_cluster_for_each_run() {
    SimulatedSearch search =
        search(Models.named("exits after a reset, tests pass once").fixed(), "", "").call(HOURS);

    assertEquals(Status.OK, search.status(), search.verdict());
    assertTrue(search.parts().notes().getLast().startsWith("The tests pass only once"));
    assertTrue(
        search.verdict().endsWith("Points need tests that can run again, and were not tried."),
        search.verdict());
  }
}
