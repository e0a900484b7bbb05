package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A column of the table: what can happen to one service. An outage of the network consists of two
 * faults, because the links between the nodes and those to the clients have kinds of their own.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of and Map.of are immutable
public enum Outage {
  KILL("was killed", Map.of(), "kill"),
  RESTART("was restarted", Map.of(), "terminate"),
  PAUSE("was paused", Map.of(), "pause"),
  CUT_OFF("was cut off", Map.of(), "isolate", "client-cut"),
  /** Requests still arrive, so that those who wait for their effects get a packet, and a reset. */
  RESET("had its connections reset", Map.of("direction", "out"), "reset", "lost-reply"),
  SLOW("was slow", Map.of("delayMillis", "300"), "delay", "client-delay"),
  POWER_LOSS("lost power", Map.of(), "power-loss");

  private final String phrase;
  private final Map<String, String> settings;
  private final List<String> kinds;

  Outage(String phrase, Map<String, String> settings, String... kinds) {
    this.phrase = phrase;
    this.settings = settings;
    this.kinds = List.of(kinds);
  }

  /** Returns the names of all outages, as options and results have them. */
  public static List<String> words() {
    return Arrays.stream(values()).map(Outage::word).toList();
  }

  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String phrase() {
    return phrase;
  }

  /** Returns the start of a sentence, such as {@code After db was killed}. */
  String after(String service) {
    return "After " + service + " " + phrase;
  }

  boolean stopsNode() {
    return kinds().stream().anyMatch(kind -> kind.has(Impact.RESTARTS));
  }

  private List<FaultKind> kinds() {
    return kinds.stream().map(name -> FaultCatalog.find(name).orElseThrow()).toList();
  }

  /** The kinds for the clients' links have a direction of their own. */
  private Map<String, String> settingsOf(FaultKind kind) {
    Map<String, String> own = new HashMap<>(settings);
    if (kind.has(Impact.CLIENT_LINKS)) {
      own.remove("direction");
    }
    return own;
  }

  /**
   * Returns those of its faults that can act on a service; none if the outage does not fit.
   *
   * @param nodes the size of the cluster, with the spared nodes
   */
  List<PlannedFault> faults(
      Service service, Traits system, int nodes, long atMillis, long forMillis) {
    // Without data on disk, only a minority may stop, and one or two nodes have none.
    if ((stopsNode() && !system.keepsData() && system.nodes() < 3)
        || (this == POWER_LOSS && !service.hasVolumes())) {
      return List.of();
    }
    List<String> supported = new SupportedFaults(system).names();
    // A partition never cuts a spared node off, while other faults meet its traffic, too.
    boolean hasPeers = (this == CUT_OFF ? system.nodes() : nodes) > 1;
    return kinds().stream()
        .filter(kind -> supported.contains(kind.name()))
        .filter(kind -> hasPeers || !kind.has(Impact.LINKS) || kind.has(Impact.CLIENT_LINKS))
        .map(
            kind ->
                new PlannedFault(
                    atMillis,
                    Optional.empty(),
                    kind,
                    kind.name(),
                    service.selector(),
                    kind.read(settingsOf(kind)),
                    forMillis))
        .toList();
  }
}
