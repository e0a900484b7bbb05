package io.mq.ctl.search.loop;

import java.util.List;

/**
 * What the traffic of the runs without faults says about the services. Where it cannot be seen,
 * each service may be called by others and reached by the tests.
 *
 * @param uncalled the ids of the nodes to which no other has connected
 * @param unreached those to which no data has flowed from the tests, not even by way of others
 * @param skipped the test cases that have skipped themselves
 * @param startsContainers whether the tests seem to start containers of their own
 */
public record Topology(
    List<String> uncalled, List<String> unreached, List<String> skipped, boolean startsContainers) {

  public static final Topology UNKNOWN = new Topology(List.of(), List.of(), List.of(), false);

  boolean isCalled(String node) {
    return !uncalled.contains(node);
  }

  /** Adds a later run, which may have seen traffic that comes only now and then. */
  Topology plus(Topology later) {
    return new Topology(
        uncalled.stream().filter(later.uncalled::contains).toList(),
        unreached.stream().filter(later.unreached::contains).toList(),
        skipped,
        startsContainers);
  }
}
