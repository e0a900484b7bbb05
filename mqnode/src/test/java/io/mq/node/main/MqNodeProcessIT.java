package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.config.NodeAddress;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code mqnode} as a process. */
final class MqNodeProcessIT {

  private static final long DEADLINE_SECONDS = 120;
  private static final String[] TOKEN = {"Authorization", "Bearer token"};

  @TempDir private Path folder;

  @Test
  void a_signal_stops_the_node_with_exit_code_0() throws Exception {
    NodeAddress address = new TestCluster(folder, 1).address(1);
    Process node = start(config(address), "0");
    try {
      awaitLeader(node, address.port());

      node.destroy();

      assertTrue(node.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), "still there");
      List<String> lines = Files.readAllLines(folder.resolve("err"));
      assertEquals(0, node.exitValue(), lines.toString());
      assertTrue(lines.stream().anyMatch(l -> l.matches(".* n1 leader t\\d+")), lines.toString());
      assertTrue(lines.stream().anyMatch(l -> l.contains("without a cluster secret")));
      assertTrue(lines.getLast().endsWith(" n1 stopped"), lines.toString());
      assertTrue(
          Files.exists(folder.resolve("mqnode-127.0.0.1-" + address.port()).resolve("identity")));
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void faults_are_rejected_by_default() throws Exception {
    NodeAddress address = new TestCluster(folder, 1).address(1);
    Process node = start(config(address), "0");
    try (HttpCaller admin = new HttpCaller(address.internalPort())) {
      awaitLeader(node, address.port());

      for (String request : List.of("PUT /admin/faults", "POST /admin/power-loss")) {
        String[] parts = request.split(" ");
        String body = "{\"faults\":[{\"effect\":\"block\"}]}";
        HttpResponse<String> response = admin.call(parts[0], parts[1], body, TOKEN);
        assertEquals(404, response.statusCode(), request);
        assertTrue(response.body().contains("restart it with --allow-faults"), response.body());
      }
      assertEquals("200 {\"faults\":[]}", admin.answer("GET", "/admin/faults", null, TOKEN));
      assertEquals("200 {\"faults\":[]}", admin.answer("DELETE", "/admin/faults", null, TOKEN));
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private Path config(NodeAddress address) throws IOException {
    return Files.writeString(
        folder.resolve("c.json"),
        "{\"addresses\":[{\"ip\":\"http://127.0.0.1\",\"port\":"
            + address.port()
            + ",\"internal_port\":"
            + address.internalPort()
            + "}]}");
  }

  private Process start(Path config, String index) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            MqNode.class.getName(),
            config.toString(),
            index);
    builder.environment().remove(MqNode.SECRET_VARIABLE);
    builder.environment().put(MqNode.TOKEN_VARIABLE, "token");
    builder.directory(folder.toFile());
    File err = folder.resolve("err").toFile();
    return builder.redirectErrorStream(true).redirectOutput(err).start();
  }

  private void awaitLeader(Process node, int port) {
    try (HttpCaller client = new HttpCaller(port)) {
      waitFor("a leader")
          .failFast(() -> assertTrue(node.isAlive(), Files.readString(folder.resolve("err"))))
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> client.call("GET", "/status", null).body().contains("\"Leader\""));
    }
  }
}
