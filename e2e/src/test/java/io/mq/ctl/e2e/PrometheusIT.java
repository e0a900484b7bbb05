package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real Prometheus, with the files in {@code examples/monitoring}. */
class PrometheusIT {

  private static final Path FILES = Tool.root().resolve("examples/monitoring");
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path folder;

  private final String address = "127.0.0.1:" + RealCluster.freePorts(1).getFirst();

  @Test
  void the_alert_rules_pass_their_tests() throws Exception {
    promtool("", "check", "config", "prometheus.yaml");
    promtool("", "test", "rules", "alerts-test.yaml");
  }

  @Test
  void three_nodes_are_scraped_and_stopping_two_fires_the_alert_for_a_lost_quorum()
      throws Exception {
    Path program = RequiredProgram.find("prometheus");
    try (RealCluster cluster = RealCluster.start(3, RealCluster.STABLE_LEADER)) {
      String topic = cluster.awaitLeader().clientUrl() + "/v1/topics/orders";
      cluster.send(request(topic).PUT(BodyPublishers.noBody()));
      cluster.send(request(topic + "/messages").POST(BodyPublishers.ofString("first")));
      for (String url : cluster.clientUrls()) {
        promtool(cluster.send(request(url + "/metrics")).body(), "check", "metrics");
      }
      Process prometheus = start(program, cluster.clientUrls());
      try {
        awaitSeries(cluster, "mq_ready == 1", 3);
        awaitSeries(cluster, "mq_topic_oldest_message_age_seconds{topic='orders'} > 0", 3);
        awaitSeries(cluster, "mq:up == 1", 3);
        assertEquals(
            0, query(cluster, "ALERTS{alertname='MqQuorumLost',alertstate='firing'}").size());
        everyPanelHasData(cluster, topic);

        assertEquals(0, cluster.nodes().get(0).terminate());
        assertEquals(0, cluster.nodes().get(1).terminate());

        awaitSeries(cluster, "ALERTS{alertname='MqQuorumLost',alertstate='firing'}", 1);
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
    }
  }

  /** Only the panel for certificates stays empty, because this cluster has none. */
  private void everyPanelHasData(RealCluster cluster, String topic) throws IOException {
    List<String> queries =
        JSON.readTree(FILES.resolve("dashboard.json").toFile()).findValuesAsString("expr");
    assertFalse(queries.isEmpty());
    for (String each : queries) {
      String query = each.replace("$job", "mq").replace("$__rate_interval", "1m");
      waitFor(query)
          .until(() -> {
            cluster.send(request(topic + "-missing")); // For the rate of refusals.
            return !query(cluster, query).isEmpty() || query.contains("certificate");
          });
    }
  }

  private Process start(Path program, List<String> nodeUrls) throws IOException {
    List<String> targets = nodeUrls.stream().map(url -> URI.create(url).getAuthority()).toList();
    Files.copy(FILES.resolve("alerts.yaml"), folder.resolve("alerts.yaml"));
    Files.writeString(
        folder.resolve("prometheus.yaml"),
        Files.readString(FILES.resolve("prometheus.yaml"))
            .replace("_interval: 5s", "_interval: 2s")
            .replaceFirst("targets: .*", "targets: " + JSON.writeValueAsString(targets)));
    return new ProcessBuilder(
            program.toString(),
            "--config.file=prometheus.yaml",
            "--storage.tsdb.path=data",
            "--web.listen-address=" + address)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  private void awaitSeries(RealCluster cluster, String query, int count) {
    waitFor(query)
        .ignoreException(UncheckedIOException.class) // Until Prometheus has started.
        .until(() -> query(cluster, query), series -> series.size() == count);
  }

  private JsonNode query(RealCluster cluster, String query) throws IOException {
    String encoded = URLEncoder.encode(query, StandardCharsets.UTF_8);
    HttpResponse<String> response =
        cluster.send(request("http://" + address + "/api/v1/query?query=" + encoded));
    if (response.statusCode() == 503) {
      return JSON.createArrayNode(); // It is starting.
    }
    assertEquals(200, response.statusCode(), query + ": " + response.body());
    return JSON.readTree(response.body()).at("/data/result");
  }

  private static HttpRequest.Builder request(String url) {
    return HttpRequest.newBuilder(URI.create(url));
  }

  private static void promtool(String input, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addFirst(RequiredProgram.find("promtool").toString());
    Process promtool =
        new ProcessBuilder(command).directory(FILES.toFile()).redirectErrorStream(true).start();
    try (OutputStream in = promtool.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, promtool.waitFor(), output);
  }
}
