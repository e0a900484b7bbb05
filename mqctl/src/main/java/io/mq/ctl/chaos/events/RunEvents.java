package io.mq.ctl.chaos.events;

import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import java.util.List;

/**
 * What the cluster of a run has done, and what polls have found.
 *
 * @param startedNanos the start of the run since the epoch, from which the events count
 * @param nodes those with which the run began
 * @param all in the order in which they were written, which is not quite that of their times
 */
public record RunEvents(long startedNanos, List<String> nodes, List<TimedEvent> all) {

  /** Returns false for a system without elections, where each ready node calls itself a leader. */
  public boolean showRoles() {
    return all.stream()
        .anyMatch(timed ->
            switch (timed.event()) {
              case RoleChanged changed -> isOfElections(changed.role(), changed.term());
              case Polled polled ->
                  polled.status().state().stream()
                      .anyMatch(state -> isOfElections(state.role(), state.term()));
              default -> false;
            });
  }

  private static boolean isOfElections(String role, long term) {
    return term > 0 || !role.equals("LEADER");
  }
}
