package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.events.obstacle.Obstacle;
import java.util.Optional;

/**
 * Whether a system recovered after all faults were cleared: it acknowledges changes and returns
 * data, all nodes are up, and the system says that it has settled.
 *
 * @param millis how long it took, or how long it was awaited
 * @param isServing whether an operation was acknowledged at all
 * @param obstacle why the system has not recovered; empty if it has
 * @param isExcused whether the system may not be to blame: mqctl itself ran too little, or could
 *     not bring a member back
 */
public record Recovery(
    long millis, boolean isServing, Optional<Obstacle> obstacle, boolean isExcused) {

  /** The evidence that all faults were cleared at that time, and of what followed. */
  public record Healed(long time, Recovery recovery) implements Observation {}

  /** Returns why the system has not recovered, or an empty string if nothing prevents it. */
  public String problem() {
    return obstacle.map(it -> it.sentence().toString()).orElse("");
  }

  /** Returns true if the system acknowledged nothing, although mqctl kept asking. */
  public boolean hasStalled() {
    return !isServing && !isExcused;
  }

  public boolean succeeded() {
    return obstacle.isEmpty();
  }
}
