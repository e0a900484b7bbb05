package io.mq.ctl.search.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the traffic of the runs without faults says about the services. Where it cannot be seen,
 * each service may be called by others and reached by the tests.
 *
 * @param uncalled the ids of the nodes to which no other has connected
 * @param unreached those to which no data has flowed from the tests, not even by way of others
 * @param unproven those that get such data only by asking for it, and that no test has missed yet.
 *     In the traffic, a worker that fetches the jobs of the tests looks like an idle service whose
 *     heartbeats are answered
 * @param skipped the test cases that have skipped themselves
 * @param startsContainers whether the tests seem to start containers of their own
 * @param withoutHttp the nodes to which no other has sent a request in plain HTTP/1
 * @param background those that no chain of calls leads to from the tests: workers, and what only
 *     workers call
 */
public record Topology(
    List<String> uncalled,
    List<String> unreached,
    List<String> unproven,
    List<String> skipped,
    boolean startsContainers,
    List<String> withoutHttp,
    List<String> background) {

  public static final Topology UNKNOWN =
      new Topology(List.of(), List.of(), List.of(), List.of(), false, List.of(), List.of());

  /** Returns true if the traffic has shown which services call each other. */
  public boolean isKnown() {
    return !uncalled.isEmpty() || !withoutHttp.isEmpty();
  }

  public boolean isCalled(String node) {
    return !uncalled.contains(node);
  }

  /** Returns true if passing tests are not known to say anything about a node. */
  public boolean isUnseen(String node) {
    return unreached.contains(node) || unproven.contains(node);
  }

  /** Adds a later run, which may have seen traffic that comes only now and then. */
  public Topology plus(Topology later) {
    List<String> stillUnreached = unreached.stream().filter(later.unreached::contains).toList();
    return new Topology(
        uncalled.stream().filter(later.uncalled::contains).toList(),
        stillUnreached,
        Stream.concat(unreached.stream(), unproven.stream())
            .filter(node -> later.isUnseen(node) && !stillUnreached.contains(node))
            .toList(),
        skipped,
        startsContainers,
        withoutHttp.stream().filter(later.withoutHttp::contains).toList(),
        background.stream().filter(later.background::contains).toList());
  }

  /** Takes nodes whose outage has failed a test, or held it up. */
  public Topology needing(List<String> nodes) {
    return new Topology(
        uncalled,
        unreached,
        unproven.stream().filter(node -> !nodes.contains(node)).toList(),
        skipped,
        startsContainers,
        withoutHttp,
        background);
  }
}
