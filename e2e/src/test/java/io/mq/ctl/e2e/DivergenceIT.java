package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose logs have the same terms but other commands, and an operator who mends that. */
@Timeout(600)
class DivergenceIT {

  private static final String NODE =
      "  - {term: 1, log: [{term: 1, create: t}, {term: 1, put: t, message: %s}]}\n";

  @TempDir Path folder;

  @Test
  void an_outvoted_node_keeps_its_messages_and_stays_out_until_it_rejoins() throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      mqctl.run("cluster up -f " + cluster("common", "common", "odd-one-out")).done();
      awaitStatus(mqctl, "n3 has diverged: the queues of n3 at entry");
      mqctl.run("put t later").done();
      Tool.Ended rolling = mqctl.run("cluster restart --rolling");
      assertTrue(rolling.err().contains("while n3 is diverged"), rolling.toString());

      // With the others down, only its own file can tell the node.
      mqctl.run("cluster down").done();
      mqctl.run("start n3");
      awaitStatus(mqctl, "mqctl node rejoin n3");
      mqctl.run("stop n3").done();

      mqctl.run("start n1 n2").done();
      Path aside = mqctl.folder("default").resolve("n3/replaced-n3");
      Tool.Ended rejoined = mqctl.run("node rejoin n3");
      assertEquals(0, rejoined.status(), rejoined.toString());
      assertTrue(rejoined.err().contains("Moved the data of n3 to " + aside), rejoined.err());
      Path backup = folder.resolve("n3.backup");
      Tool.Ended saved =
          mqctl.runProgram(
              Tool.root().resolve("mqnode/bin/mqnode"),
              "backup",
              backup.toString(),
              aside.toString());
      assertTrue(Files.exists(backup), saved.toString());
      assertTrue(Files.readString(backup, ISO_8859_1).contains("odd-one-out"));
      mqctl.awaitVoters(3);
      assertFalse(mqctl.run("status").toString().contains("diverged"));
      assertEquals("common", mqctl.run("get t").done());
      assertEquals("later", mqctl.run("get t").done());
    }
  }

  @Test
  void two_nodes_that_differ_serve_nothing_until_one_rejoins() throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      mqctl.run("cluster up -f " + cluster("right", "the-wrong-one")).done();
      awaitStatus(mqctl, "n1 has diverged");
      awaitStatus(mqctl, "n2 has diverged");
      assertEquals(3, mqctl.run("status").status());
      waitFor("the explanation")
          .until(() -> mqctl.run("explain").out(), it -> it.contains("those of n1 n2 differ"));

      mqctl.run("node rejoin n2").done();

      assertEquals("right", mqctl.run("get t").done());
      mqctl.awaitVoters(2);
    }
  }

  private Path cluster(String... messages) throws Exception {
    StringBuilder text = new StringBuilder("nodes:\n");
    for (String message : messages) {
      text.append(NODE.replace("%s", message));
    }
    return Files.writeString(folder.resolve("cluster.yaml"), text);
  }

  private static void awaitStatus(Tool mqctl, String text) {
    waitFor(text).until(() -> mqctl.run("status").toString(), status -> status.contains(text));
  }
}
