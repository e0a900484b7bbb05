package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What is known about a system before it has run.
 *
 * @param services all nodes; those on which faults act come first
 * @param targetCount how many of them those are
 * @param keepsData whether a node that is started again still has its data
 * @param hasPoints whether a supervisor or a packet switch can see points
 * @param hasOneProgram whether all nodes are started with the same command
 * @param situations those that storms can try, should the nodes turn out to elect a leader
 * @param misfits the outages that fit no service
 */
public record Layout(
    List<Service> services,
    int targetCount,
    Load load,
    boolean keepsData,
    boolean hasPoints,
    boolean hasOneProgram,
    List<Situation> situations,
    List<Misfit> misfits) {

  /**
   * An outage that a cluster does not allow.
   *
   * @param reasons at least one clause such as {@code it needs a compose file}
   */
  public record Misfit(Outage outage, List<String> reasons) {
    public String sentence() {
      return outage.word() + " does not work on this cluster: " + String.join("; ", reasons) + ".";
    }
  }

  /** What uses the system while it is broken. */
  public enum Load {
    /** Built-in clients, whose history is checked when a run ends. */
    WORKLOAD,
    /** The user's command, which runs again and again. */
    TESTS,
    /** The user's folder of commands, whose first and last expect a cluster of their own. */
    TEMPLATE
  }

  /** Returns the services on which faults act. */
  public List<Service> targets() {
    return services.subList(0, targetCount);
  }

  /** Returns the service of a node, such as n2. A node that a storm has added is in no table. */
  public Service service(String node) {
    return services.stream()
        .filter(each -> each.node().equals(node))
        .findFirst()
        .orElseGet(() -> new Service(node, node, node, node, false, Set.of(), false));
  }

  /** Returns the names by which people know some nodes. */
  public List<String> names(List<String> nodes) {
    return nodes.stream().map(node -> service(node).name()).toList();
  }

  /** Returns the name of an attempt for people, who know its nodes by their names. */
  public String name(Attempt attempt) {
    return attempt.name(selector -> service(selector).name());
  }

  /** Returns true if the user's own commands run, which share one working directory. */
  public boolean hasTests() {
    return load != Load.WORKLOAD;
  }

  /** Returns why an outage fits no service; empty if it fits one. */
  public Optional<Misfit> misfit(Outage outage) {
    return misfits.stream().filter(it -> it.outage() == outage).findFirst();
  }

  /** Returns the same, but only if the user has not left the outage out of the table anyway. */
  public Optional<Misfit> missing(Outage outage, Selection selection) {
    boolean isChosen = targets().stream().anyMatch(it -> selection.includes(it, outage));
    return isChosen ? misfit(outage) : Optional.empty();
  }
}
