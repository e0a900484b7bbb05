package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is left to read after nodes have died. */
@Timeout(600)
class TimelineIT {

  private static void assertInOrder(String text, String... parts) {
    int from = 0;
    for (String part : parts) {
      from = text.indexOf(part, from);
      assertTrue(from >= 0, "\"" + part + "\" is missing or out of order in\n" + text);
    }
  }

  @Test
  void a_stopped_cluster_tells_its_story_and_shows_its_logs() throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      String script =
          """
          cluster up -n 3 --election-timeout 1m --no-wait
          elect n1
          wait leader 1m
          topic create t
          put t kept
          when --timeout 1m "lag(n2) = 0"
          isolate n1
          expect fail put t doomed --timeout 1s
          elect n2
          when --timeout 1m "leader(n2)"
          heal
          within 1m expect contains "drops its uncommitted" events
          kill n1
          cluster down
          """;
      mqctl.run(script, "run", "-").done();

      Ended events = mqctl.run("events");
      assertInOrder(
          events.done(),
          "elect n1",
          "n1   role     is elected leader",
          "partition n1 | n2 n3",
          "n2   role     is elected leader",
          "heal",
          "n1   storage  drops its uncommitted entr",
          "kill n1");
      assertEquals("", events.err(), "nothing is missing");
      String entries = mqctl.run("entries n1").done();
      assertTrue(entries.contains("[t1 put kept]"), entries);
      assertFalse(entries.contains("open"), entries);
      assertTrue(mqctl.run("entries n1 --sessions").done().contains("open"));
    }
  }

  @Test
  void a_script_that_fails_keeps_the_events_and_logs_of_its_temporary_cluster() throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      Ended ended = mqctl.run("cluster up -n 1 --temporary\nkill n1\nkill n1\n", "run", "-");

      assertEquals(1, ended.status(), ended.toString());
      Path kept =
          Path.of(ended.err().split("are kept in\n", 2)[1].lines().toList().getFirst().strip());
      assertInOrder(Files.readString(kept.resolve("events.txt")), "is elected leader", "kill n1");
      assertTrue(Files.readString(kept.resolve("n1.log")).contains("serves"));
      assertEquals("[]", mqctl.run("cluster list -o json").done());
    }
  }
}
