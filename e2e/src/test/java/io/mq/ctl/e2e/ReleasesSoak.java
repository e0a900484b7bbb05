package io.mq.ctl.e2e;

import io.mq.shared.wire.DataLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs with real processes what {@link ReleasesIT} runs so only for the oldest and newest release.
 */
class ReleasesSoak {

  private static final String BETWEEN = "io.mq.ctl.e2e.ReleasesIT#between";

  private final ReleasesIT stories = new ReleasesIT();

  @ParameterizedTest
  @MethodSource(BETWEEN)
  void a_stopped_cluster_comes_up_with_its_messages_leases_and_sessions(String release)
      throws Exception {
    stories.a_stopped_cluster_comes_up_with_its_messages_leases_and_sessions(release);
  }

  @ParameterizedTest
  @MethodSource(BETWEEN)
  void a_run_can_be_shrunk(String release) throws Exception {
    stories.a_run_can_be_shrunk(release);
  }

  @ParameterizedTest
  @MethodSource(BETWEEN + "WithUnfinishedWork")
  void an_unfinished_search_goes_on_in_its_folder_and_tries_no_outage_twice(String release)
      throws Exception {
    stories.an_unfinished_search_goes_on_in_its_folder_and_tries_no_outage_twice(release);
  }

  @ParameterizedTest
  @MethodSource(BETWEEN + "WithUnfinishedWork")
  void an_unfinished_crash_test_goes_on(String release) throws Exception {
    stories.an_unfinished_crash_test_goes_on(release);
  }

  @Test
  void a_conversion_that_is_killed_at_random_moments_is_completed_by_the_next() throws Exception {
    Random random = new Random(31);
    for (int round = 0; round < 10; round++) {
      try (Tool mqctl = new Tool()) {
        Fixture fixture = Fixture.unpack("0.1", mqctl);
        List<String> command =
            new ArrayList<>(List.of(Tool.root() + "/mqnode/bin/mqnode", "convert"));
        Stream.of("n1", "n2", "n3").forEach(node -> command.add(fixture.data(node).toString()));
        // Most of its time is the start of the JVM, so the moment is counted from one of its steps.
        Path step =
            fixture
                .data("n" + (1 + random.nextInt(3)))
                .resolve(random.nextBoolean() ? "converting" : DataLayout.OLD_FILES);
        Process process = new ProcessBuilder(command).start();
        while (process.isAlive() && !Files.exists(step)) {
          Thread.sleep(1);
        }
        Thread.sleep(random.nextInt(5));
        process.destroyForcibly();
        System.out.println(
            "killed after "
                + mqctl.folder("default").relativize(step)
                + ", exit code "
                + process.waitFor());

        mqctl.run("cluster up").done();

        fixture.replay("cluster.jsonl", "default");
      }
    }
  }
}
