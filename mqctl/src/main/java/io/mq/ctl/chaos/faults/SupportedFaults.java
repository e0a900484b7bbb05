package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Members;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.MessageType;
import io.mq.shared.text.Suggestions;
import java.util.List;
import java.util.Optional;

/** The faults of the catalog whose needs a system meets. */
public record SupportedFaults(Traits traits) {

  /** Those of a system that meets every need. */
  public static final SupportedFaults ALL =
      new SupportedFaults(new Traits(3, Offers.of(Need.values()), true));

  public boolean supports(FaultKind kind) {
    return traits.offers().refusal(kind.needs()).isEmpty();
  }

  /** Returns the names of the faults that the system supports. */
  public List<String> names() {
    return FaultCatalog.all().stream().filter(this::supports).map(FaultKind::name).toList();
  }

  /**
   * Returns the kind of that name.
   *
   * @throws ClusterException if the system does not support it
   */
  public FaultKind named(String name) {
    return FaultNames.find(name)
        .filter(this::supports)
        .orElseThrow(() -> ClusterException.usage(refusal(name)));
  }

  /** Returns why a word names no fault of the system, and the nearest ones that it supports. */
  public String refusal(String typed) {
    Optional<FaultKind> known = FaultNames.find(typed);
    String problem =
        known.isPresent() ? doesNotWork(typed, known.get()) : "there is no fault \"" + typed + '"';
    List<String> words = FaultWords.corrected(typed);
    List<FaultKind> meant =
        words.stream()
            .flatMap(word -> FaultWords.fault(word).flatMap(FaultNames::find).stream())
            .toList();
    if (known.isEmpty() && !meant.isEmpty() && meant.stream().noneMatch(this::supports)) {
      problem += ", and " + doesNotWork(meant.getFirst().name(), meant.getFirst());
    }
    List<String> near = FaultWords.suggestions(typed, this::isWorthSuggesting);
    if (!near.isEmpty()) {
      return problem + Suggestions.ending(near);
    }
    return meant.isEmpty() && !words.isEmpty()
        ? problem + "; a run ends each of its faults by itself."
        : problem + "; see mqctl help faults.";
  }

  /** A name that has changed its meaning would only lead to the next refusal. */
  private boolean isWorthSuggesting(FaultKind kind) {
    return supports(kind) && FormerMeaning.of(kind.name(), this::traits).isEmpty();
  }

  private String doesNotWork(String name, FaultKind kind) {
    String reason = traits.offers().refusal(kind.needs()).orElse("");
    return name + " does not work on this cluster" + (reason.isEmpty() ? "" : " (" + reason + ")");
  }

  /**
   * Checks that the system supports these faults, and the messages that they select.
   *
   * @throws ClusterException if it does not
   */
  public void require(List<PlannedFault> faults) {
    for (PlannedFault fault : faults) {
      var _ = named(fault.name());
      Optional<String> misfit = StormFault.of(fault).flatMap(it -> StormFault.misfit(it, traits));
      if (misfit.isPresent()) {
        throw ClusterException.usage(misfit.get());
      }
      if (!traits.keepsData() && StormFault.isToldToStopNodes(fault)) {
        throw ClusterException.usage(
            "the steps kill and power-loss of a storm need keeps_data: true in the cluster file;"
                + " add that, or remove them.");
      }
      fault.cue().aim().ifPresent(aim -> requirePoint(fault, aim));
      if (Effects.needsSandbox(fault) && traits.offers().lacking().containsKey(Need.SANDBOX)) {
        throw ClusterException.usage(
            fault.describe()
                + ": a fault of one port or of the clients' links needs sandbox: true in the"
                + " cluster file.");
      }
      if (fault.settings().has(Effects.MESSAGES)) {
        requireSelectable(fault);
      }
      if (MachineFaults.alsoMoves(fault)) {
        var _ = named(Outage.NEW_ADDRESS.word());
      }
      if (MemberFaults.addsNode(fault) && !traits.isMqnode()) {
        throw ClusterException.usage(fault.describe() + ": " + Members.NO_NEW_NODES + ".");
      }
    }
  }

  private void requirePoint(PlannedFault fault, Cue.Aim aim) {
    Optional<String> refusal =
        AimedFault.misfit(fault.kind(), aim)
            .or(() ->
                traits.isMqnode()
                    ? Optional.of("it needs sandbox: true in the cluster file")
                    : traits.offers().refusal(List.of(aim.need())));
    if (refusal.isPresent()) {
      throw ClusterException.usage(
          "%s cannot strike before \"%s\": %s."
              .formatted(fault.name(), aim.point().text(), refusal.get()));
    }
  }

  private void requireSelectable(PlannedFault fault) {
    switch (traits.messages()) {
      case NONE ->
          throw ClusterException.usage(
              fault.describe()
                  + ": the system does not support the setting messages; remove it from the"
                  + " fault.");
      case OF_MQNODE -> {
        try {
          fault.settings().get(Effects.MESSAGES).forEach(type -> MessageType.ofMqnode(type.name()));
        } catch (IllegalArgumentException e) {
          throw ClusterException.usage(fault.describe() + ": " + e.getMessage() + ".");
        }
      }
      case ANY -> {}
    }
  }
}
