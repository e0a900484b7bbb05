package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.wire.AdminState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds nodes that let in other clients than their operator may think. */
public final class AccessFindings {

  /** What is wrong and what to do about it, both without a full stop. */
  public record Finding(String found, String advice) {

    /** Returns both in one sentence. */
    public String sentence() {
      return found + "; " + advice + ".";
    }
  }

  private AccessFindings() {}

  /** Returns the findings about the nodes that have answered. */
  public static List<Finding> of(ClusterState cluster, ClusterHealth health) {
    List<Finding> findings = new ArrayList<>();
    boolean hasFile = cluster.setup().users().isPresent();
    String advice =
        hasFile
            ? "run mqctl cluster restart to make all nodes use them"
            : "start all nodes with --users; for a local cluster, mqctl cluster up --users";
    String open = names(health, AdminState::openToAll);
    String without = names(health, state -> state.users().isEmpty());
    if (!open.isEmpty()) {
      findings.add(
          new Finding(
              "cluster %s is open to all: without users, anyone who reaches %s can read, purge and delete every topic"
                  .formatted(cluster.name(), open),
              advice));
    } else if (!without.isEmpty()
        && (hasFile || !names(health, state -> state.users().isPresent()).isEmpty())) {
      findings.add(
          new Finding(
              "cluster %s has users, but anyone can use %s".formatted(cluster.name(), without),
              advice));
    }
    for (NodeHealth node : health.nodes()) {
      node.state()
          .flatMap(AdminState::users)
          .map(AdminState.Users::error)
          .map(error ->
              "%s of cluster %s keeps its previous users: %s"
                  .formatted(node.id(), cluster.name(), error))
          .ifPresent(found ->
              findings.add(new Finding(found, "correct the file before the node restarts")));
    }
    return findings;
  }

  private static String names(ClusterHealth health, Predicate<AdminState> condition) {
    return health.nodes().stream()
        .filter(node -> node.state().filter(condition).isPresent())
        .map(node -> node.id().toString())
        .collect(Collectors.joining(", "));
  }
}
