package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Breach;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.checker.workload.Availability;
import io.mq.shared.check.Violation;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.history.Operation;
import java.util.Optional;

/**
 * Something that the system has done wrong. It says what was seen, and nothing about which fault
 * has caused it. A limit is the time for coming back, as the user wrote it.
 */
public sealed interface Failure extends Objection {

  default Symptom.Kind kind() {
    return switch (this) {
      case WrongAnswer it when it.violation().kind().equals(Availability.UNAVAILABLE) ->
          Symptom.Kind.UNAVAILABLE;
      case WrongAnswer _, BrokenRule _, Breached _ -> Symptom.Kind.WRONG_RESULT;
      case LoggedBug _ -> Symptom.Kind.ASSERTION;
      case Exited _ -> Symptom.Kind.EXIT;
      case Stalled _, NoProgress _ -> Symptom.Kind.STALLED;
      case NoNodeStarts _, NotReady _, NotBack _ -> Symptom.Kind.NOT_BACK;
      case OfTest it -> it.way();
    };
  }

  /** Returns when it began to show. */
  default long nanos() {
    return switch (this) {
      case WrongAnswer it ->
          it.violation().operations().stream().mapToLong(Operation::endNanos).max().orElseThrow();
      case BrokenRule it -> it.breach().nanos();
      case Breached it -> it.breach().time();
      case LoggedBug it -> it.bug().time();
      case Exited it -> it.exit().time();
      case Stalled it -> it.time();
      case NoProgress it -> it.standstill().since();
      case NoNodeStarts it -> it.time();
      case NotReady it -> it.time();
      case NotBack it -> it.time();
      case OfTest it -> it.time();
    };
  }

  /** Returns its kind among the {@code findings} of {@code verdict.json}, if it is listed there. */
  default Optional<Breach.Kind> listedAs() {
    return Optional.ofNullable(
        switch (this) {
          case Breached it -> it.breach().kind();
          case BrokenRule it -> RaftFindings.kind(it.breach().rule());
          case LoggedBug _ -> Breach.Kind.BUG_LOGGED;
          case Exited _ -> Breach.Kind.EXITED;
          case Stalled _, NoProgress _ -> Breach.Kind.STALLED;
          case NoNodeStarts _ -> Breach.Kind.UNRECOVERABLE;
          case WrongAnswer _, NotReady _, NotBack _, OfTest _ -> null;
        });
  }

  /** The checker of a workload has found an answer that no correct system gives. */
  record WrongAnswer(Violation violation, boolean isLostWrite) implements Failure {}

  /** The nodes have reported states that a rule of Raft forbids. */
  record BrokenRule(Contradiction breach) implements Failure {}

  /** A node has broken the protocol, or has itself found that it differs from the others. */
  record Breached(Breach breach) implements Failure {}

  /** A node has logged a line that {@code fail_on_log} declares to mean a bug. */
  record LoggedBug(BugLine bug) implements Failure {}

  /** A node has ended and stayed down, perhaps just after a fault had restarted it. */
  record Exited(Exit exit, boolean isAtStart) implements Failure {}

  /** The system acknowledges nothing, or only some kinds of request, without an active fault. */
  record Stalled(long time, Recovery.Healed healed) implements Failure {}

  /** A connected majority has not committed, or one of its nodes has not caught up. */
  record NoProgress(Cued.Standstill standstill) implements Failure {}

  /** No node starts after a power loss, even at the second attempt. */
  record NoNodeStarts(long time) implements Failure {}

  /** A node was missing when the wait for a recovery ended. */
  record NotReady(long time, MissingNode node, Optional<String> limit) implements Failure {}

  /** All nodes answered when that wait ended, but the system had not recovered. */
  record NotBack(long time, Recovery recovery, Optional<String> limit) implements Failure {}

  /**
   * One of the user's tests or assertions has failed.
   *
   * @param quote the line of its output that says why
   */
  record OfTest(
      Symptom.Kind way,
      long time,
      Violation violation,
      Optional<String> quote,
      Optional<String> limit)
      implements Failure {

    /** Returns true if it had not passed again when the limit ended. */
    public boolean keepsFailing() {
      return way == Symptom.Kind.KEEPS_FAILING || way == Symptom.Kind.NOT_BACK;
    }

    public Operation test() {
      return violation.operations().getLast();
    }
  }
}
