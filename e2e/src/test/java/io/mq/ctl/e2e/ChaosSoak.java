package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Chaos runs that find a bug by chance, or that measure time. */
class ChaosSoak {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @TempDir Path folder;

  @Test
  void a_naive_program_fails_within_a_minute() throws Exception {
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -f "
                  + Tool.naiveProgram()
                  + " --faults kill,partition --interval 4s --duration 20s --rate 100 --runs "
                  + folder);

      assertEquals(4, run.status(), run.toString());
      List<String> kinds =
          Json.parse(Files.readString(folder.resolve("latest/verdict.json"))).texts("kinds");
      assertTrue(!Collections.disjoint(kinds, List.of("LOST", "DUPLICATE")), run.toString());
      // Timing decides which of its bugs makes the headline, but each kind gets an explanation.
      assertTrue(run.out().matches("(?s).*\\n  (also )?(LOST|DUPLICATE): \\S.*"), run.out());
    }
  }

  @Test
  void the_faults_of_a_killed_run_end_within_15_seconds() throws Exception {
    ChaosIT.killARun(CLUSTER.take(), folder, Duration.ofSeconds(15));
  }
}
