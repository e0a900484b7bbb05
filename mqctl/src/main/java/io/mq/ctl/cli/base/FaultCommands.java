package io.mq.ctl.cli.base;

import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FaultWords;
import io.mq.ctl.chaos.faults.SupportedFaults;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the command line that injects or ends a fault on the current cluster. */
final class FaultCommands {

  private static final String ANY_NODE = "NODE";
  private static final String NUMBER = "-?[0-9][\\w.]*%?";

  /** By the label of an option, the values that may be meant for it. */
  private static final Map<String, String> UNITS =
      Map.of("TIME", ".*[smh]|[0-9]+", "RATE", "[0-9.]+%?", "BYTES", "[0-9]+", "N", "[0-9]+");

  /** These commands work where the fault does that they end. */
  private static final Map<String, String> ENDED = Map.of("start", "kill", "resume", "pause");

  private final CommandSpec root;
  private final Supplier<CurrentCluster> lookUp;
  private final List<String> arguments;
  private final List<String> nodes;
  private final Set<String> replaced = new LinkedHashSet<>();
  private CurrentCluster cluster;

  /**
   * Creates the writer.
   *
   * @param lookUp is called only for a word about faults, since it may ask the nodes
   * @param arguments what the user has typed after the unknown word
   */
  FaultCommands(CommandSpec root, Supplier<CurrentCluster> lookUp, List<String> arguments) {
    this.root = root;
    this.lookUp = lookUp;
    this.arguments = arguments;
    this.nodes =
        arguments.stream()
            .filter(word -> !word.matches(NUMBER))
            .takeWhile(word -> word.matches("[a-z][\\w,-]*|\\|"))
            .toList();
  }

  private CurrentCluster cluster() {
    if (cluster == null) {
      cluster = lookUp.get();
    }
    return cluster;
  }

  private boolean works(FaultKind kind) {
    boolean isBetweenNodes = kind.has(Impact.LINKS) && !kind.has(Impact.CLIENT_LINKS);
    return new SupportedFaults(cluster().traits()).supports(kind)
        && (!isBetweenNodes || cluster().traits().nodes() > 1);
  }

  private boolean works(String fault) {
    return FaultNames.find(fault).map(this::works).orElse(true);
  }

  /** Returns a command if it works on this cluster, or else the nearest lines that do. */
  List<String> orNearest(String command) {
    String fault = ENDED.getOrDefault(command, command.replaceFirst("-leader$", ""));
    if (works(fault)) {
      return List.of(command);
    }
    return ENDED.containsKey(command) ? List.of() : lines(fault);
  }

  /** Returns the lines that do what one of the {@link FaultWords} means, or come nearest to it. */
  List<String> lines(String word) {
    Optional<String> ending = FaultWords.ending(word);
    if (ending.isPresent()) {
      return orNearest(ending.get()).stream().map(this::line).toList();
    }
    if (word.equals("failover") && nodes.isEmpty() && works("transfer")) {
      // To those who run Raft, this is a change of the leader, not the fault of that name.
      return Stream.of("kill", "transfer").filter(this::works).map(it -> it + "-leader").toList();
    }
    String name = FaultWords.fault(word).orElseThrow();
    if (!works(name)) {
      replaced.add(name);
    }
    return FaultWords.nearest(name, this::works).map(kind -> line(name, kind)).stream().toList();
  }

  /** Returns the faults that were asked for so far, but do not work on this cluster. */
  List<String> replaced() {
    return List.copyOf(replaced);
  }

  private String line(String name, FaultKind kind) {
    // Two nodes are the ends of a link, while isolate would also cut them off from all others.
    if (name.equals("block") && kind.name().equals("isolate")) {
      if (arguments.stream().anyMatch(it -> it.matches("--(from|to|shape).*"))) {
        return line("fault add block");
      }
      if (nodes.size() == 2) {
        return line("block");
      }
    }
    return Stream.of(
            FaultNames.ownCommand(kind.name()).orElse(kind.name()), "fault add " + kind.name())
        .filter(path -> command(path).isPresent())
        .findFirst()
        .map(this::line)
        .orElse("chaos run --faults " + kind + (cluster().needsTests() ? " -- COMMAND" : ""));
  }

  /** Returns a command with the nodes and options that were typed, and all else that it needs. */
  String line(String path) {
    CommandSpec command = command(path).orElseThrow();
    List<String> words = new ArrayList<>(List.of(path));
    if (!command.positionalParameters().isEmpty()) {
      CommandLine.Range arity = command.positionalParameters().getLast().arity();
      words.addAll(nodes.stream().limit(arity.max()).map(it -> it.replace("|", "'|'")).toList());
      words.addAll(nodes.isEmpty() && arity.min() > 0 ? List.of(ANY_NODE) : List.of());
    } else if (command.findOption("--from") != null && !nodes.isEmpty()) {
      words.addAll(
          nodes.size() == 2
              ? List.of("--from", nodes.getFirst(), "--to", nodes.getLast(), "--both")
              : List.of("--from", String.join(",", nodes), "--both"));
    }
    List<String> example =
        List.of(String.join(" ", command.usageMessage().footer()).split(" ", -1));
    List<String> values = bareValues();
    // What the fault needs gets the first value, and its duration the next.
    for (OptionSpec option :
        command.options().stream()
            .sorted(
                Comparator.comparing((OptionSpec it) -> !it.required())
                    .thenComparing(it -> it.paramLabel().equals("TIME")))
            .toList()) {
      if (!option.inherited() && !words.contains(option.longestName())) {
        List<String> typed = use(option, arguments);
        if (typed.isEmpty() && !option.hidden()) {
          typed = takeValue(option, values);
        }
        words.addAll(typed.isEmpty() && option.required() ? use(option, example) : typed);
      }
    }
    return String.join(" ", words);
  }

  /** Returns the numbers that were typed without an option, as in {@code slow n2 500ms}. */
  private List<String> bareValues() {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      if (arguments.get(i).matches(NUMBER)
          && (i == 0 || !arguments.get(i - 1).matches("--?[a-z-]+"))) {
        values.add(arguments.get(i));
      }
    }
    return values;
  }

  /** Gives an option the first value that fits its unit. */
  private static List<String> takeValue(OptionSpec option, List<String> values) {
    Optional<String> value =
        values.stream()
            .filter(it -> it.matches(UNITS.getOrDefault(option.paramLabel(), "")))
            .findFirst();
    value.ifPresent(values::remove);
    return value
        .map(
            it ->
                List.of(
                    option.longestName(),
                    option.paramLabel().equals("TIME") && it.matches("[0-9]+") ? it + "ms" : it))
        .orElse(List.of());
  }

  /** Returns an option with its value, as it is among some words. */
  private static List<String> use(OptionSpec option, List<String> words) {
    String name = option.longestName();
    List<String> rest = words.stream().dropWhile(it -> !it.split("=", 2)[0].equals(name)).toList();
    int length = rest.indexOf(name) == 0 ? 1 + option.arity().min() : 1;
    return rest.size() < length ? List.of() : rest.subList(0, length);
  }

  private Optional<CommandSpec> command(String path) {
    Optional<CommandSpec> command = Optional.of(root);
    for (String word : path.split(" ", -1)) {
      command = command.map(it -> it.subcommands().get(word)).map(CommandLine::getCommandSpec);
    }
    return command;
  }
}
