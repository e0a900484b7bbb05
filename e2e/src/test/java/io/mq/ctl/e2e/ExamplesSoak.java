package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts the clusters whose files {@link ExamplesIT} only checks. */
class ExamplesSoak {

  @ParameterizedTest
  @MethodSource("io.mq.ctl.e2e.ExamplesIT#clusterFiles")
  void every_cluster_file_starts_a_cluster_that_serves(Path example, @TempDir Path folder)
      throws Exception {
    Path file = ExamplesIT.onFreePorts(example, folder);
    try (Tool mqctl = new Tool()) {
      mqctl.run("", "cluster", "up", "--name", "demo", "-f", file.toString()).done();
      mqctl.run("topic create t").done();
      mqctl.run("put t hello").done();
      assertEquals("hello", mqctl.run("get t").done());
      mqctl.run("cluster down demo --purge").done();
    }
  }
}
