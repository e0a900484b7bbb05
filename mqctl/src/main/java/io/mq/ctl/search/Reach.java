package io.mq.ctl.search;

import io.mq.ctl.chaos.evidence.Course;
import io.mq.ctl.chaos.evidence.Evidence;
import io.mq.ctl.search.loop.Layout;
import io.mq.ctl.search.loop.Service;
import io.mq.ctl.search.loop.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the dependencies of services in a run's traffic, and the services that tests reach. */
final class Reach {

  private Reach() {}

  static Topology of(Evidence evidence, Layout layout) {
    Optional<Course.Talks> talks = evidence.last(Course.Talks.class);
    Optional<Course.TestReach> tests = evidence.last(Course.TestReach.class);
    List<String> nodes = layout.targets().stream().map(Service::node).toList();
    return new Topology(
        talks.map(it -> uncalled(nodes, it)).orElse(List.of()),
        talks
            .flatMap(it -> tests.map(reach -> unreached(nodes, reach.nodes(), it)))
            .orElse(List.of()),
        tests.map(Course.TestReach::skipped).orElse(List.of()),
        tests.filter(Course.TestReach::startsContainers).isPresent());
  }

  private static List<String> uncalled(List<String> nodes, Course.Talks talks) {
    return nodes.stream()
        .filter(
            node ->
                talks.connections().stream()
                    .noneMatch(it -> it.to().equals(node) && nodes.contains(it.from())))
        .toList();
  }

  /** Follows the data and not the connections, because a worker fetches its jobs by itself. */
  private static List<String> unreached(
      List<String> nodes, List<String> contacted, Course.Talks talks) {
    Set<String> reached = new HashSet<>(contacted);
    for (boolean grows = true; grows; ) {
      grows =
          reached.addAll(
              talks.data().stream()
                  .filter(it -> reached.contains(it.from()))
                  .map(Course.Talk::to)
                  .toList());
    }
    return nodes.stream().filter(node -> !reached.contains(node)).toList();
  }
}
