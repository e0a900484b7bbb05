package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.host.Host;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands that need no consent on a cluster that may be in production. Every other command
 * asks when it opens the cluster, so a new one is safe until someone lists it here.
 *
 * <p>A harmless command loses no message, makes none up, and lets no request of a client fail. A
 * listed one still asks if it is {@link Destructive} with its options, or signals a node.
 */
public final class HarmlessCommands {

  private static final List<String> READING =
      List.of(
          "status",
          "cluster status",
          "cluster backup",
          "cluster export",
          "doctor",
          "entries",
          "events",
          "explain",
          "fault list",
          "logs",
          "peek",
          "select",
          "tls ca",
          "tls status",
          "topic list",
          "topic show",
          "wait",
          "watch");

  private static final List<String> USING_QUEUES =
      List.of("put", "get", "consume", "topic create", "topic redrive");

  private static final List<String> KEEPING_IT_SERVING =
      List.of(
          "cluster add",
          "cluster init",
          "cluster scale",
          "cluster restart",
          "cluster up",
          "fault clear",
          "heal",
          "unblock",
          "resume",
          "start",
          "transfer-leader");

  /** The commands that these run ask for themselves. */
  private static final List<String> RUNNING_OTHERS = List.of("repl", "run", "ui", "when");

  private static final List<String> ONLY_ON_THIS_MACHINE =
      List.of(
          "chaos check",
          "chaos crash",
          "chaos export",
          "chaos grade",
          "chaos points",
          "chaos search",
          "session",
          "chaos rebuild",
          "chaos report",
          "clean-up",
          "cluster attach",
          "cluster configure",
          "cluster detach",
          "cluster list",
          "cluster use",
          "complete",
          "completion",
          "demo",
          "help",
          "maelstrom test",
          "man",
          "playground",
          "sidecar",
          "tls issue",
          "user add",
          "user grant",
          "user list",
          "user remove",
          "user revoke",
          "user rotate",
          "user secret",
          "version");

  private static final List<List<String>> ALL =
      List.of(READING, USING_QUEUES, KEEPING_IT_SERVING, RUNNING_OTHERS, ONLY_ON_THIS_MACHINE);

  /** These refuse nodes that mqctl does not run, so a question would be in vain there. */
  private static final Set<String> NEEDING_PROCESSES =
      Set.of(
          "kill",
          "stop",
          "restart",
          "pause",
          "crash-loop",
          "exec",
          "cluster down",
          "cluster rotate",
          "tls enable",
          "tls disable",
          "tls rotate");

  private HarmlessCommands() {}

  /** Returns the names of the commands that are harmless whatever their options. */
  public static List<String> names() {
    return ALL.stream().flatMap(List::stream).toList();
  }

  /** Returns true unless this run of a command is known to leave a cluster unharmed. */
  static boolean mayHarm(CommandSpec command, Host host) {
    String name = command.qualifiedName().replaceFirst("^\\S+ ?", "");
    if (name.equals("topic set")) {
      return !command.commandLine().getParseResult().matchedOptions().stream()
          .allMatch(option -> option.inherited() || isHarmlessSetting(option));
    }
    boolean isRefused = NEEDING_PROCESSES.contains(name) && !host.can(Host.Ability.PROCESSES);
    return !isRefused && !names().contains(name);
  }

  /** Lifting a limit is harmless, and so is a change of how long a message stays where. */
  private static boolean isHarmlessSetting(OptionSpec option) {
    Object value = option.getValue();
    return switch (option.longestName()) {
      case "--timeout", "--node", "--lease", "--delay", "--dead-letters", "--max-deliveries" ->
          true;
      case "--ttl" -> value instanceof TimeSpan time && time.millis() == 0;
      case "--max-messages", "--max-bytes", "--faithful-seed" -> value.equals(0L);
      case "--when-full" -> value.equals("refuse");
      case "--mode" -> value.equals("queue");
      default -> false;
    };
  }
}
