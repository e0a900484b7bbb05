package io.mq.docs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.Setting;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.systems.maelstrom.MaelstromSystem;
import io.mq.ctl.cluster.fault.Shape;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.MessageType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

  @Test
  void the_page_names_every_default_that_differs_between_fault_add_and_a_schedule()
      throws IOException {
    Map<String, List<String>> differing = new LinkedHashMap<>();
    for (FaultKind kind : FaultCatalog.all()) {
      for (Setting<?> setting : kind.settings()) {
        String inSchedule = setting.defaultValue().map(Object::toString).orElse("required");
        setting
            .option()
            .map(option -> Objects.requireNonNullElse(option.defaultValue(), "required"))
            .filter(byHand -> !byHand.replace("ms", "").replace("100%", "1.0").equals(inSchedule))
            .ifPresent(
                byHand -> {
                  assertEquals("rate 1.0", setting.name() + " " + inSchedule, kind.name());
                  differing.computeIfAbsent(byHand, _ -> new ArrayList<>()).add(kind.name());
                });
      }
    }

    String expected =
        differing.entrySet().stream()
            .map(
                each ->
                    each.getKey()
                        + " for "
                        + code(each.getValue().stream()).replaceFirst(", ([^,]*)$", " and $1"))
            .collect(joining(", and to ", "`--rate` defaults to ", "."));
    assertTrue(Files.readString(PAGE).replace('\n', ' ').contains(expected), expected);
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
