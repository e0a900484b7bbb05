package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Service;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the runs of a search have shown. Only the {@link Judge} can change it. */
public final class Knowledge {

  private static final long CATCH_UP_MILLIS = 5_000;
  private static final long COMEBACK_MILLIS = 10_000;
  private static final long LONG_WAIT_MILLIS = 15_000;

  public final Layout layout;
  public final Options options;
  public final Baseline baseline;
  public final ParallelSafety safety;
  public final Ledger ledger;
  public final Trust trust;
  public final Oddities oddities;
  public final Findings findings;

  public final Outdated outdated;
  public final boolean hasChanged;
  private long slowestMillis;

  /** Its part of what the earlier calls of a search have concluded. */
  public interface Earlier {
    Baseline.Conclusions calm();

    ParallelSafety.Answer company();

    List<Ledger.Tally> tallies();

    Map<PointId, Integer> misses();

    Trust.Conclusions trust();

    Oddities.Conclusions oddities();

    List<Suspicion> findings();

    long slowestMillis();

    Optional<Outdated> outdated();
  }

  public Knowledge(Layout layout, Options options, Earlier earlier) {
    this.layout = layout;
    this.options = options;
    baseline = new Baseline(earlier.calm(), layout, options);
    safety = new ParallelSafety(earlier.company(), layout);
    ledger = new Ledger(earlier.tallies(), earlier.misses());
    trust = new Trust(earlier.trust());
    oddities = new Oddities(earlier.oddities());

    findings = new Findings(earlier.findings(), options, ledger);
    slowestMillis = earlier.slowestMillis();
    outdated = earlier.outdated().orElse(Outdated.NONE);
    hasChanged = earlier.outdated().isPresent();
  }

  public long slowestMillis() {
    return slowestMillis;
  }

  /** Returns the points near the failures that plain outages have caused by luck. */
  public List<Outcome.Lead> leads() {
    Stream<Outcome> lucky =
        findings.all().stream()
            .filter(it -> it.mayBeChance() || it.proof().repeats() < it.proof().tries())

            // A repeat counts no points, so the first trial of a cell may know more.
            .flatMap(it ->
                Stream.concat(
                    Stream.of(it.outcome()),
                    ledger.tally(it.subject().key()).flatMap(Ledger.Tally::outcome).stream()));
    return Stream.concat(lucky, oddities.firstTrials())
        .flatMap(it -> it.run().leads().stream())
        .distinct()
        .toList();
  }

  /** Returns true if the question is about the user's own code, and about nothing deeper. */
  public boolean isOfApplication() {
    return layout.hasTests() && !options.isDeep();
  }

  /** Returns what the storms that passed have brought about. */
  public Stream<Cued.Stormed> storms() {
    return ledger.all().stream()
        .filter(it -> it.state() == State.PASSED)
        .flatMap(it -> it.outcome().stream())
        .flatMap(it -> it.notes().storms().stream());
  }

  /**
   * Returns true if an attempt has passed, and so speaks against an earlier failure. It does not if
   * its fault had nothing to act on, or if no storm has brought its situation about.
   */
  public boolean hasSurvived(AttemptId key) {
    Predicate<Cued.Stormed> wasReached =
        own -> storms().anyMatch(it -> it.situation() == own.situation() && it.reached() > 0);
    return ledger.is(key, State.PASSED)
        && ledger.tally(key).flatMap(Ledger.Tally::outcome).stream()
            .allMatch(it ->
                it.kind() == Outcome.Kind.BACK
                    && it.notes().storms().stream().allMatch(wasReached));
  }

  public Pace pace() {
    return baseline.pace().orElseThrow();
  }

  /** Returns true if an attempt still needs a run, or may need one. */
  public boolean isOpen(Attempt attempt) {
    boolean hasLostReason =
        attempt
            .key()
            .follows()
            .filter(it -> findings.blames(it) && findings.convicts(it))
            .isPresent();
    return !ledger.isClosed(attempt)
        && !isOutOfReach(attempt)
        && !findings.blames(attempt.key())
        && !hasLostReason;
  }

  /** Returns true if the point of an attempt has been waited for in vain often enough. */
  private boolean isOutOfReach(Attempt attempt) {
    if (attempt.point().isEmpty()) {
      return false;
    }
    int misses = ledger.misses(attempt.point().get());
    int strikes = ledger.strikes(attempt.point().get());
    if (!isOfApplication()) {
      return strikes == 0 && misses >= Ledger.MAX_RUNS;
    }
    // Each run of the tests does the same, so one long wait for a point is as good as two. What
    // strikes far less often than it misses came by luck, such as the greeting of a new connection.
    boolean isLongWait = attempt.aimed() >= 0 && attempt.aim().withinMillis() >= LONG_WAIT_MILLIS;
    return misses >= (isLongWait && strikes == 0 ? 1 : Ledger.MAX_RUNS * (1 + strikes));
  }

  /**
   * Returns true unless an attempt has to wait for its first pass. A failure there that no new
   * cluster has repeated may need just the later occurrence of the second pass.
   */
  public boolean isDue(Attempt attempt) {
    return attempt
        .key()
        .follows()
        .map(first ->
            findings.blames(first) ? !findings.suspects(first) : ledger.is(first, State.PASSED))
        .orElse(true);
  }

  void cameBackAfter(long millis) {
    slowestMillis = Math.max(slowestMillis, millis);
  }

  /** Returns how long a run waits for the system to serve before it gives up its next move. */
  public long comebackMillis() {
    return COMEBACK_MILLIS
        + 2 * (slowestMillis == 0 ? COMEBACK_MILLIS : slowestMillis)
        + 3 * pace().usualMillis();
  }

  /** The tests also run once before the time of a run begins, and once after it has ended. */
  public long aroundMillis() {
    return layout.load() == Layout.Load.TESTS ? 2 * pace().usualMillis() : 0;
  }

  /** Returns how long a run continues after an attempt. */
  public long lingerMillis(boolean isLong) {
    return isLong ? CATCH_UP_MILLIS : pace().settleMillis();
  }

  /** Returns true if a cluster that has survived some moves can take further ones. */
  public boolean mayReuseAfter(List<Move> moves) {
    // A node that has lost its data may not have caught up, and the next kill would take the rest.
    boolean losesData =
        !layout.keepsData() && moves.stream().anyMatch(it -> it.outage().stopsNodes());
    boolean renamesNodes =
        moves.stream()
            .flatMap(it -> it.storm().stream())
            .anyMatch(it -> it.situation() == Situation.MEMBER_CHANGE);
    return !losesData
        && !renamesNodes
        && !baseline.passesOnce()
        && layout.load() != Layout.Load.TEMPLATE;
  }

  /** Returns the ids of the nodes on which faults act. */
  public List<String> targets() {
    return layout.targets().stream()
        .map(Service::node)
        .filter(node -> !baseline.hasEnded(node))
        .toList();
  }

  public String selectors(List<String> nodes) {
    return String.join(" ", nodes.stream().map(node -> layout.service(node).selector()).toList());
  }

  /**
   * Returns true if the plain outage of a cell breaks the system, so a fault at a point would too.
   */
  public boolean alwaysFails(Attempt cell) {
    return findings.of(cell).filter(it -> it.isProven() && !it.mayBeChance()).isPresent()
        || (!trust.hasComeBack(cell) && !isOpen(cell) && !findings.suspects(cell.key()));
  }
}
