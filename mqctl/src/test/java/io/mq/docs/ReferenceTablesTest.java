package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.ErrorCode.RetryRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables in {@code docs/} match the code. */
class ReferenceTablesTest {

  @Test
  void the_table_of_errors_lists_every_code_as_it_is() throws IOException {
    List<String> expected = new ArrayList<>();
    for (ErrorCode code : ErrorCode.values()) {
      expected.add(
          "| `%s` | %d | %s | %s |"
              .formatted(
                  code,
                  code.httpStatus(),
                  code.isDefinite() ? "no" : "maybe",
                  again(code.retryRule())));
    }

    assertEquals(expected, firstFourColumns(page("queue/http"), "| `[A-Z_]+` \\| \\d+ \\|.*"));
  }

  @Test
  void the_list_of_outages_names_each_once_and_the_readme_counts_them() throws IOException {
    List<String> list =
        page("testing/search").stream()
            .dropWhile(line -> !line.equals("## Outages"))
            .dropWhile(line -> !line.startsWith("- "))
            .takeWhile(line -> !line.isEmpty())
            .toList();
    Matcher names = Pattern.compile("`([a-z-]+)`").matcher(String.join(" ", list));
    assertEquals(
        Stream.of(Outage.values()).map(Outage::word).sorted().toList(),
        names.results().map(name -> name.group(1)).sorted().toList());

    String count = Outage.values().length + " [kinds of outage]";
    assertTrue(String.join(" ", page("../README")).contains(" " + count), count);
  }

  @Test
  void the_page_on_failed_tests_has_the_words_that_a_verdict_prints() throws IOException {
    String text = String.join(" ", page("testing/tests"));
    for (TestEnd end : EnumSet.complementOf(EnumSet.of(TestEnd.PASSED, TestEnd.CANCELLED))) {
      assertTrue(text.contains("`" + end.phrase() + "`"), end.phrase());
    }
  }

  /** Each row of the tables of fields, and the fields of fields that are named in them. */
  @Test
  void the_tables_of_cluster_files_list_every_field_that_is_read() throws IOException {
    List<String> section = page("reference/cluster-file");
    assertEquals(ClusterFileReader.FIELDS, fields(section, "| field |"));
    assertEquals(ClusterFileReader.FIELDS_OF_NODE, fields(section, "| field of a node |"));

    String text = String.join("\n", section);
    NodeTiming.DEFAULT.fields().forEach((field, value) -> assertNamed(text, field, value));
    assertNamed(text, "everyBytes", NodeSnapshots.DEFAULT.everyBytes() / (1 << 20) + " MiB");
    assertNamed(
        text,
        "everyEntries",
        String.format(Locale.ROOT, "%,d", NodeSnapshots.DEFAULT.everyEntries()));
  }

  private static void assertNamed(String text, String field, Object value) {
    String expected = "`" + field + "` (" + value + ")";
    assertTrue(text.contains(expected), expected);
  }

  /** The first words of the rows of the table with that heading; a row may name several. */
  private static List<String> fields(List<String> lines, String heading) {
    List<String> found = new ArrayList<>();
    boolean inside = false;
    for (String line : lines) {
      if (line.startsWith(heading)) {
        inside = true;
      } else if (!line.startsWith("|")) {
        inside = false;
      } else if (inside && !line.startsWith("|---")) {
        Matcher names = Pattern.compile("`([a-z_-]+)`").matcher(line.split(" \\| ")[0]);
        names.results().forEach(name -> found.add(name.group(1)));
      }
    }
    return found;
  }

  private static String again(RetryRule rule) {
    return switch (rule) {
      case NEVER -> "no";
      case ALWAYS -> "yes";
      case WITH_SESSION -> "within a session";
    };
  }

  private static List<String> firstFourColumns(List<String> lines, String row) {
    List<String> found = new ArrayList<>();
    for (String line : lines) {
      if (line.matches("\\" + row)) {
        String[] columns = line.split(" \\| ", 5);
        found.add(String.join(" | ", List.of(columns).subList(0, 4)) + " |");
      }
    }
    return found;
  }

  private static List<String> page(String name) throws IOException {
    return Files.readAllLines(root().resolve("docs").resolve(name + ".md"));
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("README.md"))) {
      here = here.getParent();
    }
    return here;
  }
}
