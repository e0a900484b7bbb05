package io.mq.ctl.search.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.Model;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Place;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The moves of 0.12.0 become those that a search plans today. */
class OldMovesTest {

  private static Move read(String outage, String form, String more) throws JsonException {
    return read(outage, form, more, 3);
  }

  private static Move read(String outage, String form, String more, int nodes)
      throws JsonException {
    JsonObject state =
        Json.parse(
            """
            {"moves": [{"outage": "%s", "nodes": "all", "overlaps": false, "delayMillis": %d,
              "forMillis": 9, "form": "%s"%s}]}
            """
                .formatted(outage, Pace.SETTLE_MILLIS, form, more));
    OldMoves.convertAll(state.fields(), new Model("bank", 150).nodes(nodes).layout());
    return state.objects("moves").getFirst().as(Move.class);
  }

  private static Move after(Outage outage) {
    return Move.after(Pace.SETTLE_MILLIS, outage, "all", 9);
  }

  @Test
  void a_whole_move_is_the_cell_of_its_outage() throws JsonException {
    for (Outage outage : Outage.ofTable()) {
      Move cell = Move.ofCell(Pace.SETTLE_MILLIS, outage, "all", 9);

      assertEquals(cell, read(outage.name(), "WHOLE", ""));
      assertEquals(cell.prolongedTo(9), read(outage.name(), "LONG", ""));
    }
  }

  @Test
  void a_single_node_is_still_cut_off_from_its_clients_under_the_name_that_entries_have()
      throws JsonException {
    Move move = read("CUT_OFF", "PLAIN", "", 1);

    assertEquals(after(Outage.CUT_OFF), move);
    assertEquals("long isolate all", Place.Sequence.of(true, List.of(move), it -> it).name());
  }

  @Test
  void other_moves_keep_their_faults() throws JsonException {
    assertEquals(after(Outage.CUT_OFF).injecting("isolate"), read("CUT_OFF", "PLAIN", ""));
    assertEquals(after(Outage.RESTART).injecting("terminate"), read("RESTART", "PLAIN", ""));
    assertEquals(after(Outage.POWER_LOSS).with("drop", "some"), read("POWER_LOSS", "PARTIAL", ""));
    assertEquals(
        Move.of(
            new Move.Storm(Situation.RANDOM, 2, Optional.of(List.of("one-way", "kill")), List.of()),
            9),
        read(
            "KILL",
            "PLAIN",
            """
            , "storm": {"situation": "random", "variant": 2, "steps": ["one-way", "kill"]}
            """));
  }
}
