package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Topology;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the dependencies of services in a run's traffic, and the services that tests reach. */
final class Reach {

  private Reach() {}

  static Topology of(Evidence evidence, Layout layout) {
    Optional<Course.Talks> talks = evidence.last(Course.Talks.class);
    Optional<Course.TestReach> tests = evidence.last(Course.TestReach.class);
    List<String> nodes = layout.targets().stream().map(Service::node).toList();
    List<String> unreached = List.of();
    List<String> unproven = List.of();
    if (talks.isPresent() && tests.isPresent()) {
      Set<String> fed = talks.get().fedBy(tests.get().nodes());
      Set<String> called = talks.get().calledBy(tests.get().nodes());
      unreached = nodes.stream().filter(node -> !fed.contains(node)).toList();
      unproven =
          nodes.stream().filter(node -> fed.contains(node) && !called.contains(node)).toList();
    }
    return new Topology(
        talks.map(it -> uncalled(nodes, it)).orElse(List.of()),
        unreached,
        unproven,
        tests.map(Course.TestReach::skipped).orElse(List.of()),
        tests.filter(Course.TestReach::startsContainers).isPresent(),
        nodes.stream()
            .filter(node ->
                talks
                    .map(Course.Talks::http)
                    .filter(it -> it.stream().noneMatch(talk -> talk.to().equals(node)))
                    .isPresent())
            .toList(),
        Stream.concat(unreached.stream(), unproven.stream()).toList());
  }

  private static List<String> uncalled(List<String> nodes, Course.Talks talks) {
    return nodes.stream()
        .filter(node ->
            talks.connections().stream()
                .noneMatch(it -> it.to().equals(node) && nodes.contains(it.from())))
        .toList();
  }
}
