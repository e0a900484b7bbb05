package io.mq.ctl.search.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.Model;
import io.mq.ctl.search.SimulatedSearch;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.judge.Oddities.Standing;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Remark;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A question that got lost in the conversion would let an old search end as OK. */
class OldSearchTest {

  private static final String OUTCOME =
      """
      {"kind": "DOUBT", "text": "doubt", "reason": "In the trial kill of n1, the test failed.",
       "run": {"folder": "trial", "command": "repeat", "details": ["got 2"]}}
      """;

  @TempDir Path folder;

  private List<Oddities.Seen> read(String oddities) throws IOException {
    try (InputStream in = OldSearchTest.class.getResourceAsStream("0.6-points.json")) {
      JsonObject state = Json.parse(in.readAllBytes());
      state.object("search").fields().put("oddities", Json.parseAny(oddities));
      Model model = new Model("bank", 150).nodes(1);
      return OldSearch.read(Json.write(state.fields()), folder, model.layout())
          .conclusions()
          .oddities()
          .seen();
    }
  }

  private static void assertIsTheQuestion(Oddities.Seen seen) {
    assertEquals(Standing.UNEXPLAINED, seen.standing());
    assertEquals("kill of n1", seen.place());
    Outcome doubt = seen.doubts().getFirst().outcome();
    assertEquals("In the trial kill of n1, the test failed.", doubt.quote().headline());
    assertTrue(doubt.is(Remark.Why.QUESTION));
    assertEquals(List.of("got 2"), doubt.quote().brief());
  }

  /**
   * Returns whether a search with one such reply, whose runs without faults are over, needs one.
   */
  private boolean looksForPointsAgain(String reply) throws IOException {
    try (InputStream in = OldSearchTest.class.getResourceAsStream("0.6-points.json")) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      JsonObject state = Json.parse(text.replace("reply POST /transfers on 7401", reply));
      state.object("search").object("calm").fields().put("nextMillis", 0L);
      Model model = new Model("bank", 150).nodes(1);
      Conclusions saved =
          OldSearch.read(Json.write(state.fields()), folder, model.layout()).conclusions();
      return new SimulatedSearch(model, 1, SimulatedSearch.options("", ""))
          .from(saved)
          .progress()
          .needsBaseline();
    }
  }

  @Test
  void a_search_that_could_not_name_a_message_looks_for_its_points_again() throws IOException {
    assertTrue(looksForPointsAgain("reply on 5432"), "it may have been a prepared INSERT");
    assertTrue(looksForPointsAgain("reply POST /transfers on 7401"), "its route may go on");
    assertTrue(looksForPointsAgain("reply INSERT on 5432"), "it may have had several tables");
    assertFalse(looksForPointsAgain("reply SET on 6379"));
  }

  @Test
  void a_failure_from_before_a_change_gets_its_place_from_its_key() throws IOException {
    String key = "cache:write dump after open|start|power-loss|2";
    try (InputStream in = OldSearchTest.class.getResourceAsStream("0.6-points.json")) {
      JsonObject state = Json.parse(in.readAllBytes());
      state
          .object("search")
          .fields()
          .put("outdated", Map.of("ranks", Map.of(key, -1L, "db:kill", -1L, "db:pause", 1L)));

      Conclusions saved =
          OldSearch.read(
                  Json.write(state.fields()), folder, new Model("bank", 150).nodes(1).layout())
              .conclusions();

      assertEquals(
          List.of("power-loss before write dump after open", "db:kill"),
          saved.outdated().orElseThrow().failed().values().stream().map(Place::name).toList());
    }
  }

  @Test
  void a_question_of_release_0_7_stays_one() throws IOException {
    List<Oddities.Seen> seen =
        read(
            """
            {"usual": ["refused"], "odd": [{"cause": "got #", "outcome": %s}]}
            """
                .formatted(OUTCOME));

    assertEquals(1, seen.size());
    assertIsTheQuestion(seen.getFirst());
  }

  @Test
  void a_question_of_release_0_8_stays_one_and_what_it_explained_is_not_judged()
      throws IOException {
    List<Oddities.Seen> seen =
        read(
            """
            {"seen": [
              {"failure": %1$s, "standing": "UNEXPLAINED", "place": "kill of n1", "outcome": %2$s},
              {"failure": %1$s, "standing": "EXPLAINED", "place": "pause of n1"}]}
            """
                .formatted(
                    "{\"quote\": \"got 2\", \"sign\": \"ANSWERED\", \"absence\": \"NONE\"}",
                    OUTCOME));

    assertIsTheQuestion(seen.getFirst());
    assertEquals(Standing.SHOWN, seen.getLast().standing());
  }
}
