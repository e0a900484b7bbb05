package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The owner's uses fit on the first screen of the README. */
class LengthTest {

  private static final Path README = Path.of("../README.md");

  @Test
  void the_first_30_lines_of_the_readme_set_up_mq_and_kill_a_leader() throws IOException {
    String screen = String.join("\n", Files.readAllLines(README).subList(0, 30));
    for (String command : List.of("export PATH=", "mvn ", "cluster up -n 5", "mqctl kill-leader")) {
      assertTrue(screen.contains(command), command);
    }
  }
}
