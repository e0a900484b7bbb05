package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import org.junit.jupiter.api.Test;

/**
 * Upgrades a real cluster of the last release. {@code $MQ_RELEASES} names a folder with built
 * checkouts of releases, {@code mq-release-NUMBER}.
 */
class ReleaseUpgradeIT {

  static final String LAST_RELEASE = "0.12.0";
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final int PUTS_PER_STEP = 150;

  static Path mqctlOf(String release) {
    String folder = System.getenv("MQ_RELEASES");
    assumeTrue(folder != null, "MQ_RELEASES is not set");
    Path mqctl = Path.of(folder, "mq-release-" + release, "mqctl/bin/mqctl").toAbsolutePath();
    assumeTrue(Files.exists(mqctl), mqctl + " does not exist");
    return mqctl;
  }

  /** Runs a command with the mqctl of a release, whose launcher must not build it again. */
  static String run(Tool mqctl, Path old, String words) throws Exception {
    String line = "MQ_BUILT='%s' '%s' %s".formatted(checkoutOf(old), old, words);
    return mqctl.shell(mqctl.state(), line).done();
  }

  static Path checkoutOf(Path mqctl) throws IOException {
    return mqctl.toRealPath().getParent().getParent().getParent();
  }

  @Test
  void a_cluster_of_the_last_release_is_upgraded_under_load_and_loses_nothing_with_its_leader()
      throws Exception {
    Path old = mqctlOf(LAST_RELEASE);
    try (Tool mqctl = new Tool()) {
      // With the usual timeouts, a node that has just started may be too slow for a transfer to it.
      Files.writeString(
          mqctl.state().resolve("c.yaml"),
          "nodes: 3\nsnapshots: {everyEntries: 100}\n" + Timings.patient(2_000));
      run(mqctl, old, "cluster up -f c.yaml");
      run(mqctl, old, "topic create t");
      ClientSettings patient = ClientSettings.DEFAULT.withDeadlineMillis((int) DEADLINE.toMillis());
      try (MqClient client = new MqClient(mqctl.clientUrls("default"), patient)) {
        // Enough to share requests.
        Producers producers = Producers.startPaced(client, "t", 12);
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
        if (Formats.OF_LAST_RELEASE < Formats.NEWEST) {
          assertNoWayBack(mqctl, old);
        }
        producers.assertAllCameThrough(client, "t");
      }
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

    // Only nodes of the last release are left to continue the log of the new leader.
    mqctl.run("transfer-leader n1 --timeout 60s").done();
    mqctl.run("kill n1").done();
    producers.awaitMorePuts(PUTS_PER_STEP, DEADLINE);
    mqctl.run("start n1").done();

    mqctl.run("cluster restart --rolling").done();

    awaitNewestFormat(mqctl);
    producers.awaitMorePuts(PUTS_PER_STEP, DEADLINE);
  }

  static void awaitNewestFormat(Tool mqctl) {
    String newest = new Formats(Formats.NEWEST, Formats.NEWEST).version();
    waitFor("the newest format")
        .atMost(DEADLINE)
        .until(() -> states(mqctl, "version").equals(Set.of(newest)));
  }

  private static void assertNoWayBack(Tool mqctl, Path old) throws Exception {
    List<Long> pids = mqctl.pids("default");
    Path oldNode = checkoutOf(old).resolve("mqnode/bin/mqnode");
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
}
