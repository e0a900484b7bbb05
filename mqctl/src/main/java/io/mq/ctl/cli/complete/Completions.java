package io.mq.ctl.cli.complete;

import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.host.Host.RunState;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Completes command lines. Thread-safe if {@link Names} is. */
public record Completions(CommandSpec root, Names names) {

  private static final int MAX_FILES = 500;

  /** The names that exist now and can be completed. */
  public interface Names {

    default List<String> nodes() {
      return List.of();
    }

    /** Returns the known states of the nodes. */
    default Map<String, RunState> states() {
      return Map.of();
    }

    default List<String> topics() {
      return List.of();
    }

    default List<String> clusters() {
      return List.of();
    }

    /** Returns the files and folders whose names start like that. */
    default List<Completion> files(String start) {
      return Completions.files(start);
    }
  }

  /**
   * A possible next word.
   *
   * @param description short description, or empty
   * @param complete whether a space follows; false for folders
   */
  public record Completion(String word, String description, boolean complete) {

    Completion(String word, String description) {
      this(word, description, true);
    }

    private Completion withPrefix(String prefix) {
      return new Completion(prefix + word, description, complete);
    }
  }

  /**
   * Returns the words that can follow.
   *
   * @param before the words before, without {@code mqctl}
   * @param start the beginning of the next word; may be empty
   */
  public List<Completion> next(List<String> before, String start) {
    Position position = Position.after(before, root);
    if (position.valueOf().isPresent()) {
      return values(position.valueOf().get(), start);
    }
    if (start.startsWith("-") && !position.optionsEnded()) {
      int equals = start.indexOf('=');
      if (start.startsWith("--") && equals > 0) {
        OptionSpec option = position.command().findOption(start.substring(0, equals));
        return option == null
            ? List.of()
            : withPrefix(start.substring(0, equals + 1), start, word -> values(option, word));
      }
      return options(position.command(), before, start);
    }
    if (position.expectsSubcommand()) {
      return commands(position.command(), start);
    }
    if (position.parameter().isPresent()) {
      return values(position.parameter().get(), start);
    }
    return start.isEmpty() ? options(position.command(), before, start) : List.of();
  }

  /** The meaning of a word on a command line. */
  public enum Meaning {
    COMMAND,
    OPTION,
    /** A value of an option or parameter. */
    VALUE,
    /** Not a known command or option, although one is expected here. */
    UNKNOWN
  }

  /** Returns the meaning of {@code word} after the words {@code before}. */
  public Meaning meaning(List<String> before, String word) {
    Position position = Position.after(before, root);
    if (position.valueOf().isPresent()) {
      return Meaning.VALUE;
    }
    if (word.startsWith("-") && word.length() > 1 && !position.optionsEnded()) {
      return isOption(position.command(), word) ? Meaning.OPTION : Meaning.UNKNOWN;
    }
    if (position.expectsSubcommand()) {
      return position.command().subcommands().containsKey(word) ? Meaning.COMMAND : Meaning.UNKNOWN;
    }
    // After an unknown subcommand, anything is possible.
    boolean afterUnknown = !position.command().subcommands().isEmpty();
    return afterUnknown || position.parameter().isPresent() ? Meaning.VALUE : Meaning.UNKNOWN;
  }

  private static boolean isOption(CommandSpec command, String word) {
    if (word.startsWith("--")) {
      return word.equals("--") || command.findOption(word.split("=", 2)[0]) != null;
    }
    // Also several options or a value in one word, such as -qv or -n5.
    return command.findOption(word.substring(0, 2)) != null;
  }

  /** Completes the part of {@code start} after {@code prefix}. */
  private static List<Completion> withPrefix(
      String prefix, String start, Function<String, List<Completion>> completer) {
    return completer.apply(start.substring(prefix.length())).stream()
        .map(completion -> completion.withPrefix(prefix))
        .toList();
  }

  /** Goes by the label of the value in the help, so that new commands need no extra code. */
  private List<Completion> values(ArgSpec argument, String start) {
    if (argument.completionCandidates() != null) {
      List<String> words = new ArrayList<>();
      argument.completionCandidates().forEach(word -> words.add(word.toLowerCase(Locale.ROOT)));
      return matching(words, start, "");
    }
    return switch (argument.paramLabel()) {
      case "NODE", "GROUPS" ->
          withPrefix(start.replaceFirst("[^,| ]*$", ""), start, word -> nodes(argument, word));
      case "TOPIC" -> matching(names.topics(), start, "topic");
      case "CLUSTER" -> matching(names.clusters(), start, "cluster");
      case "CLUSTER|-" -> {
        List<Completion> found = new ArrayList<>(matching(names.clusters(), start, "cluster"));
        found.addAll(matching(List.of("-"), start, "the previous cluster"));
        yield found;
      }
      case "COMMAND" -> commands(root, start);
      case "FILE", "SCRIPT", "DIR", "RUN" -> names.files(start);
      default -> List.of();
    };
  }

  private List<Completion> nodes(ArgSpec argument, String start) {
    List<String> nodes = names.nodes();
    List<String> selectors = NodeSelector.WORDS;
    if (argument.command().userObject() instanceof ActsOn command) {
      Map<String, RunState> states = names.states();
      nodes =
          nodes.stream()
              .filter(node -> {
                RunState state = states.getOrDefault(node, RunState.UNKNOWN);
                return state == RunState.UNKNOWN || command.actsOn(state);
              })
              .toList();
      // The other selectors are mostly for nodes that run.
      selectors = command.actsOn(RunState.RUNNING) ? selectors : List.of("all");
    }
    List<Completion> found = new ArrayList<>(matching(nodes, start, "node"));
    found.addAll(matching(selectors, start, "selector"));
    return found;
  }

  private static List<Completion> matching(List<String> words, String start, String description) {
    return words.stream()
        .filter(word -> word.startsWith(start))
        .map(word -> new Completion(word, description))
        .toList();
  }

  /** Completes file names. Hidden files only match if the name starts with a dot. */
  private static List<Completion> files(String start) {
    int slash = start.lastIndexOf('/');
    String folder = start.substring(0, slash + 1);
    String name = start.substring(slash + 1);
    TreeSet<String> found = new TreeSet<>();
    String home = System.getenv().getOrDefault("HOME", "~");
    String path = folder.startsWith("~/") ? home + folder.substring(1) : folder;
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of(path.isEmpty() ? "." : path))) {
      for (Path file : files) {
        String fileName = file.getFileName().toString();
        boolean visible = !fileName.startsWith(".") || name.startsWith(".");
        if (fileName.startsWith(name) && visible && found.size() < MAX_FILES) {
          found.add(folder + fileName + (Files.isDirectory(file) ? "/" : ""));
        }
      }
    } catch (IOException | InvalidPathException e) {
      return List.of(); // There is no such folder.
    }
    return found.stream().map(file -> new Completion(file, "", !file.endsWith("/"))).toList();
  }

  /** Returns the visible subcommands that start with {@code start}. */
  static List<Completion> commands(CommandSpec command, String start) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(spec -> spec.name().startsWith(start) && !spec.usageMessage().hidden())
        .map(spec -> new Completion(spec.name(), firstLine(spec.usageMessage().description())))
        .toList();
  }

  /** Returns the long names of the options that can still be added. */
  private static List<Completion> options(CommandSpec command, List<String> before, String start) {
    return command.options().stream()
        .filter(option -> !option.hidden() && option.longestName().startsWith(start))
        .filter(option ->
            option.isMultiValue() || before.stream().noneMatch(List.of(option.names())::contains))
        .map(option -> new Completion(option.longestName(), firstLine(option.description())))
        .sorted(Comparator.comparing(Completion::word))
        .toList();
  }

  /** Returns the first line of a description, without picocli's doubled percent signs. */
  static String firstLine(String[] description) {
    return description.length == 0 ? "" : description[0].replace("%%", "%");
  }

  /**
   * A position on a command line.
   *
   * @param command the innermost command so far
   * @param valueOf the option whose value comes next, if any
   * @param parameters number of parameters of the command so far
   * @param optionsEnded whether there was a {@code --}
   */
  private record Position(
      CommandSpec command, Optional<OptionSpec> valueOf, int parameters, boolean optionsEnded) {

    static Position after(List<String> words, CommandSpec root) {
      Position position = new Position(root, Optional.empty(), 0, false);
      for (String word : words) {
        position = position.next(word);
      }
      return position;
    }

    private Position next(String word) {
      if (valueOf.isPresent()) {
        return new Position(command, Optional.empty(), parameters, optionsEnded);
      }
      if (!optionsEnded && word.equals("--")) {
        return new Position(command, valueOf, parameters, true);
      }
      if (!optionsEnded && word.startsWith("-") && word.length() > 1) {
        Optional<OptionSpec> option =
            Optional.ofNullable(command.findOption(word)).filter(found -> found.arity().max() > 0);
        return new Position(command, option, parameters, false);
      }
      CommandLine subcommand = parameters == 0 ? command.subcommands().get(word) : null;
      return subcommand == null
          ? new Position(command, Optional.empty(), parameters + 1, optionsEnded)
          : new Position(subcommand.getCommandSpec(), Optional.empty(), 0, optionsEnded);
    }

    Optional<PositionalParamSpec> parameter() {
      return command.positionalParameters().stream()
          .filter(parameter -> parameter.index().contains(parameters))
          .findFirst();
    }

    boolean expectsSubcommand() {
      return parameters == 0 && !command.subcommands().isEmpty();
    }
  }
}
