package io.mq.docs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.adapters.base.ClusterSystem;
import io.mq.ctl.chaos.drive.adapters.maelstrom.MaelstromSystem;
import io.mq.ctl.chaos.drive.adapters.mqnode.Mqnode;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.Setting;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The reference of faults is made from the catalog. */
class FaultTablesTest {

  private static final Path PAGE = Path.of("../docs/reference/fault-kinds.md");

  /** The lines of a cluster file with which another program meets further needs. */
  private static final List<String> OPTIONAL_LINES =
      List.of(
          "sandbox: true",
          "keeps_data: true",
          "disk_faults: true",
          "clock_faults: true",
          "damage: data.wal",
          "members: {remove: leave, add: join}");

  @Test
  void the_page_names_every_kind_of_fault_add_and_every_effect() throws IOException {
    String text = Files.readString(PAGE);
    Stream.concat(
            FaultCatalog.all().stream()
                .filter(kind -> kind.effect().isPresent() || kind.damage().isPresent())
                .map(FaultKind::name),
            Stream.of(Effect.Type.values()).map(Effect.Type::toString))
        .forEach(word -> assertTrue(text.contains("`" + word + "`"), word));
  }

  @Test
  void the_table_of_kinds_lists_every_fault_with_its_needs_settings_and_other_names()
      throws IOException {
    assertRows(
        FaultCatalog.all().stream()
            .map(kind ->
                row(
                    code(Stream.of(kind.name())),
                    kind.needs().stream()
                        .sorted()
                        .map(FaultTablesTest::word)
                        .collect(joining(", ")),
                    code(kind.settings().stream().map(Setting::name)),
                    code(FaultNames.others(kind).stream()))),
        table("| kind |").map(FaultTablesTest::withoutSecondCell));
  }

  @Test
  void the_table_of_needs_says_which_systems_meet_each_need() throws IOException, ConfigException {
    List<String> expected = new ArrayList<>();
    for (Need need : Need.values()) {
      expected.add(
          row(
              word(need),
              meets(Mqnode.traits(3), need) ? "yes" : "no",
              cellOfOtherProgram(need),
              meets(MaelstromSystem.traits(3), need) ? "yes" : "no"));
    }

    assertRows(expected.stream(), table("| need |").map(FaultTablesTest::withoutSecondCell));
  }

  @Test
  void only_the_default_rate_differs_between_fault_add_and_a_schedule() throws IOException {
    for (FaultKind kind : FaultCatalog.all()) {
      for (Setting<?> setting : kind.settings()) {
        if (setting.option().isEmpty()) {
          continue;
        }
        String inSchedule = setting.defaultValue().map(Setting::format).orElse("required");
        String byHand =
            Objects.requireNonNullElse(setting.option().orElseThrow().defaultValue(), "required");
        assertEquals(
            setting.name().equals("rate") ? "1.0" : byHand.replace("ms", ""),
            inSchedule,
            kind.name() + " " + setting.name());
      }
    }

    String sentences =
        "In a schedule, `rate` is 100% by default. All other defaults are those of `fault add`.";
    assertTrue(Files.readString(PAGE).replace('\n', ' ').contains(sentences), sentences);
  }

  /** Returns yes, no, or the fields without which another program does not meet the need. */
  private static String cellOfOtherProgram(Need need) throws ConfigException {
    if (!meets(otherProgram(OPTIONAL_LINES), need)) {
      return "no";
    }
    List<String> required = new ArrayList<>();
    for (String line : OPTIONAL_LINES) {
      List<String> others = new ArrayList<>(OPTIONAL_LINES);
      others.remove(line);
      if (!meets(otherProgram(others), need)) {
        required.add(line.substring(0, line.indexOf(':')));
      }
    }
    return required.isEmpty() ? "yes" : code(required.stream());
  }

  private static Traits otherProgram(List<String> lines) throws ConfigException {
    String yaml = "nodes: 3\ncommand: server\nready: '{port}'\n" + String.join("\n", lines);
    ClusterFile file = new ClusterFileReader(_ -> {}).parse(yaml, false);
    return ClusterSystem.traitsOf(3, file.program().orElseThrow());
  }

  private static boolean meets(Traits system, Need need) {
    return system.offers().refusal(List.of(need)).isEmpty();
  }

  private static String word(Need need) {
    return need.name().toLowerCase(Locale.ROOT);
  }

  private static String code(Stream<String> words) {
    return words.map(word -> "`" + word + "`").collect(joining(", "));
  }

  private static String row(String... cells) {
    return ("| " + String.join(" | ", cells) + " |").replace("  ", " ");
  }

  private static String withoutSecondCell(String row) {
    return row.replaceFirst("^(\\|[^|]*)\\|[^|]*", "$1");
  }

  /** Returns the rows of the table that has this header. */
  private static Stream<String> table(String header) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .dropWhile(line -> !line.startsWith(header))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"));
  }

  /** A failure prints the rows that the page should have. */
  private static void assertRows(Stream<String> expected, Stream<String> actual) {
    assertEquals(
        expected.collect(joining("\n", "\n", "\n")), actual.collect(joining("\n", "\n", "\n")));
  }
}
