package io.mq.ctl.chaos.drive.system;

import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * An end of a node that mqctl has not caused.
 *
 * @param atMillis since the epoch; without a code, some time before the end
 * @param code empty if it is not known
 * @param lastLines reads what the node printed last
 */
public record NodeExit(
    NodeId node, long atMillis, OptionalInt code, Policy policy, Supplier<List<String>> lastLines) {

  /** What the user's restart policy says about this end. */
  public enum Policy {
    STAYS_DOWN,
    /** Its container has been started again. */
    WAS_RESTARTED,
    /** It is for mqctl to start the node again. */
    RESTART,
    /**
     * The same, for a program that needs nothing else to start: if it keeps ending, it always will.
     */
    RESTART_UNLESS_LOOPING
  }
}
