package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.MqClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clusters that grow and shrink while they are used, and a node that lost its disk. */
@Timeout(600)
class MembershipIT {

  private static final int CLIENTS = 4;

  @Test
  void given_load_when_3_nodes_become_7_and_3_again_then_each_put_comes_out_once()
      throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      mqctl.upWithoutTimeouts(3);
      mqctl.run("topic create t").done();
      try (MqClient client = mqctl.client("default")) {
        Producers producers = Producers.startPaced(client, "t", CLIENTS);
        producers.awaitMorePuts(20);

        mqctl.run("cluster scale 7").done();
        assertEquals(List.of("n1", "n2", "n3", "n4", "n5", "n6", "n7"), mqctl.nodes("default"));
        mqctl.awaitVoters(7);
        producers.awaitMorePuts(20);
        mqctl.run("transfer-leader n7 --timeout 2m").done();
        mqctl.run("cluster scale 3").done();
        producers.awaitMorePuts(20);
        producers.stop();

        assertEquals(List.of(), producers.refusals());
        assertEquals(List.of(), producers.unknowns());
        assertEquals(List.of("n1", "n2", "n3"), mqctl.nodes("default"));
        mqctl.awaitVoters(3);
        producers.assertAllCameThrough(client, "t");
      }
    }
  }

  @Test
  void given_a_node_without_its_data_then_it_comes_back_as_a_new_one_only() throws Exception {
    // Processes, because a node in this JVM can be ready before the shortest timeout.
    try (Tool mqctl = new Tool()) {
      Path file = mqctl.state().resolve("heaps.yaml");
      Files.writeString(file, "nodes: [{heap: 201m}, {heap: 202m}, {heap: 203m}]\n");
      mqctl.run("cluster up -f " + file).done();
      mqctl.run("topic create t").done();
      mqctl.run("put t kept").done();
      String lost = mqctl.run("select followers").done().lines().findFirst().orElseThrow();
      mqctl.run("kill " + lost).done();
      delete(mqctl.folder("default").resolve(lost).resolve("data"));

      Tool.Ended refused = mqctl.run("start " + lost);
      assertEquals(1, refused.status());
      assertTrue(refused.err().contains("mqctl node rejoin " + lost), refused.err());

      assertNotEquals(0, mqctl.run("node rejoin " + lost + " --timeout 1ms").status());
      assertFalse(mqctl.nodes("default").contains(lost), "its new name is written down");
      mqctl.run("node rejoin " + lost).done();

      List<String> nodes = mqctl.nodes("default");
      assertEquals("n4", nodes.getLast());
      assertFalse(nodes.contains(lost), nodes.toString());
      String exported = mqctl.run("cluster export").done();
      String heap = "20" + lost.substring(1) + "m";
      assertTrue(exported.contains(heap), "it has its own settings still: " + exported);
      mqctl.awaitVoters(3);
      mqctl.run("cluster down").done();
      mqctl.run("cluster up").done();
      // That has waited for a leader, which the third node may not follow yet.
      mqctl.awaitVoters(3);
      assertEquals("kept", mqctl.run("get t").done());
    }
  }

  private static void delete(Path folder) throws Exception {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
