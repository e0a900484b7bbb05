package io.mq.docs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.Setting;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.fault.Shape;
import io.mq.ctl.systems.maelstrom.MaelstromSystem;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.MessageType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The reference of faults is made from the catalog. */
class FaultTablesTest {

  private static final Path PAGE = Path.of("../docs/reference/faults.md");

  @Test
  void the_page_names_every_kind_and_option_of_fault_add() throws IOException {
    String text = Files.readString(PAGE);
    FaultCatalog.all().stream()
        .filter(kind -> kind.effect().isPresent() || kind.damage().isPresent())
        .flatMap(kind -> Stream.concat(Stream.of(kind.name()), options(kind)))
        .forEach(word -> assertTrue(text.contains("`" + word + "`"), word));
  }

  @Test
  void the_table_of_chaos_lists_every_kind_of_fault_and_stars_those_for_other_programs()
      throws IOException {
    List<String> ofOthers = new SupportedFaults(MaelstromSystem.traits(3)).names();
    assertTable(
        "| kind |",
        FaultCatalog.scheduled().stream()
            .map(
                kind ->
                    row(
                        code(Stream.concat(Stream.of(kind.name()), kind.aliases().stream()))
                            + (ofOthers.contains(kind.name()) ? "*" : ""),
                        kind.summary(),
                        kind.needs().stream()
                            .sorted()
                            .map(need -> need.name().toLowerCase(Locale.ROOT))
                            .collect(joining(", ")),
                        code(kind.settings().stream().map(Setting::name)))));
  }

  @Test
  void the_page_names_every_effect_shape_and_kind_of_message() throws IOException {
    String text = Files.readString(PAGE);
    Stream.of(List.of(Effect.Type.values()), List.of(Shape.values()), MessageType.OF_MQNODE)
        .flatMap(List::stream)
        .forEach(word -> assertTrue(text.contains("`" + word + "`"), word.toString()));
  }

  private static Stream<String> options(FaultKind kind) {
    return kind.settings().stream()
        .flatMap(each -> each.option().stream())
        .map(Setting.Option::name);
  }

  private static String code(Stream<String> words) {
    return words.map(word -> "`" + word + "`").collect(joining(", "));
  }

  private static String row(String... cells) {
    return ("| " + String.join(" | ", cells) + " |").replace("  ", " ");
  }

  /** A failure prints the rows that the page should have. */
  private static void assertTable(String header, Stream<String> rows) throws IOException {
    assertEquals(
        rows.collect(joining("\n", "\n", "\n")),
        Files.readAllLines(PAGE).stream()
            .dropWhile(line -> !line.startsWith(header))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .collect(joining("\n", "\n", "\n")));
  }
}
