package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.os.sidecar.Contact;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a command did when it passed without faults. Only what differs from this is evidence about a
 * later run. Immutable.
 */
public final class Baseline {

  /** Stands for a command that has not passed yet. */
  static final Baseline NONE = new Baseline(List.of(), Traffic.UNKNOWN);

  /** How many cases of each name have passed. */
  private final Map<String, Long> passed;

  private final long connections;
  private final long answers;
  private final Set<String> nodes;
  private final Set<String> httpNodes;

  /** The nodes that end connections by themselves, as those of HTTP/1.0 do after each answer. */
  private final Set<String> closing;

  private final Set<Integer> emptyRoutes;
  private final boolean isCutOff;
  private final boolean isReadable;
  private final List<HttpAnswers.Step> steps;
  private final List<List<Object>> losses;

  Baseline(List<TestCase> cases, Traffic traffic) {
    passed =
        cases.stream()
            .filter(each -> each.status() == TestCase.Status.PASSED)
            .collect(Collectors.groupingBy(TestCase::name, Collectors.counting()));
    connections = traffic.connections();
    answers = traffic.contacts().stream().mapToLong(Contact::answers).sum();
    nodes = nodes(traffic, Contact::isAccepted);
    httpNodes = nodes(traffic, it -> it.route() != 0);
    closing = nodes(traffic, Contact::isEndedByNode);
    isCutOff = traffic.view() == Traffic.View.CUT_OFF;
    isReadable =
        !isCutOff
            && !httpNodes.isEmpty()
            && nodes(traffic, it -> it.route() == 0 && it.answers() > 0).isEmpty();
    steps =
        HttpAnswers.steps(traffic, List.of(), httpNodes, closing, Set.of()).stream()
            .filter(it -> it.status() != HttpAnswers.LOST)
            .toList();
    emptyRoutes =
        steps.stream()
            .filter(it -> it.status() == Contact.Exchange.EMPTY)
            .map(HttpAnswers.Step::route)
            .collect(Collectors.toSet());
    losses = traffic.contacts().stream().filter(Contact::isLost).map(Baseline::shape).toList();
  }

  private static Set<String> nodes(Traffic traffic, Predicate<Contact> test) {
    return traffic.contacts().stream().filter(test).map(Contact::node).collect(Collectors.toSet());
  }

  Set<String> nodes() {
    return nodes;
  }

  boolean speaksHttp(String node) {
    return httpNodes.contains(node);
  }

  /** Returns true if all its answers were plain HTTP. */
  boolean isReadable() {
    return isReadable;
  }

  boolean isCutOff() {
    return isCutOff;
  }

  /** Compares the HTTP of a later run with its own; see {@link HttpAnswers}. */
  HttpAnswers compare(Traffic traffic, List<Outage> outages, boolean mayStopEarly) {
    return new HttpAnswers(
        HttpAnswers.steps(traffic, outages, httpNodes, closing, emptyRoutes), steps, mayStopEarly);
  }

  /** Returns true if some contacts have brought as many answers as its own. */
  boolean hasAllAnswers(Stream<Contact> contacts) {
    return answers > 0 && contacts.mapToLong(Contact::answers).sum() >= answers;
  }

  Set<String> passedCases() {
    return passed.keySet();
  }

  long timesPassed(String name) {
    return passed.getOrDefault(name, 0L);
  }

  /**
   * Returns why a run that has exited with 0 has tested nothing, if so.
   *
   * @param mayBeRefused whether an attempt to connect is enough, because a fault may be active
   * @param hasOwnReports whether no other command ran beside it, so that its reports were read
   */
  Optional<Detail> idleness(CommandRun run, boolean mayBeRefused, boolean hasOwnReports) {
    Traffic traffic = run.traffic();
    boolean hasReached =
        traffic.mayHaveReachedNode()
            || (mayBeRefused && traffic.contacts().stream().anyMatch(Contact::isLost));
    boolean lacksReport = hasOwnReports && !passed.isEmpty() && run.cases().isEmpty();
    boolean doesLess = traffic.connections() < Math.max(1, connections) || lacksReport;
    Optional<ResultCache> cache = ResultCache.usedIn(run.output(), doesLess);
    if (cache.isPresent()) {
      return cache.map(Detail.Cached::new);
    }
    if (connections > 0 && !hasReached) {
      return Optional.of(Detail.Plain.NO_NODE_REACHED);
    }
    return lacksReport ? Optional.of(Detail.Plain.NO_REPORT) : Optional.empty();
  }

  /** Leaves out the contacts that get no answer without faults either, such as a long poll. */
  Traffic withoutUsualLosses(Traffic traffic, List<Outage> outages) {
    List<List<Object>> left = new ArrayList<>(losses);
    List<Contact> kept = new ArrayList<>();
    for (Contact contact : traffic.contacts()) {
      boolean isHit = outages.stream().anyMatch(outage -> outage.touches(contact));
      if (!contact.isLost() || isHit || !left.remove(shape(contact))) {
        kept.add(contact);
      }
    }
    return new Traffic(kept, traffic.view(), traffic.usesOlder());
  }

  private static List<Object> shape(Contact contact) {
    return List.of(contact.node(), contact.route(), contact.isAccepted(), contact.isEndedByNode());
  }
}
