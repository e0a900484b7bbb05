package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Map;

/**
 * What led to a finding, in order. Times are in nanoseconds since the run began.
 *
 * @param events the whole proof, and the faults and elections that are nearest to it
 * @param all every event of mqctl in the same period, for the merged log
 */
public record Story(List<Event> events, List<Event> all) {
  /** A headline lists so many different faults, and its story has all of those. */
  public static final int MAX_NAMED_FAULTS = 4;

  /** One line of a story. */
  public sealed interface Event {
    long nanos();
  }

  /** mqctl has begun to inject a fault, which has dropped some unsynced data of these nodes. */
  public record FaultBegan(long nanos, FaultSpan fault, Map<String, PowerLoss> losses)
      implements Event {}

  public record FaultEnded(long nanos, FaultSpan fault) implements Event {}

  /** A node was first seen to lead. The term is 0 if the system has none. */
  public record Leads(long nanos, String node, long term) implements Event {}

  /** An operation of the proof has ended, or has begun if its end is unknown. */
  public record Answered(long nanos, Operation operation, boolean showsViolation)
      implements Event {}

  /** A run of the user's tests has ended, with these lines of its output. */
  public record TestEnded(long nanos, Operation test, List<String> output) implements Event {}

  public record Exited(long nanos, Exit exit) implements Event {}

  /** A node was missing at the end of the run, and had passed no status check since some time. */
  public record Missing(long nanos, String node, boolean isRunning, long sinceNanos)
      implements Event {}

  /** mqctl has stopped waiting for the system to recover. */
  public record GaveUp(long nanos, Recovery recovery) implements Event {}

  /** A storm has begun to wait for progress, or has given up. */
  public record StoodStill(long nanos, Cued.Standstill standstill) implements Event {}

  /** A node has reported one of the states that break a rule of Raft together. */
  public record Reported(long nanos, Contradiction breach, RaftState state) implements Event {}

  /** A checker has seen something, and has described it in its own words. */
  public record Observed(long nanos, Sentence text) implements Event {}

  /** A node has logged some lines. Other nodes may have logged the same. */
  public record Logged(long nanos, String node, List<String> lines, List<String> others)
      implements Event {}

  /** So many events that are no part of the proof are left out here. */
  public record Gap(long nanos, int events) implements Event {}
}
