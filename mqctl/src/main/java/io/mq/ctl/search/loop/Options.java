package io.mq.ctl.search.loop;

import java.util.Set;

/**
 * What the user has asked for, apart from the time. The loop plans without knowing how much there
 * is, so its verdict does not depend on how the time is cut into calls.
 *
 * @param outageMillis how long each outage lasts; 0 to fit it to the tests
 * @param confirmations on how many new clusters each finding is tried
 * @param backWithinMillis the limit for coming back; 0 for a template, which has none
 * @param without the heuristics that are turned off
 */
public record Options(
    Selection selection,
    long outageMillis,
    int confirmations,
    long backWithinMillis,
    Set<Heuristic> without) {

  boolean uses(Heuristic heuristic) {
    return !without.contains(heuristic);
  }
}
