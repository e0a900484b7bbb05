package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Asks the nodes what keeps a command from its answer, as {@code mqctl explain} does. */
public final class FailureCause {

  private FailureCause() {}

  /** Says why a cluster cannot serve; empty if it can. */
  public static Optional<String> find(ClusterState state) {
    return diagnose(state).filter(found -> !found.serves()).map(FailureCause::describe);
  }

  public static String describe(Diagnosis found) {
    return found.paragraph() + " See mqctl explain.";
  }

  /** Changes nothing and uses connections of its own, so it can run beside the command. */
  public static Optional<Diagnosis> diagnose(ClusterState state) {
    if (Thread.currentThread().isInterrupted()) {
      return Optional.empty();
    }
    try (AdminClient admin = new AdminClient(state).forPolling()) {
      ClusterHealth health = ClusterHealth.of(state, admin);
      return Optional.of(
          Diagnosis.brief(health, Faults.list(state, admin).succeeded(), Vocabulary.of(state)));
    } catch (ClusterException e) {
      return Optional.empty(); // This must not replace the error and the exit code of the command.
    }
  }

  /** Replaces the URLs of the nodes in a message of the client with their names. */
  public static String withNames(String message, ClusterState state) {
    String named = message;
    for (NodeRecord node : state.nodes()) {
      named = named.replaceAll(Pattern.quote(node.clientUrl()) + "\\b", node.id().toString());
    }
    return named;
  }
}
