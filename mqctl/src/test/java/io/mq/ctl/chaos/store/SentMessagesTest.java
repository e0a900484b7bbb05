package io.mq.ctl.chaos.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SentMessagesTest {

  @TempDir Path path;

  private SentMessages read(List<Long> moments, String lines) throws IOException {
    RunFolder folder = new RunFolder(path);
    Files.createDirectories(folder.logs());
    Files.writeString(folder.messages(), "{\"started\":\"1970-01-01T00:00:00Z\"}\n" + lines);
    return SentMessages.read(folder, Instant.EPOCH, moments);
  }

  private static String line(long nanos, String from, String to, String body) {
    return "{'time':%d,'lost':false,'delay_ms':0,'message':{'src':'%s','dest':'%s','body':{%s}}}\n"
        .formatted(nanos, from, to, body)
        .replace('\'', '"');
  }

  @Test
  void of_many_messages_those_nearest_to_what_matters_are_kept() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 10_100; i++) {
      lines.append(line(i, "n1", "n2", "'type':'gossip'"));
    }

    SentMessages messages = read(List.of(10_099L), lines.toString());

    assertEquals(10_100, messages.total());
    assertEquals(10_000, messages.sorted().size());
    assertEquals(100, messages.sorted().getFirst().nanos());
  }

  @Test
  void a_message_arrives_before_its_receiver_answers() throws IOException {
    SentMessages messages =
        read(
            List.of(),
            line(1_000, "c1", "n1", "'type':'read'")
                + line(300_000, "n1", "c1", "'type':'read_ok'"));

    assertEquals(List.of(300_000L, 2_300_000L), messages.arrivals());
  }

  @Test
  void clients_get_the_names_of_the_history() throws IOException {
    SentMessages messages =
        read(
            List.of(),
            "{\"client\":\"c1001\",\"name\":\"drain1\"}\n"
                + line(
                    1_000, "n1", "c1001", "'type':'read_ok','in_reply_to':3,'value':[1,2,3,4,5]"));

    assertEquals("n1 to drain1: read_ok, value [1,2,3,4,5]", messages.sorted().getFirst().says());
  }
}
