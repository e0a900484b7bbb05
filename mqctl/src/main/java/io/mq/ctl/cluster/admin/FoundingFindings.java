package io.mq.ctl.cluster.admin;

import io.mq.shared.wire.AdminState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Finds members that cannot talk to each other, that wait for a founding, or could repeat one. */
public final class FoundingFindings {

  private FoundingFindings() {}

  /** Returns one sentence for each finding. */
  public static List<String> of(ClusterHealth health) {
    List<String> findings = new ArrayList<>(brokenLinks(health));
    twoFoundings(health).ifPresent(findings::add);
    String waiting = names(health, AdminState::awaitsInit);
    if (!waiting.isEmpty()) {
      findings.add(
          health.awaitsInit()
              ? ("The data directory is empty on %s. If the cluster is new, found it with mqctl"
                      + " cluster init; if not, mount the disks, or start the other nodes.")
                  .formatted(waiting)
              : "The data directory is empty on %s, which waits for a leader.".formatted(waiting));
    }
    String unsafe =
        names(
            health,
            state -> state.founding().filter(it -> it.bootstrap().equals("all")).isPresent());
    if (!unsafe.isEmpty()) {
      findings.add(
          ("With the files on %s, lost disks can found a second cluster; run mqctl cluster"
                  + " configure again and copy its files, or set MQ_WAIT_FOR_INIT=true.")
              .formatted(unsafe));
    }
    return findings;
  }

  /** Finds them even if they cannot reach each other, and so both serve. */
  private static Optional<String> twoFoundings(ClusterHealth health) {
    Map<String, String> nodesById = new TreeMap<>();
    for (NodeHealth node : health.nodes()) {
      node.foundingId()
          .ifPresent(id -> nodesById.merge(id, node.id().toString(), (a, b) -> a + " " + b));
    }
    List<String> sides =
        nodesById.entrySet().stream()
            .map(side -> "%s (founding %s)".formatted(side.getValue(), side.getKey()))
            .sorted()
            .toList();
    return sides.size() < 2
        ? Optional.empty()
        : Optional.of(
            "The cluster was founded more than once, and each side has its own messages: %s."
                .formatted(String.join(", ", sides)));
  }

  /** Leaves out peers that do not answer at all, unless they were refused before they stopped. */
  public static List<String> brokenLinks(ClusterHealth health) {
    List<AdminState> states = health.states().toList();
    List<String> sentences = new ArrayList<>();
    Set<List<String>> said = new HashSet<>();
    for (AdminState state : states) {
      for (AdminState.Link link : state.links()) {
        boolean answers = states.stream().anyMatch(peer -> peer.node().equals(link.peer()));
        Optional<String> reason = link.refusal().or(() -> link.problem().filter(_ -> answers));
        // A node that has given way to another founding says so itself.
        boolean isExplained =
            link.refusal().isPresent()
                && states.stream()
                    .anyMatch(peer -> peer.node().equals(link.peer()) && peer.divergence() != null);
        if (reason.isPresent()
            && !isExplained
            && !said.contains(List.of(link.peer(), state.node(), reason.get()))) {
          said.add(List.of(state.node(), link.peer(), reason.get()));
          sentences.add(
              "%s cannot talk to %s: %s.".formatted(state.node(), link.peer(), reason.get()));
        }
      }
    }
    return sentences;
  }

  private static String names(ClusterHealth health, Predicate<AdminState> condition) {
    return String.join(" ", health.states().filter(condition).map(AdminState::node).toList());
  }
}
