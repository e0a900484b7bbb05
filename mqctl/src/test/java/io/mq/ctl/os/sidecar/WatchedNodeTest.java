package io.mq.ctl.os.sidecar;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchedNodeTest {

  @TempDir Path folder;
  private Process server;

  private void startServer() throws IOException {
    server = new ProcessBuilder("sleep", "600").start();
    Files.writeString(folder.resolve("pid"), server.pid() + "\n");
  }

  @AfterEach
  void killServer() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  /** The probe answers late, as one does that needs an interpreter. */
  private WatchedNode watchUntilReady(Path ready) {
    NodeProbes probes =
        new NodeProbes(
            "127.0.0.1",
            List.of("sh", "-c", "test -e \"$0\"; found=$?; sleep 1; exit $found", ready.toString()),
            List.of(),
            0);
    WatchedNode node =
        new WatchedNode(
            new SidecarConfig.Node(
                new NodeId(1), "http://127.0.0.1:1", folder.toString(), Optional.of(probes)),
            Optional.empty(),
            Hosts.THIS_MACHINE,
            new RaftAnswers(List.of("n1")),
            new Pace());
    awaitReady(node);
    return node;
  }

  private static void awaitReady(WatchedNode node) {
    waitFor("a status").ignoreExceptions().until(() -> node.status().role().equals("LEADER"));
  }

  private static WatchedNode.Status withTerm(String json) throws IOException {
    return WatchedNode.status(Json.parse("{\"role\":\"leader\",\"term\":" + json + "}"));
  }

  @Test
  void a_term_may_be_text_and_one_that_is_no_number_is_noted_but_not_refused() throws IOException {
    assertEquals(7, withTerm("\"7\"").term());
    assertEquals(7, withTerm("7.0").term());
    assertEquals(new WatchedNode.Status("LEADER", 0, false, Optional.empty()), withTerm("null"));
    assertEquals(new WatchedNode.Status("LEADER", 0, true, Optional.empty()), withTerm("\"t7\""));
  }

  @Test
  void a_restarted_node_is_not_ready_because_its_last_process_was() throws Exception {
    startServer();
    Path ready = Files.createFile(folder.resolve("ready"));
    try (WatchedNode node = watchUntilReady(ready)) {
      killServer();
      Files.delete(ready);
      // The new process may not have written its pid yet.
      assertThrows(IOException.class, node::status);
      startServer();
      assertThrows(IOException.class, node::status);

      Files.createFile(ready);
      awaitReady(node);
    }
  }
}
