package io.mq.node.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.node.queue.command.Command;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules, the dashboard and the manual name the metrics that a node exports. */
class MetricNamesTest {

  private static final String METRIC = "\\b(mq_[a-z_]+)";
  private static final String ALERT = "\\b(Mq[A-Z]\\w+)";

  private static String exported;

  /** A leader with TLS and a topic, which has had a request, exports everything. */
  @BeforeAll
  static void scrape() throws IOException {
    Replicas cluster = new Replicas(3);
    cluster.execute(new Command.CreateTopic("t"));
    Instruments instruments = new Instruments(false);
    instruments.responded(new Probes(null, 0).routes().getFirst(), false, 1);
    Resources.Memory memory = new Resources.Memory(1, 2);
    Samples samples = new Samples(instruments);
    samples.addProbes(true, true);
    samples.addReplica(cluster.node(1).status(), 10);
    samples.addTopics(cluster.node(1).sampleTopics(1, _ -> true));
    samples.addResources(
        new Resources(
            new Resources.Identity("n1", "c", "1", Instant.EPOCH),
            memory,
            2,
            memory,
            new Resources.Disk(1, 2, 3, 4, 5, 6),
            Map.of("node", Instant.EPOCH),
            new Resources.Connections(1, 2),
            0),
        1);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(out, samples.build());
    exported = out.toString(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yaml", "alerts-test.yaml", "dashboard.json"})
  void a_file_names_only_series_that_exist(String name) throws IOException {
    Set<String> named = find(METRIC, read("examples/monitoring/" + name));
    assertFalse(named.isEmpty());

    named.removeAll(find("(?m)^" + METRIC, exported));

    assertEquals(Set.of(), named);
  }

  @Test
  void the_manual_lists_exactly_the_metrics_that_exist() throws IOException {
    assertEquals(
        find("# TYPE " + METRIC, exported), find(METRIC, read("docs/operating/monitoring.md")));
  }

  @Test
  void every_alert_is_in_the_manual_and_fires_in_a_test() throws IOException {
    Set<String> alerts = find(ALERT, read("examples/monitoring/alerts.yaml"));

    assertEquals(alerts, find(ALERT, read("docs/operating/monitoring.md")));
    assertEquals(alerts, find(ALERT, read("examples/monitoring/alerts-test.yaml")));
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of("..", file));
  }

  private static Set<String> find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
