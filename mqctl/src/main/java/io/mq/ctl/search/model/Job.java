package io.mq.ctl.search.model;

/**
 * A piece of work for one of the clusters of a search.
 *
 * @param lane the number of the cluster, from 0
 * @param isFresh whether a new cluster is started first, in the place of any that the lane has
 * @param isSupervised whether that cluster runs under supervisors
 */
public record Job(int lane, boolean isFresh, boolean isSupervised, Task task) {
  /** An attempt that the cluster of a job has been through, and how long it took. */
  public record Step(Attempt attempt, long millis) {}
}
