package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.state.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lives of faults that {@link CommandModelIT} does not generate. */
class KeptFaultsIT {

  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = Tool.embedded();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private void script(String... lines) {
    mqctl.run(String.join("\n", lines), "run", "-").done();
  }

  private List<String> faults() throws IOException {
    return Tool.rows(mqctl.run("fault list -o json").done()).stream()
        .map(row ->
            String.join(
                " ",
                row.text("node", ""),
                row.text("id", "-"),
                row.text("effect", ""),
                row.text("state", "")))
        .toList();
  }

  @Test
  void a_slow_disk_keeps_its_id_through_a_restart_and_a_jump_of_the_clock_lapses()
      throws IOException {
    mqctl.upWithoutTimeouts(3);
    script("fault add clock-jump n2 --by 1ms", "fault add disk-slow n2 --delay 1ms", "restart n2");

    assertEquals(List.of("n2 f2 slow-force active", "n2 f1 clock-jump lapsed"), faults());
    assertTrue(mqctl.run("status").err().contains("\"n2: clock-jump 1ms\" has lapsed"));

    script("fault clear n2 --id f1", "kill n2", "fault clear n2 --id f2", "start n2");
    assertEquals(List.of(), faults());
  }

  @Test
  void a_partition_has_lapsed_only_when_neither_end_of_a_link_blocks_it() throws IOException {
    mqctl.upWithoutTimeouts(3);
    script("isolate n3");
    ClusterState cluster = mqctl.saved("default");

    try (AdminClient admin = new AdminClient(cluster)) {
      var _ = admin.clearFaults(cluster.nodes().get(2));
      String half = mqctl.run("fault list").done();
      assertTrue(half.contains("partition n1 n2 | n3") && !half.contains("lapsed"), half);

      var _ = admin.clearFaults(cluster.nodes().get(0));
      var _ = admin.clearFaults(cluster.nodes().get(1));
    }

    String list = mqctl.run("fault list").done();
    assertTrue(list.matches("(?s).*partition n1 n2 \\| n3 .* lapsed.*"), list);
    assertTrue(mqctl.run("explain").done().contains("has lapsed"));
  }

  @Test
  void a_delay_that_a_new_node_has_inherited_is_cleared_with_its_source() throws IOException {
    mqctl.upWithoutTimeouts(3);
    script("fault add delay --from n2 --delay 1ms");
    Tool.Ended added = mqctl.run("cluster add");
    assertTrue(added.err().contains("n4 joins under the fault"), added.toString());
    assertEquals(List.of("n2 f1 delay active", "n4 f1 delay active"), faults());

    script("fault clear n2 --id f1");

    assertEquals(List.of(), faults());
  }

  @Test
  void a_fault_that_another_mqctl_holds_is_listed_until_heal_ends_it() throws Exception {
    mqctl.upWithoutTimeouts(3);
    CompletableFuture<Tool.Ended> holder =
        CompletableFuture.supplyAsync(
            () -> mqctl.run("fault add long-stop n3 --for 30m"),
            Thread.ofPlatform().daemon()::start);
    waitFor("the fault")
        .untilAsserted(
            () -> assertEquals(List.of("n3 - long-stop active", "n3 - down active"), faults()));

    Tool.Ended healed = mqctl.run("heal");

    assertTrue(healed.err().contains("Ended long-stop on n3."), healed.toString());
    holder.join().done();
    String events = mqctl.run("events").done();
    assertTrue(events.matches("(?s).*long-stop on n3 for 30m.*clear long-stop on n3.*"), events);
    assertEquals(List.of(), faults());
  }

  @Test
  void events_tell_a_rejoin_from_a_wipe_and_a_failed_start_from_a_death() {
    mqctl.upWithoutTimeouts(3);
    script("isolate n3");
    Tool.Ended rejoin = mqctl.run("node rejoin n3 --yes");
    assertTrue(rejoin.err().contains("The faults of n3 have ended"), rejoin.toString());
    String rejoined = mqctl.run("events").done();
    assertTrue(rejoined.contains("rejoin n3") && !rejoined.contains("wipe"), rejoined);

    script("wipe n2 --yes", "expect fail start n2", "expect fail start n2");

    String events = mqctl.run("events").done();
    assertTrue(events.contains("has not started") && !events.contains("dead"), events);
  }

  @ParameterizedTest
  @CsvSource({
    "kill n3, true",
    "wipe n3 --yes, true",
    "crash-loop n3 --times 1, false",
    "cluster remove n3 --yes, false",
    "node rejoin n3 --yes, false"
  })
  void a_later_command_on_its_node_ends_a_held_fault(String command, boolean staysDown) {
    mqctl.upWithoutTimeouts(3);
    CompletableFuture<Tool.Ended> holder =
        CompletableFuture.supplyAsync(
            () -> mqctl.run("fault add long-stop n3 --for 30m"),
            Thread.ofPlatform().daemon()::start);
    waitFor("its end in status").until(() -> mqctl.run("status").err().contains("long-stop on n3"));

    script(command);

    String list = mqctl.run("fault list").done();
    assertFalse(list.contains("long-stop"), list);
    assertEquals(staysDown, list.contains("n3 is down"), list);
    holder.join().done();
  }

  @Test
  void faults_that_have_waited_for_a_paused_node_arrive_once_and_reuse_no_id() throws IOException {
    mqctl.upWithoutTimeouts(3);
    script("fault add delay --from n3 --delay 1ms", "heal", "pause n3");
    script("fault add delay --from n3 --delay 2ms", "fault add disk-slow n3 --delay 3ms");
    assertEquals(
        List.of("n3 w1 delay waiting", "n3 w2 slow-force waiting", "n3 - paused active"), faults());
    assertTrue(mqctl.run("fault list").done().contains("n3: disk-slow 3ms"));

    script("resume n3");

    assertEquals(List.of("n3 f2 delay active", "n3 f3 slow-force active"), faults());
  }

  @Test
  void watch_shows_the_faults_and_when_a_node_comes_back() {
    mqctl.upWithoutTimeouts(3);
    script("isolate n2", "kill n3 --for 2h");

    String frame = mqctl.run("watch --frames 1").done();

    assertTrue(frame.contains("partition n1 n3 | n2, for another"), frame);
    assertTrue(frame.matches("(?s).*n3 is down, for another (2h|1h5\\dm).*"), frame);
  }

  @Test
  void a_damaged_record_stops_a_start_until_the_cluster_has_been_taken_down() throws IOException {
    mqctl.upWithoutTimeouts(3);
    script("isolate n2", "kill n2");
    Path record = mqctl.folder("default").resolve("faults/record.json");
    Files.writeString(record, "");

    Tool.Ended start = mqctl.run("start n2");

    assertTrue(start.status() == 1 && start.err().contains("mqctl cluster down"), start.toString());
    script("cluster down default", "cluster up --no-wait");
    assertFalse(Files.exists(record));
  }

  @Test
  void a_new_sidecar_has_the_faults_of_the_one_that_has_died() throws IOException {
    mqctl.run("cluster up --name default --timeout 3m -f " + Tool.naiveProgram()).done();
    script("block n2 n3");
    ProcessHandle sidecar = ProcessHandle.of(mqctl.sidecarPid("default")).orElseThrow();
    sidecar.destroyForcibly();
    waitFor("the end of the sidecar")
        .until(() -> mqctl.run("status").err().contains("sidecar is down"));

    mqctl.run("cluster up --timeout 3m").done();

    assertEquals(List.of("n2 f1 block active", "n3 f1 block active"), faults());
  }
}
