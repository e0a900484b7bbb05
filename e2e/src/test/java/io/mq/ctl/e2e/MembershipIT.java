package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Producers.Acknowledged;
import io.mq.shared.client.ClientSettings;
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
  private static final ClientSettings PATIENT = ClientSettings.DEFAULT.withDeadlineMillis(120_000);

  @Test
  void given_load_when_3_nodes_become_7_and_3_again_then_each_put_comes_out_once()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 3").done();
      mqctl.run("topic create t").done();
      try (MqClient client = new MqClient(mqctl.clientUrls("default"), PATIENT)) {
        Producers producers = Producers.start(client, "t", CLIENTS);
        producers.awaitMorePuts(200);

        long start = System.nanoTime();
        mqctl.run("cluster scale 7").done();
        long grown = System.nanoTime();
        assertEquals(List.of("n1", "n2", "n3", "n4", "n5", "n6", "n7"), mqctl.nodes("default"));
        mqctl.awaitVoters(7);
        producers.awaitMorePuts(200);
        // On a busy machine, another election may come first.
        waitFor("n7 leads").untilAsserted(() -> mqctl.run("transfer-leader n7").done());

        long shrinking = System.nanoTime();
        mqctl.run("cluster scale 3").done();
        long end = System.nanoTime();
        producers.awaitMorePuts(200);
        producers.stop();

        List<Acknowledged> during =
            producers.acknowledged().stream()
                .filter(put -> put.answeredNanos() - start >= 0 && put.answeredNanos() - end <= 0)
                .toList();
        System.out.printf(
            "3 nodes to 7 in %d ms and back, with the leader among those that go, in %d ms, under"
                + " %d clients: %d puts acknowledged, longest gap between acknowledgements %d ms%n",
            (grown - start) / 1_000_000,
            (end - shrinking) / 1_000_000,
            CLIENTS,
            during.size(),
            Producers.longestGapMillis(during));
        assertEquals(List.of(), producers.refusals());
        assertEquals(List.of(), producers.unknowns());
        assertTrue(during.size() > 200, "there was load: " + during.size());
        assertEquals(List.of("n1", "n2", "n3"), mqctl.nodes("default"));
        mqctl.awaitVoters(3);
        producers.assertAllCameThrough(client, "t");
      }
    }
  }

  @Test
  void given_a_node_without_its_data_then_it_comes_back_as_a_new_one_only() throws Exception {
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
