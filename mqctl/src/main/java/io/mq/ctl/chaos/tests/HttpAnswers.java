package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.tests.TestCase.Window;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.Contact.Exchange;
import java.net.HttpURLConnection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the answers that a failed case got over plain HTTP say about its failure. */
enum HttpAnswers {
  /** A server could not serve a request or finish its answer, and the case got no better one. */
  ERROR,
  /** The case asked the same thing several times, and gave up sooner than a system may recover. */
  GAVE_UP,
  /** Each request got a good answer, so the case has failed on what the answers said. */
  GOOD,
  /** Nothing, as for TLS and other protocols. */
  UNKNOWN;

  private static final int MIN_POLLS = 3;
  private static final long PATIENT_MILLIS = 5_000;

  static HttpAnswers of(Traffic traffic, List<Outage> outages, Window window) {
    List<Exchange> all =
        traffic.contacts().stream()
            .flatMap(contact -> exchanges(contact, outages))
            .filter(
                it ->
                    it.answeredMillis() >= window.fromMillis()
                        && it.answeredMillis() <= window.toMillis())
            .sorted(Comparator.comparingLong(Exchange::answeredMillis))
            .toList();
    Map<Integer, Integer> lastStatus = new HashMap<>();
    all.forEach(it -> lastStatus.put(it.request(), it.status()));
    if (lastStatus.values().stream().anyMatch(HttpAnswers::isError)) {
      return ERROR;
    }
    List<Exchange> polls =
        all.reversed().stream().takeWhile(it -> it.request() == all.getLast().request()).toList();
    if (polls.size() >= MIN_POLLS
        && polls.getFirst().answeredMillis() - polls.getLast().answeredMillis() < PATIENT_MILLIS) {
      return GAVE_UP;
    }
    boolean isAllSeen =
        traffic.view() == Traffic.View.EXACT
            && traffic.contacts().stream().noneMatch(it -> it.isLost() || it.exchanges().isEmpty());
    return isAllSeen && !all.isEmpty() ? GOOD : UNKNOWN;
  }

  /** An empty answer is taken for a part of one only if a fault has hit its connection. */
  private static Stream<Exchange> exchanges(Contact contact, List<Outage> outages) {
    boolean isHit = outages.stream().anyMatch(outage -> outage.touches(contact));
    return contact.exchanges().stream()
        .map(
            it ->
                isHit && it.status() == Exchange.EMPTY
                    ? new Exchange(it.answeredMillis(), it.request(), Exchange.CUT_SHORT)
                    : it);
  }

  private static boolean isError(int status) {
    return status == Exchange.CUT_SHORT
        || (status >= HttpURLConnection.HTTP_INTERNAL_ERROR
            && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED);
  }
}
