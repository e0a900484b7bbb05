package io.mq.ctl.search;

import static io.mq.ctl.search.SimulatedSearch.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.disk.DiskError;
import io.mq.ctl.report.JunitFile;
import io.mq.ctl.report.SearchPage;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.loop.Attempt;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Finding;
import io.mq.ctl.search.loop.Move;
import io.mq.ctl.search.loop.Outage;
import io.mq.ctl.search.loop.Outcome;
import io.mq.ctl.search.loop.Proof;
import io.mq.ctl.search.loop.Result;
import io.mq.ctl.search.loop.Task;
import io.mq.ctl.search.loop.Topology;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a search concludes, told as stories about simulated systems. */
class LoopTest {

  private static final long HOURS = 10 * 3_600_000L;

  private static SimulatedSearch search(Model model, String only, String skip) {
    return new SimulatedSearch(model, 1, options(only, skip));
  }

  /** A database and a web service, with a suite of a second. */
  private static Model shop(Effect effect, Model.Trigger trigger) {
    return Models.named("gives up after 10 s").bug(effect, trigger);
  }

  private static Model soundShop() {
    return Models.named("gives up after 10 s").fixed();
  }

  private static boolean killsDb(Model.Hit hit) {
    return hit.move().outage() == Outage.KILL && hit.node().equals("n1");
  }

  private static List<String> row(SimulatedSearch search, int row) {
    return search.result().rows().get(row).stream().map(SearchPage.Cell::text).toList();
  }

  private static SimulatedSearch inSlices(SimulatedSearch search, long millis) {
    for (int calls = 0; !search.call(millis).progress().isFinished(); calls++) {
      assertNotEquals(Status.OK, search.status(), "work is left");
      assertTrue(calls < 2_000, "it makes no progress");
    }
    return search;
  }

  private static Result changed(Result result, Outcome outcome, boolean isStarved) {
    return new Result(
        outcome,
        false,
        isStarved,
        result.tookMillis(),
        result.faults(),
        result.tests(),
        result.sights());
  }

  private static Outcome failure(Result result, Symptom.Kind kind) {
    Symptom symptom = new Symptom(kind, "it", "FAILS", "it fails", Optional.empty(), 1_000);
    return new Outcome(
        Outcome.Kind.FAILED,
        Optional.of(symptom),
        "FAILS",
        "It fails.",
        result.outcome().run(),
        0,
        0);
  }

  /** Makes the first run with a fault fail in this way, and no other. */
  private static UnaryOperator<Result> failingOnce(Symptom.Kind kind) {
    Set<Symptom.Kind> left = EnumSet.of(kind);
    return result ->
        result.faults().haveActed() && left.remove(kind)
            ? changed(result, failure(result, kind), false)
            : result;
  }

  @Test
  void the_verdict_does_not_depend_on_how_the_time_is_cut() {
    for (long millis : List.of(100L, 10_000L, HOURS)) {
      String name = "old snapshot deleted early, in rounds";
      SimulatedSearch buggy =
          inSlices(search(Models.named(name), "kill before rename", ""), millis);
      SimulatedSearch fixed =
          inSlices(search(Models.named(name).fixed(), "kill before rename", ""), millis);

      assertEquals("VIOLATION EXIT of bug. 3 of 3 new clusters.", buggy.verdict());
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
        "Not tried: the service web; the faults slow, disk-fail, disk-full; all points.",
        table.result().notTried());
    assertTrue(
        points.result().notTried().endsWith("; 11 points, which points.tsv lists."),
        points.result().notTried());
  }

  @Test
  void the_first_finding_is_repeated_and_compared_even_after_the_time_has_ended() {
    SimulatedSearch search =
        search(shop(Effect.EXITS, (hit, _, _) -> killsDb(hit)), "db", "points");

    assertEquals(
        "UNDECIDED The time has ended; the same command continues. Left: db:kill, db:vanish,"
            + " db:late-start, db:new-address, db:reset, db:long-stop and 7 more.",
        search.call(1).verdict());
    assertEquals("VIOLATION EXIT of bug. 1 of 1 new clusters.", search.call(1).verdict());
    assertEquals(
        List.of(Task.Calm.class, Task.Try.class, Task.Repeat.class, Task.Control.class),
        search.jobs.stream().map(each -> each.job().task().getClass()).toList());
    assertEquals("VIOLATION EXIT of bug. 3 of 3 new clusters.", search.call(HOURS).verdict());
    assertEquals(JunitFile.Outcome.VIOLATION, search.result().cases().getFirst().outcome());
  }

  @Test
  void a_failure_that_no_new_cluster_repeats_neither_convicts_nor_acquits() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "").distorting(failingOnce(Symptom.Kind.EXIT)).call(HOURS);

    assertEquals("UNDECIDED It fails. 0 of 3 new clusters.", search.verdict());
    assertEquals(List.of("db", "FAILS?"), row(search, 0));
  }

  @Test
  void a_wrong_result_convicts_even_if_it_does_not_come_again() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "").distorting(failingOnce(Symptom.Kind.ASSERTION));

    assertEquals("VIOLATION It fails. 0 of 3 new clusters.", search.call(HOURS).verdict());
  }

  @Test
  void an_assertion_beside_another_trial_convicts_only_if_it_also_fails_alone() {
    SimulatedSearch search =
        search(soundShop(), "", "points")
            .withJobs(2)
            .distorting(failingOnce(Symptom.Kind.ASSERTION));

    assertEquals(
        "UNDECIDED It fails. 0 of 3 new clusters. It failed beside other trials, which --jobs 1"
            + " rules out.",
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
        search.result().cases().stream()
            .anyMatch(it -> it.outcome() == JunitFile.Outcome.VIOLATION));
  }

  @Test
  void a_limit_that_expires_while_mqctl_starves_proves_nothing() {
    SimulatedSearch search =
        search(soundShop(), "db:kill", "")
            .distorting(
                it ->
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
        search(Models.named("exits 15 s after a cut"), "db", "points").withJobs(1).call(HOURS);

    assertEquals(
        List.of("db:cut-off"),
        search.progress().cells().stream()
            .filter(it -> !it.is(Outcome.Kind.BACK))
            .map(Cell::name)
            .toList());
  }

  @Test
  void a_failed_round_is_shortened_to_the_fault_that_matters() {
    Model model =
        Models.named("segment removed before its copy is synced").with(it -> it.lostAgeMillis = 0);
    SimulatedSearch search = search(model, "points", "").call(HOURS);

    assertEquals(1, search.progress().findings().size());
    List<Move> moves = search.progress().findings().getFirst().recipe().moves();
    assertEquals(
        List.of("POWER_LOSS unlink #.seg after sync"),
        moves.stream()
            .map(move -> move.outage() + " " + move.aim().orElseThrow().point())
            .toList());
  }

  @Test
  void each_kind_of_fault_and_each_form_of_a_disk_error_has_struck_within_three_minutes() {
    SimulatedSearch search =
        search(Models.named("answers before it logs").fixed(), "", "").call(180_000);

    List<Move> aimed =
        search.jobs.stream()
            .flatMap(it -> it.job().task().run().stream())
            .flatMap(script -> script.moves().stream())
            .filter(move -> move.aim().isPresent())
            .toList();
    assertEquals(
        EnumSet.complementOf(EnumSet.of(DiskError.READ_ONLY)),
        aimed.stream()
            .flatMap(move -> move.aim().orElseThrow().manner().error().stream())
            .collect(Collectors.toSet()));
    assertTrue(
        aimed.stream()
            .map(Move::outage)
            .toList()
            .containsAll(List.of(Outage.KILL, Outage.POWER_LOSS, Outage.RESET)));
  }

  @Test
  void a_name_is_a_point_on_each_of_its_occasions_and_a_loop_is_one_point() {
    List<List<String>> table =
        search(Models.named("crash in recovery, after a scan of many files").fixed(), "", "")
            .call(120_000)
            .result()
            .points();

    assertEquals(List.of("at work", "recovering"), occasions(table, "write wal/"));
    assertEquals(
        List.of("recovering", "recovering, in a loop over 26 kinds of files"),
        occasions(table, "unlink first/"));
  }

  private static List<String> occasions(List<List<String>> table, String start) {
    return table.stream()
        .filter(row -> row.get(1).startsWith(start))
        .map(List::getLast)
        .sorted()
        .toList();
  }

  @Test
  void no_fault_waits_for_a_point_that_has_come_only_before_faults_begin() {
    SimulatedSearch search = search(soundShop(), "request HELLO*,reply INSERT", "").call(HOURS);

    assertEquals(Status.OK, search.status(), search.verdict());
    assertTrue(search.verdict().contains("5 did not come again"), search.verdict());
    assertTrue(
        search.jobs.stream()
            .flatMap(it -> it.result().stream())
            .allMatch(it -> it.faults().missed().isEmpty()));
  }

  @Test
  void failures_with_one_cause_are_one_finding_that_lists_their_places() {
    SimulatedSearch search = search(Models.named("crash in recovery"), "points", "").call(HOURS);

    assertEquals(1, search.progress().findings().size());
    assertEquals(
        Set.of(
            "kill before create checkpoint.tmp after start",
            "power-loss before create checkpoint.tmp after start"),
        Set.copyOf(search.progress().findings().getFirst().also()));
  }

  @Test
  void an_outage_that_the_user_has_left_out_gets_no_finding_when_it_fails_once() {
    SimulatedSearch search =
        search(soundShop(), "kill before sync wal/*", "")
            .distorting(failingOnce(Symptom.Kind.EXIT))
            .call(HOURS);

    Task.Try first = (Task.Try) search.jobs.get(1).job().task();
    assertEquals("db:kill", first.attempts().getFirst().key());
    assertEquals(Status.OK, search.status(), search.verdict());
  }

  @Test
  void a_restart_that_hits_the_window_by_luck_does_not_take_the_headline_from_its_point() {
    Model model =
        Models.named("answer before store")
            .bug(
                Effect.DAMAGE,
                (hit, _, _) ->
                    hit.crashesAt("write log")
                        || (hit.move().outage() == Outage.RESTART && hit.move().forMillis() == 0));

    SimulatedSearch search = search(model, "kill before write", "").withJobs(1).call(HOURS);

    assertEquals(
        List.of(List.of("kill before write log after sync", "terminate n1")),
        search.progress().findings().stream().map(Finding::also).toList());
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
        search.result().notes());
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
                  true);
          return new Result(
              it.outcome(), it.isWell(), false, it.tookMillis(), it.faults(), tests, it.sights());
        };

    SimulatedSearch search = search(soundShop(), "", "points").distorting(withReports).call(HOURS);

    assertEquals(Status.OK, search.status(), search.verdict());
    assertEquals(1, search.mostAtOnce());
  }

  @Test
  void clusters_work_side_by_side_only_while_the_machine_has_room() {
    assertTrue(search(soundShop(), "", "").call(HOURS).mostAtOnce() >= 4);
    assertEquals(
        1, search(Models.named("a busy machine").fixed(), "", "").call(HOURS).mostAtOnce());
    assertEquals(
        2,
        search(Models.named("a busy machine").fixed(), "", "")
            .withJobs(2)
            .call(HOURS)
            .mostAtOnce());
  }

  @Test
  void equal_replicas_share_their_cells_unless_one_is_named() {
    String name = "five replicas, exits on a slow database";
    SimulatedSearch shared =
        search(Models.named(name).fixed(), "web,kill,restart", "points").call(HOURS);
    SimulatedSearch named =
        search(Models.named(name).fixed(), "web-1,web-2,kill", "points").call(HOURS);

    assertEquals("OK The system came back from all 2 faults, within 2 s.", shared.verdict());
    assertEquals(List.of("web-1", "BACK", "as web-2"), row(shared, 0));
    assertEquals(List.of("web-5", "as web-1", "as web-2"), row(shared, 4));
    assertEquals(List.of("web-2", "BACK"), row(named, 1));
  }

  @Test
  void of_nodes_that_elect_a_leader_each_outage_hits_that_and_one_follower() {
    SimulatedSearch search =
        search(Models.named("stale leader after a long cut"), "kill", "points").call(HOURS);

    assertEquals(
        List.of(List.of("n1", "BACK"), List.of("n2", "as n1"), List.of("n3", "BACK")),
        List.of(row(search, 0), row(search, 1), row(search, 2)));
  }

  @Test
  void a_client_that_needs_three_minutes_to_notice_silence_is_timed_and_not_convicted() {
    SimulatedSearch search =
        search(Models.named("a client that needs 183 s to notice silence").fixed(), "db:vanish", "")
            .call(HOURS);

    assertEquals("OK The system came back from the fault, within 185 s.", search.verdict());
  }

  @Test
  void the_outages_that_test_clients_go_only_to_services_that_have_some() {
    SimulatedSearch search = search(soundShop(), "", "points").withJobs(1).call(HOURS);
    List<String> cells =
        search.jobs.stream()
            .flatMap(
                it ->
                    it.job().task() instanceof Task.Try task
                        ? task.attempts().stream()
                        : Stream.empty())
            .map(Attempt::key)
            .distinct()
            .toList();

    assertEquals(List.of("db:kill", "db:vanish", "db:late-start"), cells.subList(0, 3));
    assertTrue(cells.contains("db:long-cut") && !cells.contains("web:long-cut"), cells.toString());
    assertEquals(List.of("web", "BACK"), row(search(soundShop(), "web:vanish", "").call(HOURS), 0));
  }

  @Test
  void a_bug_that_shows_in_many_cells_is_confirmed_once_before_the_table_is_full() {
    Model model = shop(Effect.EXITS, (hit, _, _) -> hit.stops() && hit.node().equals("n1"));
    SimulatedSearch search = search(model, "", "points").withJobs(1).call(HOURS);
    List<Task> tasks = search.jobs.stream().map(it -> it.job().task()).toList();
    List<Task> untilLastCell =
        tasks.reversed().stream().dropWhile(it -> !(it instanceof Task.Try)).toList();

    assertEquals(1, untilLastCell.stream().filter(Task.Repeat.class::isInstance).count());
    assertEquals(8, search.progress().findings().stream().filter(Finding::isProven).count());
    assertTrue(search.progress().findings().stream().allMatch(it -> it.proof().repeats() == 3));
  }

  @Test
  void with_a_suite_of_a_minute_each_outage_of_the_database_is_tried_in_ten_minutes() {
    Model model = soundShop().with(it -> it.suiteMillis = 60_000).with(it -> it.processors = 0.2);
    SimulatedSearch search = search(model, "", "").call(600_000);

    assertEquals(
        Collections.nCopies(Outage.columns().size(), "BACK"),
        row(search, 0).stream().skip(1).toList());
  }

  @Test
  void a_slow_suite_is_tried_on_two_clusters_before_any_fault_although_a_start_fills_the_machine() {
    SimulatedSearch search = search(soundShop().with(it -> it.suiteMillis = 60_000), "", "");

    assertEquals(
        List.of(Task.Calm.class, Task.Start.class, Task.Pair.class, Task.Pair.class),
        search.call(600_000).jobs.stream().limit(4).map(it -> it.job().task().getClass()).toList());
  }

  @Test
  void a_service_that_no_test_reaches_is_never_back() {
    Model model =
        soundShop()
            .with(
                it ->
                    it.topology =
                        new Topology(
                            List.of(), List.of("n2"), List.of(), List.of("test_mail"), true));
    SimulatedSearch search = search(model, "kill", "points").call(HOURS);

    assertEquals(List.of("web", "no test"), row(search, 1));
    assertTrue(
        search
            .verdict()
            .startsWith("OK The system came back from the fault, within 2 s. No test reaches web,"),
        search.verdict());
    assertEquals(3, search.result().blindSpots().size());
    assertEquals(Status.UNDECIDED, search(model, "web:kill", "").call(HOURS).status());
  }

  @Test
  void a_service_that_only_fetches_data_is_back_only_if_a_test_has_missed_it() {
    Topology fetching = new Topology(List.of("n2"), List.of(), List.of("n2"), List.of(), false);
    Model worker =
        soundShop().with(it -> it.topology = fetching).with(it -> it.failsInOutage = false);
    Model idler =
        soundShop().with(it -> it.topology = fetching).with(it -> it.unused = List.of("n2"));

    SimulatedSearch missed = search(worker, "kill", "points").call(HOURS);
    SimulatedSearch notMissed = search(idler, "kill", "points").call(HOURS);

    assertEquals(List.of("web", "BACK"), row(missed, 1));
    assertEquals(List.of(), missed.result().blindSpots());
    assertEquals(List.of("web", "no test"), row(notMissed, 1));
    assertTrue(notMissed.verdict().contains("No test reaches web,"), notMissed.verdict());
  }

  @Test
  void an_exit_is_confirmed_without_waiting_for_a_slow_suite_unless_it_needs_one_pass() {
    for (boolean needsFirstPass : List.of(false, true)) {
      Model model =
          Models.named("exits when its database restarts, slow suite")
              .with(it -> it.needsFirstPass = needsFirstPass);

      SimulatedSearch search = search(model, "db:kill", "").call(HOURS);

      assertEquals("VIOLATION EXIT of bug. 3 of 3 new clusters.", search.verdict());
      assertEquals(
          needsFirstPass,
          search.jobs.stream()
              .map(it -> it.job().task())
              .filter(task -> task instanceof Task.Repeat || task instanceof Task.Control)
              .anyMatch(task -> task.run().orElseThrow().awaitsTests()));
    }
  }

  @Test
  void a_failure_that_convicts_no_one_but_is_unlike_an_outage_is_quoted() {
    Model hidden = Models.named("charges twice, ordinary tests");
    SimulatedSearch inTable = search(hidden, "db:reset", "").call(HOURS);
    Model raw = shop(Effect.WRONG_ONCE, (hit, _, _) -> hit.is(Outage.RESET, "reply INSERT"));
    SimulatedSearch atPoint = search(raw, "reset before reply INSERT", "").call(HOURS);

    assertTrue(
        inTable.verdict().matches("UNDECIDED .*db:reset.* a good answer: \"expected 1, got 2\".*"),
        inTable.verdict());
    assertTrue(
        atPoint.verdict().matches("UNDECIDED .* as in no plain outage: \"expected 1, got 2\".*"),
        atPoint.verdict());
  }

  @Test
  void a_double_charge_that_plain_resets_hit_by_luck_is_never_ok() {
    for (int seed = 1; seed <= 20; seed++) {
      SimulatedSearch search =
          new SimulatedSearch(Models.named("charges twice, patient tests"), seed, options("", ""))
              .call(HOURS);

      assertNotEquals(Status.OK, search.status(), "seed " + seed + ": " + search.verdict());
    }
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
      SimulatedSearch.Running repeat =
          jobs.stream()
              .filter(it -> it.job().task() instanceof Task.Repeat)
              .findFirst()
              .orElseThrow();
      assertEquals(seenMillis, repeat.endMillis() - repeat.millis(), "seed " + seed);
    }
  }

  @Test
  void the_surest_point_with_much_unsynced_data_gets_a_long_outage_for_each_fault() {
    List<Task.Try> trials =
        search(Models.named("catch-up without syncs"), "", "")
            .callUntilViolation(HOURS)
            .jobs
            .stream()
            .flatMap(
                it -> it.job().task() instanceof Task.Try trial ? Stream.of(trial) : Stream.empty())
            .filter(
                trial ->
                    trial.script().moves().stream()
                        .flatMap(move -> move.aim().stream())
                        .anyMatch(aim -> aim.unsyncedBytes() > 0))
            .toList();

    assertFalse(trials.isEmpty());
    trials.forEach(trial -> assertEquals(1, trial.attempts().size()));
  }

  @Test
  void tests_that_pass_only_once_get_a_new_cluster_for_each_run() {
    SimulatedSearch search =
        search(Models.named("exits after a reset, tests pass once").fixed(), "", "").call(HOURS);

    assertEquals(Status.OK, search.status(), search.verdict());
    assertTrue(search.result().notes().getLast().startsWith("The tests pass only once"));
  }

  @Test
  void cells_that_fail_for_one_cause_are_one_entry_that_lists_them() {
    SimulatedSearch search =
        search(shop(Effect.EXITS, (hit, _, _) -> hit.stops()), "db,kill,restart", "points")
            .call(HOURS);

    assertEquals(1, search.result().entries().size());
    assertEquals(
        List.of("shown by: db:kill", "shown by: db:restart"),
        search.result().entries().getFirst().details().subList(0, 2));
  }

  @Test
  void a_job_that_has_ended_and_a_service_without_data_are_named_and_prove_nothing() {
    UnaryOperator<Result> idle =
        it -> {
          Result.Sights sights =
              new Result.Sights(
                  List.of(),
                  false,
                  List.of(),
                  0,
                  0,
                  false,
                  List.of("n2"),
                  List.of("n1"),
                  Topology.UNKNOWN);
          return new Result(
              it.outcome(), it.isWell(), false, it.tookMillis(), it.faults(), it.tests(), sights);
        };

    assertEquals(
        "OK The system came back from the fault, within 2 s. These had nothing to act on:"
            + " db:power-loss, web:kill.",
        search(soundShop(), "kill,power-loss", "points").distorting(idle).call(HOURS).verdict());
    assertEquals(
        "UNDECIDED No fault had anything to act on: web:kill.",
        search(soundShop(), "web:kill", "").distorting(idle).call(HOURS).verdict());
  }

  @Test
  void a_program_that_does_not_work_under_supervisors_still_gets_the_other_outages() {
    Set<String> hasBegun = new HashSet<>();
    SimulatedSearch search =
        search(soundShop(), "db", "")
            .distorting(
                it -> hasBegun.add("") ? changed(it, failure(it, Symptom.Kind.EXIT), false) : it)
            .call(HOURS);

    assertEquals(
        List.of("db", "BACK", "BACK", "BACK", "BACK", "BACK", "BACK", "unclear", "BACK"),
        row(search, 0).subList(0, 9));
    assertEquals(Status.UNDECIDED, search.status());
    assertTrue(search.jobs.stream().skip(1).noneMatch(each -> each.job().isSupervised()));
  }
}
