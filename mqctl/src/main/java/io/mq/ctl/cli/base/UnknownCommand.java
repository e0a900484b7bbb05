package io.mq.ctl.cli.base;

import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.cluster.script.Keywords;
import io.mq.ctl.support.Suggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the commands that a user may have meant by an unknown one. */
public final class UnknownCommand {

  private static final int MAX_SUGGESTIONS = 3;

  /** What other tools call our commands. A name stands for all commands that end in it. */
  private static final Map<String, String> SYNONYMS =
      Map.ofEntries(
          Map.entry("ls", "list"),
          Map.entry("ps", "status"),
          Map.entry("nodes", "status"),
          Map.entry("info", "status,show"),
          Map.entry("describe", "show,explain"),
          Map.entry("view", "show"),
          Map.entry("top", "watch"),
          Map.entry("tail", "logs"),
          Map.entry("rm", "delete,remove"),
          Map.entry("del", "delete,remove"),
          Map.entry("delete", "remove,down"),
          Map.entry("destroy", "down"),
          Map.entry("remove", "delete"),
          Map.entry("new", "create,up"),
          Map.entry("create", "up,add"),
          Map.entry("add", "create"),
          Map.entry("start", "up"),
          Map.entry("stop", "down"),
          Map.entry("switch", "use"),
          Map.entry("send", "put"),
          Map.entry("publish", "put"),
          Map.entry("produce", "put"),
          Map.entry("push", "put"),
          Map.entry("receive", "get"),
          Map.entry("pop", "get"),
          Map.entry("subscribe", "consume"),
          Map.entry("queue", "topic"),
          Map.entry("queues", "topic list"),
          Map.entry("topics", "topic list"),
          Map.entry("clusters", "cluster list"),
          Map.entry("faults", "fault list"),
          Map.entry("users", "user list"),
          Map.entry("leader", "select leader,kill-leader"),
          Map.entry("unpause", "resume"),
          Map.entry("split", "partition"),
          Map.entry("shell", "repl"),
          Map.entry("?", "help"));

  private UnknownCommand() {}

  /**
   * Returns the message for an unknown subcommand.
   *
   * @param words the unknown word, and those that follow it
   */
  public static String describe(CommandSpec parent, List<String> words) {
    String group = parent.parent() == null ? "" : path(parent) + " ";
    String unknown = "unknown command \"" + group + words.getFirst() + "\"";
    if (group.isEmpty() && words.getFirst().equals("mqnode")) {
      return unknown + "; it is another program, so run it in the shell of your system.";
    }
    Optional<FaultKind> fault = FaultNames.find(words.getFirst());
    if (fault.isPresent() && (group.isEmpty() || group.equals("fault add "))) {
      String word = words.getFirst();
      boolean canBeAdded =
          fault.get().effect().isPresent()
              || fault.get().damage().isPresent()
              || word.equals("block");
      return unknown
          + Suggestions.ending(
              List.of(
                  FaultNames.ownCommand(word)
                      .orElse((canBeAdded ? "fault add " : "chaos run --faults ") + word)));
    }
    List<String> meant = meant(parent, words.getFirst().toLowerCase(Locale.ROOT));
    // In "list topics", the next word says which one.
    String next = words.size() > 1 ? words.get(1).replaceFirst("s$", "") + " " : "";
    List<String> named = meant.stream().filter(path -> path.startsWith(next)).toList();
    return unknown
        + Suggestions.ending(
            (named.isEmpty() ? meant : named).stream().limit(MAX_SUGGESTIONS).toList());
  }

  /** Prefers the same name in another place to a synonym, and that to a similar spelling. */
  private static List<String> meant(CommandSpec parent, String word) {
    List<CommandSpec> all = below(parent);
    List<String> found = new ArrayList<>(named(all, word));
    if (found.isEmpty() && SYNONYMS.containsKey(word)) {
      for (String synonym : SYNONYMS.get(word).split(",", -1)) {
        boolean isLine = synonym.contains(" ") && parent.parent() == null;
        found.addAll(isLine ? List.of(synonym) : named(all, synonym));
      }
    }
    if (found.isEmpty()) {
      boolean hasKeywords = parent.userObject() instanceof Root root && root.context().isShared();
      Stream<String> names =
          Stream.concat(
              all.stream().filter(each -> parent.equals(each.parent())).map(CommandSpec::name),
              hasKeywords ? Keywords.ALL.stream().filter(k -> !k.equals(word)) : Stream.empty());
      String group = parent.parent() == null ? "" : path(parent) + " ";
      Suggestions.of(word, names.toList()).forEach(name -> found.add(group + name));
    }
    if (found.isEmpty()) {
      Suggestions.of(word, all.stream().map(CommandSpec::name).toList())
          .forEach(name -> found.addAll(named(all, name)));
    }
    if (found.isEmpty() && !SYNONYMS.containsKey(word)) {
      Suggestions.of(word, SYNONYMS.keySet()).forEach(other -> found.addAll(meant(parent, other)));
    }
    return found;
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
