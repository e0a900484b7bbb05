package io.mq.ctl.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.state.ClusterFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangedSettingsTest {

  @TempDir private Path temporary;

  private static ClusterFile read(Path file) throws Exception {
    return new ClusterFileReader(_ -> {}).read(file);
  }

  private List<String> changed(ClusterFile first, ClusterFile second) {
    StateHome home = StateHome.from(Map.of("XDG_STATE_HOME", temporary.toString()));
    ClusterFolder folder = home.folder("demo");
    folder.writeInitial(first);
    folder.save(new NewCluster(home).create("demo", first));
    return ChangedSettings.of(second, folder.read().orElseThrow(), folder);
  }

  private ClusterFile file(String fields) throws Exception {
    return read(Files.writeString(temporary.resolve("cluster.yaml"), "{" + fields + "}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          nodes: 1;                  nodes: 1, fail_fast: true, heap: 1g;     heap, fail_fast
          nodes: 1, fail_fast: true; nodes: 1;                                fail_fast
          nodes: 1;                  nodes: 1, forward: false, topics: {t: {}}; ''
          nodes: 1;                  nodes: 1, sqs_credentials: "key:secret"; sqs_credentials
          nodes: 1, users: true;     nodes: 1, users: false;                  users
          nodes: 1, users: true;     nodes: 1;                                ''
          nodes: 1;                  nodes: 1, users: true;                   ''
          nodes: 2;                  nodes: [{}, {port: 7, heap: 1g}];        port of n2, heap of n2
          nodes: 2, data: a;         nodes: 2, data: b;                       data of n1 n2
          nodes: 2, data: a;         nodes: 2, data: a;                       ''
          """)
  void only_the_settings_that_differ_are_named(String first, String second, String names)
      throws Exception {
    assertEquals(names, String.join(", ", changed(file(first), file(second))));
  }

  @Test
  void no_example_differs_from_the_cluster_that_it_has_made() throws Exception {
    try (Stream<Path> clusters = Files.list(Path.of("../examples/clusters"))) {
      Stream<Path> files =
          Stream.concat(
              clusters,
              Stream.of("orders", "registers")
                  .map(name -> Path.of("../examples", name, "cluster.yaml")));
      for (Path file : files.filter(it -> it.toString().endsWith(".yaml")).toList()) {
        assertEquals(List.of(), changed(read(file), read(file)), file.toString());
      }
    }
  }
}
