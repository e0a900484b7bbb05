package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One can read the README in minutes, and the manual in an afternoon. */
class LengthTest {

  private static final Path README = Path.of("../README.md");

  @Test
  void the_first_30_lines_of_the_readme_set_up_mq_and_kill_a_leader() throws IOException {
    String screen = String.join("\n", Files.readAllLines(README).subList(0, 30));
    for (String command : List.of("export PATH=", "mvn ", "cluster up -n 5", "mqctl kill-leader")) {
      assertTrue(screen.contains(command), command);
    }
  }

  @Test
  void the_readme_has_at_most_115_lines() throws IOException {
    int lines = Files.readAllLines(README).size();

    assertTrue(lines <= 115, lines + " lines");
  }

  @Test
  void the_commands_and_screens_of_the_readme_fit_80_columns() throws IOException {
    assertEquals(
        List.of(),
        Pattern.compile("(?s)```.*?```")
            .matcher(Files.readString(README))
            .results()
            .flatMap(block -> block.group().lines())
            .filter(line -> line.length() > 80)
            .toList());
  }

  @Test
  void the_manual_has_at_most_56_000_words() throws IOException {
    Map<Path, Long> pages = wordsByPage();
    long words = pages.values().stream().mapToLong(Long::longValue).sum();

    assertTrue(words <= 56_000, words + " words: " + pages);
  }

  @Test
  void a_page_has_at_most_3_500_words() throws IOException {
    assertEquals(
        List.of(),
        wordsByPage().entrySet().stream().filter(page -> page.getValue() > 3_500).toList());
  }

  /** Counts as {@code wc -w} does. */
  private static Map<Path, Long> wordsByPage() throws IOException {
    Map<Path, Long> words = new TreeMap<>();
    try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        words.put(page, Pattern.compile("\\S+").matcher(Files.readString(page)).results().count());
      }
    }
    return words;
  }
}
