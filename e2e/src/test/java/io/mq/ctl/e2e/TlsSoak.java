package io.mq.ctl.e2e;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.client.MqClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Processes that change to TLS under load, the manual, and what TLS hides on the wire. */
@Timeout(900)
class TlsSoak {

  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private ClusterState state() {
    return mqctl.saved("default");
  }

  @Test
  void a_cluster_moves_to_tls_and_back_under_load() throws Exception {
    mqctl.run("cluster up").done();
    mqctl.run("topic create t").done();
    for (String change : List.of("enable --optional", "enable", "enable --optional", "disable")) {
      try (MqClient client = mqctl.client("default")) {
        if (change.equals("disable")) {
          client.setUrls(mqctl.clientUrls("default")); // Plain text.
        }
        Producers producers = Producers.start(client, "t", 2);
        mqctl.run("tls " + change).done();
        producers.awaitMorePuts(10);
        producers.stop();
        assertEquals(List.of(), producers.refusals());
        assertEquals(List.of(), producers.unknowns());
        producers.assertAllCameThrough(client, "t");
      }
    }
  }

  @Test
  void the_commands_of_the_manual_work() throws Exception {
    try (ManualReader reader = new ManualReader()) {
      String commands =
          ManualReader.blocks("docs/operating/security.md", "sh").stream()
              .filter(block -> block.contains("tls-guide"))
              .findFirst()
              .orElseThrow();

      String out = reader.paste(commands);

      assertTrue(out.contains("\"orders\""), out);
      reader.assertNothingChanged();
    }
  }

  /** Needs the right to capture packets. */
  @Test
  void a_capture_shows_messages_and_the_token_in_plain_text_and_nothing_with_tls()
      throws Exception {
    mqctl.run("cluster up").done();
    mqctl.run("topic create t").done();
    String plain = capturePuts();
    assertTrue(plain.contains("confidential") && plain.contains(state().adminToken()));

    mqctl.run("tls enable").done();
    String secure = capturePuts();

    assertTrue(secure.length() > 100 * "confidential".length(), "the puts were captured");
    for (String text :
        List.of("confidential", "HTTP/1.1", state().adminToken(), state().secret())) {
      assertFalse(secure.contains(text));
    }
  }

  /** Returns the packets of the nodes' own ports while a node reconnects and clients put. */
  private String capturePuts() throws Exception {
    List<String> ports = new ArrayList<>();
    for (NodeRecord node : state().nodes()) {
      ports.addAll(List.of("port " + node.port(), "port " + node.internalPort()));
    }
    Path packets = mqctl.state().resolve("packets");
    Process tcpdump =
        new ProcessBuilder(
                RequiredProgram.find("tcpdump").toString(),
                "-i",
                "lo",
                "--immediate-mode",
                "-U",
                "-w",
                "-",
                String.join(" or ", ports))
            .redirectOutput(packets.toFile())
            .start();
    try {
      String started = tcpdump.errorReader().readLine();
      assertTrue(started.contains("listening on lo"), started);
      mqctl.run("restart n1").done();
      mqctl.run("confidential\n".repeat(100), "put", "t", "-").done();
      mqctl.run("get t").done();
    } finally {
      tcpdump.destroy();
      tcpdump.waitFor();
    }
    return Files.readString(packets, ISO_8859_1);
  }
}
