package io.mq.ctl.cli.base;

import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FaultWords;
import io.mq.ctl.cluster.script.Keywords;
import io.mq.ctl.support.Resources;
import io.mq.shared.text.Suggestions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the commands that a user may have meant by an unknown one. */
public final class UnknownCommand {

  private static final int MAX_SUGGESTIONS = 3;

  /** What other tools call our commands. A name stands for all commands that end in it. */
  private static final Map<String, String> SYNONYMS =
      Resources.entries(UnknownCommand.class, "synonyms.txt")
          .map(line -> line.split("=", 2))
          .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));

  /** The commands below which a word may be meant as a fault. In topic drop, it is not. */
  private static final List<String> ABOUT_FAULTS = List.of("", "fault ", "fault add ", "node ");

  private final CommandSpec parent;
  private final String group;
  private final List<CommandSpec> commands;
  private final Set<String> faultWords;

  private UnknownCommand(CommandSpec parent) {
    this.parent = parent;
    group = parent.parent() == null ? "" : path(parent) + " ";
    // The kinds of fault add are among the words for faults.
    commands = below(parent).stream().filter(it -> !path(it).startsWith("fault add ")).toList();
    faultWords = ABOUT_FAULTS.contains(group) ? FaultWords.all() : Set.of();
  }

  /**
   * Returns the message for an unknown subcommand.
   *
   * @param words the unknown word, and those that follow it
   */
  public static String describe(CommandSpec parent, List<String> words) {
    UnknownCommand search = new UnknownCommand(parent);
    String unknown = "unknown command \"" + search.group + words.getFirst() + "\"";
    if (search.group.isEmpty() && words.getFirst().equals("mqnode")) {
      return unknown + "; it is another program, so run it in the shell of your system.";
    }
    List<String> meant =
        search.corrected(words.getFirst().toLowerCase(Locale.ROOT)).stream()
            .flatMap(word -> search.meant(word).stream())
            .distinct()
            .toList();
    // In "list topics", the next word says which one.
    String next = words.size() > 1 ? words.get(1).replaceFirst("s$", "") + " " : "";
    List<String> named = meant.stream().filter(path -> path.startsWith(next)).toList();
    Stream<String> shown = (named.isEmpty() ? meant : named).stream().limit(MAX_SUGGESTIONS);
    return unknown + Suggestions.ending(shown.map(path -> path + clusterOption(parent)).toList());
  }

  /** Pasted without this, a suggestion would hit another cluster. */
  private static String clusterOption(CommandSpec command) {
    String name = ((Root) command.root().userObject()).cluster;
    return name == null ? "" : " --cluster " + name;
  }

  /** Returns the word itself if it means something, or else the nearest words that do. */
  private List<String> corrected(String word) {
    Set<String> known = new HashSet<>(faultWords);
    commands.forEach(command -> known.add(command.name()));
    SYNONYMS.keySet().stream().filter(it -> !synonyms(it).isEmpty()).forEach(known::add);
    if (known.contains(word)) {
      return List.of(word);
    }
    List<String> own = new ArrayList<>(keywords().stream().filter(it -> !it.equals(word)).toList());
    commands.stream().filter(it -> parent.equals(it.parent())).forEach(it -> own.add(it.name()));
    List<String> nearOwn = Suggestions.of(word, own);
    // A synonym is spelled right even if this group has no use for it: remove is no typo of revive.
    List<String> near = SYNONYMS.containsKey(word) ? List.of() : Suggestions.of(word, known);
    // The commands of this very group win a tie.
    return near.isEmpty()
            || (!nearOwn.isEmpty()
                && Suggestions.of(word, List.of(nearOwn.getFirst(), near.getFirst()))
                    .contains(nearOwn.getFirst()))
        ? nearOwn
        : near;
  }

  private Collection<String> keywords() {
    return parent.userObject() instanceof Root root && root.context().isShared()
        ? Keywords.ALL
        : List.of();
  }

  /** Prefers a command of that name to a synonym, and that to a fault. */
  private List<String> meant(String word) {
    List<String> named = named(commands, word);
    List<String> paths = named.isEmpty() ? synonyms(word) : named;
    // With chaos crash, a user gets the test of a command, and not the crash of a node.
    if (faultWords.contains(word) && (paths.isEmpty() || paths.getFirst().startsWith("chaos "))) {
      return Stream.concat(Stream.of(faultCommand(word)), paths.stream()).toList();
    }
    return paths.isEmpty() ? List.of(word) : paths;
  }

  /** Returns the command that injects or ends the fault that one of the fault words means. */
  private static String faultCommand(String word) {
    Optional<String> ending = FaultWords.ending(word);
    if (ending.isPresent()) {
      return ending.get();
    }
    String name = FaultWords.fault(word).orElseThrow();
    if (name.equals("block")) {
      return name; // The command is shorter than fault add block.
    }
    FaultKind kind = FaultNames.find(name).orElseThrow();

    return FaultNames.ownCommand(kind.name())
        .orElse((FaultNames.isAdded(kind) ? "fault add " : "chaos run --faults ") + kind.name());
  }

  private List<String> synonyms(String word) {
    return Stream.of(SYNONYMS.getOrDefault(word, "").split(",", -1))
        .flatMap(synonym ->
            synonym.contains(" ") && group.isEmpty()
                ? Stream.of(synonym)
                : named(commands, synonym).stream())
        .toList();
  }

  /** Returns the paths of the commands with this name that are nearest to the top. */
  private static List<String> named(List<CommandSpec> all, String name) {
    List<CommandSpec> found = all.stream().filter(each -> each.name().equals(name)).toList();
    int top = found.stream().mapToInt(UnknownCommand::depth).min().orElse(0);
    return found.stream().filter(each -> depth(each) == top).map(UnknownCommand::path).toList();
  }

  private static int depth(CommandSpec command) {
    return command.parent() == null ? 0 : 1 + depth(command.parent());
  }

  private static List<CommandSpec> below(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.usageMessage().hidden())
        .flatMap(command -> Stream.concat(Stream.of(command), below(command).stream()))
        .toList();
  }

  private static String path(CommandSpec command) {
    return command.qualifiedName().substring(command.root().name().length() + 1);
  }
}
