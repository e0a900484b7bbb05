package io.mq.ctl.chaos.events;

import java.util.List;
import java.util.Optional;

/**
 * A node has ended, and no fault had stopped it.
 *
 * @param isRestarted whether its restart policy has started it again
 * @param holdsTests whether it is the container in which the user's tests run
 * @param lastLines what it printed last, or around its error
 * @param cause the line that says why it has ended
 */
public record Exit(
    long time,
    String node,
    int code,
    boolean isRestarted,
    boolean holdsTests,
    List<String> lastLines,
    Optional<String> cause)
    implements Observation {

  /** Is the {@code code} of an exit if that is not known. */
  public static final int UNKNOWN = -1;
}
