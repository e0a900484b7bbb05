package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * An example works on a cluster of its own. This also covers the examples that no test can run. A
 * command without a name would reach whichever cluster the reader has.
 */
class OwnClusterTest {

  private static final Path ROOT = Path.of("..");

  /** Its tour uses the reader's current cluster, and so must take nothing from it. */
  private static final Path README = ROOT.resolve("README.md");

  private static final String NAME = "(?!default\\b|shop\\b)[a-z][\\w-]*";

  @Test
  void a_page_removes_only_a_cluster_that_it_has_named_and_started() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (Path page : pages()) {
      String text = Files.readString(page);
      for (MatchResult purge : find("mqctl [^`\n]*cluster down ([^`\n]*)--purge", text)) {
        String name = purge.group(1).strip();
        boolean isOwn =
            name.matches(NAME)
                && !find("(export MQ_CLUSTER=|cluster up )" + name + "\\s", text).isEmpty();
        // NAME is for the reader to fill in.
        if (!isOwn && !name.equals("NAME")) {
          wrong.add(page + ": " + purge.group());
        }
      }
    }

    assertEquals(List.of(), wrong);
  }

  @Test
  void an_example_that_starts_a_cluster_names_it_for_all_its_commands() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (Path page : pages()) {
      for (MatchResult block : find("(?ms)^```\\w*\n(.*?)^```", Files.readString(page))) {
        String code = block.group(1);
        boolean isSelected =
            !find("(?s)export MQ_CLUSTER=" + NAME + "\n.*cluster up", code).isEmpty();
        if (!isSelected && !page.equals(README)) {
          unnamedFromTheStart(code).forEach(line -> wrong.add(page + ": " + line));
        }
      }
    }

    assertEquals(List.of(), wrong);
  }

  @Test
  void the_readme_starts_one_cluster_and_ends_by_stopping_it_with_its_data() throws IOException {
    List<String> commands =
        find("(?m)^(?:\\$ |mqctl/bin/)?(?:mqctl )?(cluster [^#\n]*)", Files.readString(README))
            .stream()
            .map(command -> command.group(1).strip())
            .toList();

    assertEquals(List.of("cluster up -n 5", "cluster down"), commands);
  }

  private static List<String> unnamedFromTheStart(String code) {
    return code.lines()
        .dropWhile(line -> !line.matches(".*mqctl .*cluster up.*"))
        .filter(line -> line.contains("mqctl "))
        .filter(line -> find("(cluster up|cluster down|--name|--cluster) " + NAME, line).isEmpty())
        .toList();
  }

  private static List<MatchResult> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (String place : List.of("README.md", "docs", "examples")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(place))) {
        List<Path> found = files.filter(file -> file.toString().endsWith(".md")).toList();
        assertFalse(found.isEmpty(), place);
        pages.addAll(found);
      }
    }
    return pages;
  }
}
