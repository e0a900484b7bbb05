package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.Course.Unchecked;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.Contact.Exchange;
import io.mq.ctl.os.sidecar.KeptRequests;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plain HTTP of one run of a command, compared with that of its pass without faults. Only the
 * differences say anything: new errors, and requests that were repeated more often.
 */
public final class HttpAnswers {

  /** The status of a request that got no answer, or of a connection that was lost before one. */
  static final int LOST = -1;

  /** The status of an answer that was still coming when the test left, such as an event stream. */
  private static final int UNFINISHED = -2;

  private static final int TOO_MANY_REQUESTS = 429;

  /**
   * A test that is always silent for so long before a request may be sleeping until work is done.
   */
  private static final long SLEEP_MILLIS = 180;

  /** Stands for all routes that only one of the two runs has, such as those with a random word. */
  private static final int OTHER = 0;

  /** A request and its end; see {@link Exchange}. The request is 0 if none was seen. */
  public record Step(
      long askedMillis,
      long millis,
      String node,
      int request,
      int route,
      int status,
      int answer,
      String words,
      String method) {
    boolean isGet() {
      return "GET".equals(method);
    }

    boolean isWrite() {
      return !isGet() && !"HEAD".equals(method) && !"OPTIONS".equals(method);
    }

    boolean isRefused() {
      return status / 100 == HttpURLConnection.HTTP_BAD_REQUEST / 100
          || status == HttpURLConnection.HTTP_NOT_IMPLEMENTED;
    }

    /** Returns how long the test has waited for the whole answer; 0 if none has begun. */
    long waitedMillis() {
      return status == LOST || askedMillis == 0 ? 0 : millis - askedMillis;
    }

    public KeptRequests.Reply reply() {
      return new KeptRequests.Reply(status, answer);
    }
  }

  /**
   * A request that was repeated to the end, while its answer brought no news.
   *
   * @param obstacle why asking again later would not show whether the work was lost
   */
  record Wait(long fromMillis, Step last, Optional<Unchecked> obstacle) {}

  /** The new errors, and the losses, that the test did not make up for. Any may have failed it. */
  final List<Step> setbacks = new ArrayList<>();

  /** Those that it may have expected, or made up for. */
  final List<Step> doubtful = new ArrayList<>();

  /** The other answers, in their order. */
  private final List<Step> good = new ArrayList<>();

  private final List<Step> steps;
  private final List<Step> usual;
  private final Set<Integer> sharedRequests;
  private final Set<Integer> sharedRoutes;
  private final Map<Integer, Integer> usualRepeats = new HashMap<>();
  private final Map<List<Integer>, Set<String>> usualWords = new HashMap<>();
  private final boolean isComplete;
  private final boolean hasSkippedNothing;

  /**
   * Compares two runs.
   *
   * @param mayStopEarly whether the command is one case, which ends at its first failure
   */
  HttpAnswers(List<Step> steps, List<Step> usual, boolean mayStopEarly) {
    this.steps = steps;
    this.usual = usual;
    sharedRequests = shared(Step::request);
    sharedRoutes = shared(Step::route);
    usual.forEach(
        it -> usualWords.computeIfAbsent(form(it), _ -> new HashSet<>()).addAll(words(it)));
    repeats(usual)
        .forEach(same -> usualRepeats.merge(route(same.getFirst()), same.size(), Math::max));
    List<Integer> errors = sortAnswers();
    List<Integer> done = kinds(withoutPolls(good));
    List<Integer> due = kinds(usual);
    Map<Integer, List<Integer>> doneByKind = group(done, it -> it);
    isComplete =
        group(due, it -> it).entrySet().stream()
            .allMatch(it ->
                doneByKind.getOrDefault(it.getKey(), List.of()).size() >= it.getValue().size());
    // Within a series of like requests, it cannot be seen whether one is missing.
    hasSkippedNothing =
        isComplete
            || (mayStopEarly
                && isStart(done, due)
                && !done.isEmpty()
                && !due.get(done.size()).equals(done.getLast()));
    for (int i = 0; i < errors.size(); i++) {
      Step error = steps.get(errors.get(i));
      int next = errors.get(i) - i;
      if (isRetryRefused(errors.get(i), next)) {
        doubtful.add(error);
      } else {
        weigh(error, next);
      }
    }
  }

  /** Leaves out the repeats of a request beyond those of the pass without faults. */
  private List<Step> withoutPolls(List<Step> some) {
    Map<Integer, Integer> times = new HashMap<>();
    List<Step> kept = new ArrayList<>();
    for (Step step : some) {
      int time = times.merge(step.request(), 1, Integer::sum);
      if (time == 1 || time <= usualRepeats(step)) {
        kept.add(step);
      }
    }
    return kept;
  }

  /**
   * Returns the steps of a run in their order.
   *
   * @param httpNodes the nodes that are known to speak HTTP
   * @param closing the nodes that also end connections without faults
   * @param emptyRoutes those whose answers have no body without faults either
   */
  static List<Step> steps(
      Traffic traffic,
      List<Outage> outages,
      Set<String> httpNodes,
      Set<String> closing,
      Set<Integer> emptyRoutes) {
    List<Step> steps = new ArrayList<>();
    for (Contact it : traffic.contacts()) {
      boolean isHit = outages.stream().anyMatch(outage -> outage.touches(it));
      for (Exchange each : it.exchanges()) {
        steps.add(
            new Step(
                each.askedMillis(),
                each.answeredMillis(),
                it.node(),
                each.request(),
                each.route(),
                status(each, it, isHit && !emptyRoutes.contains(each.route())),
                each.answer(),
                each.words(),
                each.method()));
      }
      boolean hasAsked = it.askedMillis() != 0;
      // The next request on a connection that a node has closed never reaches the network.
      boolean isClosed =
          it.isEndedByNode()
              && (hasAsked || it.exchanges().isEmpty() || (isHit && !closing.contains(it.node())));
      if ((it.isLost() || isClosed) && (it.route() != 0 || httpNodes.contains(it.node()))) {
        steps.add(
            new Step(
                it.askedMillis(),
                it.endedMillis(),
                it.node(),
                hasAsked ? it.request() : 0,
                it.route(),
                LOST,
                0,
                "",
                ""));
      }
    }
    steps.sort(Comparator.comparingLong(Step::millis));
    return steps;
  }

  /** An empty answer is taken for a part of one only if a fault has hit its connection. */
  private static int status(Exchange exchange, Contact contact, boolean isHit) {
    if (exchange.status() == Exchange.CUT_SHORT || (exchange.status() == Exchange.EMPTY && isHit)) {
      return contact.isEndedByNode() ? Exchange.CUT_SHORT : UNFINISHED;
    }
    return exchange.status();
  }

  public static boolean isOutage(int status) {
    return status <= Exchange.CUT_SHORT
        || status == TOO_MANY_REQUESTS
        || (status >= HttpURLConnection.HTTP_INTERNAL_ERROR
            && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED);
  }

  /** Tells new errors from those that the tests provoke on purpose, and returns their positions. */
  private List<Integer> sortAnswers() {
    Map<Integer, List<Integer>> before = statuses(usual);
    Map<Integer, List<Integer>> now = statuses(steps);
    Map<Integer, Integer> seen = new HashMap<>();
    List<Integer> errors = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      int position = seen.merge(kind(step), 1, Integer::sum);
      // After an error, a 404 or the like may be about what the failed request did not create.
      if (!isOutage(step.status())
          && (errors.isEmpty() || step.status() < HttpURLConnection.HTTP_BAD_REQUEST)) {
        good.add(step);
        continue;
      }
      List<Integer> expected = before.getOrDefault(kind(step), List.of());
      List<Integer> got = now.get(kind(step));
      int allowed = Collections.frequency(expected, step.status());
      int times = Collections.frequency(got, step.status());
      boolean isInPlace =
          allowed > 0
              && (allowed == expected.size() || isStart(got.subList(0, position), expected));
      if (step.status() == LOST || (!isInPlace && times > allowed)) {
        errors.add(i);
        continue;
      }
      good.add(step);
      if (!isInPlace && got.size() - times < expected.size() - allowed) {
        doubtful.add(step);
      }
    }
    return errors;
  }

  /**
   * Returns true if the test has repeated a failed request, and got a 404 or the like. That may be
   * the wrong answer that has failed it.
   */
  private boolean isRetryRefused(int position, int next) {
    Step error = steps.get(position);
    Optional<Step> answer =
        steps.subList(position, steps.size()).stream()
            .filter(it -> !isOutage(it.status()))
            .findFirst();
    if (!isOutage(error.status())
        || answer
            .filter(it -> it.status() >= HttpURLConnection.HTTP_BAD_REQUEST && isUnusual(it))
            .isEmpty()) {
      return false;
    }
    return error.request() != 0
        ? answer.get().request() == error.request()
        : due(good.subList(0, next)).filter(it -> kind(it) == kind(answer.get())).isPresent();
  }

  /** Returns the request that follows some others without faults. */
  private Optional<Step> due(List<Step> earlier) {
    return usual.stream().skip(withoutPolls(earlier).size()).findFirst();
  }

  /**
   * Decides whether the test has made up for an error.
   *
   * @param next the position of the first good answer after it
   */
  private void weigh(Step error, int next) {
    List<Step> earlier = good.subList(0, next);
    List<Step> later = good.subList(next, good.size());
    Predicate<Step> isSame = it -> it.request() == error.request();
    if (!isOutage(error.status())) {
      (setbacks.isEmpty() ? doubtful : setbacks).add(error);
    } else if (error.request() == 0) {
      weighRefusal(error, earlier, later);
    } else if (later.stream().anyMatch(isSame)) {
      if (!hasSkippedNothing) {
        doubtful.add(error);
      }
    } else if (hasSkippedNothing
        && earlier.stream().noneMatch(isSame)
        && kinds(later).contains(kind(error))) {
      doubtful.add(error); // A retry may have a new id.
    } else if (setbacks.stream().filter(isSame).count() < usualRepeats(error)) {
      setbacks.add(error); // The others are retries of one case.
    }
  }

  /** Its request is not known. A test that retries sends that request next. */
  private void weighRefusal(Step error, List<Step> earlier, List<Step> later) {
    Optional<Step> next = later.stream().findFirst();
    Optional<Step> due =
        next.filter(it -> !earlier.isEmpty() && it.request() == earlier.getLast().request())
            .or(() -> due(earlier));
    if (next.isEmpty() || due.isEmpty() || kind(next.get()) != kind(due.get())) {
      setbacks.add(error);
    } else if (!hasSkippedNothing || !due.get().node().equals(error.node())) {
      doubtful.add(error);
    }
  }

  /** Returns the waits that the test has given up. */
  List<Wait> waits() {
    List<Wait> waits = new ArrayList<>();
    for (List<Step> polls : repeats(good)) {
      Step last = polls.getLast();
      long same = polls.reversed().stream().takeWhile(it -> it.answer() == last.answer()).count();
      // Answers with a time or an id in them always differ.
      boolean isVolatile =
          polls.size() > Math.max(2, usualRepeats(last))
              && last.equals(good.getLast())
              && polls.stream().map(Step::answer).distinct().count() == polls.size();
      if (isVolatile || same > usualRepeats(last)) {
        waits.add(new Wait(polls.getFirst().millis(), last, obstacle(last, isVolatile)));
      }
    }
    return waits;
  }

  /**
   * Returns the final answers for which the test was waiting at some time: with one request, or by
   * repeating it until the answer changed.
   */
  List<Step> awaited(long fromMillis, long toMillis) {
    List<Step> awaited = new ArrayList<>();
    for (List<Step> polls : repeats(good)) {
      Step last = polls.getLast();
      Step first = last.answer() == polls.getFirst().answer() ? last : polls.getFirst();
      if (first.askedMillis() <= toMillis && last.millis() >= fromMillis) {
        awaited.add(last);
      }
    }
    return awaited;
  }

  /**
   * Returns true if an answer may report an error: it has a new word, or a new status other than a
   * success.
   */
  boolean isUnusual(Step step) {
    boolean isNewError =
        step.status() >= HttpURLConnection.HTTP_MULT_CHOICE && !usualWords.containsKey(form(step));
    return !usual.isEmpty()
        && (isNewError || !usualWords.getOrDefault(form(step), Set.of()).containsAll(words(step)));
  }

  private List<Integer> form(Step step) {
    return List.of(route(step), step.status());
  }

  private static List<String> words(Step step) {
    return step.words().isEmpty() ? List.of() : List.of(step.words().split(" "));
  }

  private Optional<Unchecked> obstacle(Step poll, boolean isVolatile) {
    if (!poll.isGet()) {
      return Optional.of(Unchecked.POLLS_WITHOUT_GET);
    }
    // Later runs change the answer to a request that each run sends.
    if (sharedRequests.contains(poll.request())) {
      return Optional.of(Unchecked.SAME_URL);
    }
    return isVolatile ? Optional.of(Unchecked.ANSWERS_VARY) : cleanUpAfter(poll);
  }

  /**
   * Work that the test itself has deleted or cancelled stays undone for a good reason. A refused
   * request has cancelled nothing, unless it is the retry of one whose answer was lost.
   */
  private Optional<Unchecked> cleanUpAfter(Step poll) {
    boolean mayHaveRetried =
        doubtful.stream().anyMatch(it -> it.millis() >= poll.millis() && isOutage(it.status()));
    List<Step> writes =
        steps.stream()
            .skip(steps.lastIndexOf(poll))
            .filter(it -> it.status() != LOST)
            .filter(it -> it.isWrite() && (mayHaveRetried || !it.isRefused()))
            .toList();
    if (writes.isEmpty()) {
      return Optional.empty();
    }
    Step first = writes.getFirst();
    if ("DELETE".equals(first.method()) || "DELETE".equals(writes.getLast().method())) {
      return Optional.of(Unchecked.LATER_DELETE);
    }
    boolean isLast =
        first.equals(good.getLast())
            || (mayHaveRetried && first.request() == steps.getLast().request());
    return isLast || usual.stream().noneMatch(it -> route(it) == route(first))
        ? Optional.of(Unchecked.LATER_WRITE)
        : Optional.empty();
  }

  /**
   * Returns the last answer that another run got to its counterpart of a GET request of this one.
   */
  public Optional<Step> counterpart(Step own, HttpAnswers other) {
    return other.finalReads(route(own)).stream()
        .skip(finalReads(route(own)).indexOf(own))
        .findFirst();
  }

  private List<Step> finalReads(int route) {
    return reads().stream().filter(it -> route(it) == route).toList();
  }

  /** Returns true if the test sleeps or polls, so that an answer may only have come too early. */
  boolean allowsTime() {
    Map<Integer, List<Step>> before = group(usual, this::route);
    return group(good, this::route).entrySet().stream()
            .anyMatch(
                it -> it.getValue().size() > before.getOrDefault(it.getKey(), it.getValue()).size())
        || !Collections.disjoint(pauses(good), pauses(usual));
  }

  /** Returns the last answer to each GET request. */
  List<Step> reads() {
    return repeats(good).stream().map(List::getLast).filter(Step::isGet).toList();
  }

  /** Returns the GET requests between a sleep of the test and its next write. */
  List<Step> readsAfterSleep() {
    Set<Integer> routes = pauses(good);
    routes.retainAll(pauses(usual));
    List<Step> reads = new ArrayList<>();
    boolean hasSlept = false;
    for (Step step : good) {
      hasSlept = step.isGet() && (hasSlept || routes.contains(route(step)));
      if (hasSlept) {
        reads.add(step);
      }
    }
    return reads;
  }

  public boolean hasSent(Step other) {
    return steps.stream().anyMatch(it -> it.request() == other.request());
  }

  private Set<Integer> pauses(List<Step> some) {
    Set<Integer> routes = new HashSet<>();
    for (int i = 1; i < some.size(); i++) {
      Step before = some.get(i - 1);
      Step step = some.get(i);
      if (step.askedMillis() - before.millis() >= SLEEP_MILLIS) {
        routes.add(route(step));
      }
    }
    return routes;
  }

  /**
   * Returns the most by which an answer has taken longer than without faults. Each route is
   * compared with itself, so that a stream or a long poll cannot hide the delay of another request.
   */
  long longestDelayMillis() {
    Map<Integer, Long> slowest = new HashMap<>();
    usual.forEach(it -> slowest.merge(route(it), it.waitedMillis(), Math::max));
    return steps.stream()
        .mapToLong(it -> it.waitedMillis() - slowest.getOrDefault(route(it), 0L))
        .max()
        .orElse(0);
  }

  /** Returns true if the pass without faults got each of its answers, too. */
  boolean isAsUsual() {
    return usual.stream()
        .map(it -> List.of(route(it), it.reply()))
        .collect(Collectors.toSet())
        .containsAll(steps.stream().map(it -> List.of(route(it), it.reply())).toList());
  }

  /**
   * Returns how many requests a run without faults sends before the one that failed in this run.
   */
  int requestsBeforeError() {
    return withoutPolls(steps.stream().takeWhile(it -> !setbacks.contains(it)).toList()).size();
  }

  /** Returns true if each request of the pass without faults has got a good answer. */
  boolean isComplete() {
    return isComplete
        && !usual.isEmpty()
        && good.getLast().status() / 100 != HttpURLConnection.HTTP_MULT_CHOICE / 100;
  }

  /** Returns true if it has got those answers up to the point at which it stopped. */
  boolean hasSkippedNothing() {
    return hasSkippedNothing && !usual.isEmpty();
  }

  /** Returns true if it may have failed for lack of an answer. */
  boolean lacksAnswer() {
    return Stream.concat(setbacks.stream(), doubtful.stream())
        .anyMatch(it -> it.status() <= Exchange.CUT_SHORT);
  }

  boolean endsWithLoss() {
    return !setbacks.isEmpty() && steps.getLast().status() == LOST;
  }

  boolean isEmpty() {
    return steps.isEmpty();
  }

  boolean hasOnlyGoodAnswers() {
    return good.size() == steps.size() && doubtful.isEmpty();
  }

  /** Returns how often the pass without faults sends one such request, but at least 1. */
  private int usualRepeats(Step step) {
    return usualRepeats.getOrDefault(route(step), 1);
  }

  /** Returns the finest name of a request that both runs know. */
  private int kind(Step step) {
    return sharedRequests.contains(step.request()) ? step.request() : route(step);
  }

  private List<Integer> kinds(List<Step> some) {
    return some.stream().map(this::kind).toList();
  }

  private int route(Step step) {
    return sharedRoutes.contains(step.route()) ? step.route() : OTHER;
  }

  private Set<Integer> shared(Function<Step, Integer> key) {
    Set<Integer> known = usual.stream().map(key).collect(Collectors.toSet());
    return steps.stream().map(key).filter(known::contains).collect(Collectors.toSet());
  }

  private static Collection<List<Step>> repeats(List<Step> some) {
    return group(some, Step::request).values();
  }

  private static <T> Map<Integer, List<T>> group(Collection<T> some, Function<T, Integer> key) {
    return some.stream()
        .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
  }

  private Map<Integer, List<Integer>> statuses(List<Step> some) {
    return some.stream()
        .collect(
            Collectors.groupingBy(
                this::kind, Collectors.mapping(Step::status, Collectors.toList())));
  }

  private static boolean isStart(List<Integer> start, List<Integer> whole) {
    return start.size() <= whole.size() && start.equals(whole.subList(0, start.size()));
  }
}
