package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.ClocksIT.FAULTS;
import static io.mq.ctl.e2e.ClocksIT.HARMED;
import static io.mq.ctl.e2e.ClocksIT.PROGRAMS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clock faults on correct programs of all styles and workloads. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class ClocksSoak {

  private static final Path RELAY =
      Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/relay-server.py");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"lazy", "slow-start", "forking", "renaming"})
  void queue_servers_of_all_styles_are_acquitted(String style) throws Exception {
    ClocksIT.assertQueueIsAcquitted(folder, style);
  }

  @ParameterizedTest
  @CsvSource({
    "forking,lin-kv",
    "daemon,unique-ids",
    "slow-to-start,g-counter",
    "renaming,pn-counter",
    "eager,g-set",
    "eager,broadcast",
    "forking,echo",
    "renaming,lock"
  })
  void relaying_servers_are_acquitted(String style, String workload) throws Exception {
    ClocksIT.assertAcquitted(
        folder,
        "'%s' %s none {ip}:{port} $(test {node} = n1 || echo {n1.ip}:{n1.port})"
            .formatted(RELAY, style),
        "client: [python3, '%s', client]\nworkload: %s".formatted(RELAY, workload));
  }

  /** They do not read the clock themselves, so a process beside them does. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo",
        "unique-ids",
        "broadcast",
        "g-set",
        "set-full",
        "bank",
        "g-counter",
        "pn-counter",
        "lin-kv",
        "lock",
        "txn-list-append",
        "txn-rw-register",
        "kafka"
      })
  void nodes_for_maelstrom_are_acquitted(String workload) throws IOException {
    Path script =
        Files.writeString(
            folder.resolve("node.sh"),
            "(python3 '%s'; echo %s) & exec python3 -B -S \"$@\""
                .formatted(PROGRAMS.resolve("waiter.py"), HARMED));

    Ended run =
        ClocksIT.runMaelstrom(
            folder,
            workload,
            "sh " + script + " '%s' " + workload,
            "-n 3 --schedule " + Files.writeString(folder.resolve("schedule.yaml"), FAULTS));

    assertEquals(0, run.status(), run.toString());
  }
}
