package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.faults.FaultDetails;
import io.mq.ctl.chaos.judge.Timeline.Leader;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.HeadlineText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import io.mq.shared.history.Operation.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeadlineTest {

  private static final long SECOND = 1_000_000_000;
  private static final Timeline TWO_NODES = new Timeline(List.of("n1", "n2"), List.of());
  private static final Timeline ONE_NODE = new Timeline(List.of("n1"), List.of());
  private static final String UNCLEAR = " The evidence does not single out a fault.";

  /** What a test records. */
  private interface Story {
    void record(HistoryRecorder recorder);
  }

  @TempDir Path folder;
  private DiskFindings disks = DiskFindings.NONE;

  private String headline(Timeline timeline, Story story) throws IOException {
    return headline("queue", timeline, story);
  }

  private HistoryVerdict check(String workload, Story story) throws IOException {
    Path file = folder.resolve("history.jsonl");
    try (HistoryWriter writer =
        new HistoryWriter(Files.newOutputStream(file), History.Header.of(workload, 1))) {
      story.record(new HistoryRecorder(writer));
    }
    return HistoryVerdict.check(file, CheckSettings.DEFAULT);
  }

  private String headline(String workload, Timeline timeline, Story story) throws IOException {
    HistoryVerdict verdict = check(workload, story);
    Violation worst = verdict.worst().orElseThrow();
    List<FaultSpan> faults = FaultSpan.of(verdict.history().faults());
    Cause cause = Cause.find(Scene.of(worst, verdict.history()), timeline, faults, disks);
    Headline headline =
        new Headline(
            cause.occasion(),
            new Headline.Failure.WrongAnswer(worst, verdict.report().accounting()),
            cause.remarks());
    return new HeadlineText(new Wording(verdict.history(), new NodeNames(Map.of()), Instant.EPOCH))
        .line(headline);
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

  private static PowerLoss loss(int second, PowerLoss.File... files) {
    long bytes = Stream.of(files).mapToLong(PowerLoss.File::bytes).sum();
    return new PowerLoss(
        second * 1_000L, "power loss", bytes, files.length, List.of(files), 0, "", List.of());
  }

  private static DiskRecord record(List<DiskRecord.Syncs> syncs, PowerLoss... losses) {
    return new DiskRecord(syncs, List.of(losses), List.of(), List.of(), List.of());
  }

  private void n1HasLost(List<DiskRecord.Syncs> syncs, PowerLoss... losses) {
    disks = new DiskFindings(true, Map.of("n1", record(syncs, losses)), Map.of(), "");
  }

  @Test
  void a_value_that_was_only_read_blames_neither_a_later_power_loss_nor_a_file()
      throws IOException {
    n1HasLost(List.of(), loss(3), loss(6, new PowerLoss.File("pid", 5, -1, true, false)));

    String headline =
        headline(
            "g-set",
            ONE_NODE,
            recorder -> {
              recorder.invoke(SECOND, "c1", "add", "s", 7L);
              read(recorder, 2, "read", "n1", 7L);
              fault(recorder, 3, "power-loss", "n1");
              read(recorder, 4, "read", "n1");
              fault(recorder, 6, "power-loss", "n1");
              read(recorder, 9, "final-read", "n1");
            });

    assertEquals(
        "After n1 lost power, values that were read but not acknowledged have vanished.", headline);
  }

  @Test
  void a_file_is_named_only_if_no_other_can_have_held_the_value() throws IOException {
    Story story =
        recorder -> {
          add(recorder, 2, 7);
          fault(recorder, 3, "power-loss", "n1");
          read(recorder, 9, "final-read", "n1");
        };
    String loss = "After n1 lost power, acknowledged values are gone (1 lost). ";
    PowerLoss.File log = new PowerLoss.File("log", 8, 2_000, true, false);
    PowerLoss.File pid = new PowerLoss.File("pid", 5, -1, true, false);

    n1HasLost(List.of(), loss(3, log));
    assertEquals(loss + loss(3, log).describe("n1"), headline("g-set", ONE_NODE, story));

    n1HasLost(List.of(), loss(3, log, pid));
    assertEquals(
        loss + "The fault dropped unsynced data: 13 bytes.", headline("g-set", ONE_NODE, story));

    n1HasLost(List.of(new DiskRecord.Syncs(2_500, 1)), loss(3, pid));
    assertEquals(
        loss + "The fault dropped unsynced data: 5 bytes.", headline("g-set", ONE_NODE, story));
  }

  @Test
  void replicas_that_never_sync_are_named_with_what_they_had_lost_by_the_violation() {
    PowerLoss.File meta = new PowerLoss.File("meta", 31, -1, true, false);
    PowerLoss.File journal = new PowerLoss.File("journal", 400, -1, false, false);
    Map<String, DiskRecord> records = new TreeMap<>();
    records.put("n1", record(List.of(), loss(3, meta, journal), loss(9, journal)));
    records.put("n2", record(List.of(new DiskRecord.Syncs(2_500, 1)), loss(3, journal)));
    records.put("n3", record(List.of(), loss(4, meta)));
    DiskFindings replicas = new DiskFindings(true, records, Map.of(), "");

    assertEquals(
        "n1 n3 never synced in this run, and had lost 462 bytes by then; the largest loss was in"
            + " `journal`. A write that must outlive a power loss needs a sync before it is"
            + " acknowledged",
        replicas.missingSyncs(5_000).orElseThrow().toString());
    assertEquals(Optional.empty(), replicas.missingSyncs(2_000));
    // By then only one of three had lost anything.
    assertEquals(Optional.empty(), replicas.missingSyncs(3_500));
  }

  @Test
  void reads_show_which_of_three_kills_has_lost_a_value() throws IOException {
    String headline =
        headline(
            "g-set",
            ONE_NODE,
            recorder -> {
              add(recorder, 1, 7);
              fault(recorder, 2, "terminate", "n1");
              read(recorder, 3, "read", "n1", 7L);
              fault(recorder, 4, "kill", "n1");
              read(recorder, 5, "read", "n1");
              fault(recorder, 6, "restart", "n1");
              read(recorder, 9, "final-read", "n1");
            });

    assertEquals("After n1 was killed, acknowledged values are gone (1 lost).", headline);
  }

  @Test
  void on_one_node_a_later_kill_is_a_likelier_cause_of_a_loss_than_a_reset() throws IOException {
    HistoryVerdict verdict =
        check(
            "g-set",
            recorder -> {
              add(recorder, 1, 7);
              fault(recorder, 2, "reset", "n1");
              fault(recorder, 3, "kill", "n1");
              read(recorder, 9, "final-read", "n1");
            });
    Scene scene = Scene.of(verdict.worst().orElseThrow(), verdict.history());
    List<FaultSpan> faults = FaultSpan.of(verdict.history().faults());

    assertEquals(faults.reversed(), Cause.likeliestFirst(scene, ONE_NODE, faults, disks));
    // A replica may have been the only one to have the value.
    assertEquals(faults, Cause.likeliestFirst(scene, TWO_NODES, faults, disks));
  }

  @Test
  void a_plain_restart_passes_the_blame_only_to_a_crash_of_its_node_at_a_point() {
    FaultSpan check =
        new FaultSpan("power-loss", List.of("n1"), 3 * SECOND, 4 * SECOND, "", FaultDetails.of(""));
    FaultSpan crash =
        new FaultSpan("kill", List.of("n1"), SECOND, 2 * SECOND, "write log", FaultDetails.of(""));
    FaultSpan reset =
        new FaultSpan("reset", List.of("n1"), SECOND, 2 * SECOND, "reply put", FaultDetails.of(""));
    FaultSpan elsewhere =
        new FaultSpan("kill", List.of("n2"), SECOND, 2 * SECOND, "write log", FaultDetails.of(""));

    assertEquals(crash, FaultStory.origin(check, List.of(crash, check), disks));
    assertEquals(check, FaultStory.origin(check, List.of(reset, check), disks));
    assertEquals(check, FaultStory.origin(check, List.of(elsewhere, check), disks));
  }

  @Test
  void every_fault_that_restarts_nodes_counts_as_a_restart() throws IOException {
    String restarted = "After all nodes had been restarted, acknowledged values are gone (1 lost).";
    for (String kind : List.of("fail-force", "disk-fail", "wipe")) {
      assertEquals(restarted, lossAfterKillAnd(kind), kind);
    }
    // mqnode keeps running on a full disk and with flipped bits.
    for (String kind : List.of("bit-flip", "full-disk")) {
      assertEquals(
          "After n1 was killed, acknowledged values are gone (1 lost).",
          lossAfterKillAnd(kind),
          kind);
    }

    n1HasLost(List.of());

    for (String kind : List.of("fail-force", "bit-flip", "truncate", "full-disk")) {
      assertEquals(restarted, lossAfterKillAnd(kind), kind);
    }
  }

  private String lossAfterKillAnd(String kind) throws IOException {
    return headline(
        "g-set",
        TWO_NODES,
        recorder -> {
          add(recorder, 1, 7);
          fault(recorder, 2, "kill", "n1");
          fault(recorder, 3, kind, "n2");
          read(recorder, 9, "final-read", "n1");
        });
  }

  @Test
  void a_fault_of_another_node_or_from_long_before_is_not_blamed() throws IOException {
    String headline =
        headline(
            "g-set",
            TWO_NODES,
            recorder -> {
              fault(recorder, 1, "pause", "n1");
              add(recorder, 10, 7);
              fault(recorder, 11, "kill", "n2");
              read(recorder, 19, "final-read", "n1");
            });

    assertEquals("Acknowledged values are gone (1 lost)." + UNCLEAR, headline);
  }

  @Test
  void a_value_that_one_node_lacks_is_not_gone() throws IOException {
    String headline =
        headline(
            "g-set",
            TWO_NODES,
            recorder -> {
              long partition = recorder.beginFault(0, "partition", "", "n1");
              add(recorder, 1, 7);
              recorder.endFault(2 * SECOND, partition, "partition", "ended", "n1");
              fault(recorder, 3, "partition", "n2");
              read(recorder, 8, "final-read", "n1", 7L);
              read(recorder, 9, "final-read", "n2");
            });

    assertEquals("When n1 was cut off, values that other nodes have are missing on n2.", headline);
  }

  @Test
  void leaders_of_one_term_are_not_blamed_for_what_happened_before_them() throws IOException {
    Timeline timeline =
        new Timeline(
            List.of("n1", "n2"),
            List.of(
                new Leader("n1", 1, 0, 20 * SECOND),
                new Leader("n2", 1, 15 * SECOND, 20 * SECOND)));

    String headline =
        headline(
            "g-set",
            timeline,
            recorder -> {
              read(recorder, 1, "read", "n1", 7L);
              add(recorder, 2, 7);
            });

    assertEquals("No fault needed: values came out before they were put.", headline);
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
        "No fault needed: a message was delivered although its put had been refused (1 invented).",
        headline);
  }

  @Test
  void loss_is_explained_by_restarts_of_all_nodes_but_not_by_one_of_several() throws IOException {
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

      assertEquals(
          lastVictim.equals("n1")
              ? "Acknowledged messages are gone (1 lost)." + UNCLEAR
              : "After all nodes had been restarted, acknowledged messages are gone (1 lost).",
          headline);
    }
  }

  @Test
  void so_is_a_topic_that_could_be_created_again() throws IOException {
    String headline =
        headline(
            ONE_NODE,
            recorder -> {
              recorder.ok(
                  2, recorder.invoke(1, "c1", Kind.CREATE_TOPIC, "q", null), null, "n1", 200);
              fault(recorder, "kill", "n1");
              fault(recorder, "kill", "n1");
              recorder.ok(
                  5, recorder.invoke(4, "c1", Kind.CREATE_TOPIC, "q", null), null, "n1", 200);
            });

    assertEquals("After all nodes had been restarted, a topic was created twice.", headline);
  }

  @Test
  void none_of_two_partitions_after_the_put_is_blamed() throws IOException {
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

    assertEquals("Acknowledged messages are gone (1 lost)." + UNCLEAR, headline);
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

    assertEquals("After n1 was killed, acknowledged values are gone (2 lost).", headline);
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

    assertEquals(
        "After the fault client-pause was injected, two clients held the same lock.", headline);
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
              recorder.ok(4, recorder.invoke(3, "c1", Kind.DEQUEUE, "q1", null), "m1", "n1", 200);
              get(recorder, "q1", "m1");
            });

    assertEquals(
        "The old leader n1 never stepped down: messages came out twice (1 doubled).", headline);
  }
}
