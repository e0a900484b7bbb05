package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.evidence.SeenFailure.Absence;
import io.mq.ctl.chaos.evidence.SeenFailure.Sign;
import io.mq.ctl.chaos.tests.HttpAnswers.Step;
import io.mq.ctl.chaos.tests.HttpAnswers.Wait;
import io.mq.ctl.chaos.tests.TestCase.Status;
import io.mq.ctl.chaos.tests.TestCase.Window;
import io.mq.ctl.chaos.tests.Traffic.View;
import io.mq.ctl.chaos.workload.TestEnd;
import io.mq.ctl.os.sidecar.Contact;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Says what the traffic of one run of a command shows about each of its failed cases. */
final class FailureSigns {

  /** After a fault, a system gets so long to catch up before a wait for it counts. */
  private static final long GRACE_MILLIS = 5_000;

  /** An answer that takes so much longer than usual may come after its case has timed out. */
  private static final long LATE_MILLIS = 500;

  private final List<TestCase> cases;
  private final Traffic traffic;
  private final List<Outage> outages;
  private final Baseline baseline;
  private final TestResult.Ended run;
  private final HttpAnswers http;
  private final FailureJudge connections;
  private final List<Wait> waits;
  private final boolean isCutOff;

  /** Whether all that the command got is plain HTTP. */
  private final boolean isReadable;

  /** The setback that each case names by its status. */
  private final Map<Integer, Step> named = new HashMap<>();

  /** Whether there is a setback or a wait for each of the other failures. */
  private final boolean areAllExplained;

  private final boolean mayReportError;

  /**
   * Takes a run.
   *
   * @param cases those that ran, in their order; a command without a report is one case
   * @param quotes by the position of each failed case
   */
  FailureSigns(
      TestResult.Ended run, List<TestCase> cases, Map<Integer, String> quotes, Baseline baseline) {
    this.run = run;
    this.cases = cases;
    this.baseline = baseline;
    outages = run.outages();
    traffic = baseline.withoutUsualLosses(run.traffic(), outages);
    http = baseline.compare(traffic, outages, cases.size() == 1);
    waits = http.waits();
    isCutOff = traffic.view() == View.CUT_OFF || baseline.isCutOff();
    isReadable =
        !http.isEmpty()
            && !traffic.usesOlder()
            && traffic.contacts().stream()
                .allMatch(
                    it ->
                        it.route() != 0
                            || (it.lastAnswerMillis() == 0
                                && (!it.isLost() || baseline.speaksHttp(it.node()))));
    connections =
        new FailureJudge(
            cases, traffic, outages, run.fromMillis(), run.toMillis(), hasAllAnswers());
    areAllExplained = match(quotes);
    mayReportError = outages.stream().anyMatch(this::hasUnusualAnswer);
  }

  /** One error fails one case, unless several fail with it in a shared fixture. */
  private boolean match(Map<Integer, String> quotes) {
    List<Step> free = new ArrayList<>(http.setbacks);
    Set<Object> others = new HashSet<>();
    quotes.forEach(
        (index, quote) -> {
          List<Step> own =
              http.setbacks.stream()
                  .filter(it -> it.status() >= HttpURLConnection.HTTP_BAD_REQUEST)
                  .filter(it -> Pattern.compile("\\b" + it.status() + "\\b").matcher(quote).find())
                  .limit(cases.size())
                  .toList();
          if (own.isEmpty()) {
            others.add(cases.get(index).status() == Status.FAILED_CHECK ? index : quote);
          } else {
            named.put(index, own.getFirst());
            own.stream().filter(free::contains).findFirst().ifPresent(free::remove);
          }
        });
    return others.size() <= free.size() + waits.size();
  }

  /** Returns true if the command has got the answers of a pass, so that no loss has cost it one. */
  private boolean hasAllAnswers() {
    if (traffic.view() == View.MIXED || isCutOff) {
      return false;
    }
    if (!isReadable) {
      return baseline.hasAllAnswers(traffic.contacts().stream().filter(it -> !it.isLost()));
    }
    return !http.lacksAnswer()
        && (isAllSeen()
            || http.isComplete()
            || (traffic.view() == View.EXACT && http.hasSkippedNothing()));
  }

  private boolean isAllSeen() {
    return isReadable
        && traffic.view() == View.EXACT
        && traffic.contacts().stream().noneMatch(it -> it.end() == Contact.End.UNSEEN);
  }

  /** Returns true if a case says that it got no answer, which fits what is known. */
  private boolean mayHaveTimedOut(int index, List<String> words) {
    boolean isLate =
        isReadable
            ? !outages.isEmpty()
                && traffic.slowestMillis() >= baseline.slowestMillis() + LATE_MILLIS
            : connections.hasLoss(index);
    // A loss that looks usual may have been a real one.
    return (isLate || !traffic.equals(run.traffic()))
        && cases.get(index).status() != Status.FAILED_CHECK
        && Clue.last(words) == Clue.NO_ANSWER;
  }

  /** Returns what the connections alone say of a case. */
  TestEnd end(int index, List<String> words) {
    TestEnd end = connections.judge(index, words);
    boolean hasWaited = waitOf(index).isPresent() && connections.endsWithAnswer(index);
    if (end != TestEnd.FAILED && hasWaited && setbackOf(index).isEmpty()) {
      return TestEnd.UNCONFIRMED;
    }
    boolean isLost =
        isAllSeen()
            && cases.size() == 1
            && http.endsWithLoss()
            && cases.getFirst().status() != Status.FAILED_CHECK
            && !Clue.mentionCheck(words);
    if (end == TestEnd.UNCLEAR && isLost) {
      return TestEnd.UNREACHABLE;
    }
    return end == TestEnd.FAILED && !hasWaited && mayHaveTimedOut(index, words)
        ? TestEnd.UNCLEAR
        : end;
  }

  /**
   * Returns what was observed about a case.
   *
   * @param end as {@link #end} has returned it
   */
  Sign sign(int index, TestEnd end, List<String> words) {
    if (isCutOff) {
      return end == TestEnd.UNREACHABLE ? Sign.NO_ANSWER : Sign.CUT_OFF;
    }
    Optional<Step> setback = setbackOf(index);
    Optional<Wait> wait = waitOf(index);
    if (named.containsKey(index) || (areAllExplained && setback.isPresent())) {
      return setback.orElseThrow().status() == HttpAnswers.LOST ? Sign.NO_ANSWER : Sign.HTTP_ERROR;
    }
    boolean isOnlyCause = areAllExplained || http.setbacks.isEmpty();
    if (wait.isPresent() && isOnlyCause && (isReadable || end != TestEnd.UNREACHABLE)) {
      return isHasty(wait.get().fromMillis(), wait.get().toMillis()) ? Sign.GAVE_UP : Sign.WAITED;
    }
    if (end == TestEnd.UNREACHABLE && !isAllSeen()) {
      return Sign.NO_ANSWER;
    }
    if (!http.setbacks.isEmpty() || !http.doubtful.isEmpty()) {
      return Sign.UNCLEAR;
    }
    if (isReadable && mayHaveTimedOut(index, words)) {
      return Sign.DISTURBED;
    }
    Sign sign =
        isAllSeen() || (isReadable && hasAllAnswers()) ? Sign.ANSWERED : unseen(index, end, words);
    return sign == Sign.ANSWERED && mayReportError ? Sign.UNUSUAL : sign;
  }

  /**
   * Many servers report an error with a good status, for as long as a node that they need is away
   * or starting. But a node that answers a later request itself is past its own fault.
   */
  private boolean hasUnusualAnswer(Outage outage) {
    long endMillis = Math.min(outage.toMillis(), run.toMillis());
    return http
        .awaited(outage.fromMillis(), endMillis + (outage.cutsClients() ? GRACE_MILLIS : 0))
        .stream()
        .filter(it -> !outage.hits(it.node()) || it.askedMillis() <= outage.fromMillis())
        .filter(
            it -> it.askedMillis() <= endMillis || it.status() != HttpURLConnection.HTTP_NOT_FOUND)
        .anyMatch(http::isUnusual);
  }

  /** Judges a case of which not all answers could be read. */
  private Sign unseen(int index, TestEnd end, List<String> words) {
    List<Contact> lost = traffic.contacts().stream().filter(Contact::isLost).toList();
    if (!lost.isEmpty() && end == TestEnd.UNCLEAR && Clue.last(words) == Clue.NO_ANSWER) {
      return Sign.NO_ANSWER;
    }
    boolean mayHaveRetried =
        connections.hasLoss(index)
            && connections.endsWithAnswer(index)
            && (baseline.hasAllAnswers(traffic.contacts().stream())
                || (cases.size() == 1 && hasReconnected()));
    if (mayHaveRetried && (!lost.isEmpty() || hasReconnected())) {
      return end == TestEnd.FAILED ? Sign.UNREAD : Sign.UNCLEAR;
    }
    boolean isDisturbed =
        (!lost.isEmpty() && end != TestEnd.FAILED)
            || (usesVictim() && (end != TestEnd.FAILED || isHasty()));
    return isDisturbed ? Sign.DISTURBED : isReadable ? Sign.ANSWERED : Sign.UNREAD;
  }

  /** Returns true if a node has answered again after it had dropped or refused a connection. */
  private boolean hasReconnected() {
    Map<String, Long> dropped = new HashMap<>();
    for (Contact it : traffic.contacts()) {
      if (it.end() == Contact.End.UNSEEN) {
        dropped.merge(it.node(), Math.max(run.fromMillis(), it.openedMillis()), Math::max);
      } else if (it.isLost()) {
        dropped.merge(it.node(), it.endedMillis(), Math::max);
      }
    }
    return traffic.contacts().stream()
        .anyMatch(it -> it.lastAnswerMillis() > dropped.getOrDefault(it.node(), Long.MAX_VALUE));
  }

  private Optional<Step> setbackOf(int index) {
    Window window = connections.window(index);
    return Optional.ofNullable(named.get(index))
        .or(
            () ->
                http.setbacks.stream()
                    .filter(it -> it.millis() >= window.fromMillis())
                    .filter(it -> it.millis() <= window.toMillis())
                    .findFirst());
  }

  private Optional<Wait> waitOf(int index) {
    Window window = connections.window(index);
    return waits.stream()
        .filter(it -> it.toMillis() >= window.fromMillis() && it.toMillis() <= window.toMillis())
        .reduce((a, b) -> isHasty(a.fromMillis(), a.toMillis()) ? b : a);
  }

  /** Returns true if mqctl itself has answered the case with an error, in the place of a node. */
  boolean hasMetStandIn(int index) {
    return setbackOf(index).filter(this::isOfStandIn).isPresent()
        || http.doubtful.stream().anyMatch(this::isOfStandIn);
  }

  private boolean isOfStandIn(Step step) {
    return outages.stream()
        .anyMatch(it -> it.hasAnswered(step.node(), step.status(), step.millis()));
  }

  /** Returns true if a node has told the case that it is not ready. */
  boolean wasTooEarly(int index) {
    return setbackOf(index)
        .filter(it -> it.status() == HttpURLConnection.HTTP_UNAVAILABLE)
        .isPresent();
  }

  /** Returns true if a fault has come, and yet nothing at all has gone wrong on the network. */
  boolean hasOnlyGoodAnswers() {
    return isReadable && traffic.view() == View.EXACT && http.hasOnlyGoodAnswers() && isHasty();
  }

  Absence absence() {
    if (usesVictim() || !isHasty()) {
      return Absence.NONE;
    }
    boolean isInside =
        outages.stream()
            .anyMatch(it -> it.fromMillis() <= firstMillis() && it.toMillis() >= lastMillis());
    boolean isAwaited =
        outages.stream().anyMatch(it -> !http.awaited(it.fromMillis(), it.fromMillis()).isEmpty());
    return isInside ? Absence.THROUGHOUT : isAwaited ? Absence.AWAITED : Absence.PARTLY;
  }

  /** Returns false if the command is known not to talk to a node that a fault has hit. */
  private boolean usesVictim() {
    Set<String> nodes = new HashSet<>(baseline.nodes());
    traffic.contacts().stream()
        .filter(it -> it.end() != Contact.End.UNSEEN)
        .forEach(it -> nodes.add(it.node()));
    boolean isBlind = traffic.view() != View.EXACT && (baseline.nodes().isEmpty() || !isReadable);
    return outages.stream().anyMatch(it -> isBlind || nodes.stream().anyMatch(it::hits));
  }

  private boolean isHasty() {
    return !outages.isEmpty() && isHasty(firstMillis(), lastMillis());
  }

  /** Returns true if less than the grace of a period lies after the faults. */
  private boolean isHasty(long fromMillis, long toMillis) {
    long clearedMillis =
        outages.stream()
            .filter(it -> it.fromMillis() <= toMillis)
            .mapToLong(Outage::toMillis)
            .reduce(fromMillis, Math::max);
    return toMillis - clearedMillis < GRACE_MILLIS;
  }

  /** The start of a runner and the writing of its report are no part of a test. */
  private long firstMillis() {
    return traffic.contacts().stream()
        .mapToLong(it -> Math.max(run.fromMillis(), it.openedMillis()))
        .min()
        .orElse(run.fromMillis());
  }

  private long lastMillis() {
    return traffic.contacts().stream()
        .mapToLong(it -> it.lastAnswerMillis() == 0 ? it.endedMillis() : it.lastAnswerMillis())
        .max()
        .orElse(run.toMillis());
  }
}
