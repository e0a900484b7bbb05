package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.shared.wire.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All files agree on the version, and on the numbers of the releases. */
class VersionsTest {

  private static final Path ROOT = Path.of("..");
  private static final String UPGRADING = "docs/operating/upgrading.md";

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          mqnode/chart/Chart.yaml;   (?m)^(?:version|appVersion): (.*)
          docs/queue/java-client.md; mq-client</artifactId>\\s*<version>(.*)<
          docs/testing/junit.md;     (?:-Dversion=|mq-junit:)([\\w.-]+)
          examples/junit/pom.xml;    mq-junit</artifactId>\\s*<version>(.*)<
          examples/orders/pom.xml;   mq-junit</artifactId>\\s*<version>(.*)<
          """)
  void a_file_names_the_version_of_the_programs(String file, String pattern) throws IOException {
    assertEquals(Set.of(Version.current()), Set.copyOf(find(file, pattern)));
  }

  @Test
  void each_release_has_a_row_an_entry_in_the_changelog_and_steps_to_upgrade() throws IOException {
    List<String> releases = find(UPGRADING, "(?m)^\\| ([0-9]+\\.[0-9.]+)");

    assertEquals(Version.current(), releases.getFirst());
    assertEquals(releases, find("CHANGELOG.md", "(?m)^## (.*)"));
    assertEquals(releases.subList(1, 2), find(UPGRADING, "(?m)^## From ([0-9.]+)"));
    assertEquals(
        releases.subList(2, releases.size()), find(UPGRADING, "(?m)^- \\*\\*From ([0-9.]+):"));
  }

  @Test
  void only_the_table_of_releases_names_their_commits() throws IOException {
    List<String> commits = find(UPGRADING, "\\| ([0-9a-f]{8}) \\|");
    assertFalse(commits.isEmpty());

    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        String name = ROOT.relativize(page).toString();
        List<String> named = find(name, "(" + String.join("|", commits) + ")");
        assertEquals(name.equals(UPGRADING) ? commits : List.of(), named, name);
      }
    }
  }

  private static List<String> find(String file, String pattern) throws IOException {
    String text = Files.readString(ROOT.resolve(file));
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
