package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sidecar.ProgramStatus;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The status of a node.
 *
 * @param state the answer of an mqnode
 * @param program the answer of a node that runs another program
 * @param trouble why the node did not answer, or an empty string
 */
public record NodeHealth(
    NodeRecord node,
    Condition condition,
    Optional<AdminState> state,
    Optional<ProgramStatus> program,
    String trouble) {

  /** Creates the status of an mqnode, or of any node that did not answer. */
  public NodeHealth(
      NodeRecord node, Condition condition, Optional<AdminState> state, String trouble) {
    this(node, condition, state, Optional.empty(), trouble);
  }

  /** The condition of a node's process. */
  public enum Condition {
    /** Runs and answers. */
    UP,
    /** Stopped by SIGSTOP. */
    PAUSED,
    /** Runs but does not answer. */
    SILENT,
    /** Does not run. */
    DOWN,
    /** Does not answer, and its host cannot tell whether it runs. */
    UNREACHABLE;

    /** Returns the name in lower case. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the id of the node. */
  public NodeId id() {
    return node.id();
  }

  /** Returns the node's part in replication, whatever it runs; empty if it did not answer. */
  public Optional<NodeStatus.State> replication() {
    return state.map(NodeStatus.State::of).or(() -> program.map(NodeStatus.State::of));
  }

  /** Returns how many changes the node has applied, if it reports that. */
  public Optional<Long> appliedIndex() {
    return state
        .map(AdminState::appliedIndex)
        .or(() -> program.flatMap(ProgramStatus::appliedIndex));
  }

  /** Returns the number of active faults; empty if the node did not answer. */
  public Optional<Long> faults() {
    return state
        .map(AdminState::faults)
        .or(() -> program.map(ProgramStatus::faults))
        .map(Long::valueOf);
  }

  /** Returns true if the node has reported its status. */
  public boolean answers() {
    return state.isPresent() || program.isPresent();
  }

  /** Returns true if the node claims to be the leader. */
  public boolean claimsToLead() {
    return replication().filter(known -> known.role().equals("LEADER")).isPresent();
  }

  /** Returns the term, or -1 if it is unknown. */
  public long term() {
    return replication().map(NodeStatus.State::term).orElse(-1L);
  }

  /** Returns the certificates of the node, if it answers and has TLS. */
  public Optional<AdminState.Tls> tls() {
    return state.flatMap(AdminState::tls);
  }

  /** Returns true if the node has lost data, and does not vote until it is repaired. */
  public boolean isRepairing() {
    return state.filter(known -> known.damage() != null).isPresent();
  }

  /** Returns true if the node does not serve because its queues differ from those of others. */
  public boolean hasDiverged() {
    return state.map(AdminState::divergence).isPresent();
  }

  /** Returns the id of the founding, if the node answers and knows it. */
  public Optional<String> foundingId() {
    return state.flatMap(AdminState::founding).map(AdminState.Founding::id);
  }

  /**
   * Returns a sentence for each damage that the node has found on its disk, and for a disk that
   * hangs.
   */
  public List<String> diskFindings() {
    List<String> findings = new ArrayList<>();
    state
        .map(AdminState::slowForceMillis)
        .filter(millis -> millis > 0)
        .ifPresent(millis ->
            findings.add(
                ("The disk of %s takes %s ms for an fsync, too long for elections: replace it,"
                        + " or if it is always that slow, set timing.electionMaxMillis to %s or"
                        + " more on all nodes.")
                    .formatted(id(), millis, millis)));
    state
        .map(AdminState::divergence)
        .ifPresent(finding -> findings.add("%s has diverged: %s.".formatted(id(), finding)));
    if (hasDiverged()) {
      // On a server, node rejoin cannot itself give the node a new name and an empty disk.
      findings.add(
          "To replace %1$s on a server, first give it a new name in the cluster file, run mqctl cluster configure, and restart it with its new files and an empty data directory; then run mqctl node rejoin %1$s."
              .formatted(id()));
    }
    state
        .map(AdminState::damage)
        .ifPresent(damage ->
            findings.add(
                "%s has lost data and does not vote until a leader has repaired it: %s."
                    .formatted(id(), damage)));
    for (String damage : state.map(AdminState::damagedFiles).orElse(List.of())) {
      findings.add(
          "%s has a damaged file, which it repairs from its memory or from another node: %s."
              .formatted(id(), damage));
    }
    state
        .map(AdminState::repairedDamage)
        .ifPresent(damage ->
            findings.add(
                "%s has repaired damage since it started, so check its disk: %s."
                    .formatted(id(), damage)));
    return findings;
  }

  /**
   * Returns the role in lower case, {@code repairing}, {@code diverged}, or a dash if it is
   * unknown.
   */
  public String role() {
    if (hasDiverged()) {
      return "diverged";
    }
    if (isRepairing()) {
      return "repairing";
    }
    return replication()
        .map(known -> known.role().toLowerCase(Locale.ROOT).replace('_', '-'))
        .orElse("-");
  }

  /** Returns true if the node answers, and runs a release that today's nodes refuse as a peer. */
  public boolean isBeforeLastRelease() {
    return state.isPresent()
        && Formats.parse(state.get().version()).map(Formats::isBeforeLastRelease).orElse(true);
  }
}
