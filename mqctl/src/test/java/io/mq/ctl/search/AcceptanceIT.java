package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.changed;
import static io.mq.ctl.search.Stories.column;
import static io.mq.ctl.search.Stories.search;
import static io.mq.ctl.search.Stories.shop;
import static io.mq.ctl.search.Stories.soundShop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.words.report.JunitFile;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.words.ResultParts;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the entries of a team do to a search, and what they must never do. */
class AcceptanceIT {

  private static final FindingKey FAILOVER = key("db:failover", "KEEPS_FAILING: bug");

  private static FindingKey key(String place, String failure) {
    return new FindingKey(place, List.of(failure));
  }

  private static AcceptedFindings file(List<FindingKey> keys) {
    return new AcceptedFindings(
        AcceptedFindings.DEFAULT_FILE,
        "search",
        keys.stream()
            .map(it -> new AcceptedEntry(1, "search", it.place(), it.failures(), "It is known."))
            .toList());
  }

  private static AcceptedFindings file(FindingKey... keys) {
    return file(List.of(keys));
  }

  private static Model failing(Outage... outages) {
    return shop(
        Effect.DAMAGE,
        (hit, _, _) -> hit.node().equals("n1") && List.of(outages).contains(hit.move().outage()));
  }

  private static List<String> stale(SimulatedSearch search) {
    return search.result().review().stale().stream().map(AcceptedEntry::place).toList();
  }

  /** Adds a line to the signatures of so many failures. */
  private static UnaryOperator<Result> also(String line, int times) {
    AtomicInteger left = new AtomicInteger(times);
    return it ->
        it.outcome().kind() == Outcome.Kind.FAILED && left.getAndDecrement() > 0
            ? changed(it, it.outcome().alsoSigned(it.outcome().signed(List.of(line))), false)
            : it;
  }

  @Test
  void an_accepted_cell_is_tried_once_and_marked_everywhere_and_the_search_is_ok()
      throws IOException {
    SimulatedSearch search =
        search(failing(Outage.FAILOVER), "db:kill,db:failover", "")
            .accepting(file(FAILOVER))
            .call(HOURS);
    SearchResult result = search.result();

    assertEquals(
        "OK The system came back from 1 of 2 faults, within 2 s. Accepted: db:failover.",
        search.verdict());
    assertEquals(List.of("db", "back", "KEEPS_FAILING (accepted)"), column(search, 0));
    assertTrue(search.jobs.stream().allMatch(it -> it.job().task().findings().isEmpty()));
    assertEquals(
        "db:failover: It is known. (KEEPS_FAILING of bug.)",
        new ResultParts(result).accepted().getFirst().reason());
    assertEquals(
        List.of(JunitFile.Outcome.OK, JunitFile.Outcome.ACCEPTED),
        result.cases(false).stream().map(JunitFile.Case::outcome).toList());
    JsonObject cell = Json.parse(Json.write(result.asMap())).objects("cells").getLast();
    assertEquals("ACCEPTED It is known.", cell.text("verdict") + " " + cell.text("accepted"));
  }

  @Test
  void the_same_failure_in_another_cell_is_a_violation() {
    SimulatedSearch search =
        search(failing(Outage.FAILOVER, Outage.VANISH), "db", "points")
            .accepting(file(FAILOVER))
            .call(HOURS);

    assertEquals(
        "Verdict: VIOLATION (1 confirmed, 1 accepted)", search.result().lines(false).getLast());
    assertEquals(List.of(key("db:vanish", "KEEPS_FAILING: bug")), search.result().review().open());
  }

  @Test
  void another_failure_of_the_same_cell_counts_also_if_no_new_cluster_repeats_it() {
    Map<Integer, Status> verdicts = Map.of(1, Status.UNDECIDED, 100, Status.VIOLATION);
    verdicts.forEach((times, verdict) -> {
      SimulatedSearch search =
          search(failing(Outage.FAILOVER), "db:failover", "")
              .accepting(file(FAILOVER))
              .distorting(also("wrong answer: charged twice", times))
              .call(HOURS);

      assertEquals(verdict, search.status());
      assertEquals(
          List.of(key("db:failover", "wrong answer: charged twice")),
          search.result().review().open());
    });
  }

  @Test
  void a_finding_whose_entry_is_removed_is_confirmed_without_another_trial() {
    SimulatedSearch search =
        search(failing(Outage.FAILOVER), "db:failover", "").accepting(file(FAILOVER)).call(HOURS);
    assertEquals("OK Only what is accepted went wrong. Accepted: db:failover.", search.verdict());
    search.jobs.clear();

    assertEquals(Status.VIOLATION, search.accepting(file()).call(HOURS).status());
    assertTrue(search.jobs.stream().noneMatch(it -> it.job().task() instanceof Task.Try));
  }

  @Test
  void
      an_entry_is_stale_if_its_cell_has_passed_or_its_service_is_gone_but_not_if_it_was_left_out() {
    AcceptedFindings file = file(FAILOVER, key("db:vanish", "x"), key("cache:kill", "x"));
    SimulatedSearch search = search(soundShop(), "db:failover", "").accepting(file);

    assertEquals(List.of("cache:kill"), stale(search));
    assertEquals(List.of("db:failover", "cache:kill"), stale(search.call(HOURS)));
    assertEquals(Status.OK, search.status());
  }

  @Test
  void an_entry_for_a_point_that_is_gone_is_stale_only_after_a_whole_search() {
    FindingKey gone = key("web:kill before rename orders.tmp", "x");
    AcceptedFindings file = file(gone, key("db:kill before sync wal/# after write", "x"));

    assertEquals(List.of(), stale(search(soundShop(), "db", "").accepting(file).call(HOURS)));
    assertEquals(
        List.of(gone.place()), stale(search(soundShop(), "", "").accepting(file).call(HOURS)));
  }

  @Test
  void a_place_that_no_search_has_is_refused_before_the_first_trial() {
    Map.of(
            "db:failvoer", "there is no outage \"failvoer\"; did you mean failover?",
            "db: failover",
                "expected a cell such as db:failover, or a point; got \"db: failover\".",
            "failover", "expected a cell such as db:failover, or a point; got \"failover\".")
        .forEach((place, message) ->
            assertEquals(
                "mq-accepted.yaml, line 1: " + message,
                assertThrows(
                        ClusterException.class,
                        () -> new TrialKeys(file(key(place, "x")), soundShop().layout()))
                    .getMessage()));
  }

  /** Lets each run with a fault have one failure although its requests were answered. */
  private static UnaryOperator<Result> answering(String words) {
    return Stories.failing(words, SeenFailure.Sign.UNUSUAL, SeenFailure.Absence.NONE);
  }

  @Test
  void an_entry_answers_a_doubt_but_not_one_with_other_values() {
    SimulatedSearch asked =
        search(soundShop(), "db:kill", "").distorting(answering("expected 1, got 0")).call(HOURS);
    AcceptedFindings answer = file(asked.result().review().open());
    SimulatedSearch other =
        search(soundShop(), "db:kill", "").distorting(answering("expected 1, got 2"));

    assertEquals(Status.UNDECIDED, asked.status());
    assertEquals(Status.OK, asked.accepting(answer).status());
    assertEquals(JunitFile.Outcome.ACCEPTED, asked.result().cases(false).getFirst().outcome());
    assertEquals(Status.UNDECIDED, other.accepting(answer).call(HOURS).status());
  }

  @Test
  void a_trial_that_proves_nothing_can_be_accepted_but_tests_that_fail_without_faults_cannot() {
    SimulatedSearch unclear =
        search(soundShop(), "db:kill", "")
            .distorting(it -> it.faults().haveActed() ? Result.unclear("It escaped.") : it)
            .call(HOURS);
    SimulatedSearch broken =
        search(soundShop(), "db:kill", "").distorting(_ -> Result.unclear("No tests.")).call(HOURS);

    assertEquals(Status.OK, unclear.accepting(file(unclear.result().review().open())).status());
    assertEquals(List.of("db", "unclear (accepted)"), column(unclear, 0));
    assertEquals(List.of(), broken.result().review().open());
  }

  /** Some fail in cells, some at several points, and some in rounds of many attempts. */
  private static List<Model> buggy() {
    return List.of(
        failing(Outage.KILL, Outage.FAILOVER),
        shop(Effect.EXITS, (hit, _, _) -> hit.stops() && hit.spot().isPresent()),
        Models.named("sends a command again after a kill"),
        Models.named("charges twice, ordinary tests"),
        Models.named("crash in recovery"));
  }

  @Test
  void the_printed_entries_make_this_search_and_the_next_one_ok_and_each_of_them_is_needed() {
    for (Model model : buggy()) {
      SimulatedSearch first = search(model, "", "").call(HOURS);
      assertEquals(Status.VIOLATION, first.status(), first.verdict());
      List<FindingKey> printed = first.result().review().open();
      List<FindingKey> allButOne = new ArrayList<>(printed);
      FindingKey missing = allButOne.removeLast();

      SimulatedSearch next = new SimulatedSearch(model, 2, SimulatedSearch.options("", ""));
      SimulatedSearch partly = search(model, "", "").from(first.conclusions());
      for (SimulatedSearch each : Stream.of(first, next).toList()) {
        assertEquals(
            Status.OK,
            each.accepting(file(printed)).call(HOURS).status(),
            printed + " lacks " + each.result().review().open());
        assertEquals(List.of(), stale(each));
      }
      assertFalse(next.jobs.stream().anyMatch(it -> it.job().task() instanceof Task.Repeat));
      assertNotEquals(
          Status.OK, partly.accepting(file(allButOne)).call(HOURS).status(), model.name + printed);
      assertEquals(List.of(missing), partly.result().review().open());
    }
  }

  private static Result garbled(Result it) {
    Outcome old = it.outcome();
    String noise = "VIOLATION OK " + Integer.toHexString(old.quote().hashCode());
    return new Result(
        old.quoting(new Quote(noise, noise, List.of(noise), List.of(noise))),
        it.isWell(),
        it.isStarved(),
        it.tookMillis(),
        it.faults(),
        it.tests(),
        it.sights(),
        Observed.NOTHING);
  }

  @Test
  void no_verdict_grouping_or_acceptance_depends_on_the_sentence_about_a_trial() {
    for (Model model : buggy().subList(0, 3)) {
      SimulatedSearch plain = search(model, "", "").call(HOURS);
      SimulatedSearch garbled = search(model, "", "").distorting(AcceptanceIT::garbled).call(HOURS);

      assertNotEquals(plain.verdict(), garbled.verdict());
      assertEquals(plain.status(), garbled.status());
      assertEquals(plain.result().review().unaccepted(), garbled.result().review().unaccepted());
      assertEquals(
          Status.OK, garbled.accepting(file(plain.result().review().open())).call(HOURS).status());
    }
  }
}
