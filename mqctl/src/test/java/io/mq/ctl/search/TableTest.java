package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.changed;
import static io.mq.ctl.search.Stories.column;
import static io.mq.ctl.search.Stories.failure;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.shop;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Remark;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.model.Topology;
import io.mq.ctl.support.finding.Status;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which outages of whole services a search tries and what its table says, in simulated systems. */
class TableTest {

  @Test
  void equal_replicas_share_their_cells_unless_one_is_named() {
    String name = "five replicas, exits on a slow database";
    SimulatedSearch shared =
        search(Models.named(name).fixed(), "web,kill,restart", "points").call(HOURS);
    SimulatedSearch named =
        search(Models.named(name).fixed(), "web-1,web-2,kill", "points").call(HOURS);

    assertEquals("OK The system came back from all 2 faults, within 2 s.", shared.verdict());
    assertEquals(List.of("web-1", "back", "as web-2"), column(shared, 0));
    assertEquals(List.of("web-5", "as web-1", "as web-2"), column(shared, 4));
    assertEquals(List.of("web-2", "back"), column(named, 1));
  }

  @Test
  void of_nodes_that_elect_a_leader_each_outage_hits_that_and_one_follower() {
    SimulatedSearch search =
        search(Models.named("stale leader after a long cut"), "kill", "points").call(HOURS);

    assertEquals(
        List.of(List.of("n1", "back"), List.of("n2", "as n1"), List.of("n3", "back")),
        List.of(column(search, 0), column(search, 1), column(search, 2)));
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
            .flatMap(it ->
                it.job().task() instanceof Task.Try task
                    ? task.attempts().stream()
                    : Stream.empty())
            .map(it -> it.key().toString())
            .distinct()
            .toList();

    assertEquals(List.of("db:kill", "db:restart", "db:pause"), cells.subList(0, 3));
    assertTrue(cells.contains("db:long-cut") && !cells.contains("web:long-cut"), cells.toString());
    assertEquals(
        List.of("web", "back"), column(search(soundShop(), "web:vanish", "").call(HOURS), 0));
  }

  @Test
  void with_a_suite_of_a_minute_each_outage_of_the_database_is_tried_in_twelve_minutes() {
    Model model = soundShop().with(it -> it.suiteMillis = 60_000).with(it -> it.processors = 0.2);
    SimulatedSearch search = search(model, "", "").call(720_000);

    assertEquals(
        Collections.nCopies(Outage.ofTable().size(), "back"),
        column(search, 0).stream().skip(1).toList());
  }

  @Test
  void a_service_that_no_test_reaches_is_never_back() {
    Model model =
        soundShop()
            .with(it ->
                it.topology =
                    new Topology(
                        List.of(),
                        List.of("n2"),
                        List.of(),
                        List.of("test_mail"),
                        true,
                        List.of(),
                        List.of()));
    SimulatedSearch search = search(model, "kill", "points").call(HOURS);

    assertEquals(List.of("web", "no test"), column(search, 1));
    assertTrue(
        search
            .verdict()
            .startsWith(
                "OK The system came back from the fault, within 2 s. mqctl has seen no test reach"
                    + " web,"),
        search.verdict());
    assertEquals(3, search.parts().blindSpots().size());
    assertEquals(Status.UNDECIDED, search(model, "web:kill", "").call(HOURS).status());
  }

  @Test
  void a_service_whose_outage_fails_the_tests_is_not_said_to_be_out_of_their_reach() {
    Topology unseen =
        new Topology(List.of(), List.of("n1"), List.of(), List.of(), false, List.of(), List.of());
    Model model = shop(Effect.DAMAGE, (hit, _, _) -> hit.stops()).with(it -> it.topology = unseen);

    SimulatedSearch search = search(model, "db:kill", "").call(HOURS);

    assertEquals(Status.VIOLATION, search.status());
    assertEquals(List.of(), search.parts().blindSpots());
  }

  @Test
  void a_service_that_only_fetches_data_is_back_only_if_a_test_has_missed_it() {
    Topology fetching =
        new Topology(
            List.of("n2"), List.of(), List.of("n2"), List.of(), false, List.of(), List.of());
    Model worker =
        soundShop().with(it -> it.topology = fetching).with(it -> it.failsInOutage = false);
    Model idler =
        soundShop().with(it -> it.topology = fetching).with(it -> it.unused = List.of("n2"));

    SimulatedSearch missed = search(worker, "kill", "points").call(HOURS);
    SimulatedSearch notMissed = search(idler, "kill", "points").call(HOURS);

    assertEquals(List.of("web", "back"), column(missed, 1));
    assertEquals(List.of(), missed.parts().blindSpots());
    assertEquals(List.of("web", "no test"), column(notMissed, 1));
    assertTrue(
        notMissed.verdict().contains("mqctl has seen no test reach web,"), notMissed.verdict());
  }

  @Test
  void a_wait_on_a_dead_connection_does_not_put_off_another_bug() {
    Model model =
        shop(
            Effect.DAMAGE,
            (hit, _, _) ->
                hit.node().equals("n1")
                    && List.of(Outage.VANISH, Outage.REBOOT).contains(hit.move().outage()));
    SimulatedSearch search = search(model, "", "").withJobs(1).call(HOURS);
    List<Outage> repeatedAmongTrials =
        search.jobs.reversed().stream()
            .map(it -> it.job().task())
            .dropWhile(it -> !(it instanceof Task.Try))
            .filter(Task.Repeat.class::isInstance)
            .map(it -> it.script().moves().getFirst().outage())
            .toList();

    assertEquals(List.of(Outage.VANISH, Outage.REBOOT), repeatedAmongTrials.reversed());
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
              it.outcome(),
              it.isWell(),
              false,
              it.tookMillis(),
              it.faults(),
              it.tests(),
              sights,
              Observed.NOTHING);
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
    SimulatedSearch search = exitingInRuns(1, 3).call(HOURS);

    assertEquals(
        List.of("db", "back", "back", "back", "back", "back", "back", "unclear", "back"),
        column(search, 0).subList(0, 9));
    assertEquals(Status.UNDECIDED, search.status());
    assertTrue(search.jobs.stream().skip(3).noneMatch(each -> each.job().isSupervised()));
  }

  private static SimulatedSearch exitingInRuns(Integer... numbers) {
    AtomicInteger runs = new AtomicInteger();
    return search(soundShop(), "db", "")
        .distorting(it ->
            List.of(numbers).contains(runs.incrementAndGet())
                ? changed(it, failure(it, Symptom.Kind.EXIT), false)
                : it);
  }

  @Test
  void one_bad_run_is_reported_but_does_not_end_the_power_losses() {
    SimulatedSearch search = exitingInRuns(1).call(HOURS);

    assertEquals("back", column(search, 0).get(7));
    assertTrue(
        search.verdict().startsWith("UNDECIDED The system failed in one run"), search.verdict());
  }

  @Test
  void a_search_that_continues_tries_the_supervisors_again() {
    SimulatedSearch search = exitingInRuns(1, 3).call(1);
    assertEquals("unclear", column(search, 0).get(7));

    assertEquals("back", column(search.call(HOURS), 0).get(7));
  }

  @Test
  void tests_that_block_themselves_in_one_cell_leave_a_question_whatever_the_others_show() {
    SimulatedSearch search =
        Stories.search(
                Stories.shop(Model.Effect.DAMAGE, (hit, _, _) -> hit.stops()),
                "db:kill,db:pause",
                "")
            .distorting(it ->
                it.accuses() ? it.with(it.outcome().remarking(Remark.Why.BLOCKED.about(""))) : it)
            .call(Stories.HOURS);

    assertEquals(List.of("db", "tests block", "back"), Stories.column(search, 0));
    assertTrue(
        search.verdict().startsWith("UNDECIDED The tests block themselves"), search.verdict());
  }

  @Test
  void a_search_that_could_kill_nothing_is_ok_only_if_the_user_has_left_kills_out() {
    SimulatedSearch all = search(Stories.soundShop().forgetful(), "", "points").call(HOURS);
    SimulatedSearch some = search(Stories.soundShop().forgetful(), "", "points,kill").call(HOURS);

    assertEquals(
        "UNDECIDED No service was killed. A kill does not work on this cluster: it needs"
            + " keeps_data: true. To search without kills, give --skip kill.",
        all.verdict());
    assertEquals(Status.OK, some.status());
    assertTrue(
        some.parts()
            .notTried()
            .matches(
                "(?s)Not tried: kill, restart, [^.]*, because they need keeps_data: true[.].*"),
        some.parts().notTried());
  }

  @Test
  void each_outage_has_a_row_with_a_result_or_is_named_as_not_tried() {
    for (long millis : List.of(1L, 60_000L, HOURS)) {
      SimulatedSearch search =
          search(Stories.soundShop(), "", "points,slow")
              .distorting(TableTest::withoutHttp)
              .call(millis);
      List<String> screen = search.result().lines(false);

      for (Outage outage : Outage.values()) {
        boolean hasRow = screen.stream().anyMatch(it -> it.startsWith(outage.word() + " "));
        boolean isNamed = search.parts().notTried().matches("(?s).* " + outage.word() + "[,;.].*");
        assertTrue(hasRow != isNamed, outage + " in " + String.join("\n", screen));
      }
    }
  }

  private static Result withoutHttp(Result result) {
    Result.Sights seen = result.sights();
    Topology topology =
        new Topology(
            List.of(), List.of(), List.of(), List.of(), false, List.of("n1", "n2"), List.of());
    return new Result(
        result.outcome(),
        result.isWell(),
        result.isStarved(),
        result.tookMillis(),
        result.faults(),
        result.tests(),
        new Result.Sights(
            seen.points(),
            seen.isCutOff(),
            seen.starts(),
            seen.readyNanos(),
            seen.loadEndNanos(),
            seen.hasOneLeader(),
            seen.ended(),
            seen.empty(),
            topology),
        result.observed());
  }
}
