package io.mq.ctl.chaos.faults;

import io.mq.ctl.support.Suggestions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides about the fields that a fault does not have. Such a field is refused if it says something
 * that the fault would not do, because the run would test something other than what its file says.
 * Any other only gets a warning, since releases have ignored it.
 *
 * <p>The name of a field never decides that alone. Its value must mean something for an {@link
 * Aspect} of the fault, and differ from what the fault does.
 */
public final class UnknownFields {

  /** Remarks whatever their value, and two fields of the admin API whose values the run chooses. */
  private static final String IGNORED =
      "(?i)(note|comment|remark|tag)s?|description|reason|why|title|label|(expect|observed).*"
          + "|seed|leaseMillis";

  /** What other tools and our own options call a field. */
  private static final Map<String, String> SYNONYMS =
      Map.ofEntries(
          Map.entry(
              "nodes",
              "(node|target|service|server|host|victim|instance|container|group|selector)s?"),
          Map.entry("for", "duration|length|lasts|lease|timeout"),
          Map.entry("except", "exclude|without"),
          Map.entry("at", "start|time|begin|offset|delay|wait"),
          Map.entry("when", "if|condition|trigger"),
          Map.entry("times", "count|repeat|every|interval"),
          Map.entry("signal", "sig"),
          Map.entry("disabled", "skip"),
          Map.entry("direction", "dir|way"),
          Map.entry("rate", "probability|percent|loss"),
          Map.entry("peers", "to|from|between"),
          Map.entry("messages", "types"),
          Map.entry("delayMillis", "latency"));

  /** From this length on, a name may have two typos. */
  private static final int LONG_NAME = 8;

  private UnknownFields() {}

  /**
   * Warns of the written fields that are no settings of the kind. Returns the settings together
   * with the remarks, which a saved schedule repeats.
   *
   * @param common the fields in {@link PlannedFault#FIELDS} that the fault has, as they are written
   * @throws IllegalArgumentException if a field says something that the fault would not do
   */
  public static Map<String, String> check(
      FaultKind kind,
      Map<String, String> written,
      Map<String, String> common,
      Consumer<String> warnings) {
    Map<String, String> own = new LinkedHashMap<>(written);
    own.keySet().removeIf(field -> kind.setting(field).isEmpty());
    Map<String, String> given = new HashMap<>(common);
    given.putAll(own);
    List<String> refused = new ArrayList<>();
    List<String> meant = new ArrayList<>();
    for (Map.Entry<String, String> field : written.entrySet()) {
      if (own.containsKey(field.getKey())) {
        continue;
      }
      Optional<Aspect> aspect = contradicted(field.getKey(), field.getValue().strip(), kind, given);
      if (aspect.isEmpty()) {
        warnings.accept(kind + " has no field " + field.getKey() + ", ignored.");
      } else if (!aspect.get().isField()) {
        throw new IllegalArgumentException(
            "%s would ignore \"%s: %s\"; %s"
                .formatted(kind, field.getKey(), field.getValue(), advice(kind, aspect.get())));
      } else {
        refused.add(field.getKey());
        meant.add(aspect.get().name());
      }
    }
    if (!refused.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no field %s; write %s instead"
              .formatted(kind, String.join(", ", refused), String.join(", ", meant)));
    }
    Map<String, String> kept = new LinkedHashMap<>(written);
    kept.keySet().removeIf(field -> !own.containsKey(field) && isFieldElsewhere(field));
    return kept;
  }

  /** Code that several kinds share would take such a field for a setting. */
  private static boolean isFieldElsewhere(String field) {
    return PlannedFault.FIELDS.contains(field)
        || FaultCatalog.all().stream().anyMatch(other -> other.setting(field).isPresent());
  }

  private static String advice(FaultKind kind, Aspect aspect) {
    List<String> own = kind.settings().stream().map(Setting::name).toList();
    return switch (aspect.name()) {
      case "times" -> "times requires the field before, so list the fault again to repeat it";
      case "signal", "graceful" ->
          "use kill for SIGKILL, terminate for SIGTERM or pause for SIGSTOP";
      case "end" -> "say with for how long the fault lasts";
      case "except" -> "list the others in nodes";
      case "enabled", "disabled" -> "to skip the fault, comment it out";
      default ->
          own.isEmpty() ? "it has no settings" : "its settings are " + String.join(", ", own);
    };
  }

  /** Returns the aspect about which a field says something that the fault would not do. */
  private static Optional<Aspect> contradicted(
      String field, String value, FaultKind kind, Map<String, String> given) {
    if (value.isEmpty() || field.matches(IGNORED)) {
      return Optional.empty();
    }
    List<Aspect> aspects = Aspect.of(kind, given);
    List<Predicate<Aspect>> clues =
        List.of(
            each -> isNamed(each, field),
            // Beside the real field, one such as previous_duration is a remark.
            each ->
                each.isField()
                    && !given.containsKey(each.name())
                    && isPartlyNamed(each, field, value),
            each -> each.isTelltale().test(value));
    for (Predicate<Aspect> clue : clues) {
      List<Aspect> meant = aspects.stream().filter(clue).filter(each -> each.takes(value)).toList();
      if (!meant.isEmpty()) {
        return Optional.of(meant.getFirst())
            .filter(_ -> meant.stream().noneMatch(each -> each.agreesWith(value)));
      }
    }
    return Optional.empty();
  }

  /** Only a field that the fault has can have been mistyped. */
  private static boolean isNamed(Aspect aspect, String field) {
    String word = field.toLowerCase(Locale.ROOT).replaceAll("[_-]", "");
    String name = aspect.name().toLowerCase(Locale.ROOT);
    int typos = !aspect.isField() || name.length() < 3 ? 0 : name.length() < LONG_NAME ? 1 : 2;
    return isWordFor(aspect, word.replaceFirst("(ms|millis)$", ""))
        || (Math.abs(word.length() - name.length()) <= typos
            && Suggestions.distance(word, name) <= typos);
  }

  private static boolean isPartlyNamed(Aspect aspect, String field, String value) {
    // Any word could be a service, so host_os: linux would count.
    return (!aspect.name().equals("nodes") || Aspect.selects(value))
        && Stream.of(field.split("[\\s_-]+|(?<=[a-z])(?=[A-Z])"))
            .anyMatch(word -> isWordFor(aspect, word.toLowerCase(Locale.ROOT)));
  }

  private static boolean isWordFor(Aspect aspect, String word) {
    return word.equalsIgnoreCase(aspect.name().replace("Millis", ""))
        || word.matches(SYNONYMS.getOrDefault(aspect.name(), aspect.name()));
  }

  /**
   * Returns true if a field without a value is the rest of the field before it. Within braces, YAML
   * reads {@code nodes: n1, n2} and {@code rate: 0,5} as two fields.
   */
  public static boolean continues(FaultKind kind, String field, String value, String rest) {
    if (rest.matches(IGNORED) || rest.contains(" ")) {
      return field.equals("nodes") && Aspect.selects(rest);
    }
    if (field.equals("nodes")) {
      return Aspect.selects(rest) || !Aspect.selects(value);
    }
    boolean isList =
        kind.setting(field)
            .flatMap(Setting::defaultValue)
            .filter(List.class::isInstance)
            .isPresent();
    return isList || (kind.setting(field).isPresent() && rest.matches("\\d+%?"));
  }
}
