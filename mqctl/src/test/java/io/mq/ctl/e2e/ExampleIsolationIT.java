package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** In each example with network faults, the system itself shows that a node is isolated. */
@Tag("soak")
class ExampleIsolationIT {

  private static final Path EXAMPLES = Tool.root().resolve("examples/systems");
  private static final Path PROBE =
      Tool.root().resolve("mqctl/src/test/resources/io/mq/ctl/e2e/reaches.py");
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  static List<String> systems() throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> examples = Files.list(EXAMPLES)) {
      for (Path example : examples.filter(Files::isDirectory).sorted().toList()) {
        if (!Files.readString(example.resolve("cluster.yaml")).contains("no_network_faults:")) {
          names.add(example.getFileName().toString());
        }
      }
    }
    return names;
  }

  @ParameterizedTest
  @MethodSource("systems")
  void an_isolated_node_hears_nothing_until_the_network_heals(String system) throws Exception {
    if (system.equals("kafka")) {
      assumeTrue(Files.exists(EXAMPLES.resolve("kafka/lib")), "see the README of the example");
    } else {
      RequiredProgram.find(system, system + "-server", system.replace("postgresql", "psql"));
    }
    String everything = system.equals("redis") ? "heard: data sentinels" : "heard: data";
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -f " + EXAMPLES.resolve(system + "/cluster.yaml")).done();
      Path state = mqctl.state().resolve("mqctl/clusters/" + system + "/cluster.json");
      waitFor("n3 hears n1").atMost(PATIENCE).until(() -> probe(system, state).equals(everything));

      mqctl.run("isolate n3").done();

      // n1 cannot write until it has a leader again, if that was n3.
      waitFor("n1 writes").atMost(PATIENCE).until(() -> probe(system, state).startsWith("heard:"));
      assertEquals("heard:", probe(system, state));

      mqctl.run("heal").done();

      waitFor("n3 hears n1 again")
          .atMost(PATIENCE)
          .until(() -> probe(system, state).equals(everything));
      // The data of PostgreSQL may be outside the state folder.
      mqctl.run("--no-input cluster down --purge").done();
    }
  }

  private static String probe(String system, Path state) {
    try {
      Process python =
          new ProcessBuilder("/usr/bin/python3", PROBE.toString(), system, state.toString())
              .redirectErrorStream(true)
              .start();
      return new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
