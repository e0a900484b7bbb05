package io.mq.ctl.chaos.faults;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The names that commands and crash tests have for the faults of the catalog. They are translated
 * where a user types them, so that schedules and results have one name.
 */
public final class FaultNames {

  private static final Map<String, String> OTHERS =
      Map.of(
          "stop", "terminate",
          "elect", "election",
          "transfer-leader", "transfer",
          "failed-sync", "disk-fail",
          "slow-disk", "disk-slow");

  /** The commands that inject a fault by hand, where {@code fault add} has none of its own. */
  private static final Map<String, String> COMMANDS =
      Map.of(
          "kill", "kill",
          "terminate", "stop",
          "pause", "pause",
          "crash-loop", "crash-loop",
          "power-loss", "power-loss",
          "isolate", "isolate",
          "partition", "partition",
          "election", "elect",
          "transfer", "transfer-leader");

  private FaultNames() {}

  /** Returns the word under which the catalog knows a fault. Other words stay as they are. */
  public static String inCatalog(String word) {
    return OTHERS.getOrDefault(word, word);
  }

  /** Returns the fault that has this name anywhere. */
  public static Optional<FaultKind> find(String word) {
    return FaultCatalog.find(inCatalog(word));
  }

  /** Returns true if two words name the same fault. */
  public static boolean areSame(String one, String other) {
    return find(one).isPresent() && find(one).equals(find(other));
  }

  /** Returns all names of a fault but its own. */
  public static List<String> others(FaultKind kind) {
    Stream<String> translated =
        OTHERS.keySet().stream().filter(word -> inCatalog(word).equals(kind.name()));
    return Stream.concat(kind.aliases().stream(), translated.sorted()).toList();
  }

  /** Returns the command that {@code fault add} stands for with this name. */
  public static Optional<String> ownCommand(String word) {
    return Optional.ofNullable(COMMANDS.get(inCatalog(word)));
  }

  /** Returns true if {@code fault add} has a subcommand for a fault. */
  public static boolean isAdded(FaultKind kind) {
    boolean isOutage = Stream.of(Outage.values()).anyMatch(it -> it.word().equals(kind.name()));
    return ownCommand(kind.name()).isEmpty()
        && (isOutage
            || kind.effect().isPresent()
            || kind.damage().isPresent()
            || kind.wiring().isPresent());
  }
}
