package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import java.util.Set;

/**
 * A node under the name that its user knows.
 *
 * @param node its id, such as n2
 * @param name of a service, of one of its replicas, or of a node of a cluster file
 * @param group the name of the service, also for a replica
 * @param selector stands for it alone in a schedule
 * @param fits the outages that can act on it; none if it is spared
 * @param isStock whether it is a ready-made program beside others, and not the user's own code
 */
public record Service(
    String node,
    String name,
    String group,
    String selector,
    boolean isContainer,
    Set<Outage> fits,
    boolean isStock) {
  /** Returns true if faults of the disk can act on it. */
  public boolean hasDisk() {
    return fits.stream().anyMatch(Outage::needsDisk);
  }

  public Service with(String otherName, Set<Outage> otherFits) {
    return new Service(node, otherName, group, selector, isContainer, otherFits, isStock);
  }

  public Place.Cell cell(Outage outage) {
    return new Place.Cell(name, outage);
  }
}
