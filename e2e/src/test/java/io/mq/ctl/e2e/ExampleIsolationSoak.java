package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In the examples, the system itself shows that a node is isolated. */
class ExampleIsolationSoak {

  private static final Path EXAMPLES = Tool.root().resolve("examples/systems");
  private static final Path PROBE =
      Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/reaches.py");
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "postgresql", "kafka", "nats", "redis", "serf"})
  void an_isolated_node_hears_nothing_until_the_network_heals(String system) throws Exception {
    if (system.equals("kafka")) {
      assumeTrue(Files.exists(EXAMPLES.resolve("kafka/lib")), "see the README of the example");
    } else if (system.equals("redis")) {
      RequiredProgram.find("redis-sentinel");
      RequiredProgram.requirePythonModule("/usr/bin/python3", "redis");
    } else {
      RequiredProgram.find(system, system + "-server", system.replace("postgresql", "psql"));
    }
    String everything = system.equals("redis") ? "heard: data sentinels" : "heard: data";
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -f " + EXAMPLES.resolve(system + "/cluster.yaml")).done();
      waitFor("n3 hears n1").atMost(PATIENCE).until(() -> probe(mqctl, system).equals(everything));

      mqctl.run("isolate n3").done();

      // n1 cannot write until it has a leader again, if that was n3.
      waitFor("n1 writes").atMost(PATIENCE).until(() -> probe(mqctl, system).startsWith("heard:"));
      assertEquals("heard:", probe(mqctl, system));

      mqctl.run("heal").done();

      waitFor("n3 hears n1 again")
          .atMost(PATIENCE)
          .until(() -> probe(mqctl, system).equals(everything));
      mqctl.run("--no-input cluster down " + system + " --purge").done();
    }
  }

  /** Runs the probe where the clients are. */
  private static String probe(Tool mqctl, String system) throws Exception {
    String state = mqctl.state().resolve("mqctl/clusters/" + system + "/cluster.json").toString();
    Path python = Path.of("/usr/bin/python3");
    String script = Files.readString(PROBE);
    Ended ended =
        system.equals("nats")
            ? mqctl.runProgram(python, "-c", script, system, state)
            : mqctl.runProgram(
                mqctl.launcher(),
                "exec",
                "client",
                "--",
                python.toString(),
                "-c",
                script,
                system,
                state);
    return ended.out().strip();
  }
}
