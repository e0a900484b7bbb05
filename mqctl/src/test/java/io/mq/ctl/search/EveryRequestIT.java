package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.DrawnRequests.Ids;
import io.mq.ctl.search.store.OldSearches;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * An OK covers each request of an application, or says that it covers a sample. {@code
 * -Drequests.seeds=N} sets the number of generated applications.
 */
class EveryRequestIT {

  private static final int SEEDS = Integer.getInteger("requests.seeds", 24);

  /** A search whose points keep growing ends unfinished after this time. */
  private static final long HOUR = 3_600_000;

  private static SimulatedSearch search(Model model, String only) {
    return Stories.search(model, only, "").call(HOUR);
  }

  private static Model ledger(Ids ids, String... requests) {
    return DrawnRequests.application(ids, 2_000, List.of(requests), new Random(1));
  }

  @Test
  void a_bug_that_a_planned_fault_provokes_at_any_one_request_is_found() {
    List<String> missed = new ArrayList<>();
    for (long seed = 0; seed < SEEDS; seed++) {
      Model model = DrawnRequests.draw(seed);
      SimulatedSearch search =
          Stories.search(model, "reset before reply", "").callUntilViolation(HOUR);
      if (search.status() != Status.VIOLATION) {
        missed.add("seed " + seed + ", " + model.name + ": " + search.verdict());
      }
    }
    assertTrue(missed.isEmpty(), missed.size() + " were missed:\n" + String.join("\n", missed));
  }

  @Test
  void a_search_at_points_is_ok_only_if_each_value_that_it_names_was_tried_at_one() {
    List<String> faults = List.of("kill", "reset", "pause", "restart", "power-loss", "disk-full");
    List<String> services = List.of("", "db:", "web:");
    List<String> patterns = List.of("points", "write *", "reply *", "request *");
    int passed = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed * 7_919);
      // One fault on two services is the case in which one of them can hide the other.
      String first = drawn(faults, random);
      List<String> named =
          seed % 2 == 0
              ? List.of("db:" + first, "web:" + first)
              : List.of(first, drawn(services, random) + drawn(faults, random));
      String only = String.join(",", named) + "," + drawn(patterns, random);

      SimulatedSearch search = search(Stories.soundShop(), only);

      List<String> struck = new ArrayList<>();
      search.jobs.stream()
          .flatMap(it -> it.result().stream())
          .flatMap(it -> it.faults().begun().stream())
          .filter(it -> !it.point().isEmpty())
          .forEach(it -> {
            struck.add(it.name());
            search
                .progress()
                .layout()
                .names(it.nodes())
                .forEach(name -> struck.add(name + ":" + it.name()));
          });
      boolean isOk = search.status() == Status.OK;
      assertEquals(struck.containsAll(named), isOk, only + ": " + search.verdict());
      passed += isOk ? 1 : 0;
    }
    assertTrue(passed > 0 && passed < SEEDS, passed + " were OK");
  }

  private static String drawn(List<String> words, Random random) {
    return words.get(random.nextInt(words.size()));
  }

  @Test
  void a_search_of_release_0_12_does_not_stay_ok_on_the_strength_of_a_merged_point()
      throws IOException {
    String[] routes = {"POST /orders/ID/reserve", "POST /orders/ID/charge", "POST /orders"};
    for (String buggy : routes) {
      Model old = ledger(Ids.NUMBER, routes);
      old.naming = Optional.of(_ -> "reply POST /orders on 80 to n2");
      SimulatedSearch before = search(old, "reset");
      String state =
          Json.write(
              Json.object("format", 4L, "salt", "", "search", Json.fields(before.conclusions())));
      Model model = DrawnRequests.failingAt(buggy, ledger(Ids.NUMBER, routes));

      SimulatedSearch after =
          Stories.search(model, "reset", "").from(OldSearches.read(state, model.layout()));

      assertEquals(Status.OK, before.status());
      assertEquals(before.progress().tallies().size(), after.progress().tallies().size());
      assertEquals(Status.UNDECIDED, after.status());
      assertEquals(Status.VIOLATION, after.callUntilViolation(HOUR).status(), buggy);
    }
  }

  @Test
  void the_number_of_points_does_not_grow_with_the_ids_of_any_kind() {
    for (Ids ids : Ids.values()) {
      Model model = ledger(ids, "POST /orders/ID/charge", "POST /orders/ID/items/ID");

      SimulatedSearch search = search(model, "reset before reply");

      assertEquals(Status.OK, search.status(), model.name);
      assertTrue(search.progress().points().size() <= 30, ids + ": " + search.verdict());
    }
  }

  @Test
  void a_result_claims_all_points_only_if_it_could_tell_the_ids_from_the_routes() {
    String[] routes = {"POST /orders/ID/reserve", "POST /orders/ID/charge"};

    String ofNumbers = search(ledger(Ids.NUMBER, routes), "reset").verdict();
    String ofLetters = search(ledger(Ids.LETTERS, routes), "reset").verdict();

    assertTrue(ofNumbers.contains("at 2 of 2 points"), ofNumbers);
    assertFalse(ofNumbers.contains("sample"), ofNumbers);
    assertTrue(ofLetters.matches(".* at 2 of at least \\d+ points .* 2 .* sample.*"), ofLetters);
  }

  @Test
  void a_result_says_when_a_fault_was_tried_at_only_one_of_many_requests() {
    String[] routes =
        Stream.of("hold", "pay", "pack", "ship", "bill", "rate", "close")
            .map(it -> "POST /orders/ID/" + it)
            .toArray(String[]::new);

    String usual = search(ledger(Ids.NUMBER, routes), "reset,pause").verdict();
    String named = search(ledger(Ids.NUMBER, routes), "pause before reply POST /orders").verdict();

    assertTrue(usual.contains("at 7 of 7 points") && usual.contains("only a sample"), usual);
    assertTrue(named.contains("at 7 of 7 points") && !named.contains("sample"), named);
  }
}
