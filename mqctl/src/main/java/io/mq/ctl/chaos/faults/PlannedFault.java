package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.cluster.trigger.Condition;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import java.util.List;
import java.util.Optional;

/**
 * One fault of a schedule.
 *
 * @param atMillis when it begins, since the clients were ready; with a trigger, the earliest time
 * @param name the name or alias of the kind that the user chose, which results repeat
 * @param nodes selectors of the victims, or groups such as {@code n1 n2 | rest}
 * @param settings specific to the kind, such as {@code delayMillis: 50}
 * @param forMillis how long it lasts; 0 if it ends at once
 */
public record PlannedFault(
    long atMillis,
    Optional<Trigger> trigger,
    FaultKind kind,
    String name,
    String nodes,
    Settings settings,
    long forMillis,
    Cue cue) {

  /** The fields that every fault of a schedule may have, besides its settings. */
  public static final List<String> FIELDS =
      List.of(
          "at when after during before times unsyncedBytes within threads until kind nodes for"
              .split(" "));

  /**
   * A condition that the fault waits for, such as {@code leader(n3) and lag(n2) > 50}.
   *
   * @param text the condition as written
   */
  public record Trigger(String text, Condition condition) {

    /**
     * Parses a condition.
     *
     * @throws ConfigException if it is invalid
     */
    public static Trigger parse(String text) throws ConfigException {
      try {
        return new Trigger(text.strip(), Condition.parse(text));
      } catch (ClusterException e) {
        throw new ConfigException(e.getMessage());
      }
    }
  }

  /** Returns a fault of the catalog without trigger and settings. */
  public static PlannedFault at(long atMillis, String name, String nodes, long forMillis) {
    FaultKind kind = FaultCatalog.find(name).orElseThrow();
    return new PlannedFault(
        atMillis, Optional.empty(), kind, name, nodes, Settings.NONE, forMillis, Cue.NONE);
  }

  /** Returns the same fault with one more setting. */
  public <T> PlannedFault with(Setting<T> setting, T value) {
    return with(settings.with(setting, value));
  }

  /** Returns the same fault with other settings. */
  public PlannedFault with(Settings others) {
    return new PlannedFault(atMillis, trigger, kind, name, nodes, others, forMillis, cue);
  }

  /** Returns the same fault with another duration. */
  public PlannedFault lasting(long millis) {
    return new PlannedFault(atMillis, trigger, kind, name, nodes, settings, millis, cue);
  }

  /** Returns the same fault on other nodes. */
  public PlannedFault on(String selectors) {
    return new PlannedFault(atMillis, trigger, kind, name, selectors, settings, forMillis, cue);
  }

  /** Returns true if its kind or its point needs that from a cluster. */
  public boolean needs(Need need) {
    return kind.needs().contains(need)
        || StormFault.needs(this, need)
        || cue.aim().filter(aim -> aim.need() == need).isPresent();
  }

  /** Injects the fault; see {@link FaultKind.Injector}. */
  public Injected inject(Target target) {
    return kind.injector().inject(this, target);
  }

  /** Returns a short form for people. */
  public String describe() {
    return describe(nodes);
  }

  /** Does the same with other words for its nodes. */
  public String describe(String victims) {
    return name + " " + victims + (settings.written().isEmpty() ? "" : " " + settings.written());
  }
}
