package io.mq.ctl.chaos.faults;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The names that searches, crash tests, commands and the playground have for the faults of the
 * catalog. They are translated where a user types them, so that schedules and results have one
 * name.
 */
public final class FaultNames {

  /** Explains the name {@code restart} to users. */
  public static final String RESTART =
      "restart means SIGKILL in schedules and --faults, but SIGTERM in a search and as a command;"
          + " kill and terminate mean the same everywhere.";

  /**
   * What a name stands for.
   *
   * @param name of a fault in the catalog
   * @param settings apply unless the user gives others
   * @param forMillis the same for its duration; 0 if the name does not say
   * @param remark how it differs from the place where the name comes from; empty if it does not
   */
  public record Meaning(String name, Map<String, String> settings, long forMillis, String remark) {
    private Meaning(String name) {
      this(name, Map.of(), 0, "");
    }
  }

  private static final Map<String, Meaning> OTHERS =
      new HashMap<>(
          Map.ofEntries(
              Map.entry("restart", new Meaning("restart", Map.of(), 0, RESTART)),
              Map.entry("block", new Meaning("isolate")),
              Map.entry("stop", new Meaning("terminate")),
              Map.entry("elect", new Meaning("election")),
              Map.entry("transfer-leader", new Meaning("transfer")),
              Map.entry("failed-sync", new Meaning("disk-fail")),
              Map.entry("slow-disk", new Meaning("disk-slow"))));

  static {
    for (Outage outage : Outage.ofTable()) {
      if (outage.has(OutagePart.Lasts.OVER_A_MINUTE)
          || !outage.faults().getFirst().kind().equals(outage.word())) {
        OTHERS.putIfAbsent(outage.word(), meaningOf(outage));
      }
    }
  }

  /** The commands that inject a fault by hand, where {@code fault add} has none of its own. */
  private static final Map<String, String> COMMANDS =
      Map.ofEntries(
          Map.entry("kill", "kill"),
          Map.entry("terminate", "stop"),
          Map.entry("pause", "pause"),
          Map.entry("crash-loop", "crash-loop"),
          Map.entry("power-loss", "power-loss"),
          Map.entry("isolate", "isolate"),
          Map.entry("partition", "partition"),
          Map.entry("election", "elect"),
          Map.entry("transfer", "transfer-leader"));

  private FaultNames() {}

  private static Meaning meaningOf(Outage outage) {
    long millis = outage.has(OutagePart.Lasts.OVER_A_MINUTE) ? Outage.LONG_MILLIS : 0;
    if (outage.isOwnFault()) {
      return new Meaning(outage.word(), Map.of(), millis, "");
    }
    List<Outage.Fault> faults = outage.faults();
    String remark =
        outage.word()
            + " is "
            + faults.getFirst().kind()
            + (millis == 0 ? "" : " for " + millis / 1_000 + "s")
            + (faults.size() == 1
                ? ", or until the run ends."
                : " here; to hit the clients too, as a search does, add "
                    + faults.getLast().kind()
                    + ".");
    return new Meaning(faults.getFirst().kind(), faults.getFirst().settings(), millis, remark);
  }

  /** Returns what a word stands for, which is the word itself unless it is another name. */
  public static Meaning meaning(String word) {
    return OTHERS.getOrDefault(word, new Meaning(word));
  }

  /** Returns the fault of schedules that has this name anywhere. */
  public static Optional<FaultKind> find(String word) {
    return FaultCatalog.find(meaning(word).name());
  }

  /** Returns true if two words name the same fault. */
  public static boolean areSame(String one, String other) {
    return find(one).isPresent() && find(one).equals(find(other));
  }

  /** Returns all names of a fault but its own. */
  public static List<String> others(FaultKind kind) {
    Stream<String> translated =
        OTHERS.keySet().stream()
            .filter(word -> !word.equals(kind.name()) && meaning(word).name().equals(kind.name()));
    return Stream.concat(kind.aliases().stream(), translated.sorted()).toList();
  }

  /** Returns the command that {@code fault add} stands for with this name. */
  public static Optional<String> ownCommand(String word) {
    Meaning meaning = meaning(word);
    // A command has no duration, and fault add has a block of its own.
    return meaning.forMillis() > 0 || word.equals("block")
        ? Optional.empty()
        : Optional.ofNullable(COMMANDS.get(meaning.name()));
  }
}
