package io.mq.shared.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventFileTest {

  @TempDir private Path folder;

  private static NodeEvent event(long id, String text) {
    return new NodeEvent(id, "2026-01-01T00:00:00Z", "n1", "storage", text, null, null, null, null);
  }

  @Test
  void a_line_that_was_cut_short_costs_no_other_event() throws IOException {
    EventFile file = new EventFile(folder.resolve("events"));
    file.append(List.of(event(1, "a")));
    Files.writeString(file.path(), "\n{\"id\":2,\"at", StandardOpenOption.APPEND);
    file.append(List.of(event(3, "c")));

    assertEquals(List.of(event(1, "a"), event(3, "c")), file.read());
  }

  @Test
  void only_the_latest_events_are_kept() throws IOException {
    EventFile file = new EventFile(folder.resolve("events"));
    String half = "x".repeat(EventFile.MAX_BYTES / 2);
    for (int id = 1; id <= 7; id++) {
      file.append(List.of(event(id, half)));
    }

    assertEquals(List.of(5L, 6L, 7L), file.read().stream().map(NodeEvent::id).toList());
  }

  @Test
  void the_folder_of_a_removed_cluster_does_not_come_back() throws IOException {
    EventFile file = new EventFile(folder.resolve("gone/events"));
    file.append(List.of(event(1, "a")));

    assertFalse(Files.exists(folder.resolve("gone")));
    assertTrue(file.read().isEmpty());
  }
}
