package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.RequiredProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This version does what the last release did; see {@code scripts/compare}. */
class BehaviourIT {

  private static final int SKIPPED_A_STORY = 3;

  @Test
  void each_recorded_use_has_the_same_result_or_a_corrected_one() throws Exception {
    RequiredProgram.find("curl");

    Tool.Ended compared = compare();

    assumeTrue(compared.status() != SKIPPED_A_STORY, compared.out());
    assertEquals(0, compared.status(), compared.out());
  }

  @Test
  void a_difference_is_shown_with_its_use_and_both_results(@TempDir Path checkout)
      throws Exception {
    Path mqctl = Files.createDirectories(checkout.resolve("mqctl/bin")).resolve("mqctl");
    Files.writeString(mqctl, "#!/bin/sh\necho 'out of order'; exit 9\n");
    assertTrue(mqctl.toFile().setExecutable(true));

    Tool.Ended compared = compare("--checkout", checkout.toString(), "secrets");

    assertEquals(1, compared.status(), compared.out());
    for (String part :
        List.of("use: mqctl chaos run", "fact: exit\nwas: 5\nnow: 9\n", "# | out of order")) {
      assertTrue(compared.out().contains(part), compared.out());
    }
  }

  /** The script limits the time of each command. A limit for all would depend on the load. */
  private static Tool.Ended compare(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(words));
    command.addFirst(Tool.root().resolve("scripts/compare").toString());
    command.addFirst(RequiredProgram.find("python3").toString());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Tool.Ended(process.waitFor(), output, "");
  }
}
