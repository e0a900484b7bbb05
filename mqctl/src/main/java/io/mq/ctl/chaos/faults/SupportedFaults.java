package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.system.Members;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Suggestions;
import io.mq.shared.fault.MessageType;
import java.util.List;
import java.util.Optional;

/** The faults of the catalog whose needs a system meets. */
public record SupportedFaults(Traits traits) {

  /** Returns the names of the faults that the system supports. */
  public List<String> names() {
    return FaultCatalog.scheduled().stream()
        .filter(kind -> traits.offers().refusal(kind.needs()).isEmpty())
        .map(FaultKind::name)
        .toList();
  }

  /**
   * Returns the kind of that name.
   *
   * @throws ClusterException if the system does not support it
   */
  public FaultKind named(String name) {
    Optional<FaultKind> kind = FaultNames.find(name);
    List<String> near = kind.isEmpty() ? FaultNames.similar(name) : List.of();
    if (!near.isEmpty()) {
      throw ClusterException.usage("there is no fault \"" + name + "\"" + Suggestions.ending(near));
    }
    Optional<String> refusal =
        kind.isPresent() ? traits.offers().refusal(kind.get().needs()) : Optional.of("");
    if (refusal.isPresent()) {
      throw ClusterException.usage(
          "the nodes support the faults %s; got \"%s\"%s."
              .formatted(
                  String.join(", ", names()),
                  name,
                  refusal.get().isEmpty() ? "" : " (" + refusal.get() + ")"));
    }
    return kind.orElseThrow();
  }

  /**
   * Checks that the system supports these faults, and the messages that they select.
   *
   * @throws ClusterException if it does not
   */
  public void require(List<PlannedFault> faults) {
    for (PlannedFault fault : faults) {
      var _ = named(fault.name());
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
        var _ = named(Outage.plainest(OutagePart.Returns.AT_NEW_ADDRESS).word());
      }
      if (MemberFaults.addsNode(fault) && !traits.isMqnode()) {
        throw ClusterException.usage(fault.describe() + ": " + Members.NO_NEW_NODES + ".");
      }
    }
  }

  private void requirePoint(PlannedFault fault, Cue.Aim aim) {
    Optional<String> refusal =
        AimedFault.misfit(fault.kind(), aim)
            .or(
                () ->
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
