package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code --for} on a program whose nodes are ready only while a certain file exists. */
@Timeout(600)
class ProgramTimersIT {

  @TempDir Path folder;

  private Tool mqctl;

  @BeforeEach
  void start_two_nodes() throws Exception {
    mqctl = new Tool();
    Files.createFile(folder.resolve("majority"));
    Path file =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            """
            nodes: 2
            command: [sleep, 1h]
            ready: [test, -e, '{folder}/majority']
            """);
    mqctl.run("cluster up -f " + file).done();
  }

  @AfterEach
  void stop() throws Exception {
    mqctl.close();
  }

  private String events() {
    return mqctl.run("events").done();
  }

  @Test
  void a_node_that_cannot_get_ready_holds_up_no_other_command() throws Exception {
    Files.delete(folder.resolve("majority"));
    mqctl.run("kill n1 --for 1ms").done();
    waitFor("the timer has acted").until(() -> events().contains("has expired"));

    mqctl.run("kill n1").done();

    String log = Files.readString(mqctl.folder("default").resolve("n1/log"));
    assertFalse(log.contains("did not answer"), "the timer has not waited: " + log);
    assertEquals(1, events().split("action +start n1", -1).length - 1, "you have started it once");
  }

  @Test
  void the_end_of_a_pause_does_not_start_a_node_that_has_died() throws Exception {
    ProcessHandle first = ProcessHandle.of(mqctl.pids("default").getFirst()).orElseThrow();
    mqctl.run("pause all --for 60m").done();
    assertTrue(first.destroyForcibly());
    first.onExit().join();

    expireTimers("n1", "n2");

    assertTrue(events().matches("(?s).*n2 +fault .*expired.*"), this::events);
    assertEquals(1, mqctl.run("kill n1").status(), this::events);
  }

  /** Moves the end of the outages into the past, and runs the command of their timer. */
  private void expireTimers(String... nodes) throws IOException {
    for (String node : nodes) {
      Path timer = mqctl.folder("default").resolve(node).resolve("outage-ends");
      Files.writeString(timer, Files.readString(timer).replaceFirst("[0-9]+", "1"));
    }
    mqctl.run("heal --at 1").done();
  }
}
