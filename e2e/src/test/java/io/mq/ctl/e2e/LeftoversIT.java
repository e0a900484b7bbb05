package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Orphaned processes and other problems that {@code mqctl doctor} finds. */
@Timeout(600)
class LeftoversIT {

  private Tool mqctl;

  @BeforeEach
  void start() throws IOException {
    mqctl = new Tool();
  }

  @AfterEach
  void stop() throws IOException {
    mqctl.close();
  }

  private Path stateFile() {
    return mqctl.folder("demo").resolve("cluster.json");
  }

  private void write(Map<String, Object> state) throws IOException {
    Files.writeString(stateFile(), Json.writePretty(state));
  }

  /** Changes the saved state of a node. */
  private void change(String node, UnaryOperator<Map<String, Object>> changed) throws IOException {
    Map<String, Object> state = new LinkedHashMap<>(mqctl.written("demo").fields());
    List<Object> nodes = new ArrayList<>();
    for (JsonObject each : mqctl.written("demo").objects("nodes")) {
      Map<String, Object> fields = new LinkedHashMap<>(each.fields());
      nodes.add(each.text("node").equals(node) ? changed.apply(fields) : fields);
    }
    state.put("nodes", nodes);
    write(state);
  }

  private static Map<String, Object> withoutPid(Map<String, Object> node) {
    node.remove("pid");
    node.remove("startMillis");
    return node;
  }

  /** Zombies have no command line. */
  private static boolean isAlive(long pid) {
    return ProcessHandle.of(pid).flatMap(process -> process.info().commandLine()).isPresent();
  }

  /** Returns the results of one check. */
  private List<JsonObject> findings(String check) throws Exception {
    String rows = mqctl.run("doctor -o json").out();
    return Tool.rows(rows).stream().filter(row -> row.text("check", "").equals(check)).toList();
  }

  private JsonObject problem(String check) throws Exception {
    List<JsonObject> problems =
        findings(check).stream().filter(row -> row.text("result", "").equals("problem")).toList();
    assertEquals(1, problems.size(), findings(check).toString());
    return problems.getFirst();
  }

  @Test
  void finds_and_stops_a_node_whose_pid_was_not_saved() throws Exception {
    mqctl.run("cluster up -n 3 --name demo").done();
    final List<Long> pids = mqctl.pids("demo");
    waitFor("a healthy cluster").untilAsserted(() -> mqctl.run("doctor").done());
    change("n2", LeftoversIT::withoutPid);

    Ended up = mqctl.run("cluster up --name demo -v");
    assertTrue(up.err().contains("All nodes are already running."), up.toString());
    waitFor("a healthy cluster again").untilAsserted(() -> mqctl.run("doctor").done());

    mqctl.run("cluster down demo --purge").done();
    assertTrue(pids.stream().noneMatch(LeftoversIT::isAlive));
  }

  @Test
  void names_processes_without_a_state_and_how_to_stop_them() throws Exception {
    mqctl.run("cluster up -n 3 --name demo").done();
    List<Long> pids = mqctl.pids("demo");
    Files.delete(stateFile());
    String kill = "kill %d %d %d".formatted(pids.toArray());

    Ended up = mqctl.run("cluster up --name demo");

    assertEquals(1, up.status(), up.toString());
    assertTrue(up.err().contains("stop them first: " + kill), up.toString());
    assertEquals("stop them: " + kill, problem("leftovers").text("advice"));
    assertTrue(pids.stream().allMatch(LeftoversIT::isAlive), "nothing was stopped");
  }

  @Test
  void finds_nodes_of_another_program_and_their_proxies() throws Exception {
    Path file = Tool.naiveProgram();
    mqctl.run("cluster up --name demo -f " + file).done();
    final List<Long> pids = new ArrayList<>(mqctl.pids("demo"));
    pids.add(mqctl.sidecarPid("demo"));
    change("n1", LeftoversIT::withoutPid);
    Map<String, Object> state = new LinkedHashMap<>(mqctl.written("demo").fields());
    state.put("program", withoutPid(mqctl.written("demo").object("program").fields()));
    write(state);

    mqctl.run("cluster down").done();

    assertTrue(pids.stream().noneMatch(LeftoversIT::isAlive));
  }

  /** Retries, because the system frees the ports of a killed process a moment after its end. */
  private static ServerSocket listen(int port) throws Exception {
    for (int tries = 0; ; tries++) {
      try {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      } catch (BindException e) {
        if (tries == 100) {
          throw e;
        }
        Thread.sleep(50);
      }
    }
  }

  @Test
  void reports_ports_in_use_and_readable_secrets() throws Exception {
    mqctl.run("cluster up -n 1 --name demo").done();
    mqctl.run("kill n1").done();
    int port = (int) mqctl.written("demo").objects("nodes").getFirst().number("port");
    Files.setPosixFilePermissions(stateFile(), PosixFilePermissions.fromString("rw-r--r--"));
    assertEquals("chmod 600 " + stateFile(), problem("secrets").text("advice"));
    try (ServerSocket _ = listen(port)) {
      JsonObject pinned = problem("pinned ports");

      long self = ProcessHandle.current().pid();
      assertTrue(pinned.text("found").startsWith("port " + port + " of n1"), pinned.toString());
      assertTrue(pinned.text("found").contains("is used by pid " + self), pinned.toString());
      assertTrue(pinned.text("advice").endsWith("kill " + self), pinned.toString());
      Ended up = mqctl.run("cluster up --name demo");
      assertTrue(up.err().contains("is used by pid " + self + " ("), up.toString());
    }
    assertFalse(findings("states").toString().contains("was not stopped"), "mqctl has killed it");

    mqctl.run("start n1").done();
    ProcessHandle node = ProcessHandle.of(mqctl.pids("demo").getFirst()).orElseThrow();
    node.destroyForcibly();
    waitFor("its end").until(() -> mqctl.run("status").out().contains(" down "));
    Optional<JsonObject> gone = findings("states").stream().findFirst();
    assertTrue(gone.orElseThrow().text("found").contains("was not stopped, but is down"));
  }
}
