package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.Course.Unchecked;
import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.TestCase.Status;
import io.mq.ctl.chaos.events.tests.TestCase.Window;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.events.tests.Traffic.View;
import io.mq.ctl.chaos.judge.tests.HttpAnswers.Step;
import io.mq.ctl.chaos.judge.tests.HttpAnswers.Wait;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.os.sidecar.Contact;
import java.net.HttpURLConnection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the traffic shows about a failed run of a command. Traffic cannot tell which request has
 * failed which case, so all cases of a run share its errors and its waits.
 */
final class FailureSigns {

  /** An answer that takes so much longer than usual may come after its case has timed out. */
  private static final long LATE_MILLIS = 500;

  /** A run never convicts for a wait that was shorter than this after the faults. */
  private static final long GRACE_MILLIS = 5_000;

  /** So many GET requests of a run are repeated in the search for late work. */
  private static final int MAX_READS = 50;

  final HttpAnswers http;

  /** Whether all that the command got is plain HTTP. */
  final boolean isReadable;

  private final List<TestCase> cases;
  private final Traffic traffic;
  private final List<Outage> outages;
  private final Baseline baseline;
  private final CommandRun run;
  private final FailureJudge connections;
  private final List<Wait> waits;
  private final List<Step> unusual;
  private final boolean isCutOff;

  /**
   * Takes a run.
   *
   * @param cases those that ran, in their order; a command without a report is one case
   */
  FailureSigns(CommandRun run, List<TestCase> cases, Baseline baseline) {
    this.run = run;
    this.cases = cases;
    this.baseline = baseline;
    outages = run.outages();
    traffic = baseline.withoutUsualLosses(run.traffic(), outages);
    http = baseline.compare(traffic, outages, cases.size() <= 1);
    waits = http.waits();
    unusual = http.awaited(0, Long.MAX_VALUE).stream().filter(http::isUnusual).toList();
    isCutOff = traffic.view() == View.CUT_OFF || baseline.isCutOff();
    isReadable =
        !http.isEmpty()
            && !traffic.usesOlder()
            && traffic.contacts().stream()
                .allMatch(it ->
                    it.route() != 0
                        || (it.lastAnswerMillis() == 0
                            && (!it.isLost() || baseline.speaksHttp(it.node()))));
    connections = new FailureJudge(run, cases, traffic, hasAllAnswers());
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

  private boolean isLate() {
    return isReadable && !outages.isEmpty() && http.longestDelayMillis() >= LATE_MILLIS;
  }

  private boolean mayHaveTimedOut(int index, List<String> words) {
    // A loss that looks usual may have been a real one.
    boolean mayLackAnswer =
        (isReadable ? isLate() : connections.hasLoss(index)) || !traffic.equals(run.traffic());
    return cases.get(index).status() != Status.FAILED_CHECK
        && mayLackAnswer
        && Clue.last(words) == Clue.NO_ANSWER;
  }

  /** Returns how a case has ended in a run that does not allow for outages. */
  TestEnd end(int index, List<String> words) {
    if (isLate()
        && waits.isEmpty()
        && http.isAsUsual()
        && cases.get(index).status() != Status.FAILED_CHECK
        && !Clue.mentionCheck(words)) {
      return TestEnd.UNREACHABLE; // Only the time of an answer differs from a pass.
    }
    TestEnd end = connections.judge(index, words);
    boolean hasWaited =
        waits.stream().anyMatch(it -> isOwn(it.last(), index)) && connections.endsWithAnswer(index);
    if (end != TestEnd.FAILED && hasWaited && setbacks(index).findAny().isEmpty()) {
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

  /** Returns what becomes of such an end where outages are allowed. */
  TestEnd inOutage(TestEnd end) {
    if (!http.setbacks.isEmpty()) {
      return http.setbacks.getFirst().status() == HttpAnswers.LOST
          ? TestEnd.UNREACHABLE
          : TestEnd.REJECTED;
    }
    // Asking again is better evidence than the patience of the test.
    boolean isOpen =
        waits.isEmpty()
            ? isCutOff || !http.doubtful.isEmpty()
            : isCutOff || !repeatableWaits().isEmpty() || isHasty(waits.getLast());
    return isOpen && end == TestEnd.FAILED ? TestEnd.UNCONFIRMED : end;
  }

  /** A search asks for more patience than this before it convicts; see {@code WrongAnswers}. */
  private boolean isHasty(Wait wait) {
    long endMillis = wait.last().millis();
    long clearedMillis =
        outages.stream()
            .filter(it -> it.fromMillis() <= endMillis)
            .mapToLong(Outage::toMillis)
            .reduce(wait.fromMillis(), Math::max);
    return endMillis - clearedMillis < GRACE_MILLIS;
  }

  /** Returns what was observed, given the result of {@link #end}. */
  Sign sign(int index, TestEnd end) {
    if (!http.setbacks.isEmpty()) {
      return http.setbacks.getFirst().status() == HttpAnswers.LOST
          ? Sign.NO_ANSWER
          : Sign.HTTP_ERROR;
    }
    if (!isAllSeen()
        && (end == TestEnd.UNREACHABLE
            || (end == TestEnd.UNCLEAR && traffic.contacts().stream().anyMatch(Contact::isLost)))) {
      return Sign.NO_ANSWER;
    }
    if (isCutOff) {
      return Sign.CUT_OFF;
    }
    if (!waits.isEmpty()) {
      return Sign.GAVE_UP;
    }
    if (!http.doubtful.isEmpty()
        || unusual.stream()
            .anyMatch(it ->
                it.status() >= HttpURLConnection.HTTP_BAD_REQUEST
                    && it.status() != HttpURLConnection.HTTP_NOT_FOUND)) {
      return Sign.UNCLEAR;
    }
    if (!isReadable || (!hasAllAnswers() && usesVictim())) {
      return usesVictim() ? Sign.DISTURBED : Sign.UNREAD;
    }
    // A report says whether a comparison has failed, or something else, such as a timeout.
    boolean mayBeTimeout =
        http.isAsUsual()
            || (!run.cases().isEmpty() && cases.get(index).status() != Status.FAILED_CHECK);
    if (end != TestEnd.FAILED || (isLate() && mayBeTimeout) || http.allowsTime()) {
      return Sign.WAITED;
    }
    return unusual.isEmpty() && !isLate() ? Sign.ANSWERED : Sign.UNUSUAL;
  }

  /**
   * Returns the waits that the test has given up, if nothing else went wrong and all can be
   * repeated.
   */
  List<Wait> repeatableWaits() {
    return whyNotRepeatable().isEmpty() ? waits : List.of();
  }

  /** Returns why this run cannot show whether work was lost, if it cannot. */
  Optional<Unchecked> whyNotRepeatable() {
    if (waits.isEmpty() || outages.isEmpty()) {
      return Optional.of(Unchecked.NO_WAIT);
    }
    if (isCutOff || !isReadable) {
      return Optional.of(isCutOff ? Unchecked.TOO_MANY_REQUESTS : Unchecked.NOT_HTTP);
    }
    if (traffic.view() == View.MIXED) {
      return Optional.of(Unchecked.SEVERAL_COMMANDS);
    }
    return isWorkAccepted()
        ? waits.stream().flatMap(it -> it.obstacle().stream()).findFirst()
        : Optional.of(Unchecked.MET_ERROR);
  }

  /** Returns what is needed to ask whether the run has only checked too early. */
  Suspect suspect(List<List<String>> failures) {
    long faultMillis =
        outages.stream()
            .filter(it -> it.overlaps(run.fromMillis(), run.toMillis()))
            .mapToLong(Outage::fromMillis)
            .min()
            .orElse(run.fromMillis());
    // A fault at a point is reported a moment after it has struck.
    List<Step> reads =
        http.reads().stream()
            .filter(it -> !outages.isEmpty() && it.millis() >= faultMillis - LATE_MILLIS)
            .limit(MAX_READS)
            .toList();
    return new Suspect(
        failures, http, reads, absence() == Absence.AWAITED ? List.of() : http.readsAfterSleep());
  }

  /** A test may ignore an error, and then wait for work that the system has never taken. */
  private boolean isWorkAccepted() {
    return http.setbacks.isEmpty()
        && traffic.contacts().stream()
            .noneMatch(it -> it.end() == Contact.End.UNSEEN && baseline.nodes().contains(it.node()))
        && Stream.concat(http.doubtful.stream(), unusual.stream())
            .noneMatch(it ->
                it.millis() < waits.getLast().fromMillis()
                    && waits.stream().noneMatch(wait -> wait.last().equals(it)));
  }

  Absence absence() {
    if (waits.isEmpty() && outages.stream().anyMatch(this::mayBeReported)) {
      return Absence.THROUGHOUT;
    }
    if (repeatableWaits().isEmpty()
        && outages.stream()
            .anyMatch(it ->
                !it.cutsClients() && !http.awaited(it.fromMillis(), it.fromMillis()).isEmpty())) {
      return Absence.AWAITED;
    }
    return usesVictim() || outages.isEmpty() ? Absence.NONE : Absence.PARTLY;
  }

  /**
   * Many servers report an error with a good status, for as long as a node that they need is away
   * or starting. But a node that answers a later request itself is past its own fault.
   */
  private boolean mayBeReported(Outage outage) {
    return unusual.stream()
        .filter(it -> it.millis() >= outage.fromMillis())
        .filter(it -> !outage.hits(it.node()) || it.askedMillis() <= outage.fromMillis())
        .anyMatch(it ->
            it.askedMillis() <= outage.toMillis()
                || (outage.cutsClients() && it.status() != HttpURLConnection.HTTP_NOT_FOUND));
  }

  /** Returns after how many answers the command met its first error, or else ended. */
  int place() {
    long lostMillis =
        traffic.contacts().stream()
            .filter(Contact::isLost)
            .mapToLong(Contact::openedMillis)
            .min()
            .orElse(Long.MAX_VALUE);
    return isReadable
        ? http.requestsBeforeError()
        : traffic.contacts().stream()
            .filter(it -> it.openedMillis() <= lostMillis)
            .mapToInt(Contact::answers)
            .sum();
  }

  private boolean isOwn(Step step, int index) {
    Window window = connections.window(index);
    return step.millis() >= window.fromMillis() && step.millis() <= window.toMillis();
  }

  private Stream<Step> setbacks(int index) {
    return http.setbacks.stream().filter(it -> isOwn(it, index));
  }

  /**
   * Returns true if mqctl itself may have answered the case with an error, in the place of a node.
   */
  boolean hasMetStandIn(int index) {
    return Stream.concat(setbacks(index), http.doubtful.stream())
        .anyMatch(step ->
            outages.stream()
                .anyMatch(it -> it.hasAnswered(step.node(), step.status(), step.millis())));
  }

  /** Returns true if a run has more failures than errors, and this one names none of those. */
  boolean outnumbersErrors(int failures, String quote) {
    return failures > http.setbacks.size()
        && http.setbacks.stream().noneMatch(it -> quote.contains(Integer.toString(it.status())));
  }

  /** Returns true if a node may have told the case that it is not ready. */
  boolean wasTooEarly(int index) {
    return setbacks(index).anyMatch(it -> it.status() == HttpURLConnection.HTTP_UNAVAILABLE);
  }

  /**
   * Returns true if a fault has come during the run, and yet nothing has gone wrong on the network.
   */
  boolean hasOnlyGoodAnswers() {
    return isAllSeen()
        && http.hasOnlyGoodAnswers()
        && outages.stream().anyMatch(it -> it.overlaps(run.fromMillis(), run.toMillis()));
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
}
