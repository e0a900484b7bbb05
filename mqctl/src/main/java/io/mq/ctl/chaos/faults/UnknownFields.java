package io.mq.ctl.chaos.faults;

import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.shared.id.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides about the fields that a fault does not have. Releases have ignored them, and people use
 * them for remarks, so they only get a warning. A few fixed ones are refused, because the run would
 * test something other than what its file says.
 */
public final class UnknownFields {

  /** What other tools call a field. Beside the real field, such a name is only a remark. */
  private static final Map<String, String> MISNAMED =
      Map.of(
          "node",
          "nodes",
          "server",
          "nodes",
          "service",
          "nodes",
          "target",
          "nodes",
          "host",
          "nodes",
          "servers",
          "nodes",
          "services",
          "nodes",
          "targets",
          "nodes",
          "hosts",
          "nodes",
          "duration",
          "for");

  /** How other tools switch a fault off. */
  private static final Pattern OFF =
      Pattern.compile("(?i)enabled: (false|no|off)|(disabled|skip): (true|yes|on)");

  private UnknownFields() {}

  /**
   * Warns of the written fields that are no settings of the kind. Returns the settings together
   * with the remarks, which a saved schedule repeats.
   *
   * @param common those of {@link PlannedFault#FIELDS} that the fault has
   * @throws IllegalArgumentException if a field is one of those that mislead
   */
  public static Map<String, String> check(
      FaultKind kind, Map<String, String> written, Set<String> common, Consumer<String> warnings) {
    List<String> unknown =
        written.keySet().stream().filter(field -> kind.setting(field).isEmpty()).toList();
    List<String> misnamed =
        unknown.stream()
            .filter(field -> MISNAMED.containsKey(field) && !common.contains(MISNAMED.get(field)))
            // Releases have taken a sentence under any name.
            .filter(field -> !written.get(field).contains(" ") || selects(written.get(field)))
            .toList();
    if (!misnamed.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no field %s; write %s instead"
              .formatted(
                  kind,
                  String.join(", ", misnamed),
                  String.join(", ", misnamed.stream().map(MISNAMED::get).toList())));
    }
    Map<String, String> kept = new LinkedHashMap<>(written);
    for (String field : unknown) {
      String line = field + ": " + written.get(field);
      if (OFF.matcher(line).matches()) {
        throw new IllegalArgumentException(
            "%s would ignore \"%s\"; to skip the fault, comment it out".formatted(kind, line));
      }
      warnings.accept(kind + " has no field " + field + ", ignored.");
      if (isFieldElsewhere(field)) {
        kept.remove(field);
      }
    }
    return kept;
  }

  /** Code that several kinds share would take such a field for a setting. */
  private static boolean isFieldElsewhere(String field) {
    return PlannedFault.FIELDS.contains(field)
        || FaultCatalog.all().stream().anyMatch(other -> other.setting(field).isPresent());
  }

  /**
   * Returns true if a field without a value is the rest of the field before it. Within braces, YAML
   * reads {@code nodes: n1, n2} and {@code rate: 0,5} as two fields.
   */
  public static boolean continues(FaultKind kind, String field, String value, String rest) {
    if (rest.matches(
        "(?i)(note|comment|remark|tag)s?|description|reason|why|title|label|(expect|observed).*|.*"
            + " .*")) {
      return field.equals("nodes") && selects(rest);
    }
    if (field.equals("nodes")) {
      return selects(rest) || !selects(value);
    }
    boolean isList =
        kind.setting(field)
            .flatMap(Setting::defaultValue)
            .filter(List.class::isInstance)
            .isPresent();
    return isList || (kind.setting(field).isPresent() && rest.matches("\\d+%?"));
  }

  private static boolean selects(String text) {
    return Stream.of(text.split("[\\s,|]+"))
        .allMatch(
            word ->
                NodeSelector.WORDS.contains(word)
                    || word.equals("rest")
                    || NodeId.parseHost(word).isPresent());
  }
}
