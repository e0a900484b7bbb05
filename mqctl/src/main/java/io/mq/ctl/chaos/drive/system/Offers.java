package io.mq.ctl.chaos.drive.system;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The needs of faults that a cluster meets.
 *
 * @param lacking the reason for each need that it does not meet; may be an empty string
 */
public record Offers(Map<Need, String> lacking) {

  /** Copies the map. */
  public Offers {
    lacking = Map.copyOf(lacking);
  }

  /** Returns the offers of a cluster that meets exactly these needs. */
  public static Offers of(Need... needs) {
    Map<Need, String> lacking = new EnumMap<>(Need.class);
    for (Need need : Need.values()) {
      lacking.put(need, need.remedy());
    }
    return new Offers(lacking).with(needs);
  }

  /** Returns these offers and some more. */
  public Offers with(Need... needs) {
    Map<Need, String> fewer = new HashMap<>(lacking);
    List.of(needs).forEach(fewer::remove);
    return new Offers(fewer);
  }

  /** Returns these offers, and some more if the cluster has them. */
  public Offers withIf(boolean hasThem, Need... needs) {
    return hasThem ? with(needs) : this;
  }

  /** Returns these offers without some, which the cluster lacks for a reason of its own. */
  public Offers without(String reason, Need... needs) {
    Map<Need, String> more = new HashMap<>(lacking);
    List.of(needs).forEach(need -> more.put(need, reason));
    return new Offers(more);
  }

  /** Returns why the cluster does not meet these needs, or nothing if it does. */
  public Optional<String> refusal(Collection<Need> needs) {
    List<Need> unmet = needs.stream().sorted().filter(lacking::containsKey).toList();
    return unmet.isEmpty()
        ? Optional.empty()
        : Optional.of(
            unmet.stream()
                .filter(need -> unmet.stream().noneMatch(other -> other.hasRemedyOf(need)))
                .map(lacking::get)
                .filter(reason -> !reason.isEmpty())
                .distinct()
                .collect(Collectors.joining("; ")));
  }
}
