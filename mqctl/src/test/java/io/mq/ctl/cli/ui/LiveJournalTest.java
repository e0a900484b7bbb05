package io.mq.ctl.cli.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.journal.JournalEvent.Detail;
import io.mq.shared.journal.JournalEvent.NodeState;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class LiveJournalTest {

  private static final NodeState LEADER =
      new NodeState("leader", 3, "n1", "n1", "voter", 0, 0, List.of(), 0, 0, 0, List.of());

  private final LiveJournal journal = new LiveJournal();

  @Test
  void a_late_event_gets_a_time_of_its_own_after_a_sentence() throws Exception {
    try (LiveJournal late = new LiveJournal()) {
      late.add(0, 5_000_000, "n1", "n1 asks for votes.", new Detail.Nothing());
      late.add(0, 1_000_000, "n1", "n1 is elected.", new Detail.Nothing());

      JsonObject sent = Json.parse(late.read().next(0).orElseThrow()).object("journal");
      assertEquals(
          List.of(5L, 5.001),
          sent.objects("events").stream().map(event -> event.fields().get("t")).toList());
    }
  }

  @Test
  void a_page_that_keeps_up_gets_each_event_once() throws Exception {
    journal.add(0, 1, "you", "first", new Detail.Nothing());
    LiveJournal.Reader page = journal.read();
    assertTrue(read(page).truth("begins", false));

    journal.add(1, 2, "n1", "second", new Detail.Nothing());

    JsonObject next = read(page);
    assertFalse(next.truth("begins", true));
    List<JsonObject> events = next.object("journal").objects("events");
    assertEquals(1, events.size());
    assertEquals(2, events.getFirst().number("i"));
    assertEquals(1, events.getFirst().number("c"));
    assertTrue(page.next(1).isEmpty(), "nothing is new");
  }

  @Test
  void a_page_that_falls_behind_starts_over_with_the_last_state_of_each_node() throws Exception {
    LiveJournal.Reader page = journal.read();
    journal.add(0, 1, "n1", "n1 leads term 3.", new Detail.NodeChanged(LEADER));
    read(page);

    for (int i = 0; i < LiveJournal.CAPACITY + 5; i++) {
      journal.add(i + 1, 2, "n2", "again", new Detail.Nothing());
    }

    JsonObject next = read(page);
    assertTrue(next.truth("begins", false));
    List<JsonObject> events = next.object("journal").objects("events");
    assertEquals(1 + LiveJournal.CAPACITY, events.size());
    assertEquals("leader", events.getFirst().text("role"));
    for (int i = 0; i < events.size(); i++) {
      assertEquals(i + 1, events.get(i).number("i"), "pages count events from 1");
    }
    assertEquals(0, events.get(1).number("c", 0), "its cause was dropped");
    assertEquals(events.size() - 1, events.getLast().number("c"));
  }

  private static JsonObject read(LiveJournal.Reader page) throws Exception {
    return Json.parse(page.next(1_000).orElseThrow());
  }
}
