package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.shop;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.SimulatedSearch.Running;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.model.Topology;
import io.mq.ctl.search.words.TrialNames;
import io.mq.ctl.support.finding.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A search of an application answers the everyday question first, and comes to an end. */
class ApplicationIT {

  private static Stream<Running> trials(SimulatedSearch search) {
    return search.jobs.stream().filter(it -> it.job().task() instanceof Task.Try);
  }

  private static Attempt attempt(Running trial) {
    return trial.job().task().attempts().getFirst();
  }

  @Test
  void the_everyday_outages_of_a_large_application_come_before_all_others() {
    SimulatedSearch search =
        search(Models.application("large", 4_000, 1).service("cache", 1, true), "", "")
            .call(200_000);

    List<Outage> first =
        trials(search)
            .sorted(Comparator.comparingLong(Running::startMillis))
            .limit(12)
            .map(it -> attempt(it).outage())
            .toList();
    assertEquals(List.of(), first.stream().filter(it -> !it.isEveryday()).toList());
    assertTrue(search.verdict().matches("UNDECIDED .* continues. Left: .*"), search.verdict());
  }

  private static long trialsWithFiles(int count, boolean isDeep) {
    Model model = soundShop();
    for (String verb : List.of("create", "write", "rename")) {
      model.at(
          "n2",
          1_000,
          IntStream.range(0, count)
              .mapToObj(i ->
                  verb + " tree/" + (char) ('a' + i % 26) + (char) ('a' + i / 26) + " after write")
              .toArray(String[]::new));
    }
    Options usual = SimulatedSearch.options("kill,pause", "");
    Options options =
        new Options(
            usual.selection(),
            0,
            usual.longMillis(),
            3,
            usual.backWithinMillis(),
            usual.patientMillis(),
            isDeep);
    SimulatedSearch search = new SimulatedSearch(model, 1, options).call(HOURS);
    assertEquals(Status.OK, search.status());
    assertEquals(
        isDeep, search.parts().notes().stream().noneMatch(it -> it.contains("many files of web")));
    return trials(search).count();
  }

  @Test
  void the_plan_does_not_grow_with_the_files_of_an_application_unless_it_is_deep() {
    assertEquals(trialsWithFiles(8, false), trialsWithFiles(80, false));
    assertTrue(trialsWithFiles(8, true) > trialsWithFiles(8, false) + 3 * 7);
  }

  @Test
  void more_files_than_a_search_can_list_leave_its_verdict_as_it_is() {
    assertEquals(trialsWithFiles(8, false), trialsWithFiles(26 * 26, false));
  }

  @Test
  void a_point_that_does_not_come_again_is_waited_for_once() {
    Model model =
        soundShop()
            .at("n2", Model.Occasion.PHANTOM, 30_000, 0, List.of("request VACUUM on 5432 to n1"));

    SimulatedSearch search = search(model, "points", "").withJobs(4).call(HOURS);

    assertEquals(1, trials(search).filter(it -> attempt(it).name().contains("VACUUM")).count());
  }

  @Test
  void one_wait_shows_that_several_points_do_not_come_again() {
    List<String> rare =
        Stream.of("A", "B", "C", "D", "E", "F")
            .map(it -> "request RARE_" + it + " on 5432 to n1")
            .toList();
    Model model = soundShop().at("n2", Model.Occasion.PHANTOM, 30_000, 0, rare);

    SimulatedSearch search = search(model, "points", "").withJobs(1).call(HOURS);
    assertEquals(1, trials(search).filter(it -> attempt(it).name().contains("RARE_")).count());
    // The points that do come are all still tried.
    assertEquals(
        search(soundShop(), "points", "").call(HOURS).verdict().split(" of ", -1)[0],
        search.verdict().split(" of ", -1)[0]);
  }

  @Test
  void a_request_that_comes_once_a_minute_is_tried_without_a_second_pass() {
    Model model =
        Models.application("quick tests", 300, 1)
            .at("n2", 50_000, "request HEARTBEAT on 5432 to n1");

    List<AttemptId> keys =
        trials(search(model, "points", "").call(HOURS)).map(it -> attempt(it).key()).toList();

    assertTrue(keys.stream().anyMatch(it -> it.pass() == 2), keys.toString());
    assertEquals(
        List.of(false),
        keys.stream()
            .filter(it -> it.toString().contains("HEARTBEAT"))
            .map(it -> it.pass() == 2)
            .distinct()
            .toList());
  }

  @Test
  void a_pool_that_loses_a_connection_to_each_reset_is_drained() {
    Model model = Models.named("loses a connection of its pool to each reset");

    SimulatedSearch search = search(model, "reset", "").call(HOURS);

    Attempt subject = search.progress().findings().getFirst().subject();
    assertEquals(Status.VIOLATION, search.status());
    assertEquals(
        "reset before request INSERT on 5432 to n* 16 times",
        subject.name() + TrialNames.manner(subject, Integer.MAX_VALUE));
  }

  @Test
  void an_outage_in_which_callers_wait_comes_again_for_longer_than_their_timeouts() {
    SimulatedSearch search =
        search(Models.named("breaks when a request times out"), "db:hang", "").call(HOURS);

    assertEquals(Status.VIOLATION, search.status());
    assertEquals(List.of("db", "KEEPS_FAILING (tests keep failing)"), Stories.column(search, 0));
    assertEquals("db:hang", search.result().review().open().getFirst().place());
  }

  private static Model shopWithWorker() {
    Model model = soundShop().service("worker", 1, false);
    model.topology =
        new Topology(
            List.of("n2", "n3"), List.of(), List.of(), List.of(), false, List.of(), List.of("n3"));
    return model;
  }

  @Test
  void
      a_failure_that_no_experiment_settles_is_quoted_as_not_judged_and_an_ok_says_what_was_asked() {
    SimulatedSearch search =
        search(shopWithWorker(), "worker:restart", "")
            .distorting(
                Stories.failing(
                    "job not done", SeenFailure.Sign.GAVE_UP, SeenFailure.Absence.PARTLY))
            .call(HOURS);
    String text = String.join("\n", search.result().lines(false));

    assertEquals(Status.OK, search.status());
    assertTrue(
        text.contains(
            "Not judged: 1 kind of test failure.\n  test_pay failed 2 times: \"job not done\""),
        text);
    assertTrue(
        text.contains(
            "Checked: recovery. Not checked: wrong answers, because no fault was tried at a single"
                + " request. Not checked: lost work, because "),
        text);
  }

  @Test
  void the_jobs_of_a_matrix_of_services_together_try_all_that_the_default_search_tries() {
    Function<String, Stream<AttemptId>> tried =
        only -> trials(search(shopWithWorker(), only, "").call(HOURS)).map(it -> attempt(it).key());

    assertEquals(
        tried.apply("").collect(Collectors.toSet()),
        Stream.of("db", "web", "worker").flatMap(tried).collect(Collectors.toSet()));
  }

  @Test
  void a_search_that_is_ok_points_out_a_forgotten_term_once() {
    String reason = "The system was back. But n1 forgot its term in a restart: it led term 7.";
    Outcome.Notes notes = new Outcome.Notes(true, List.of(), List.of(), false);
    Outcome.Run run = new Outcome.Run("", List.of(), List.of(), Optional.empty(), notes);
    Outcome back = new Outcome(Outcome.Kind.BACK, Optional.empty(), run, 0, 0).because(reason);

    SimulatedSearch search =
        search(soundShop(), "kill", "points")
            .distorting(it ->
                new Result(
                    back,
                    true,
                    false,
                    it.tookMillis(),
                    it.faults(),
                    it.tests(),
                    it.sights(),
                    Observed.NOTHING))
            .call(HOURS);

    assertEquals(Status.OK, search.status());
    assertEquals(List.of(reason), search.parts().notes());
  }

  @Test
  void a_search_names_the_outages_that_it_needed_although_they_were_left_out() {
    SimulatedSearch search = search(soundShop(), "points", "").call(HOURS);

    List<String> ran =
        trials(search)
            .map(ApplicationIT::attempt)
            .filter(Attempt::isCell)
            .map(Attempt::name)
            .toList();
    String notes = String.join(" ", search.parts().notes());
    assertFalse(ran.isEmpty());
    ran.forEach(cell -> assertTrue(notes.contains(cell + " (back in "), notes));
  }

  @Test
  void a_deployment_is_aimed_at_the_requests_of_own_services_and_at_several_moments_of_a_worker() {
    SimulatedSearch search = search(shopWithWorker(), "restart", "").call(HOURS);

    assertEquals(
        Set.of(
            "db:restart",
            "web:restart",
            "worker:restart",
            "worker:restart 6 times",
            "restart before request INSERT on 5432 to n*",
            "restart before reply POST /orders on 80 to client"),
        trials(search)
            .map(ApplicationIT::attempt)
            .filter(it -> it.outage() == Outage.RESTART)
            .map(it -> it.name() + TrialNames.manner(it, Integer.MAX_VALUE))
            .collect(Collectors.toSet()));
  }

  @Test
  void the_first_cluster_is_watched_to_the_full_limit_while_the_repeat_and_the_control_run() {
    Model model = shop(Effect.DAMAGE, (hit, _, _) -> hit.move().outage() == Outage.LONG_STOP);

    SimulatedSearch search = search(model, "db", "points").callUntilViolation(HOURS);

    Running trial =
        trials(search)
            .filter(it -> attempt(it).outage() == Outage.LONG_STOP)
            .findFirst()
            .orElseThrow();
    assertTrue(
        search.verdict().endsWith("The first cluster was still not back after 190s."),
        search.verdict());
    assertTrue(
        search.millis() - trial.endMillis() < SimulatedCluster.PATIENT_MILLIS,
        search.millis() + " ms");
  }

  @Test
  void a_client_that_is_back_just_before_the_full_limit_is_not_convicted_by_a_short_repeat() {
    Model model = soundShop().with(it -> it.noticeMillis = 183_000);

    SimulatedSearch search = search(model, "db", "points").call(HOURS);

    assertTrue(search.jobs.stream().anyMatch(it -> it.job().task() instanceof Task.Watch));
    assertEquals(Status.OK, search.status(), search.verdict());
  }
}
