package io.mq.ctl.chaos.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.verdict.Timeline.Leader;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import io.mq.shared.history.Operation.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeadlineTest {

  private static final long SECOND = 1_000_000_000;
  private static final Timeline TWO_NODES = new Timeline(List.of("n1", "n2"), List.of());

  /** What a test records. */
  private interface Story {
    void record(HistoryRecorder recorder);
  }

  @TempDir Path folder;

  private String headline(Timeline timeline, Story story) throws IOException {
    return headline("queue", timeline, story);
  }

  private String headline(String workload, Timeline timeline, Story story) throws IOException {
    Path file = folder.resolve("history.jsonl");
    try (HistoryWriter writer =
        new HistoryWriter(Files.newOutputStream(file), History.Header.of(workload, 1))) {
      story.record(new HistoryRecorder(writer));
    }
    HistoryVerdict verdict = HistoryVerdict.check(file, CheckSettings.DEFAULT);
    return new Headline(verdict, timeline, verdict.worst().orElseThrow()).sentence();
  }

  private static void put(HistoryRecorder recorder, String topic, String message) {
    recorder.ok(2, recorder.invoke(1, "c1", Kind.ENQUEUE, topic, message), null, "n1", 200);
  }

  private static void get(HistoryRecorder recorder, String topic, String message) {
    recorder.ok(4, recorder.invoke(3, "c2", Kind.DEQUEUE, topic, null), message, "n2", 200);
  }

  private static void fault(HistoryRecorder recorder, String action, String nodes) {
    recorder.endFault(3, recorder.beginFault(3, action, "", nodes), action, "ended", nodes);
  }

  @Test
  void two_overlapping_gets_need_no_fault() throws IOException {
    String headline =
        headline(
            TWO_NODES,
            recorder -> {
              put(recorder, "q1", "m1");
              long first = recorder.invoke(3, "c2", Kind.DEQUEUE, "q1", null);
              long second = recorder.invoke(3, "c3", Kind.DEQUEUE, "q1", null);
              recorder.ok(4, first, "m1", "n1", 200);
              recorder.ok(4, second, "m1", "n1", 200);
            });

    assertEquals(
        "No fault needed: two overlapping gets took the same message (1 doubled).", headline);
  }

  @Test
  void a_message_can_come_out_of_another_topic() throws IOException {
    String headline =
        headline(
            TWO_NODES,
            recorder -> {
              put(recorder, "q3", "m1");
              get(recorder, "q2", "m1");
            });

    assertEquals("No fault needed: a message put to q3 came out of q2 (1 invented).", headline);
  }

  @Test
  void a_message_whose_put_was_refused_is_not_called_never_put() throws IOException {
    String headline =
        headline(
            TWO_NODES,
            recorder -> {
              recorder.fail(2, recorder.invoke(1, "c1", Kind.ENQUEUE, "q1", "m1"), "n1", 400, "no");
              get(recorder, "q1", "m1");
            });

    assertEquals(
        "No fault needed: messages came out that had been refused (1 invented).", headline);
  }

  @Test
  void loss_is_explained_by_restarts_of_all_nodes_or_by_the_last_fault() throws IOException {
    for (String lastVictim : List.of("n1", "n2")) {
      String headline =
          headline(
              TWO_NODES,
              recorder -> {
                put(recorder, "q1", "m1");
                fault(recorder, "kill", "n1");
                fault(recorder, "restart", lastVictim);
                put(recorder, "q1", "m2");
                get(recorder, "q1", "m2");
              });

      String cause =
          lastVictim.equals("n1")
              ? "After restart of n1"
              : "All nodes had been restarted in between";
      assertEquals(cause + ": acknowledged messages are gone (1 lost).", headline);
    }
  }

  @Test
  void loss_without_restarts_is_explained_by_the_first_partition_after_the_put()
      throws IOException {
    String headline =
        headline(
            TWO_NODES,
            recorder -> {
              put(recorder, "q1", "m1");
              fault(recorder, "partition", "n1");
              fault(recorder, "partition", "n2");
              put(recorder, "q1", "m2");
              get(recorder, "q1", "m2");
            });

    assertEquals("During partition of n1: acknowledged messages are gone (1 lost).", headline);
  }

  @Test
  void lost_elements_of_a_set_are_counted() throws IOException {
    String headline =
        headline(
            "g-set",
            TWO_NODES,
            recorder -> {
              recorder.ok(2, recorder.invoke(1, "c1", "add", "s", 7L), null, "n1", 0);
              recorder.ok(2, recorder.invoke(1, "c2", "add", "s", 8L), null, "n1", 0);
              fault(recorder, "kill", "n1");
              recorder.ok(4, recorder.invoke(3, "c1", "final-read", "s", null), List.of(), "n1", 0);
            });

    assertEquals("After kill of n1: acknowledged values are gone (2 lost).", headline);
  }

  @Test
  void a_fault_of_clients_has_no_node() throws IOException {
    String headline =
        headline(
            "lock",
            TWO_NODES,
            recorder -> {
              recorder.ok(2, recorder.invoke(1, "c1", "acquire", "k1", null), null, "n1", 0);
              fault(recorder, "client-pause", "n1 n2");
              recorder.ok(4, recorder.invoke(3, "c2", "acquire", "k1", null), null, "n1", 0);
            });

    assertEquals("After client-pause: two clients held the same lock.", headline);
  }

  @Test
  void a_leader_that_never_steps_down_is_named() throws IOException {
    Timeline timeline =
        new Timeline(
            List.of("n1", "n2"),
            List.of(
                new Leader("n1", 1, 0, 20 * SECOND), new Leader("n2", 2, 5 * SECOND, 20 * SECOND)),
            Optional.of(new Leader("n1", 1, 0, 20 * SECOND)));

    String headline =
        headline(
            timeline,
            recorder -> {
              put(recorder, "q1", "m1");
              fault(recorder, "partition", "n1");
              get(recorder, "q1", "m1");
              get(recorder, "q1", "m1");
            });

    assertEquals(
        "The old leader n1 never stepped down: messages came out twice (1 doubled).", headline);
  }
}
