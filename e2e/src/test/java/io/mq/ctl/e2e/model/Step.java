package io.mq.ctl.e2e.model;

import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** One thing that a user does to a cluster. */
public sealed interface Step {

  /** How much one {@link Delay} adds to each message. */
  long DELAY_MILLIS = 10;

  /** The option {@code --for}. */
  enum Term {
    NOT_GIVEN(""),
    /** The fault is over before the next step. */
    BRIEF(" --for 30ms"),
    HALF_HOUR(" --for 30m"),
    DAY(" --for 24h");

    final String option;

    Term(String option) {
      this.option = option;
    }
  }

  /** A step that breaks links. */
  sealed interface OnLinks extends Step {
    Term term();
  }

  /** Ends a node with {@code kill} or {@code stop}. */
  record End(String command, NodeId node, Term term) implements Step {}

  record Pause(NodeId node, Term term) implements Step {}

  record Start(NodeId node) implements Step {}

  record Resume(NodeId node) implements Step {}

  record Restart(NodeId node) implements Step {}

  record Isolate(NodeId node, Term term) implements OnLinks {}

  record Block(NodeId one, NodeId other, Term term) implements OnLinks {}

  record BlockOneWay(NodeId from, NodeId to, Term term) implements OnLinks {}

  record Partition(List<NodeId> side, Term term) implements OnLinks {}

  /** Delays links. An empty end stands for all nodes. */
  record Delay(Optional<NodeId> from, Optional<NodeId> to, Term term) implements OnLinks {}

  record Unblock(NodeId one, NodeId other) implements Step {}

  record Heal(boolean all) implements Step {}

  record Add() implements Step {}

  record Remove(NodeId node) implements Step {}

  record Put(String message) implements Step {}

  record Get() implements Step {}

  /** Stops the cluster and starts it, at first perhaps while the port of a node is taken. */
  record DownAndUp(Optional<NodeId> takenPort) implements Step {}

  /** Returns the command, as in a script. */
  default String line() {
    return switch (this) {
      case End(String command, NodeId node, Term term) -> command + " " + node + term.option;
      case Pause(NodeId node, Term term) -> "pause " + node + term.option;
      case Start(NodeId node) -> "start " + node;
      case Resume(NodeId node) -> "resume " + node;
      case Restart(NodeId node) -> "restart " + node;
      case Isolate(NodeId node, Term term) -> "isolate " + node + term.option;
      case Block(NodeId one, NodeId other, Term term) -> "block " + one + " " + other + term.option;
      case BlockOneWay(NodeId from, NodeId to, Term term) ->
          "fault add block --from " + from + " --to " + to + term.option;
      case Partition(List<NodeId> side, Term term) ->
          side.stream()
              .map(NodeId::toString)
              .collect(Collectors.joining(",", "partition '", "|rest'" + term.option));
      case Delay(Optional<NodeId> from, Optional<NodeId> to, Term term) ->
          "fault add delay --delay %dms%s%s%s"
              .formatted(
                  DELAY_MILLIS,
                  from.map(node -> " --from " + node).orElse(""),
                  to.map(node -> " --to " + node).orElse(""),
                  term.option);
      case Unblock(NodeId one, NodeId other) -> "unblock " + one + " " + other;
      case Heal(boolean all) -> all ? "heal --all" : "heal";
      case Add() -> "cluster add";
      case Remove(NodeId node) -> "cluster remove " + node + " --yes";
      case Put(String message) -> "put t " + message;
      case Get() -> "get t -n 100";
      case DownAndUp(Optional<NodeId> taken) ->
          "cluster down\n"
              + taken
                  .map(node ->
                      "# Take the port of "
                          + node
                          + " for the next line.\nexpect fail cluster up\n")
                  .orElse("")
              + "cluster up --no-wait";
    };
  }
}
