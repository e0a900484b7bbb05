package io.mq.ctl.chaos.tests;

import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.Contact.Exchange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a command did when it passed without faults. Only what differs from this is evidence about a
 * later run. Immutable.
 */
public final class Baseline {

  /** Stands for a command that has not passed yet. */
  static final Baseline NONE = new Baseline(List.of(), Traffic.UNKNOWN);

  /** Whether a fault is to blame for an HTTP error. */
  enum Blame {
    NO,
    PERHAPS,
    YES
  }

  /** How many cases of each name have passed. */
  private final Map<String, Long> passed;

  private final long connections;
  private final Map<Integer, List<Integer>> statusesByRoute;
  private final List<List<Object>> losses;

  Baseline(List<TestCase> cases, Traffic traffic) {
    passed =
        cases.stream()
            .filter(each -> each.status() == TestCase.Status.PASSED)
            .collect(Collectors.groupingBy(TestCase::name, Collectors.counting()));
    connections = traffic.connections();
    statusesByRoute = byRoute(HttpAnswers.exchanges(traffic, List.of()));
    losses = traffic.contacts().stream().filter(Contact::isLost).map(Baseline::shape).toList();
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
  Optional<String> idleness(TestResult.Ended run, boolean mayBeRefused, boolean hasOwnReports) {
    Traffic traffic = run.traffic();
    boolean hasReached =
        traffic.mayHaveReachedNode()
            || (mayBeRefused && traffic.contacts().stream().anyMatch(Contact::isLost));
    boolean lacksReport = hasOwnReports && !passed.isEmpty() && run.cases().isEmpty();
    // Unit tests may well come from a cache, as long as the others still make their connections.
    boolean doesLess = traffic.connections() < Math.max(1, connections) || lacksReport;
    Optional<String> cached = ResultCache.adviceFor(run.output()).filter(_ -> doesLess);
    if (cached.isPresent()) {
      return cached;
    }
    if (connections > 0 && !hasReached) {
      return Optional.of("unlike its first run, it reached no node; " + ResultCache.ADVICE);
    }
    return Optional.of("unlike its first run, it left no report; " + ResultCache.ADVICE)
        .filter(_ -> lacksReport);
  }

  private static Map<Integer, List<Integer>> byRoute(List<Exchange> exchanges) {
    return exchanges.stream()
        .collect(
            Collectors.groupingBy(
                Exchange::route, Collectors.mapping(Exchange::status, Collectors.toList())));
  }

  /**
   * Compares an error with those that the tests provoke on purpose. One route may give both kinds,
   * so there the number and the order of its answers decide.
   *
   * @param run all exchanges of the run that has got the error
   */
  Blame blame(Exchange error, List<Exchange> run) {
    List<Integer> usual = statusesByRoute.get(error.route());
    if (usual == null) {
      // The path may have a random word in it, which no route can leave out.
      return statusesByRoute.values().stream().anyMatch(it -> it.contains(error.status()))
          ? Blame.PERHAPS
          : Blame.YES;
    }
    List<Integer> now = byRoute(run).get(error.route());
    int expected = Collections.frequency(usual, error.status());
    int got = Collections.frequency(now, error.status());
    if (got > expected) {
      return expected == usual.size() ? Blame.NO : Blame.YES;
    }
    boolean lacksGoodAnswer = now.size() - got < usual.size() - expected;
    return lacksGoodAnswer && Collections.indexOfSubList(usual, now) != 0
        ? Blame.PERHAPS
        : Blame.NO;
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
