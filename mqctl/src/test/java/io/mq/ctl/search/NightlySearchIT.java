package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.afterFailures;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A search whose inputs change before each of its calls. */
class NightlySearchIT {

  private static final Options OPTIONS = SimulatedSearch.options("", "points");
  private static final String MISSED =
      "UNDECIDED These have failed before, and their faults have not struck in the same"
          + " way since: ";
  private static final long NIGHT = 45_000;
  private static final long HOURS = 36_000_000;

  private static SimulatedSearch night(
      Model model, Options options, Conclusions before, long millis) {
    return new SimulatedSearch(model, 1, options)
        .withJobs(1)
        .from(before.afterChange(model.layout(), options, (_, _) -> false))
        .call(millis);
  }

  private static List<String> cells(SimulatedSearch search) {
    return search.conclusions().tallies().stream()
        .map(Tally::attempt)
        .filter(key -> key.pass() == 1)
        .map(AttemptId::toString)
        .toList();
  }

  @Test
  void it_tries_each_cell_before_it_repeats_the_oldest_and_is_never_ok() {
    Model model = Stories.soundShop();
    List<String> all = cells(night(model, OPTIONS, Conclusions.START, HOURS));
    SimulatedSearch search = night(model, OPTIONS, Conclusions.START, NIGHT);
    List<String> first = cells(search);
    List<String> tried = new ArrayList<>(first);
    for (int nights = 0; tried.size() <= all.size() && nights < 200; nights++) {
      search = night(model, OPTIONS, search.conclusions(), NIGHT);
      tried.addAll(cells(search));
      assertTrue(search.result().isOnlyUnfinished(), search.verdict());
    }

    assertEquals(Set.copyOf(all), Set.copyOf(tried.subList(0, all.size())));
    assertTrue(first.contains(tried.get(all.size())), tried.toString());
    assertEquals(Status.OK, search.call(HOURS).status());
  }

  @Test
  void a_finding_is_tried_again_first_and_is_gone_after_its_fix() {
    Model broken = Stories.shop(Model.Effect.EXITS, (hit, _, _) -> hit.stops());
    Conclusions found =
        new SimulatedSearch(broken, 1, OPTIONS).withJobs(1).callUntilViolation(HOURS).conclusions();

    assertEquals(
        Status.VIOLATION, night(broken, OPTIONS, found, 1).status(), "however short the night is");
    SimulatedSearch fixed = night(Stories.soundShop(), OPTIONS, found, HOURS);
    assertEquals(Status.OK, fixed.status());
    String said =
        "An earlier finding did not show again in "
            + found.findings().getFirst().subject().name()
            + ". If it depends on timing";
    assertTrue(
        fixed.result().lines(false).toString().contains(said),
        fixed.result().lines(false).toString());
    assertFalse(
        night(broken, OPTIONS, found, HOURS)
            .result()
            .lines(false)
            .toString()
            .contains("did not show"));
  }

  private static Model exitingAfter(Outage outage) {
    return Stories.shop(Model.Effect.EXITS, (hit, _, _) -> hit.move().outage() == outage)
        .with(it -> it.speaksHttp = true);
  }

  private static Conclusions afterEnd(Conclusions closed, Model model) {
    return closed
        .afterEnd(model.layout(), OPTIONS, (_, _) -> false)
        .map(Conclusions::of)
        .orElse(Conclusions.START);
  }

  private static SimulatedSearch after(Conclusions closed, Model model, long millis) {
    return new SimulatedSearch(model, 2, OPTIONS)
        .withJobs(1)
        .from(afterEnd(closed, model))
        .call(millis);
  }

  @Test
  void no_later_search_turns_green_until_the_trial_of_a_confirmed_finding_has_passed() {
    for (Outage outage : List.of(Outage.KILL, Outage.SLOW, Outage.FAILOVER, Outage.MAINTENANCE)) {
      Model broken = exitingAfter(outage);
      SimulatedSearch search = after(Conclusions.START, broken, HOURS);
      assertTrue(
          search.progress().isClosed() && search.status() == Status.VIOLATION, outage.word());

      // On the second night, the tests fail without any fault.
      SimulatedSearch blocked =
          new SimulatedSearch(broken, 3, OPTIONS)
              .distorting(
                  it -> Stories.changed(it, Stories.failure(it, Symptom.Kind.NOT_BACK), false))
              .from(afterEnd(search.conclusions(), broken))
              .call(HOURS);
      assertTrue(blocked.progress().isClosed(), blocked.verdict());

      for (Conclusions before : List.of(search.conclusions(), blocked.conclusions())) {
        assertFalse(after(before, broken, 1).result().isOnlyUnfinished(), outage.word());
        SimulatedSearch fixed = after(before, exitingAfter(outage).fixed(), HOURS);
        assertEquals(Status.OK, fixed.status(), fixed.verdict());
        assertEquals(Conclusions.START, afterEnd(fixed.conclusions(), broken));
      }
    }
  }

  @Test
  void a_finding_whose_point_no_longer_comes_keeps_each_night_from_ok() {
    Options options = SimulatedSearch.options("", "");
    Model broken = Models.named("crash in recovery");
    Conclusions found =
        new SimulatedSearch(broken, 1, options).callUntilViolation(HOURS).conclusions();
    Model fixed =
        Models.named("crash in recovery")
            .with(it ->
                it.spots.removeIf(spot -> spot.point().toString().contains("checkpoint.tmp")));

    SimulatedSearch first = night(fixed, options, found, HOURS);
    SimulatedSearch second = night(fixed, options, first.conclusions(), HOURS);

    for (SimulatedSearch search : List.of(first, second)) {
      assertTrue(
          search.verdict().matches(MISSED + "[^.]*checkpoint.tmp.*give --fresh[.]"),
          search.verdict());
      String screen = search.result().lines(false).toString();
      assertFalse(screen.contains("did not show again"), screen);
    }
  }

  /** Services with one point in common, and a bug that needs a fault at that of {@code db}. */
  private static Model withStores(String... stores) {
    Model model = new Model("stores", 1_000);
    for (String store : stores) {
      model
          .service(store, 1, true)
          .at("n" + model.services.size(), 500, "reply INCR on 6379 to web");
    }
    String db = "n" + (List.of(stores).indexOf("db") + 1);
    return model
        .service("web", 1, false)
        .bug(
            Model.Effect.EXITS,
            (hit, _, _) -> hit.node().equals(db) && hit.is(Outage.RESET, "reply INCR"));
  }

  @Test
  void a_point_that_failed_stays_with_its_service_when_a_new_service_takes_its_number() {
    Options options = SimulatedSearch.options("reset before reply INCR", "");
    Conclusions found =
        new SimulatedSearch(withStores("db"), 1, options).callUntilViolation(HOURS).conclusions();

    SimulatedSearch search = night(withStores("cache", "db"), options, found, HOURS);

    assertEquals(Status.VIOLATION, search.status(), search.verdict());
  }

  @Test
  void a_point_that_failed_is_not_tried_on_the_service_that_has_replaced_its_own() {
    Options options = SimulatedSearch.options("reset before reply INCR", "");
    Conclusions found =
        new SimulatedSearch(withStores("db"), 1, options).callUntilViolation(HOURS).conclusions();

    SimulatedSearch search = night(withStores("cache"), options, found, HOURS);

    assertEquals(Status.UNDECIDED, search.status(), search.verdict());
    assertTrue(search.verdict().contains("not among the trials"), search.verdict());
  }

  @Test
  void a_storm_that_never_reaches_its_situation_does_not_clear_its_earlier_failure() {
    Model raft = Models.named("stale leader after a long cut").fixed();
    Options options = SimulatedSearch.options("storm blackout,kill", "");
    assertEquals(Status.OK, night(raft, options, afterFailures("storm blackout"), HOURS).status());
    raft.failsOver = false;

    SimulatedSearch first = night(raft, options, afterFailures("storm blackout"), HOURS);
    SimulatedSearch second = night(raft, options, first.conclusions(), HOURS);

    assertTrue(first.verdict().startsWith(MISSED + "storm blackout."), first.verdict());
    assertTrue(second.verdict().startsWith(MISSED + "storm blackout."), second.verdict());
  }

  @Test
  void an_outage_that_meets_no_traffic_does_not_clear_its_earlier_failure() {
    SimulatedSearch search =
        new SimulatedSearch(Stories.soundShop(), 1, SimulatedSearch.options("db:reset,db:kill", ""))
            .distorting(it ->
                it.faults().begun().stream().anyMatch(fault -> fault.name().equals("reset"))
                    ? it.with(
                        new Outcome(Outcome.Kind.IDLE, Optional.empty(), it.outcome().run(), 0, 0))
                    : it)
            .from(afterFailures("db:reset"))
            .call(HOURS);

    assertTrue(search.verdict().startsWith(MISSED + "db:reset."), search.verdict());
  }

  @Test
  void a_point_that_failed_is_not_forgotten_although_only_a_recovery_shows_it() {
    Model model = Models.named("crash in recovery");
    Options options = SimulatedSearch.options("", "");
    Conclusions found =
        new SimulatedSearch(model, 1, options).callUntilViolation(HOURS).conclusions();

    assertFalse(night(model, options, found, 1).result().isOnlyUnfinished());
    assertEquals(Status.VIOLATION, night(model, options, found, 4 * NIGHT).status());
  }

  @Test
  void a_finding_in_the_files_of_a_dependency_is_tried_again_without_deep() {
    Model model = Stories.shopWithBugInDatabase();
    Options usual = SimulatedSearch.options("", "");
    Options deep = Stories.deepOptions("", "", 1);
    Conclusions found = new SimulatedSearch(model, 1, deep).callUntilViolation(HOURS).conclusions();

    assertEquals(Status.VIOLATION, night(model, usual, found, HOURS).status());
    SimulatedSearch fixed = night(Stories.soundShop(), usual, found, HOURS);
    assertEquals(Status.OK, fixed.status(), fixed.verdict());
    String screen = fixed.result().lines(false).toString();
    assertTrue(screen.matches("(?s).*did not show again in [^.]*write wal.*"), screen);
  }

  @Test
  void a_sequence_that_only_an_earlier_release_has_planned_is_tried_again() {
    Model raft = Models.named("received snapshot has the name of a routine one").fixed();
    String sequence = "long pause leader, kill same, power-loss all";
    Options options = SimulatedSearch.options("points", "disk-fail,disk-full,reset");

    SimulatedSearch search = night(raft, options, afterFailures(sequence), 10 * NIGHT);

    assertTrue(cells(search).contains(sequence), cells(search).toString());
  }

  @Test
  void a_failure_that_cannot_be_tried_again_is_named_and_keeps_the_search_from_ok() {
    Conclusions before = afterFailures("cache:kill", "cache:pause");

    SimulatedSearch search = night(Stories.soundShop(), OPTIONS, before, HOURS);

    assertEquals(
        "UNDECIDED These have failed before, and are not among the trials of this"
            + " search: cache:kill, cache:pause. If the change or the"
            + " options rule them out, give --fresh.",
        search.verdict());
  }

  @Test
  void a_failure_outlasts_a_night_in_which_its_trial_has_proved_nothing() {
    Model model = Stories.soundShop();
    SimulatedSearch busy =
        new SimulatedSearch(model, 1, OPTIONS)
            .withJobs(1)
            .distorting(it ->
                it.faults().haveActed()
                    ? Stories.changed(it, Stories.failure(it, Symptom.Kind.HANG), true)
                    : it)
            .from(afterFailures("db:kill"))
            .call(NIGHT);
    assertTrue(cells(busy).contains("db:kill"), cells(busy).toString());

    Entry.Inherited next = busy.conclusions().afterChange(model.layout(), OPTIONS, (_, _) -> false);

    assertTrue(next.outdated().hasFailed(AttemptId.parse("db:kill")));
  }

  @Test
  void a_trial_that_only_led_up_to_a_finding_is_never_said_to_have_failed() {
    int withEarlierSteps = 0;
    Options options = SimulatedSearch.options("", "");
    for (Model model : Models.all().stream().filter(it -> it.layout().hasTests()).toList()) {
      SimulatedSearch search = new SimulatedSearch(model, 1, options).call(2 * NIGHT);
      Conclusions found = search.conclusions();
      Outdated outdated = found.afterChange(model.layout(), options, (_, _) -> false).outdated();
      for (Suspicion finding : found.findings()) {
        for (Attempt step : finding.recipe().steps()) {
          if (search.progress().known().hasSurvived(step.key())
              && found.findings().stream()
                  .noneMatch(it -> it.subject().key().place().equals(step.key().place()))) {
            withEarlierSteps++;
            assertFalse(
                outdated.failed().containsValue(step.key().place()),
                model.name + ": " + step.name());
          }
        }
      }
    }
    assertTrue(withEarlierSteps > 0);
  }
}
