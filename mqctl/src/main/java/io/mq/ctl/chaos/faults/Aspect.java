package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.PlannedFault.Trigger;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.os.point.PointPattern;
import io.mq.ctl.os.point.Trap;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A property of a fault that a field could set, such as its target nodes or its signal.
 *
 * @param name of the field that says it
 * @param isField false if this kind of fault has no such field
 * @param reader returns what a value would mean here, in one form for all spellings; empty if it
 *     would mean nothing
 * @param actual what the fault does, written as such a value
 * @param isTelltale holds for a value that can only be meant for this, whatever its field is called
 */
record Aspect(
    String name,
    boolean isField,
    Function<String, Optional<?>> reader,
    String actual,
    Predicate<String> isTelltale) {

  private static final String WORD = "[A-Za-z_][\\w.-]*";
  private static final String THREADS =
      Stream.of(Trap.Threads.values()).map(Object::toString).collect(Collectors.joining("|"));
  private static final String SEPARATORS = "[\\s,|]+";

  private static final Map<String, String> SIGNALS =
      Map.of(
          "1", "hup", "2", "int", "3", "quit", "6", "abrt", "9", "kill", "11", "segv", "15", "term",
          "19", "stop");

  private static final Map<String, String> DIRECTIONS =
      Map.of(
          "in|inbound|incoming|ingress|from", "in",
          "out|outbound|outgoing|egress|to", "out",
          "both|all|bidirectional", "both");

  /** What a fault does if it lacks one of these settings. */
  private static final Map<String, String> WITHOUT_SETTING =
      Map.of(
          "rate", "1",
          "delayMillis", "0",
          "jitterMillis", "0",
          "jumpMillis", "0",
          "speed", "1",
          "tells", "all",
          "peers", "all",
          "messages", "all");

  /** Returns true if a value would mean something here. */
  boolean takes(String value) {
    return reader.apply(value).isPresent();
  }

  /** Returns true if the fault does what a value says. */
  boolean agreesWith(String value) {
    return value.equals(actual) || reader.apply(value).equals(reader.apply(actual));
  }

  /**
   * Returns all aspects of a fault, those of its own settings first.
   *
   * @param given its known fields, as they are written
   */
  static List<Aspect> of(FaultKind kind, Map<String, String> given) {
    List<Aspect> all = new ArrayList<>();
    kind.settings().forEach(own -> all.add(ofSetting(kind, own, given)));
    all.add(nodes(kind, given));
    all.add(
        new Aspect(
            "for",
            true,
            Aspect::millis,
            given.getOrDefault("for", "0"),
            value -> !given.containsKey("for") && value.matches(".*[smh]")));
    for (String time : List.of("at", "after", "during", "within")) {
      all.add(
          plain(
              time, true, Aspect::millis, given.getOrDefault(time, time.equals("at") ? "0" : "")));
    }
    all.add(end(given));
    all.add(plain("except", false, value -> words(value).filter(_ -> selects(value)), ""));
    String repeats = kind.equals(ProcessFaults.CRASH_LOOP) ? "" + ProcessFaults.CRASHES : "1";
    boolean isAimed = given.containsKey("before");
    all.add(
        plain(
            "times",
            isAimed,
            Aspect::repeats,
            given.getOrDefault("times", isAimed ? "1" : repeats)));
    all.add(
        plain(
            "when",
            true,
            parsed(text -> Trigger.parse(text).text()),
            given.getOrDefault("when", "")));
    all.add(plain("before", true, parsed(PointPattern::new), given.getOrDefault("before", "")));
    all.add(plain("until", true, matching("repeated"), given.getOrDefault("until", "")));
    all.add(plain("threads", true, matching(THREADS), given.getOrDefault("threads", "")));
    all.add(
        plain("unsyncedBytes", true, matching("\\d+"), given.getOrDefault("unsyncedBytes", "0")));
    String signal = signalOf(kind);
    all.add(
        new Aspect(
            "signal",
            false,
            Aspect::signal,
            signal,
            value -> !signal.isEmpty() && value.matches("(?i:sig).*|KILL|TERM")));
    all.add(plain("graceful", false, Aspect::truth, "" + signal.equals("SIGTERM")));
    all.add(plain("enabled", false, Aspect::truth, "true"));
    all.add(plain("disabled", false, Aspect::truth, "false"));
    FaultCatalog.all().stream()
        .flatMap(other -> other.settings().stream())
        .filter(setting -> all.stream().noneMatch(each -> each.name().equals(setting.name())))
        .toList()
        .forEach(foreign -> all.add(ofSetting(kind, foreign, Map.of())));
    return all;
  }

  private static Aspect plain(
      String name, boolean isField, Function<String, Optional<?>> reader, String actual) {
    return new Aspect(name, isField, reader, actual, _ -> false);
  }

  private static Aspect end(Map<String, String> given) {
    long end = 0;
    for (String field : List.of("at", "for")) {
      end += millis(given.getOrDefault(field, "0")).map(Long.class::cast).orElse(0L);
    }
    return plain("end", false, Aspect::millis, end + "ms");
  }

  private static Aspect nodes(FaultKind kind, Map<String, String> given) {
    boolean isOpen = !given.containsKey("nodes") && !kind.has(Impact.CLIENTS);
    return new Aspect(
        "nodes",
        true,
        // Any word may be the name of a service, but beside the real field it only describes that.
        value ->
            words(value).filter(_ -> selects(value) || (isOpen && value.matches(WORD + "|\\d"))),
        given.getOrDefault("nodes", given.containsKey("before") ? "all" : "random"),
        value -> isOpen && selects(value));
  }

  /** Returns true if a text consists of selectors, such as {@code n1 leader}. */
  static boolean selects(String value) {
    return words(value).orElseThrow().stream()
        .allMatch(
            word ->
                NodeSelector.WORDS.contains(word)
                    || word.equals("rest")
                    || NodeId.parseHost(word).isPresent());
  }

  private static Aspect ofSetting(FaultKind kind, Setting<?> setting, Map<String, String> given) {
    String name = setting.name();
    boolean isOwn = kind.settings().contains(setting);
    String byDefault =
        isOwn
            ? setting
                .defaultValue()
                .map(Setting::format)
                .filter(text -> !text.isEmpty())
                .orElse("all")
            : withoutSetting(kind, name);
    return new Aspect(
        name,
        isOwn,
        readerOf(setting, isOwn),
        given.getOrDefault(name, byDefault),
        value ->
            !given.containsKey(name)
                && switch (name) {
                  case "rate" -> isOwn && value.matches(".*%|0?\\.\\d+");
                  case "direction" -> kind.has(Impact.LINKS) && value.matches("(in|out)(bound)?");
                  default -> false;
                });
  }

  private static String withoutSetting(FaultKind kind, String name) {
    return switch (name) {
      case "direction" ->
          kind.links().apply(FaultSpec.network(new Effect.Block(), 1_000)).direction().toString();
      case "address" -> kind.needs().contains(Need.NAMES) ? "new" : "same";
      default -> WITHOUT_SETTING.getOrDefault(name, "");
    };
  }

  private static Function<String, Optional<?>> readerOf(Setting<?> setting, boolean isOwn) {
    return switch (setting.name()) {
      case String name when name.endsWith("Millis") -> Aspect::millis;
      case "rate" -> Aspect::share;
      case "direction" -> Aspect::direction;
      case "peers", "starting" -> value -> words(value).filter(_ -> selects(value));
      // Any word may be a type of another system's messages, but a sentence is none.
      case "messages" ->
          value ->
              words(value)
                  .filter(
                      all ->
                          (isOwn && value.matches(WORD))
                              || all.stream().allMatch(Aspect::isMessageType));
      default -> parsed(setting.parser()::apply);
    };
  }

  private static boolean isMessageType(String word) {
    return MessageType.OF_MQNODE.stream().anyMatch(type -> type.name().equals(word));
  }

  private static String signalOf(FaultKind kind) {
    if (kind.needs().contains(Need.PAUSE)) {
      return "SIGSTOP";
    }
    if (!kind.needs().contains(Need.PROCESSES) || kind.has(Impact.LINKS)) {
      return "";
    }
    boolean isGraceful =
        kind.equals(ProcessFaults.TERMINATE) || kind.needs().contains(Need.CONTAINERS);
    return isGraceful ? "SIGTERM" : "SIGKILL";
  }

  private interface Parser {
    Object parse(String text) throws ConfigException;
  }

  private static Function<String, Optional<?>> parsed(Parser parser) {
    return value -> {
      try {
        return Optional.of(parser.parse(value));
      } catch (ConfigException | IllegalArgumentException e) {
        return Optional.empty();
      }
    };
  }

  private static Function<String, Optional<?>> matching(String pattern) {
    return value -> Optional.of(value).filter(text -> text.matches(pattern));
  }

  private static Optional<Set<String>> words(String value) {
    return Optional.of(
        Stream.of(value.toLowerCase(Locale.ROOT).split(SEPARATORS)).collect(Collectors.toSet()));
  }

  /** A longer number without a unit is rather a date. */
  private static Optional<?> millis(String value) {
    return value.matches("-?\\d{1,6}")
        ? Optional.of(Long.valueOf(value))
        : parsed(Durations::parseMillis).apply(value);
  }

  /** People also write a percentage without its sign. */
  private static Optional<?> share(String value) {
    return parsed(Setting::parseShare)
        .apply(value)
        .filter(number -> number instanceof Double share && share >= 0 && share <= 100);
  }

  private static Optional<?> repeats(String value) {
    return value.matches("false|once")
        ? Optional.of(1L)
        : value.matches("true|twice|forever") ? Optional.of(value) : millis(value);
  }

  private static Optional<?> truth(String value) {
    return matching("(?i)true|false|yes|no").apply(value).map(_ -> value.matches("(?i)true|yes"));
  }

  private static Optional<?> signal(String value) {
    String name = value.toLowerCase(Locale.ROOT).replaceFirst("^(sig|-)", "");
    return Optional.of(SIGNALS.getOrDefault(name, name))
        .filter(
            known ->
                SIGNALS.containsValue(known) || value.matches("SIG[A-Z12]+|(?i)usr[12]|\\d\\d?"));
  }

  private static Optional<?> direction(String value) {
    return DIRECTIONS.entrySet().stream()
        .filter(words -> value.toLowerCase(Locale.ROOT).matches(words.getKey()))
        .map(Map.Entry::getValue)
        .findAny();
  }
}
