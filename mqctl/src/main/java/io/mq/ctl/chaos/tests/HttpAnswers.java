package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.tests.TestCase.Window;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.Contact.Exchange;
import java.net.HttpURLConnection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the answers that a failed case got over plain HTTP say about its failure. */
enum HttpAnswers {
  /** A fault has kept a server from serving a request, and the case got no better answer. */
  ERROR,
  /** The case got such an error, but it may be one that the tests also get without faults. */
  DOUBTFUL,
  /** The case asked the same thing several times, and gave up sooner than a system may recover. */
  GAVE_UP,
  /** The case asked the same thing for long after the faults, and got good answers. */
  WAITED,
  /** Each request got a good answer, so the case has failed on what the answers said. */
  GOOD,
  /** Nothing, as for TLS and other protocols. */
  UNKNOWN;

  private static final int MIN_POLLS = 3;
  private static final long PATIENT_MILLIS = 5_000;

  private static final int TOO_MANY_REQUESTS = 429;

  /** The status of an answer that was still coming when the test left, such as an event stream. */
  private static final int UNFINISHED = -1;

  static HttpAnswers of(Traffic traffic, List<Outage> outages, Window window, Baseline baseline) {
    List<Exchange> run = exchanges(traffic, outages);
    List<Exchange> own =
        run.stream()
            .filter(
                it ->
                    it.answeredMillis() >= window.fromMillis()
                        && it.answeredMillis() <= window.toMillis())
            .toList();
    Map<Integer, Exchange> last = new HashMap<>();
    own.forEach(it -> last.put(it.request(), it));
    List<Baseline.Blame> errors =
        last.values().stream()
            .filter(it -> isError(it.status()))
            .map(it -> new Exchange(0, 0, it.route(), it.status()))
            .distinct()
            .map(it -> baseline.blame(it, run))
            .toList();
    if (errors.contains(Baseline.Blame.YES)) {
      return ERROR;
    }
    if (errors.contains(Baseline.Blame.PERHAPS)) {
      return DOUBTFUL;
    }
    return polling(own, outages).orElse(!own.isEmpty() && areAllAnswered(traffic) ? GOOD : UNKNOWN);
  }

  static boolean areAllAnswered(Traffic traffic) {
    return traffic.view() == Traffic.View.EXACT
        && traffic.contacts().stream()
            .noneMatch(
                it ->
                    it.isLost()
                        || it.exchanges().isEmpty()
                        || (it.askedMillis() != 0 && it.isEndedByNode()));
  }

  /** Says how patient a case was that ended with the same request again and again. */
  private static Optional<HttpAnswers> polling(List<Exchange> own, List<Outage> outages) {
    List<Exchange> polls =
        own.reversed().stream().takeWhile(it -> it.request() == own.getLast().request()).toList();
    if (polls.size() < MIN_POLLS) {
      return Optional.empty();
    }
    long endMillis = polls.getFirst().answeredMillis();
    boolean isPatient =
        endMillis - polls.getLast().answeredMillis() >= PATIENT_MILLIS
            && outages.stream().noneMatch(it -> it.overlaps(endMillis, endMillis));
    return Optional.of(isPatient ? WAITED : GAVE_UP);
  }

  /** Returns the exchanges of a run in the order of their answers. */
  static List<Exchange> exchanges(Traffic traffic, List<Outage> outages) {
    return traffic.contacts().stream()
        .flatMap(
            contact ->
                contact.exchanges().stream()
                    .map(
                        it ->
                            new Exchange(
                                it.answeredMillis(),
                                it.request(),
                                it.route(),
                                status(it, contact, outages))))
        .sorted(Comparator.comparingLong(Exchange::answeredMillis))
        .toList();
  }

  /** An empty answer is taken for a part of one only if a fault has hit its connection. */
  private static int status(Exchange exchange, Contact contact, List<Outage> outages) {
    boolean isPart =
        exchange.status() == Exchange.CUT_SHORT
            || (exchange.status() == Exchange.EMPTY
                && outages.stream().anyMatch(outage -> outage.touches(contact)));
    if (!isPart) {
      return exchange.status();
    }
    return contact.isEndedByNode() ? Exchange.CUT_SHORT : UNFINISHED;
  }

  private static boolean isError(int status) {
    return status == Exchange.CUT_SHORT
        || status == UNFINISHED
        || status == TOO_MANY_REQUESTS
        || (status >= HttpURLConnection.HTTP_INTERNAL_ERROR
            && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED);
  }
}
