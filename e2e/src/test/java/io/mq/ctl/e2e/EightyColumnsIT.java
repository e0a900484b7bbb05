package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** No table, note or error is left to a terminal of 80 columns to break. */
class EightyColumnsIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private static final String TABLES =
      """
      status
      explain
      entries
      events -n 20
      fault list
      cluster list
      watch --frames 1
      """;

  @Test
  void the_tables_of_a_healthy_and_of_a_broken_cluster_fit() throws Exception {
    Tool mqctl = CLUSTER.take();
    String topic = "orders-".repeat(10);
    mqctl.run("topic create " + topic + " --timeout 1m").done();
    mqctl.run("put " + topic + " " + "apples".repeat(20) + " --timeout 1m").done();
    String lines =
        TABLES
            + """
            demo
            version
            topic list
            topic show %s
            cluster up --name planned --dry-run
            fault add delay --delay 60s --types vote,pre-vote --from all
            partition "n1 | n2 n3"
            kill n2
            put %1$s bread --timeout 300ms
            """
                .formatted(topic)
            + TABLES
            + "heal\ncluster up\nversion\n";
    Path typed = Files.writeString(mqctl.state().resolve("typed"), lines);

    try (Screen screen =
        new Screen(
            Map.of("XDG_STATE_HOME", mqctl.state().toString()),
            Path.of("/bin/sh"),
            "-c",
            "\"$0\" repl < \"$1\"",
            mqctl.launcher().toString(),
            typed.toString())) {
      // In two steps, because one wait is too short for so many commands on a busy machine.
      waitFor("the heal").until(screen::transcript, text -> text.contains("Healed"));
      var _ = screen.awaitExit();

      assertTrue(screen.transcript().contains("APPLIED  LAST  FAULTS"), screen.transcript());
      assertFalse(screen.transcript().contains("n2 is ready"), screen.transcript());
      assertEquals(List.of(), screen.overlongLines());
    }
  }
}
