package io.mq.ctl.chaos.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.schedule.ScheduleFile;
import io.mq.shared.config.ConfigException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Laws for the fields that a fault does not have, on all kinds and for many names and values. */
class UnknownFieldsTest {

  private static final int STRIDE = 4;

  private static final List<String> REMARKS =
      List.of("the first node dies", "2026-03-01", "12:30", "see https://example.org/7", "v1.2 ok");

  /** Two values of each field, of which neither is a default. */
  private static final Map<String, List<String>> VALUES =
      Map.of(
          "nodes", List.of("n1", "leader"),
          "for", List.of("2s", "1m"),
          "after", List.of("2s", "500ms"),
          "when", List.of("commit > 300", "leader(n2)"),
          "rate", List.of("0.5", "10%"),
          "delayMillis", List.of("70", "300"),
          "port", List.of("80", "5432"),
          "peers", List.of("n2", "n2 n3"),
          "messages", List.of("vote", "append vote"));

  private static final List<String> OTHER_NAMES =
      List.of("date", "message", "server", "target", "time", "signal", "count", "owner", "x");

  private final List<String> warnings = new ArrayList<>();

  /** Reads a fault with its required settings, and more fields as names and values in turn. */
  private PlannedFault fault(FaultKind kind, String... more) throws ConfigException {
    Map<String, String> fields = new LinkedHashMap<>(Map.of("kind", kind.name()));
    kind.settings().stream()
        .filter(setting -> setting.defaultValue().isEmpty())
        .forEach(setting -> fields.put(setting.name(), "2"));
    for (int i = 0; i < more.length; i += 2) {
      fields.put(more[i], more[i + 1]);
    }
    String text =
        fields.entrySet().stream()
            .map(field -> "%s: '%s'".formatted(field.getKey(), field.getValue()))
            .collect(Collectors.joining(", ", "{duration: 1s, faults: [{", "}]}"));
    warnings.clear();
    return ScheduleFile.parse(text, warnings::add).faults().getFirst();
  }

  private static boolean has(FaultKind kind, String field) {
    return PlannedFault.FIELDS.contains(field) || kind.setting(field).isPresent();
  }

  private static Stream<String> typos(String name) {
    int last = name.length() - 1;
    return Stream.of(
        name.substring(0, last),
        name + name.charAt(last),
        name.substring(0, last - 1) + name.charAt(last) + name.charAt(last - 1),
        Character.toUpperCase(name.charAt(0)) + name.substring(1));
  }

  private void assertIgnored(PlannedFault plain, String... fields) throws ConfigException {
    String story = plain.name() + List.of(fields);
    PlannedFault read = fault(plain.kind(), fields);
    assertEquals(plain.nodes(), read.nodes(), story);
    for (FaultKind any : FaultCatalog.all()) {
      for (Setting<?> setting : any.settings()) {
        assertEquals(
            plain.settings().written().get(setting.name()),
            read.settings().written().get(setting.name()),
            story);
      }
    }
    assertEquals(
        List.of(plain.atMillis(), plain.forMillis(), plain.cue()),
        List.of(read.atMillis(), read.forMillis(), read.cue()),
        story);
    assertTrue(warnings.toString().contains("no field " + fields[fields.length - 2]), story);
  }

  private void assertRefused(FaultKind kind, String... fields) {
    String story = kind.name() + List.of(fields);
    String message =
        assertThrows(ConfigException.class, () -> fault(kind, fields), story).getMessage();
    assertTrue(message.contains(fields[fields.length - 2]), story + message);
    assertFalse(message.contains(". "), message);
  }

  @Test
  void a_remark_is_ignored_whatever_it_is_called() throws ConfigException {
    List<String> names =
        Stream.concat(
                Stream.concat(
                        PlannedFault.FIELDS.stream(),
                        FaultCatalog.all().stream()
                            .flatMap(kind -> kind.settings().stream())
                            .map(Setting::name))
                    .distinct()
                    .flatMap(name -> Stream.concat(Stream.of(name), typos(name))),
                OTHER_NAMES.stream())
            .toList();
    int turn = 0;
    for (FaultKind kind : FaultCatalog.scheduled()) {
      PlannedFault plain = fault(kind, "nodes", "n1");
      turn++;
      // The kinds take turns, so that each name meets each remark, on some of them.
      for (int i = turn % STRIDE; i < names.size(); i += STRIDE) {
        if (!has(kind, names.get(i))) {
          assertIgnored(plain, "nodes", "n1", names.get(i), REMARKS.get(turn % REMARKS.size()));
        }
      }
    }
  }

  @Test
  void a_mistyped_field_is_refused_unless_the_real_one_says_the_same() throws ConfigException {
    for (FaultKind kind : FaultCatalog.scheduled()) {
      for (String field : VALUES.keySet().stream().filter(each -> has(kind, each)).toList()) {
        String one = VALUES.get(field).getFirst();
        String other = VALUES.get(field).getLast();
        PlannedFault plain = fault(kind, field, one);
        for (String typo : typos(field).toList()) {
          assertRefused(kind, typo, one);
          assertRefused(kind, field, one, typo, other);
          assertIgnored(plain, field, one, typo, one);
        }
      }
    }
  }

  @Test
  void the_setting_of_another_kind_is_refused() {
    for (FaultKind kind : FaultCatalog.scheduled()) {
      for (String field : VALUES.keySet().stream().filter(each -> !has(kind, each)).toList()) {
        VALUES.get(field).forEach(value -> assertRefused(kind, field, value));
      }
    }
  }

  @Test
  void nodes_under_any_name_are_refused_where_a_random_one_would_be_hit() {
    for (FaultKind kind : FaultCatalog.scheduled()) {
      if (!kind.has(FaultKind.Impact.CLIENTS)) {
        OTHER_NAMES.forEach(
            name ->
                List.of("n1", "leader", "n1, n2")
                    .forEach(nodes -> assertRefused(kind, name, nodes)));
      }
    }
  }

  @Test
  void a_signal_or_a_direction_is_accepted_only_if_it_is_true() throws ConfigException {
    Map<String, List<String>> signals =
        Map.of(
            "kill", List.of("KILL", "SIGKILL", "9"),
            "terminate", List.of("TERM", "sigterm", "15"),
            "pause", List.of("STOP", "SIGSTOP"));
    for (String name : signals.keySet()) {
      PlannedFault plain = fault(FaultCatalog.find(name).orElseThrow());
      for (Map.Entry<String, List<String>> sent : signals.entrySet()) {
        for (String signal : sent.getValue()) {
          if (sent.getKey().equals(name)) {
            assertIgnored(plain, "signal", signal);
          } else {
            assertRefused(plain.kind(), "signal", signal);
          }
        }
      }
    }
    for (String name : List.of("isolate", "partition", "bridge", "client-cut", "stale-leader")) {
      PlannedFault plain = fault(FaultCatalog.find(name).orElseThrow());
      assertIgnored(plain, "direction", "both");
      assertRefused(plain.kind(), "direction", "in");
      assertRefused(plain.kind(), "direction", "out");
    }
  }
}
