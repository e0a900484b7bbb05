package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.support.ClusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The services of a system, and the outages that fit them.
 *
 * @param services all nodes, also the spared ones
 * @param traits of the system when it is equipped for all faults
 */
record Grid(List<Service> services, Traits traits) {

  /**
   * Returns the chosen cells in the order in which they are tried. That is by outage, so that the
   * likeliest findings come first, and only the last cluster needs a supervisor for power losses.
   *
   * @throws ClusterException if there is none
   */
  List<Cell> cells(Selection selection) {
    List<Service> targets = targets();
    List<Cell> cells = new ArrayList<>();
    for (Outage outage : Outage.values()) {
      for (Service service : targets) {
        if (selection.includes(service, outage, targets) && fits(service, outage)) {
          cells.add(Cell.untried(service.name(), outage));
        }
      }
    }
    if (cells.isEmpty() && !(selection.hasPoints() && hasPoints())) {
      throw ClusterException.usage(
          "no fault that fits a service is left; change --only or --skip"
              + (traits.keepsData() ? "." : ", or write keeps_data: true in the cluster file."));
    }
    return cells;
  }

  /** Returns the services on which faults act. */
  List<Service> targets() {
    return services.subList(0, traits.nodes());
  }

  boolean fits(Service service, Outage outage) {
    return !outage.faults(service, traits, services.size(), 0, 0).isEmpty();
  }

  /** Returns true if a supervisor or a packet switch can see points. */
  boolean hasPoints() {
    return !traits.isMqnode()
        && (traits.offers().refusal(List.of(Need.SANDBOX)).isEmpty()
            || targets().stream().anyMatch(service -> fits(service, Outage.POWER_LOSS)));
  }

  /** Returns faults for which a cluster gets supervisors, if some service has data. */
  Schedule equipment() {
    return together(
        targets().stream()
            .map(service -> Cell.untried(service.name(), Outage.POWER_LOSS))
            .toList());
  }

  /** Returns the service of a node, such as n2. */
  Service service(String node) {
    return services.stream()
        .filter(each -> each.node().toString().equals(node))
        .findFirst()
        .orElseThrow();
  }

  Service service(Cell cell) {
    return services.stream()
        .filter(each -> each.name().equals(cell.service()))
        .findFirst()
        .orElseThrow();
  }

  /** Returns a schedule with the faults of many cells, which says what their cluster needs. */
  Schedule together(List<Cell> cells) {
    return new Schedule(
        OptionalLong.of(1),
        0,
        cells.stream()
            .flatMap(
                cell -> cell.outage().faults(service(cell), traits, services.size(), 0, 0).stream())
            .toList());
  }

  Schedule schedule(Cell cell, Pace pace) {
    List<PlannedFault> faults =
        cell.outage()
            .faults(service(cell), traits, services.size(), pace.atMillis(), pace.forMillis());
    return new Schedule(OptionalLong.of(1), pace.endMillis() + cell.lingerMillis(), faults);
  }
}
