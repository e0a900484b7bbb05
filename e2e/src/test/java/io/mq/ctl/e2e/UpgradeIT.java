package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.Formats;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster from mqnode to {@code NextVersionNode}, which claims to be the next version.
 */
class UpgradeIT {

  @TempDir private Path folder;

  @Test
  void given_load_when_every_node_is_upgraded_then_no_put_fails_and_new_features_work()
      throws Exception {
    Path installed = folder.resolve("mqnode");
    MutantProgram.install(installed, "'" + Tool.root().resolve("mqnode/bin/mqnode") + "'");
    try (Tool mqctl = new Tool(Map.of("MQNODE", installed.toString()))) {
      // A node that has just started is slow, and must win its election all the same.
      String calm = "nodes: 3\n" + Timings.patient(5_000);
      mqctl.run("cluster up -f " + Files.writeString(folder.resolve("default.yaml"), calm)).done();
      mqctl.run("topic create t").done();
      mqctl.run("topic create old").done();
      try (MqClient client =
          new MqClient(
              mqctl.clientUrls("default"), ClientSettings.DEFAULT.withDeadlineMillis(120_000))) {
        Producers producers = Producers.startPaced(client, "t", 4);
        producers.awaitMorePuts(101);

        MutantProgram.install(installed, MutantProgram.java("io.mq.node.main.NextVersionNode"));
        mqctl.run("transfer-leader n2 --timeout 1m").done();
        mqctl.run("stop n1").done();
        mqctl.run("start n1").done();
        mqctl.run("transfer-leader n1 --timeout 1m").done();
        Tool.Ended tooEarly = mqctl.run("topic delete old");
        assertNotEquals(0, tooEarly.status());
        assertTrue(tooEarly.err().contains("upgrade n2 n3"), tooEarly.toString());
        waitFor("the note on both nodes")
            .until(
                () -> mqctl.run("status").err(),
                said -> said.contains("wait until it runs on n2 n3"));

        mqctl.run("cluster restart --rolling").done();
        waitFor("the new format")
            .until(() -> client.session().deleteTopic("old") instanceof Outcome.Done);
        producers.stop();

        assertEquals(List.of(), producers.refusals());
        assertEquals(List.of(), producers.unknowns());
        producers.assertAllCameThrough(client, "t");
        assertFalse(mqctl.run("status").err().contains("wait until"));
      }

      MutantProgram.install(installed, "'" + Tool.root().resolve("mqnode/bin/mqnode") + "'");
      mqctl.run("stop n3").done();
      Tool.Ended tooOld = mqctl.run("start n3");
      assertNotEquals(0, tooOld.status());
      assertTrue(
          tooOld.err().contains("supports formats up to " + Formats.NEWEST), tooOld.toString());
    }
  }

  @Test
  void given_a_release_before_the_last_then_a_rolling_restart_is_refused_and_its_advice_works()
      throws Exception {
    Path installed = folder.resolve("mqnode");
    String oldFormat = "-Dmq.format=" + (Formats.OF_LAST_RELEASE - 1);
    MutantProgram.install(
        installed, MutantProgram.java(oldFormat + " io.mq.node.main.NextVersionNode"));
    try (Tool mqctl = new Tool(Map.of("MQNODE", installed.toString()))) {
      mqctl.run("cluster up -n 1").done();
      mqctl.run("topic create t").done();
      mqctl.run("put t m").done();
      List<Long> pids = mqctl.pids("default");
      MutantProgram.install(installed, "'" + Tool.root().resolve("mqnode/bin/mqnode") + "'");

      for (String line : List.of("cluster restart --rolling", "cluster scale 2")) {
        Tool.Ended refused = mqctl.run(line);

        assertEquals(1, refused.status(), refused.toString());
        assertTrue(
            refused.err().contains("run mqctl cluster down, then mqctl cluster up"),
            refused.toString());
        assertEquals(pids, mqctl.pids("default"));
      }
      mqctl.run("cluster down").done();
      mqctl.run("cluster up").done();
      assertEquals("m", mqctl.run("get t").done());
    }
  }
}
