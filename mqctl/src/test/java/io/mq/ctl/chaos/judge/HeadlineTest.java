package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeadlineTest {

  private static final long SECOND = 1_000_000_000;

  /** What a test records. */
  private interface Story {
    void record(HistoryRecorder recorder);
  }

  @TempDir Path folder;

  private String headline(Story story) throws IOException {
    return headline("queue", story);
  }

  private String headline(String workload, Story story) throws IOException {
    return judge(workload, story).reason();
  }

  private RunResult judge(String workload, Story story) throws IOException {
    RunFolder run = new RunFolder(folder);
    try (HistoryWriter writer =
        new HistoryWriter(Files.newOutputStream(run.history()), History.Header.of(workload, 1))) {
      story.record(new HistoryRecorder(writer));
    }
    try (EvidenceLog log = new EvidenceLog(run)) {
      log.add(new Course.Plan(0, 1, 10, List.of(), false, 1, 1_000, Optional.empty()));
      log.add(new Course.End(20 * SECOND, 0));
    }
    return RunResult.judge(run);
  }

  @Test
  void a_fault_is_named_as_the_cause_only_once_it_is_known_to_be_needed() throws IOException {
    RunResult result =
        judge(
            "g-set",
            recorder -> {
              fault(recorder, 1, "pause", "n2");
              add(recorder, 10, 7);
              fault(recorder, 11, "kill", "n1");
              read(recorder, 19, "final-read", "n1");
            });
    RunVerdict verdict = result.verdict();

    assertEquals(
        "Acknowledged values are gone. Before that, n2 was paused, and then n1 was" + " killed.",
        result.reason());
    assertEquals(
        "After n1 was killed, acknowledged values are gone.",
        result.with(verdict.needing(List.of(verdict.earlierFaults().getLast()))).reason());
  }

  private static void add(HistoryRecorder recorder, int second, long element) {
    long at = second * SECOND;
    recorder.ok(at + 1, recorder.invoke(at, "c1", "add", "s", element), null, "n1", 0);
  }

  private static void read(
      HistoryRecorder recorder, int second, String f, String node, Long... found) {
    long at = second * SECOND;
    recorder.ok(at + 1, recorder.invoke(at, "c2", f, "s", null), List.of(found), node, 0);
  }

  /** Records a fault that lasts half a second. */
  private static void fault(HistoryRecorder recorder, int second, String action, String nodes) {
    long op = recorder.beginFault(second * SECOND, action, "", nodes);
    recorder.endFault(second * SECOND + SECOND / 2, op, action, "ended", nodes);
  }

  @Test
  void a_fault_after_the_read_that_missed_a_value_is_not_listed() throws IOException {
    String headline =
        headline(
            "g-set",
            recorder -> {
              add(recorder, 1, 7);
              fault(recorder, 2, "terminate", "n1");
              read(recorder, 3, "read", "n1", 7L);
              fault(recorder, 4, "kill", "n1");
              read(recorder, 5, "read", "n1");
              fault(recorder, 6, "restart", "n1");
              read(recorder, 9, "final-read", "n1");
            });

    assertEquals(
        "Acknowledged values are gone. Before that, n1 was restarted, and then n1 was" + " killed.",
        headline);
  }

  @Test
  void a_value_that_one_node_lacks_is_not_gone() throws IOException {
    String headline =
        headline(
            "g-set",
            recorder -> {
              long partition = recorder.beginFault(0, "partition", "", "n1");
              add(recorder, 1, 7);
              recorder.endFault(2 * SECOND, partition, "partition", "ended", "n1");
              fault(recorder, 3, "partition", "n2");
              read(recorder, 8, "final-read", "n1", 7L);
              read(recorder, 9, "final-read", "n2");
            });

    assertEquals(
        "Values that other nodes have are missing on n2. Before that, n1 was cut off, and then n2"
            + " was cut off.",
        headline);
  }

  private static void put(HistoryRecorder recorder, String topic, String message) {
    recorder.ok(2, recorder.invoke(1, "c1", "enqueue", topic, message), null, "n1", 200);
  }

  private static void get(HistoryRecorder recorder, String topic, String message) {
    recorder.ok(4, recorder.invoke(3, "c2", "dequeue", topic, null), message, "n2", 200);
  }

  private static void fault(HistoryRecorder recorder, String action, String nodes) {
    recorder.endFault(3, recorder.beginFault(3, action, "", nodes), action, "ended", nodes);
  }

  @Test
  void two_overlapping_gets_need_no_fault() throws IOException {
    String headline =
        headline(recorder -> {
          put(recorder, "q1", "m1");
          long first = recorder.invoke(3, "c2", "dequeue", "q1", null);
          long second = recorder.invoke(3, "c3", "dequeue", "q1", null);
          recorder.ok(4, first, "m1", "n1", 200);
          recorder.ok(4, second, "m1", "n1", 200);
        });

    assertEquals("No fault needed: values came out twice.", headline);
  }

  @Test
  void a_message_can_come_out_of_another_topic() throws IOException {
    String headline =
        headline(recorder -> {
          put(recorder, "q3", "m1");
          get(recorder, "q2", "m1");
        });

    assertEquals("No fault needed: values came out that had not been put.", headline);
  }

  @Test
  void a_message_whose_put_was_refused_is_not_called_never_put() throws IOException {
    String headline =
        headline(recorder -> {
          recorder.fail(2, recorder.invoke(1, "c1", "enqueue", "q1", "m1"), "n1", 400, "no");
          get(recorder, "q1", "m1");
        });

    assertEquals("No fault needed: values came out that had not been put.", headline);
  }

  @Test
  void equal_faults_are_counted() throws IOException {
    String headline =
        headline(recorder -> {
          recorder.ok(2, recorder.invoke(1, "c1", "create-topic", "q", null), null, "n1", 200);
          fault(recorder, "kill", "n1");
          fault(recorder, "kill", "n1");
          recorder.ok(5, recorder.invoke(4, "c1", "create-topic", "q", null), null, "n1", 200);
        });

    assertEquals("A topic was created twice. Before that, n1 was killed twice.", headline);
  }

  @Test
  void lost_elements_of_a_set_are_counted() throws IOException {
    String headline =
        headline(
            "g-set",
            recorder -> {
              recorder.ok(2, recorder.invoke(1, "c1", "add", "s", 7L), null, "n1", 0);
              recorder.ok(2, recorder.invoke(1, "c2", "add", "s", 8L), null, "n1", 0);
              fault(recorder, "kill", "n1");
              recorder.ok(4, recorder.invoke(3, "c1", "final-read", "s", null), List.of(), "n1", 0);
            });

    assertEquals("Acknowledged values are gone. Before that, n1 was killed.", headline);
  }

  @Test
  void a_fault_of_clients_has_no_node() throws IOException {
    String headline =
        headline(
            "lock",
            recorder -> {
              recorder.ok(2, recorder.invoke(1, "c1", "acquire", "k1", null), null, "n1", 0);
              fault(recorder, "client-pause", "n1 n2");
              recorder.ok(4, recorder.invoke(3, "c2", "acquire", "k1", null), null, "n1", 0);
            });

    assertEquals(
        "Two clients held the same lock. Before that, the fault client-pause was injected.",
        headline);
  }
}
