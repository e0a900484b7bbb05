package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.MqClient;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades real clusters of earlier releases. {@code $MQ_RELEASES} names a folder with built
 * checkouts of them, {@code mq-release-NUMBER}.
 */
@Tag("soak")
@Tag("extras")
class ReleaseUpgradeIT {

  private static final String LAST_RELEASE = "0.11.0";
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final int PUTS_PER_STEP = 300;

  private static Path mqctlOf(String release) {
    String folder = System.getenv("MQ_RELEASES");
    assumeTrue(folder != null, "MQ_RELEASES is not set");
    Path mqctl = Path.of(folder, "mq-release-" + release, "mqctl/bin/mqctl").toAbsolutePath();
    assumeTrue(Files.exists(mqctl), mqctl + " does not exist");
    return mqctl;
  }

  private static String run(Tool mqctl, Path old, String words) throws Exception {
    return mqctl.runProgram(old, words.split(" ")).done();
  }

  @Test
  void a_cluster_of_the_last_release_is_upgraded_under_load_and_its_mqctl_keeps_working()
      throws Exception {
    Path old = mqctlOf(LAST_RELEASE);
    try (Tool mqctl = new Tool()) {
      // With the usual timeouts, a node that has just started may be too slow for a transfer to it.
      Files.writeString(
          mqctl.state().resolve("c.yaml"),
          """
          nodes: 3
          snapshots: {everyEntries: 200}
          timing: {electionMinMillis: 2000, electionMaxMillis: 3000}
          """);
      run(mqctl, old, "cluster up -f c.yaml");
      run(mqctl, old, "topic create t");
      ClientSettings patient = ClientSettings.DEFAULT.withDeadlineMillis((int) DEADLINE.toMillis());
      try (MqClient client = new MqClient(mqctl.clientUrls("default"), patient)) {
        // Enough to share requests.
        Producers producers = Producers.start(client, "t", 12);
        try {
          upgrade(mqctl, old, producers);
        } finally {
          producers.stop();
        }
        assertEquals(List.of(), producers.refusals());
        assertEquals(List.of(), producers.unknowns());
        waitFor("the same state on all nodes")
            .atMost(DEADLINE)
            .until(() -> states(mqctl, "stateHash").size() == 1);
        waitFor("one identity on all nodes")
            .until(
                () -> states(mqctl, "founding"),
                all -> all.size() == 1 && all.toString().matches(".*id=[0-9a-f]+,.*"));
        useWithOldTool(mqctl, old);
        if (Formats.OF_LAST_RELEASE < Formats.NEWEST) {
          assertNoWayBack(mqctl, old);
        }
        producers.assertAllCameThrough(client, "t");
        System.out.println(
            producers.acknowledgedCount() + " puts acknowledged, none lost or repeated");
      }
    }
  }

  @Test
  void a_program_that_was_compiled_for_the_last_client_runs_with_this_one() throws Exception {
    Path release = mqctlOf(LAST_RELEASE).getParent().getParent().getParent();
    String page = Files.readString(release.resolve("docs/queue/java-client.md"));
    Path jdk = Path.of(System.getProperty("java.home"), "bin");
    try (Tool mqctl = new Tool()) {
      Files.writeString(mqctl.state().resolve("Orders.java"), page.split("```(java)?\n")[1]);
      mqctl
          .runProgram(jdk.resolve("javac"), "-cp", release + "/mqctl/target/lib/*", "Orders.java")
          .done();
      mqctl.run("cluster up -n 1").done();

      Tool.Ended ended =
          mqctl.runProgram(
              jdk.resolve("java"),
              "-cp",
              ".:" + Tool.root() + "/mqctl/target/lib/*",
              "Orders",
              mqctl.clientUrls("default").getFirst());

      assertEquals("first order", ended.done());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_sidecar_of_the_last_release_still_answers_and_ends_with_its_cluster(
      boolean isSandboxed, @TempDir Path project) throws Exception {
    Path old = mqctlOf(LAST_RELEASE);
    try (Tool mqctl = new Tool()) {
      Path file = Files.copy(Tool.naiveProgram(), project.resolve("naive.yaml"));
      Files.copy(Tool.naiveProgram().resolveSibling("naive.py"), project.resolve("naive.py"));
      Files.writeString(file, Files.readString(file) + (isSandboxed ? "sandbox: true" : ""));
      run(mqctl, old, "cluster up -f " + file);
      ClusterFolder folder = new ClusterFolder(mqctl.folder("naive"));
      ProgramState program = Host.load(folder).flatMap(ClusterState::program).orElseThrow();
      assertTrue(SidecarProcess.isRunning(program));

      mqctl.run("isolate n1").done();
      assertTrue(mqctl.run("fault list -o tsv").done().contains("block"));
      mqctl.run("heal").done();
      mqctl.run("kill n2").done();
      mqctl.run("start n2").done();
      String status = mqctl.run("status").done();
      assertTrue(status.contains("leader") && !status.contains("-1"), status);
      mqctl.run("--yes cluster down naive --purge").done();

      assertFalse(SidecarProcess.isRunning(program));
      assertFalse(Files.exists(folder.path()));
    }
  }

  private static void upgrade(Tool mqctl, Path old, Producers producers) throws Exception {
    producers.awaitMorePuts(PUTS_PER_STEP, DEADLINE);
    // Each version leads the other, and sends it a snapshot, before the last node is upgraded.
    run(mqctl, old, "transfer-leader n3 --timeout 60s");
    mqctl.run("stop n1").done();
    producers.awaitMorePuts(4 * PUTS_PER_STEP, DEADLINE);
    mqctl.run("start n1").done();
    mqctl.run("transfer-leader n1 --timeout 60s").done();
    mqctl.run("stop n2").done();
    producers.awaitMorePuts(4 * PUTS_PER_STEP, DEADLINE);
    run(mqctl, old, "start n2");
    producers.awaitMorePuts(PUTS_PER_STEP, DEADLINE);
    assertEquals(2, states(mqctl, "version").size(), "versions that run");

    mqctl.run("cluster restart --rolling").done();

    String newest = new Formats(Formats.NEWEST, Formats.NEWEST).version();
    waitFor("the newest format")
        .atMost(DEADLINE)
        .until(() -> states(mqctl, "version").equals(Set.of(newest)));
    producers.awaitMorePuts(PUTS_PER_STEP, DEADLINE);
  }

  private static void useWithOldTool(Tool mqctl, Path old) throws Exception {
    List<Long> pids = mqctl.pids("default");
    for (String line :
        List.of(
            "status",
            "explain",
            "events -n 3",
            "topic create u",
            "put u a b",
            "topic list",
            "cluster backup saved",
            "fault add delay --delay 1ms",
            "fault list",
            "heal",
            "transfer-leader --timeout 60s")) {
      run(mqctl, old, line);
    }
    assertEquals("a", run(mqctl, old, "get u"));
    assertEquals(pids, mqctl.pids("default"));
  }

  private static void assertNoWayBack(Tool mqctl, Path old) throws Exception {
    List<Long> pids = mqctl.pids("default");
    Path oldNode = old.getParent().resolveSibling("../mqnode/bin/mqnode").normalize();
    Tool.Ended back =
        mqctl.runProgram(
            Path.of("/usr/bin/env"),
            "MQNODE=" + oldNode,
            mqctl.launcher().toString(),
            "cluster",
            "restart",
            "--rolling");
    assertTrue(back.err().contains("no node was restarted"), back.toString());
    assertEquals(pids, mqctl.pids("default"));
  }

  /** Returns the different values of a field in the states of the nodes. */
  private static Set<String> states(Tool mqctl, String field) {
    try (Http http = new Http(1_000, 1)) {
      JsonObject cluster = mqctl.written("default");
      Set<String> values = new TreeSet<>();
      for (JsonObject node : cluster.objects("nodes")) {
        HttpRequest request =
            HttpRequest.of("GET", "/admin/state")
                .with("Authorization", "Bearer " + cluster.text("adminToken"));
        String url = "http://" + node.text("ip") + ":" + node.number("internalPort");
        values.add(
            String.valueOf(
                http.send(url, request, DEADLINE.toMillis()).json().fields().get(field)));
      }
      return values;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1", "0.2", "0.10.0"})
  void a_running_cluster_of_an_older_release_is_left_alone_and_the_advice_works(String release)
      throws Exception {
    Path old = mqctlOf(release);
    try (Tool mqctl = new Tool()) {
      run(mqctl, old, "cluster up -n 3");
      run(mqctl, old, "topic create t");
      run(mqctl, old, "put t m");
      List<Long> pids = mqctl.pids("default");

      Tool.Ended refused = mqctl.run("cluster restart --rolling");

      assertTrue(
          refused.err().contains("run mqctl cluster down, then mqctl cluster up"),
          refused.toString());
      assertEquals(pids, mqctl.pids("default"));
      assertEquals(3, mqctl.voters());
      mqctl.run("cluster down").done();
      mqctl.run("cluster up").done();
      assertEquals("m", mqctl.run("get t").done());
    }
  }
}
