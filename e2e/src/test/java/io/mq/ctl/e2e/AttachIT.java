package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses nodes that were started by hand. */
class AttachIT {

  private static RealCluster cluster;

  private Tool mqctl;

  @BeforeAll
  static void startNodes() throws Exception {
    cluster = RealCluster.start(3, RealCluster.STABLE_LEADER);
  }

  @AfterAll
  static void stopNodes() {
    cluster.close();
  }

  @BeforeEach
  void openTool() throws Exception {
    mqctl = new Tool(Map.of("MQ_ADMIN_TOKEN", RealCluster.TOKEN));
    cluster.startAll();
    cluster.awaitLeader();
    cluster.awaitConvergence();
  }

  @AfterEach
  void closeTool() throws IOException {
    mqctl.close();
  }

  @Test
  void one_url_is_enough_for_all_commands_that_speak_http() throws Exception {
    mqctl.run("cluster attach prod " + node(2).clientUrl()).done();

    assertEquals(cluster.clientUrls(), mqctl.clientUrls("prod"));
    mqctl.awaitVoters(3);
    mqctl.run("topic create orders").done();
    mqctl.run("put orders first second").done();
    assertEquals("first", mqctl.run("get orders").done());
    awaitOutput("and can commit", "explain");
    awaitOutput("leader", "events");
    assertContains("n3", mqctl.run("watch --frames 1").done());
    assertContains("attached", mqctl.run("cluster list").done());
    mqctl.run("transfer-leader --timeout 60s").done();
    mqctl
        .run("--yes bench get --prefill 100 --warmup 0s -d 2m")
        .done(); // It ends with the messages.
    Path backup = mqctl.state().resolve("backup");
    assertContains("Saved", mqctl.run("cluster backup " + backup).err());
  }

  @Test
  void nothing_stops_its_nodes_or_deletes_their_data() throws Exception {
    attach("");
    mqctl.run("topic create kept").done();
    mqctl.run("put kept safe").done();

    for (String command :
        List.of(
            "kill n1",
            "kill-leader",
            "stop n1",
            "start n1",
            "restart n1",
            "pause n1",
            "resume n1",
            "wipe n1",
            "crash-loop n1",
            "logs n1",
            "cluster restart",
            "cluster restart --rolling",
            "cluster up",
            "cluster add",
            "cluster scale 5",
            "node rejoin n1",
            "cluster export",
            "tls enable",
            "cluster backup --offline unused",
            "cluster down",
            "cluster down --purge")) {
      Tool.Ended refused = mqctl.run("--yes " + command);
      assertEquals(2, refused.status(), command + ": " + refused);
      assertTrue(refused.err().matches("mqctl: .* attached.*\\.\n"), command + ": " + refused);
    }
    mqctl.run("cluster detach prod").done();

    assertFalse(Files.exists(mqctl.folder("prod")));
    attach("");
    mqctl.awaitVoters(3);
    assertEquals("safe", mqctl.run("get kept").done());
  }

  @Test
  void faults_and_deletions_need_consent_unless_the_cluster_is_one_for_testing() throws Exception {
    attach("");
    Path script = Files.writeString(mqctl.state().resolve("script.mq"), "isolate followers\n");

    for (String command :
        List.of(
            "isolate n1",
            "--no-input isolate leader",
            "partition n1|rest",
            "fault add delay --delay 1ms",
            "fault add clock-drift n1 --speed 2",
            "elect n1",
            "power-loss n1",
            "chaos run",
            "topic purge orders",
            "topic delete orders",
            "topic set orders --ttl 1s",
            "bench get --topic orders",
            "cluster remove n3",
            "cluster scale 1",
            "node rejoin n3",
            "run " + script)) {
      Tool.Ended refused = mqctl.run(command);
      assertNotEquals(0, refused.status(), command);
      assertContains("may be in production, so nothing was done", refused.err());
    }
    assertEquals("[]", mqctl.look("-o json fault list").done().replaceAll("\\s", ""));

    mqctl.run("fault add delay --delay 1ms --yes").done();
    attach(" --testing");
    mqctl.run("fault add delay --delay 2ms").done();
    assertContains("Cleared 6 faults", mqctl.run("heal").err());
  }

  @Test
  void a_chaos_run_chooses_only_faults_that_need_no_process() throws IOException {
    attach(" --testing");
    Path runs = mqctl.state().resolve("runs");
    String run = "chaos run --rate 50 --runs " + runs;

    Tool.Ended refused = mqctl.run(run + " --faults kill");
    // Only its schedule counts, so this run asks for more than any machine can do.
    Tool.Ended brief = mqctl.run(run + " --duration 2s --interval 200ms --seed 1 --minimum 100000");

    assertEquals(2, refused.status(), refused.toString());
    assertEquals(5, brief.status(), brief.toString());
    String schedule = Files.readString(runs.resolve("latest/schedule.yaml"));
    assertContains("kind: ", schedule);
    assertFalse(schedule.matches("(?s).*kind: \"?(kill|pause|power).*"), schedule);
  }

  @Test
  void a_chaos_run_with_a_fault_of_the_network_passes() throws IOException {
    attach(" --testing");
    long commit =
        Tool.rows(mqctl.run("-o json status").done()).stream()
            .mapToLong(row -> row.number("commit", 0))
            .max()
            .orElseThrow();
    Path schedule =
        Files.writeString(
            mqctl.state().resolve("schedule.yaml"),
            """
            duration: 5m
            linger: 100ms
            faults:
              - {when: commit >= %d, kind: isolate, nodes: follower, until: acknowledged >= 10, for: 2m}
            """
                .formatted(commit + 50));

    String verdict =
        mqctl
            .run(
                "chaos run --rate 50 --minimum 1 --schedule %s --runs %s"
                    .formatted(schedule, mqctl.state().resolve("runs")))
            .done();

    assertContains(": OK ", verdict);
  }

  @Test
  void a_node_that_does_not_answer_is_unreachable_and_not_said_to_be_down() throws Exception {
    attach("");
    RealNode follower = cluster.awaitLeader() == node(3) ? node(2) : node(3);

    follower.kill();

    awaitOutput("unreachable", "status");
    assertContains(follower.id() + " of cluster prod does not answer", mqctl.run("doctor").out());
    awaitOutput(follower.id() + " does not answer at " + follower.peerUrl(), "explain");
  }

  @Test
  void mappings_apply_to_all_connections_and_to_redirects() throws Exception {
    RealNode leader = cluster.awaitLeader();
    RealNode follower = leader == node(1) ? node(2) : node(1);
    String advertised = leader.clientUrl().substring("http://".length());
    try (Tunnel tunnel = new Tunnel(URI.create(leader.clientUrl()).getPort())) {
      mqctl
          .run(
              "cluster attach prod %s --map %s=%s"
                  .formatted(follower.peerUrl(), advertised, tunnel.address()))
          .done();
      mqctl.run("topic create mapped").done();
      mqctl.run("put mapped " + "m".repeat(50_000)).done();
      assertTrue(tunnel.bytes() > 50_000);
    }

    // With the leader out of reach, a follower forwards.
    mqctl.run("put mapped m").done();
  }

  @Test
  void a_failed_attempt_says_why_and_saves_nothing() throws Exception {
    Path wrong = Files.writeString(mqctl.state().resolve("token"), "wrong\n");
    String nobody = "http://127.0.0.1:" + RealCluster.freePorts(1).getFirst();

    assertRefused(1, "refused the admin token", node(1).peerUrl() + " --token-file " + wrong);
    assertRefused(3, "does not answer: connection refused", nobody);
    assertRefused(2, "expected a URL such as", "127.0.0.1:5001");
    assertRefused(2, "--map must be", nobody + " --map a");
    assertRefused(2, "need URLs that begin with https", nobody + " --ca ca.pem");
  }

  @Test
  void the_folder_of_a_local_cluster_is_never_taken_over() throws Exception {
    Path data = Files.createDirectories(mqctl.folder("prod").resolve("n1/data"));

    Tool.Ended refused = mqctl.run("cluster attach prod " + node(1).peerUrl());

    assertContains("the name prod belongs to another cluster", refused.err());
    assertEquals(2, mqctl.run("cluster detach prod").status());
    assertTrue(Files.exists(data));
  }

  private void assertRefused(int status, String reason, String arguments) {
    Tool.Ended ended = mqctl.run("cluster attach prod " + arguments);
    assertEquals(status, ended.status(), ended.toString());
    assertContains(reason, ended.err());
    assertFalse(Files.exists(mqctl.folder("prod")));
  }

  private void attach(String options) {
    mqctl.run("cluster attach prod " + node(1).peerUrl() + options).done();
    mqctl.run("cluster use prod").done();
  }

  /** In one reading, a node of a busy machine may not answer in time. */
  private void awaitOutput(String expected, String command) {
    waitFor(command).untilAsserted(() -> assertContains(expected, mqctl.run(command).done()));
  }

  private static RealNode node(int number) {
    return cluster.nodes().get(number - 1);
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
