package io.mq.ctl.search;

import static io.mq.ctl.search.SimulatedSearch.options;
import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.words.Narrator;
import io.mq.ctl.search.words.SearchLog;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which points a search strikes and what it makes of that, in simulated systems. */
class AtPointsIT {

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
            .map(it -> it.job().task())
            .filter(it -> !(it instanceof Task.Start))
            .map(Task::script)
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
            .parts()
            .points();

    assertEquals(List.of("at work", "recovering"), occasions(table, "write wal/"));
    assertEquals(List.of("recovering", "recovering"), occasions(table, "unlink first/"));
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

    assertTrue(
        search.verdict().matches("UNDECIDED .* select: request HELLO[*]."), search.verdict());
    String screen = search.result().lines(false).toString();
    assertTrue(screen.contains("5 did not occur again"), screen);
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
        search.progress().findings().stream().map(Suspicion::also).toList());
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
  void the_surest_point_with_much_unsynced_data_gets_a_long_outage_for_each_fault() {
    List<Task.Try> trials =
        search(Models.named("catch-up without syncs"), "", "")
            .callUntilViolation(HOURS)
            .jobs
            .stream()
            .flatMap(
                it -> it.job().task() instanceof Task.Try trial ? Stream.of(trial) : Stream.empty())
            .filter(trial ->
                trial.script().moves().stream()
                    .flatMap(move -> move.aim().stream())
                    .anyMatch(aim -> aim.unsyncedBytes() > 0))
            .toList();

    assertFalse(trials.isEmpty());
    trials.forEach(trial -> assertEquals(1, trial.attempts().size()));
  }

  @Test
  void trials_that_a_run_did_not_get_to_are_not_said_to_have_passed() {
    SimulatedSearch search =
        search(Models.named("crash while installing a snapshot").fixed(), "", "storm")
            .call(120_000);
    SimulatedSearch.Running passed =
        search.jobs.stream()
            .filter(it -> it.job().task() instanceof Task.Try task && task.attempts().size() > 1)
            .findFirst()
            .orElseThrow();
    Attempt tried = ((Task.Try) passed.job().task()).attempts().getFirst();
    Attempt untried = search.progress().open().getLast();
    List<String> lines = new ArrayList<>();

    new Narrator(new SearchLog(lines::add, lines::add, _ -> {}, _ -> {}), Path.of("runs"), () -> 0)
        .ran(
            passed.job(),
            passed.result().orElseThrow(),
            List.of(tried, untried),
            search.progress());

    assertEquals(
        List.of("2 trials in one run: the system came back each time, but a fault did not strike"),
        lines.stream().map(line -> line.replaceFirst(" \\[.*", "")).toList());
  }

  @Test
  void a_deep_search_also_finds_a_bug_in_the_files_of_a_dependency() {
    Model model = Stories.shopWithBugInDatabase();
    Options usual = SimulatedSearch.options("", "");
    Options deep = Stories.deepOptions("", "", 1);

    assertEquals(Status.OK, new SimulatedSearch(model, 1, usual).call(HOURS).status());
    assertEquals(
        Status.VIOLATION, new SimulatedSearch(model, 1, deep).callUntilViolation(HOURS).status());
  }

  private static SimulatedSearch ofPublisher(String only) {
    return Stories.search(Models.named("commit, then publish").fixed(), only, "");
  }

  @Test
  void a_point_can_be_chosen_by_the_name_that_has_its_receiver() {
    SimulatedSearch search = ofPublisher("kill before request PUBLISH on 7000 to n2").call(HOURS);

    assertEquals(Status.OK, search.status(), search.verdict());
    assertTrue(search.verdict().contains("Faults were tried at 1 of"), search.verdict());
  }

  @Test
  void a_choice_that_selects_nothing_is_not_ok_although_an_earlier_call_has_tried_other_points() {
    SimulatedSearch first = ofPublisher("kill before sync orders").call(HOURS);
    assertEquals(Status.OK, first.status(), first.verdict());

    SimulatedSearch second =
        ofPublisher("kill before sync odrers").from(first.conclusions()).call(HOURS);

    assertEquals(Status.UNDECIDED, second.status(), second.verdict());
    String screen = second.result().lines(false).toString();
    assertTrue(screen.contains("select: kill before sync odrers."), screen);
  }

  @Test
  void a_value_whose_fault_does_not_fit_its_point_is_not_ok_beside_one_that_strikes() {
    SimulatedSearch search =
        ofPublisher("kill before sync orders,reset before sync orders").call(HOURS);

    assertTrue(
        search.verdict().matches("UNDECIDED .* select: reset before sync orders."),
        search.verdict());
  }

  @Test
  void a_lucky_power_loss_does_not_lead_to_damaging_the_files_of_a_dependency() {
    AtomicInteger losses = new AtomicInteger();
    Model model =
        Stories.shop(
                Model.Effect.WRONG_ONCE,
                (hit, _, _) ->
                    hit.spot().isEmpty()
                        && hit.move().outage() == Outage.POWER_LOSS
                        && losses.incrementAndGet() == 1)
            .with(it -> it.speaksHttp = true);

    assertEquals(
        List.of(Outage.KILL),
        search(model, "", "").call(HOURS).progress().tallies().stream()
            .filter(it -> it.attempt().toString().contains("wal/"))
            .map(it -> it.outage())
            .distinct()
            .toList());
  }

  @Test
  void a_wrong_answer_that_one_new_cluster_misses_is_still_confirmed_before_other_trials() {
    for (int missed : List.of(2, 3)) {
      AtomicInteger strikes = new AtomicInteger();
      Model model =
          Stories.shop(
                  Model.Effect.WRONG_ONCE,
                  (hit, _, _) ->
                      hit.crashesAt("reply INSERT") && strikes.incrementAndGet() != missed)
              .with(it -> it.speaksHttp = true);
      SimulatedSearch search = search(model, "", "").withJobs(1).callUntilViolation(HOURS);

      assertEquals(Status.VIOLATION, search.status());
      assertTrue(
          search.jobs.stream()
              .map(it -> it.job().task())
              .dropWhile(it -> !(it instanceof Task.Repeat))
              .noneMatch(Task.Try.class::isInstance));
    }
  }

  @Test
  void the_files_of_a_dependency_are_left_alone_unless_a_lucky_hit_leads_there() {
    String name = "sends a command again after a kill";
    SimulatedSearch sound = search(Models.named(name).fixed(), "", "").call(600_000);
    AtomicInteger stops = new AtomicInteger();
    Model once =
        Models.named(name)
            .bug(
                Model.Effect.WRONG_ONCE,
                (hit, _, _) ->
                    hit.crashesAt("sync wal") || (hit.stops() && stops.incrementAndGet() == 1));
    SimulatedSearch lucky = search(once, "", "").callUntilViolation(180_000);

    assertEquals(Status.OK, sound.status(), sound.verdict());
    assertTrue(
        sound.progress().tallies().stream()
            .noneMatch(it -> it.attempt().toString().contains("wal/")));
    assertTrue(sound.parts().notes().getFirst().contains("(db) are tried only to follow up"));
    assertEquals(
        List.of("kill before sync wal/# after write"),
        lucky.progress().findings().stream()
            .filter(Suspicion::isProven)
            .map(it -> it.subject().name())
            .toList());
  }
}
