package io.mq.ctl.cluster.trigger;

import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.NodeStatus.State;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.shared.id.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * What conditions can test about a cluster. A figure is empty if the nodes have not told it.
 *
 * @param elections won since the observation began
 * @param logHas asks a node whether its log has a message
 * @param outcomes of the operations of a chaos run, since a fault last began or ended
 */
public record Facts(
    SystemStatus status,
    long elections,
    BiFunction<NodeId, String, Optional<Boolean>> logHas,
    Outcomes outcomes) {

  /** Raft's order of logs (§5.4.1). Two logs with the same last entry are the same (§5.3). */
  private static final Comparator<State> UP_TO_DATE =
      Comparator.comparingLong(State::lastTerm).thenComparingLong(State::lastIndex);

  /** Creates the facts of a cluster outside of a chaos run. */
  public Facts(
      SystemStatus status, long elections, BiFunction<NodeId, String, Optional<Boolean>> logHas) {
    this(status, elections, logHas, Outcomes.NONE);
  }

  /** Returns facts that say nothing about the messages in the logs. */
  public static Facts of(SystemStatus status, long elections) {
    return new Facts(status, elections, (_, _) -> Optional.empty());
  }

  /** Returns the same facts with the outcomes of a run. */
  public Facts with(Outcomes counted) {
    return new Facts(status, elections, logHas, counted);
  }

  public Optional<NodeId> leader() {
    return status.leader().map(NodeStatus::id);
  }

  /** A silent node is known not to be the leader only while another one is. */
  Truth leads(NodeId node) {
    return (leader().isPresent() && nodes().contains(node)) || isUp(node)
        ? Truth.of(leader().equals(Optional.of(node)))
        : Truth.UNKNOWN;
  }

  /** Nothing is known of a node that the cluster lacks, so a mistyped name passes no check. */
  Truth up(NodeId node) {
    return nodes().contains(node) ? Truth.of(isUp(node)) : Truth.UNKNOWN;
  }

  /** Returns true if the node answers. */
  boolean isUp(NodeId node) {
    return state(node).isPresent();
  }

  List<NodeId> nodes() {
    return status.nodes().stream().map(NodeStatus::id).toList();
  }

  Stream<State> answers() {
    return status.nodes().stream().flatMap(node -> node.state().stream());
  }

  private Optional<State> state(NodeId id) {
    return status.nodes().stream()
        .filter(node -> node.id().equals(id))
        .findAny()
        .flatMap(NodeStatus::state);
  }

  private Optional<State> log(NodeId node) {
    return state(node).filter(state -> state.lastIndex() >= 0);
  }

  private boolean hasMajority() {
    return 2 * answers().count() > nodes().size();
  }

  /** No leader was elected in a later term than a majority knows of. */
  Optional<Range> term() {
    return highest(State::term).map(told -> new Range(told, hasMajority() ? told : Long.MAX_VALUE));
  }

  /**
   * A silent leader may have committed more than it has told the others. But some node of each
   * majority has stored those entries.
   */
  Optional<Range> commit() {
    return highest(State::commitIndex)
        .map(told -> {
          if (answers().count() == nodes().size()) {
            return Range.exactly(told);
          }
          boolean isBounded = hasMajority() && answers().allMatch(state -> state.lastIndex() >= 0);
          long stored = isBounded ? highest(State::lastIndex).orElseThrow() : Long.MAX_VALUE;
          return new Range(told, Math.max(told, stored));
        });
  }

  private Optional<Long> highest(ToLongFunction<State> figure) {
    return answers().map(figure::applyAsLong).filter(value -> value >= 0).max(Long::compare);
  }

  Optional<Long> of(NodeId node, ToLongFunction<State> figure) {
    return state(node).map(figure::applyAsLong).filter(value -> value >= 0);
  }

  /**
   * Returns how many entries of the most up-to-date log the node lacks at least. Only a majority
   * can tell which log that is: a leader may have been deposed without knowing it.
   */
  Optional<Long> lag(NodeId node) {
    if (log(node).isEmpty() || !hasMajority()) {
      return Optional.empty();
    }
    State own = log(node).get();
    State best = answers().max(UP_TO_DATE).orElseThrow();
    long differing = own.lastTerm() == best.lastTerm() ? 0 : 1;
    return Optional.of(Math.max(differing, best.lastIndex() - own.lastIndex()));
  }

  /** Returns whether the nodes have the same log. */
  Truth agree(List<NodeId> nodes) {
    List<State> logs = nodes.stream().flatMap(node -> log(node).stream()).toList();
    return logs.size() < nodes.size() || logs.isEmpty()
        ? Truth.UNKNOWN
        : Truth.of(logs.stream().allMatch(log -> UP_TO_DATE.compare(log, logs.getFirst()) == 0));
  }

  /** Returns a description such as {@code leader n1, term 3, commit 90, elections 1}. */
  public String describe() {
    StringBuilder text = new StringBuilder();
    text.append(leader().map(node -> "leader " + node).orElse("no leader"));
    highest(State::term).ifPresent(term -> text.append(", term ").append(term));
    highest(State::commitIndex).ifPresent(commit -> text.append(", commit ").append(commit));
    for (NodeId node : nodes()) {
      long behind = lag(node).orElse(0L);
      if (behind > 0 || !isUp(node)) {
        text.append(", ")
            .append(node)
            .append(behind > 0 ? " behind by " + behind : " does not answer");
      }
    }
    return text.append(", elections ").append(elections).toString();
  }
}
