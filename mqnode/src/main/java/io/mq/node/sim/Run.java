package io.mq.node.sim;

import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Intervention;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.journal.JournalEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.function.Consumer;

/** A run and all that determines it, as text for links and for the command line. */
public record Run(SimOptions options, Optional<BrokenRule> broken) {

  private static final long DEFAULT_TICKS = 6_000;

  /**
   * Parses text such as {@code seed=7&with=12.3s kill n2}. Without a profile, the run is a demo.
   *
   * @throws IllegalArgumentException if a value is wrong
   */
  public static Run parse(String text) {
    long seed = 1;
    int nodes = 0;
    long ticks = DEFAULT_TICKS;
    Profile profile = Profile.DEMO;
    List<FaultKind> without = List.of();
    List<Intervention> with = List.of();
    Optional<BrokenRule> broken = Optional.empty();
    for (StringTokenizer parts = new StringTokenizer(text, "&"); parts.hasMoreTokens(); ) {
      String part = parts.nextToken();
      int equals = part.indexOf('=');
      String value = part.substring(equals + 1);
      switch (part.substring(0, Math.max(0, equals))) {
        case "seed" -> seed = number("seed", value, 0, Long.MAX_VALUE);
        case "nodes" -> nodes = (int) number("nodes", value, 3, 7);
        case "ticks" -> ticks = number("ticks", value, 1, 60_000);
        case "profile" -> profile = Profile.of(value);
        case "without" -> without = kinds(value);
        case "with" -> with = Intervention.parse(value);
        case "break" -> broken = Optional.of(BrokenRule.of(value));
        default -> {} // The page keeps its own settings in the same link.
      }
    }
    SimOptions options = SimOptions.draw(seed, profile, nodes, ticks * SimOptions.TICK_NANOS);
    for (FaultKind kind : without) {
      options = options.without(kind);
    }
    return new Run(options.with(with), broken);
  }

  private static long number(String name, String value, long min, long max) {
    try {
      long number = Long.parseLong(value);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    String range = max == Long.MAX_VALUE ? min + " or more" : min + " to " + max;
    throw new IllegalArgumentException(name + " must be " + range + "; got '" + value + "'");
  }

  private static List<FaultKind> kinds(String value) {
    List<FaultKind> kinds = new ArrayList<>();
    for (StringTokenizer names = new StringTokenizer(value, ","); names.hasMoreTokens(); ) {
      kinds.add(FaultKind.of(names.nextToken()));
    }
    return kinds;
  }

  /** Runs the simulation. */
  public Simulation.Result run() {
    return Simulation.run(options, assembly());
  }

  /** Runs the simulation and reports every event as a line of text. */
  public Simulation.Result trace(Consumer<String> lines) {
    return Simulation.trace(options, assembly(), lines);
  }

  /** Runs the simulation and reports every event, without lines for traces. */
  public Simulation.Result record(Consumer<JournalEvent> journal) {
    return Simulation.record(options, assembly(), journal);
  }

  /** Returns the number of lines in the trace and their hash, the same wherever the run is made. */
  public String fingerprint() {
    long[] lines = new long[2];
    trace(line -> {
      lines[0]++;
      lines[1] = lines[1] * 31 + line.hashCode();
    });
    return lines[0] + " " + Long.toHexString(lines[1]);
  }

  private Assembly assembly() {
    return broken.map(BrokenRule::assembly).orElse(Assembly.SOUND);
  }

  /** Returns the text that {@link #parse} reads. */
  public String link() {
    return text("", "=", "&");
  }

  /** Returns the command that repeats the run. */
  public String command() {
    return "mqnode simulate " + text("--", " ", " ");
  }

  private String text(String before, String equals, String between) {
    List<String> parts = new ArrayList<>();
    parts.add("seed" + equals + options.seed());
    parts.add("profile" + equals + options.profile().describe());
    parts.add("nodes" + equals + options.nodes());
    parts.add("ticks" + equals + options.durationNanos() / SimOptions.TICK_NANOS);
    SimOptions drawn =
        SimOptions.draw(
            options.seed(), options.profile(), options.nodes(), options.durationNanos());
    List<String> without =
        drawn.faults().stream()
            .filter(kind -> !options.has(kind))
            .map(FaultKind::describe)
            .toList();
    if (!without.isEmpty()) {
      parts.add("without" + equals + String.join(",", without));
    }
    broken.ifPresent(rule -> parts.add("break" + equals + rule.describe()));
    if (!options.with().isEmpty()) {
      String with = String.join("; ", options.with().stream().map(Intervention::describe).toList());
      parts.add("with" + equals + (before.isEmpty() ? with : "\"" + with + "\""));
    }
    return before + String.join(between + before, parts);
  }
}
