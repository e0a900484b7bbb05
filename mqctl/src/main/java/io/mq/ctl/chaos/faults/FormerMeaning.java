package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a name meant in the schedules, {@code --faults} and JUnit tests of releases up to 0.12.0,
 * where that differs from its kind. Such a use is refused, so that it does not change unnoticed.
 *
 * @param replacement the kind that does what the name did
 * @param differsEverywhere false if the two differ only where mqctl carries the clients' traffic
 * @param advice says what has changed, and what to write
 */
public record FormerMeaning(String replacement, boolean differsEverywhere, String advice) {

  private static final Map<String, FormerMeaning> BY_NAME =
      Map.of(
          "restart",
          new FormerMeaning(
              "kill",
              true,
              "restart used to send SIGKILL here, and now means SIGTERM; write kill for SIGKILL, or"
                  + " terminate for SIGTERM"),
          "cut-off",
          ofClients("cut-off", "isolate", "client-cut"),
          "long-cut",
          ofClients("long-cut", "isolate", "client-cut"),
          "slow",
          ofClients("slow", "delay", "client-delay"),
          "reset",
          ofReset("reset"),
          "long-reset",
          ofReset("long-reset"));

  private static FormerMeaning ofClients(String name, String ofPeers, String ofClients) {
    return new FormerMeaning(
        ofPeers,
        false,
        "%s used to be %s here, and now affects all links of a node; write %2$s for the links between nodes, and %s for those of the clients"
            .formatted(name, ofPeers, ofClients));
  }

  private static FormerMeaning ofReset(String name) {
    return new FormerMeaning(
        "link-reset",
        true,
        name
            + " used to be link-reset here, and now resets each connection on which a node sends;"
            + " write link-reset for the links between nodes, and lost-reply for those of the"
            + " clients");
  }

  /** Returns true if a name means something else than it did, on any system. */
  public static boolean exists(String name) {
    return BY_NAME.containsKey(name);
  }

  /** Returns true if {@code --faults} refuses a name whatever the system is. */
  public static boolean isAlwaysRefused(String name) {
    return exists(name) && BY_NAME.get(name).differsEverywhere();
  }

  /**
   * Returns what a fault used to mean, if it would now do something else.
   *
   * @param fields the names of the settings that were given
   * @param isAtPoint whether it waits for a point, where a reset has always hit one connection
   * @param system is asked only if the answer depends on it
   */
  public static Optional<FormerMeaning> of(
      String name, Collection<String> fields, boolean isAtPoint, Supplier<Traits> system) {
    FormerMeaning former = BY_NAME.get(name);
    if (former == null) {
      return Optional.empty();
    }
    FaultKind now = FaultCatalog.find(name).orElseThrow();
    FaultKind then = FaultCatalog.find(former.replacement()).orElseThrow();
    boolean hasFormerSetting =
        fields.stream().anyMatch(it -> then.setting(it).isPresent() && now.setting(it).isEmpty());
    boolean resetsOneConnection = isAtPoint && then.equals(LinkFaults.RESET);
    boolean differs =
        hasFormerSetting
            || (former.differsEverywhere() ? !resetsOneConnection : system.get().carriesClients());
    return differs ? Optional.of(former) : Optional.empty();
  }

  /** Does the same for a name alone, as in {@code --faults}. */
  public static Optional<FormerMeaning> of(String name, Supplier<Traits> system) {
    return of(name, List.of(), false, system);
  }
}
