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
  void the_readme_has_at_most_1000_words() throws IOException {
    int words = words(README);
    assertTrue(words <= 1_000, words + " words");
  }

  @Test
  void the_first_30_lines_of_the_readme_set_up_mq_and_kill_a_leader() throws IOException {
    String screen = String.join("\n", Files.readAllLines(README).subList(0, 30));
    for (String command : List.of("export PATH=", "mvn ", "cluster up -n 5", "mqctl kill-leader")) {
      assertTrue(screen.contains(command), command);
    }
  }

  @Test
  void the_guides_to_testing_have_at_most_7500_words() throws IOException {
    int words = wordsBelow(Path.of("../docs/testing"));
    assertTrue(words <= 7_500, words + " words");
  }

  @Test
  void the_manual_has_at_most_67000_words() throws IOException {
    int words = wordsBelow(Path.of("../docs"));
    assertTrue(words <= 67_000, words + " words");
  }

  private static int wordsBelow(Path folder) throws IOException {
    int words = 0;
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        words += words(page);
      }
    }
    return words;
  }

  /** Counts as {@code wc -w} does. */
  private static int words(Path page) throws IOException {
    return Files.readString(page).strip().split("\\s+", -1).length;
  }
}
