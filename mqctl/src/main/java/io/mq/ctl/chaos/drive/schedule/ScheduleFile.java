package io.mq.ctl.chaos.drive.schedule;

import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FormerMeaning;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.PlannedFault.Trigger;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.PointPattern;
import io.mq.ctl.os.point.Trap;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.json.Yaml;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes schedules as YAML:
 *
 * <pre>
 * seed: 7
 * duration: 60s
 * faults:
 *   - at: 5s
 *     kind: partition
 *     nodes: minority | rest
 *     for: 3s
 *   - when: leader(n3) and lag(n2) > 50
 *     kind: one-way
 *     nodes: n3
 *     direction: out
 *     for: 2s
 * </pre>
 *
 * {@code at} and {@code for} default to 0s; {@code nodes} takes the same selectors as commands. All
 * other fields are those of a {@link Cue}, or settings of the kind. A field that would have no
 * effect is refused, except in the schedule of a saved run.
 */
public final class ScheduleFile {

  private static final List<String> KNOWN =
      List.of("version", "seed", "duration", "linger", "until", "faults");

  /** From this version on, no name has its {@link FormerMeaning}. A file without one has 1. */
  private static final int VERSION = 2;

  private static final String REPEATED = "repeated";
  private static final int MAX_TIMES = 1_000_000;
  private static final int MAX_UNSYNCED_BYTES = 1 << 30;

  private interface Parser<T, R> {
    R parse(T input) throws ConfigException;
  }

  private ScheduleFile() {}

  /**
   * Reads a file.
   *
   * @param system is asked only about a fault that is unknown, or whose meaning has changed
   * @throws ConfigException if it cannot be read or is invalid
   */
  public static Schedule read(
      Path file, Supplier<SupportedFaults> system, Consumer<String> warnings)
      throws ConfigException {
    return read(file, false, system, warnings);
  }

  /** Reads the schedule of a saved run, without the fields that the run has ignored. */
  public static Schedule readSaved(Path file, Consumer<String> warnings) throws ConfigException {
    return read(file, true, () -> SupportedFaults.ALL, warnings);
  }

  private static Schedule read(
      Path file, boolean isSaved, Supplier<SupportedFaults> system, Consumer<String> warnings)
      throws ConfigException {
    try {
      return parse(
          ConfigValue.read(file),
          isSaved,
          system,
          warning -> warnings.accept(file + ", " + warning));
    } catch (NoSuchFileException e) {
      throw new ConfigException("schedule " + file + " does not exist");
    } catch (IOException e) {
      throw new ConfigException("schedule " + file + " cannot be read: " + e.getMessage());
    } catch (ConfigException e) {
      throw new ConfigException(file + ", " + e.getMessage());
    }
  }

  /**
   * Parses the text of a file.
   *
   * @throws ConfigException if it is invalid
   */
  public static Schedule parse(String text, Consumer<String> warnings) throws ConfigException {
    return parse(text, false, () -> SupportedFaults.ALL, warnings);
  }

  private static Schedule parse(
      String text, boolean isSaved, Supplier<SupportedFaults> system, Consumer<String> warnings)
      throws ConfigException {
    ConfigValue root = ConfigValue.parse(text, false, "the field duration is required");
    root.requireOnly(KNOWN);
    Optional<ConfigValue> seed = root.field("seed");
    if (seed.isPresent() && seed.get().wholeNumber().isEmpty()) {
      throw seed.get().wrong("expected a whole number");
    }
    ConfigValue duration =
        root.field("duration").orElseThrow(() -> root.wrong("the field duration is required"));
    List<PlannedFault> faults = new ArrayList<>();
    Optional<ConfigValue> version = root.field("version");
    boolean hasFormerNames = version.isEmpty() || version.get().number(1, VERSION) < VERSION;
    Optional<ConfigValue> list = root.field("faults");
    if (list.isPresent()) {
      for (ConfigValue each : list.get().elements()) {
        ConfigValue kind =
            each.field("kind").orElseThrow(() -> each.wrong("the field kind is required"));
        String name = hasFormerNames ? currentName(each, kind, isSaved, system) : kind.text();
        FaultKind known =
            FaultNames.find(name)
                .orElseThrow(() -> new ConfigException(kind.place() + system.get().refusal(name)));
        faults.add(fault(each, known, FaultNames.inCatalog(name), isSaved, warnings));
      }
    }
    return new Schedule(
        seed.isPresent()
            ? OptionalLong.of(seed.get().wholeNumber().orElseThrow())
            : OptionalLong.empty(),
        millis(duration),
        faults,
        optionalMillis(root, "linger"),
        condition(root, "until"));
  }

  /** Converts the name in a saved run of version 1, and refuses one that a user would have to. */
  private static String currentName(
      ConfigValue fault, ConfigValue kind, boolean isSaved, Supplier<SupportedFaults> system)
      throws ConfigException {
    Optional<FormerMeaning> former =
        FormerMeaning.of(
            kind.text(),
            fault.fields().keySet(),
            fault.field("before").isPresent(),
            () -> system.get().traits());
    if (former.isPresent() && !isSaved) {
      throw new ConfigException(
          "%s%s, or add version: %d to the file for the new meaning"
              .formatted(kind.place(), former.get().advice(), VERSION));
    }
    return former.isPresent() ? former.get().replacement() : kind.text();
  }

  private static PlannedFault fault(
      ConfigValue fault, FaultKind kind, String name, boolean isSaved, Consumer<String> warnings)
      throws ConfigException {
    Optional<ConfigValue> nodes = fault.field("nodes");
    Map<String, String> settings = new LinkedHashMap<>();
    try {
      requireEffects(fault, kind);
    } catch (ConfigException e) {
      if (!isSaved) {
        throw e;
      }
      warnings.accept(e.getMessage() + " (it has no effect, as in the saved run)");
    }
    for (String key : fault.fields().keySet()) {
      if (kind.setting(key).isPresent() && fault.field(key).isPresent()) {
        settings.put(key, text(fault.fields().get(key)));
      }
    }
    return new PlannedFault(
        optionalMillis(fault, "at").orElse(0),
        condition(fault, "when"),
        kind,
        name,
        nodes.isPresent() ? selectors(nodes.get()) : anyNode(fault),
        at(fault, settings, kind::read),
        optionalMillis(fault, "for").orElse(kind.usualMillis().orElse(0)),
        cue(fault));
  }

  private static Optional<Trigger> condition(ConfigValue parent, String field)
      throws ConfigException {
    Optional<ConfigValue> found = parent.field(field);
    return found.isPresent()
        ? Optional.of(at(found.get(), found.get().text(), Trigger::parse))
        : Optional.empty();
  }

  private static void requireEffects(ConfigValue fault, FaultKind kind) throws ConfigException {
    for (ConfigValue field : fault.fields().values()) {
      if (field.isBlank()) {
        // Within braces, YAML reads "nodes: n1, n2" and "for:1s" as fields without a value.
        throw new ConfigException(
            field.place()
                + "a field without a value; put a space after each colon, and a list in brackets");
      }
    }
    fault.requireOnly(
        Stream.concat(PlannedFault.FIELDS.stream(), kind.settingNames().stream()).toList());
    Optional<ConfigValue> times = fault.field("times");
    if (times.isPresent() && fault.field("before").isEmpty()) {
      throw new ConfigException(times.get().place() + "requires the field before");
    }
    if (kind.equals(StormFault.KIND)) {
      if (fault.field("until").isPresent()) {
        throw new ConfigException(fault.place() + "a storm chooses its own end; remove until");
      }
      Optional<ConfigValue> nodes = fault.field("nodes");
      // Saved schedules name the nodes of every fault, and those of a storm with these words.
      if (nodes.isPresent() && !List.of("all", "random").contains(selectors(nodes.get()))) {
        throw new ConfigException(nodes.get().place() + "a storm chooses its own nodes; remove it");
      }
      Optional<ConfigValue> situation = fault.field(StormFault.SITUATION.name());
      boolean isRandom = situation.map(ConfigValue::written).orElse("").equals("random");
      for (String name : List.of(StormFault.STEPS.name(), StormFault.AIMS.name())) {
        Optional<ConfigValue> field = fault.field(name);
        if (field.isPresent() && !isRandom) {
          throw new ConfigException(field.get().place() + "requires situation: random");
        }
      }
    }
  }

  /** A list names nodes, and a list of lists the groups of a partition. */
  private static String selectors(ConfigValue nodes) throws ConfigException {
    if (!(nodes.value() instanceof List)) {
      return nodes.text();
    }
    if (nodes.elements().isEmpty()) {
      throw new ConfigException(nodes.place() + "the list is empty; name at least one node");
    }
    boolean hasGroups = nodes.elements().stream().anyMatch(each -> each.value() instanceof List);
    return joined(hasGroups ? " | " : " ", nodes);
  }

  /** A fault at a point takes whichever node gets there first. */
  private static String anyNode(ConfigValue fault) throws ConfigException {
    return fault.field("before").isPresent() ? "all" : "random";
  }

  private static Cue cue(ConfigValue fault) throws ConfigException {
    OptionalLong after = optionalMillis(fault, "after");
    OptionalLong during = optionalMillis(fault, "during");
    OptionalLong within = optionalMillis(fault, "within");
    Optional<ConfigValue> times = fault.field("times");
    Optional<ConfigValue> before = fault.field("before");
    if (after.isPresent() && during.isPresent()) {
      throw new ConfigException(fault.place() + "after and during exclude each other");
    }
    Optional<ConfigValue> end = fault.field("until");
    boolean endsWhenRepeated = end.isPresent() && end.get().scalar().equals(REPEATED);
    Optional<Trigger> until = endsWhenRepeated ? Optional.empty() : condition(fault, "until");
    if (until.isPresent() && fault.field("for").isEmpty()) {
      throw new ConfigException(fault.place() + "until requires the field for, as its limit");
    }
    if (before.isEmpty()) {
      if (endsWhenRepeated) {
        throw new ConfigException(fault.place() + "until requires the field before");
      }
      for (String field : List.of("within", "threads")) {
        if (fault.field(field).isPresent()) {
          throw new ConfigException(fault.place() + field + " requires the field before");
        }
      }
      var _ = unsyncedBytes(fault, false);
      return new Cue(after, during, Optional.empty(), until);
    }
    PointPattern point = at(before.get(), before.get().text().strip(), PointPattern::new);
    Cue.Aim aim =
        new Cue.Aim(
            point,
            times.isPresent() ? times.get().number(1, MAX_TIMES) : 1,
            unsyncedBytes(fault, point.kind() == Point.Kind.FILE),
            within,
            choice(fault, "threads", List.of(Trap.Threads.values())),
            endsWhenRepeated);
    return new Cue(after, during, Optional.of(aim), until);
  }

  private static <T> Optional<T> choice(ConfigValue fault, String field, List<T> values)
      throws ConfigException {
    Optional<ConfigValue> given = fault.field(field);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    String text = given.get().scalar();
    Optional<T> value = values.stream().filter(each -> each.toString().equals(text)).findFirst();
    if (value.isEmpty()) {
      String expected = values.stream().map(Object::toString).collect(Collectors.joining(" or "));
      throw new ConfigException(
          given.get().place() + "expected " + expected + "; got \"" + text + '"');
    }
    return value;
  }

  private static int unsyncedBytes(ConfigValue fault, boolean isBeforeCall) throws ConfigException {
    Optional<ConfigValue> bytes = fault.field("unsyncedBytes");
    if (bytes.isPresent() && !isBeforeCall) {
      throw new ConfigException(
          fault.place() + "unsyncedBytes requires the field before, with a call on a file");
    }
    return bytes.isPresent() ? bytes.get().number(0, MAX_UNSYNCED_BYTES) : 0;
  }

  private static OptionalLong optionalMillis(ConfigValue parent, String field)
      throws ConfigException {
    Optional<ConfigValue> found = parent.field(field);
    return found.isPresent() ? OptionalLong.of(millis(found.get())) : OptionalLong.empty();
  }

  /** Joins lists with spaces: {@code [append, vote]} is the same as {@code append vote}. */
  private static String text(ConfigValue setting) throws ConfigException {
    return setting.value() instanceof List ? joined(" ", setting) : setting.scalar();
  }

  private static String joined(String separator, ConfigValue list) throws ConfigException {
    List<String> words = new ArrayList<>();
    for (ConfigValue element : list.elements()) {
      words.add(text(element));
    }
    return String.join(separator, words);
  }

  private static long millis(ConfigValue time) throws ConfigException {
    return at(time, time.scalar(), Durations::parseMillis);
  }

  /** Puts the place of a value before the complaint of a parser that knows nothing of the file. */
  private static <T, R> R at(ConfigValue value, T input, Parser<T, R> parser)
      throws ConfigException {
    try {
      return parser.parse(input);
    } catch (ConfigException | IllegalArgumentException e) {
      throw new ConfigException(value.place() + e.getMessage());
    }
  }

  /** Returns the text of a file. */
  public static String write(Schedule schedule) {
    Map<String, Object> file = new LinkedHashMap<>();
    if (schedule.faults().stream().map(PlannedFault::name).anyMatch(FormerMeaning::exists)) {
      file.put("version", (long) VERSION);
    }
    schedule.seed().ifPresent(seed -> file.put("seed", seed));
    file.put("duration", Durations.format(schedule.durationMillis()));
    schedule.lingerMillis().ifPresent(millis -> file.put("linger", Durations.format(millis)));
    schedule.end().ifPresent(end -> file.put("until", end.text()));
    file.put("faults", schedule.faults().stream().map(ScheduleFile::fields).toList());
    return Yaml.write(file);
  }

  private static Map<String, Object> fields(PlannedFault fault) {
    Map<String, Object> fields = new LinkedHashMap<>();
    Cue cue = fault.cue();
    if (fault.atMillis() > 0 || cue.equals(Cue.NONE)) {
      fields.put("at", Durations.format(fault.atMillis()));
    }
    cue.afterMillis().ifPresent(millis -> fields.put("after", Durations.format(millis)));
    cue.duringMillis().ifPresent(millis -> fields.put("during", Durations.format(millis)));
    fault.trigger().ifPresent(trigger -> fields.put("when", trigger.text()));
    fields.put("kind", fault.name());
    fields.put("nodes", fault.nodes());
    if (cue.aim().isPresent()) {
      Cue.Aim aim = cue.aim().get();
      fields.put("before", aim.point().text());
      if (aim.times() > 1) {
        fields.put("times", (long) aim.times());
      }
      if (aim.unsyncedBytes() > 0) {
        fields.put("unsyncedBytes", (long) aim.unsyncedBytes());
      }
      aim.withinMillis().ifPresent(millis -> fields.put("within", Durations.format(millis)));
      aim.threads().ifPresent(threads -> fields.put("threads", threads.toString()));
      if (aim.endsWhenRepeated()) {
        fields.put("until", REPEATED);
      }
    }
    cue.until().ifPresent(until -> fields.put("until", until.text()));
    fields.putAll(fault.settings().written());
    fields.put("for", Durations.format(fault.forMillis()));
    return fields;
  }
}
