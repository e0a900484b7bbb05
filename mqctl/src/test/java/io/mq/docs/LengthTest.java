package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pages that a newcomer reads stay short. Limits and rare cases belong in the reference. */
class LengthTest {

  private static final Path README = Path.of("../README.md");

  @Test
  void the_readme_has_at_most_800_words() throws IOException {
    int words = words(README);
    assertTrue(words <= 800, words + " words");
  }

  @Test
  void the_first_30_lines_of_the_readme_set_up_mq_and_kill_a_leader() throws IOException {
    String screen = String.join("\n", Files.readAllLines(README).subList(0, 30));
    for (String command : List.of("export PATH=", "mvn ", "cluster up -n 5", "mqctl kill-leader")) {
      assertTrue(screen.contains(command), command);
    }
  }

  @Test
  void the_guides_to_testing_have_at_most_11000_words() throws IOException {
    int words = 0;
    try (Stream<Path> pages = Files.list(Path.of("../docs/testing"))) {
      for (Path page : pages.toList()) {
        words += words(page);
      }
    }
    assertTrue(words <= 11_000, words + " words");
  }

  /** Counts as {@code wc -w} does. */
  private static int words(Path page) throws IOException {
    return Files.readString(page).strip().split("\\s+", -1).length;
  }
}
