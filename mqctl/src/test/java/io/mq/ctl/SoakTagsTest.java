package io.mq.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No test leaves CI unnoticed: it stays in a share, or a tag says why it cannot. */
class SoakTagsTest {

  private static final String SOAK = "@Tag(\"soak\")";
  private static final String SECOND_TAG = "@Tag\\(\"(share-[1-9][0-9]*|idle|long|extras)\"\\)";

  @Test
  void each_soak_test_names_its_share_or_its_reason_in_the_next_line() throws IOException {
    List<String> tagged = new ArrayList<>();
    List<String> unexplained = new ArrayList<>();
    for (Path source : testSources()) {
      List<String> lines = Files.readAllLines(source).stream().map(String::strip).toList();
      for (int i = 0; i < lines.size(); i++) {
        if (lines.get(i).equals(SOAK)) {
          boolean isExplained = lines.get(i + 1).matches(SECOND_TAG);
          (isExplained ? tagged : unexplained).add(source.getFileName() + ":" + (i + 1));
        }
      }
    }

    assertFalse(tagged.isEmpty(), "the sources were not found");
    assertEquals(List.of(), unexplained, "see the tags in docs/internals/contributing.md");
  }

  private static List<Path> testSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(Path.of(".."))) {
      for (Path tests :
          modules.map(each -> each.resolve("src/test/java")).filter(Files::exists).toList()) {
        try (Stream<Path> files = Files.walk(tests)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    return sources;
  }
}
