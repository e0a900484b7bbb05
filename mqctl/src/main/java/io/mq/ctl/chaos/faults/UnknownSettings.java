package io.mq.ctl.chaos.faults;

import io.mq.ctl.support.Suggestions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides about the fields that a fault does not have. Releases ignored them on many kinds, so a
 * remark such as {@code comment} only gets a warning. A field that was meant to change the fault is
 * refused, because the run would test something other than what its file says.
 */
final class UnknownSettings {

  /** Fields of the admin API. A schedule may have them, but the run chooses their values. */
  private static final List<String> IGNORED = List.of("seed", "leaseMillis");

  /** What other tools and our own options call a field. */
  private static final Map<String, List<String>> SYNONYMS =
      Map.of(
          "nodes",
              List.of(
                  "target",
                  "targets",
                  "service",
                  "services",
                  "host",
                  "hosts",
                  "victim",
                  "victims",
                  "on",
                  "groups",
                  "selector",
                  "from"),
          "for", List.of("duration", "length", "lasts", "lease", "timeout", "end"),
          "at", List.of("start", "time", "begin", "offset", "delay", "wait"),
          "when", List.of("if", "condition", "trigger"),
          "times", List.of("count", "repeat", "every", "interval"),
          "kind", List.of("signal"),
          "rate", List.of("probability", "percent", "loss"),
          "peers", List.of("to"),
          "messages", List.of("types"),
          "delayMillis", List.of("latency"));

  private UnknownSettings() {}

  /** Warns of each unknown field, or throws an {@link IllegalArgumentException}. */
  static void check(FaultKind kind, Collection<String> given, Consumer<String> warnings) {
    List<String> own = kind.settings().stream().map(Setting::name).toList();
    List<String> refused = new ArrayList<>();
    List<String> meant = new ArrayList<>();
    for (String field : given.stream().filter(each -> !own.contains(each)).toList()) {
      List<String> near =
          similar(field, Stream.concat(PlannedFault.FIELDS.stream(), own.stream()).toList());
      if (IGNORED.contains(field)
          || (near.isEmpty() && kind.effect().isEmpty() && !isSettingOfAny(field))) {
        warnings.accept(kind + " has no field " + field + ", ignored.");
      } else {
        refused.add(field);
        near.stream().limit(1).forEach(meant::add);
      }
    }
    if (!refused.isEmpty()) {
      String advice =
          meant.size() == refused.size()
              ? "write " + String.join(", ", meant) + " instead"
              : own.isEmpty() ? "it has no settings" : "its settings are " + String.join(", ", own);
      throw new IllegalArgumentException(
          kind + " has no field " + String.join(", ", refused) + "; " + advice);
    }
  }

  private static List<String> similar(String field, List<String> known) {
    if (List.of("note", "notes").contains(field)) {
      return List.of(); // A remark, although it is spelled almost like nodes.
    }
    String word = field.toLowerCase(Locale.ROOT);
    List<String> named =
        known.stream()
            .filter(
                each ->
                    each.equals(word + "Millis")
                        || SYNONYMS.getOrDefault(each, List.of()).contains(word))
            .toList();
    return named.isEmpty() ? Suggestions.of(field, known) : named.reversed();
  }

  private static boolean isSettingOfAny(String field) {
    return !similar(
            field,
            FaultCatalog.all().stream()
                .flatMap(kind -> kind.settings().stream())
                .map(Setting::name)
                .toList())
        .isEmpty();
  }
}
