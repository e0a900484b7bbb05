package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.judge.CrashResult.Count;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Explanation;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The outcome of a crash test.
 *
 * @param log the run in which nothing failed
 * @param exitCode of that run
 * @param findings the violations, the worst first, and then the others
 * @param doubts what keeps the verdict from being OK
 * @param untested what the command changed outside the tested folders
 */
public record CrashResult(
    CrashPlan plan,
    CallLog log,
    int exitCode,
    Coverage coverage,
    List<Found> findings,
    List<Doubt> doubts,
    List<Warning> warnings,
    Untested untested,
    Buffering buffering,
    AcceptReview review,
    boolean wasInterrupted,
    Duration time) {

  /** How much of one kind of work was done. */
  public record Count(int done, int total) {

    static final Count NONE = new Count(0, 0);

    public boolean isComplete() {
      return done == total;
    }

    Count plus(Count other) {
      return new Count(done + other.done, total + other.total);
    }
  }

  /**
   * What was covered of one event.
   *
   * @param work its states, or its failed calls, each of which is a further run of the command
   * @param earlier how much of that passed in earlier runs of the test
   * @param isInDoubt whether a state was rejected, or could not be judged
   */
  public record Tally(Count shapes, Count work, int earlier, boolean isInDoubt) {

    static final Tally NONE = new Tally(Count.NONE, Count.NONE, 0, false);

    Tally plus(Tally other) {
      return new Tally(
          shapes.plus(other.shapes),
          work.plus(other.work),
          earlier + other.earlier,
          isInDoubt || other.isInDoubt);
    }
  }

  /**
   * What was covered.
   *
   * @param events those whose states were listed, each state under the likeliest event
   * @param posixStates the states that only POSIX allows, unless they count as real ones
   */
  public record Coverage(
      int calls, Map<Event, Tally> events, Count posixStates, int statesAfterFailedCalls) {

    public static Coverage none(CallLog log) {
      return new Coverage(log.calls().size(), Map.of(), Count.NONE, 0);
    }

    public Tally of(Predicate<Event> isCounted) {
      return events.keySet().stream()
          .filter(isCounted)
          .map(events::get)
          .reduce(Tally.NONE, Tally::plus);
    }

    public Tally all() {
      return of(_ -> true);
    }

    public Count states() {
      return of(event -> !event.failsCalls()).work();
    }

    public Count failedCalls() {
      return of(Event::failsCalls).work();
    }

    public boolean isEmpty() {
      return events.isEmpty();
    }

    public boolean isComplete() {
      return !isEmpty() && all().work().isComplete();
    }
  }

  /**
   * A further run that got SIGKILL.
   *
   * @param calls those that it had made
   * @param reason empty if the check passed what it left
   * @param isSameState whether it left the state of the finding
   */
  public record RealKill(List<Call> calls, Optional<Damage> reason, boolean isSameState) {}

  /** One kind of damage to one file, or to several with one cause. */
  public static final class Found {

    private final Explanation finding;
    private final Recorded run;
    private final Harm harm;
    private final String file;
    private final boolean isNote;
    private final Set<Event> events = EnumSet.noneOf(Event.class);
    private final SortedSet<String> otherFiles = new TreeSet<>();
    private final Set<FindingKey> keys = new LinkedHashSet<>();
    private final Set<Damage> otherReasons = new LinkedHashSet<>();

    /** By their events, the rejected states, or the runs with a failed call. */
    private final Map<Event, Set<Object>> evidence = new EnumMap<>(Event.class);

    private Optional<RealKill> realKill = Optional.empty();
    private Optional<String> acceptedBecause = Optional.empty();

    public Found(Explanation finding, Recorded run, String file, Harm harm, boolean isNote) {
      this.finding = finding;
      this.run = run;
      this.file = file;
      for (CrashState state : finding.states()) {
        evidence
            .computeIfAbsent(Event.of(state, run.failure()), _ -> new HashSet<>())
            .add(run.failure().isPresent() ? run : state.folder().identity());
      }
      this.harm = harm;
      this.isNote = isNote;
      events.add(event());
    }

    public Explanation finding() {
      return finding;
    }

    /** Returns the run that the finding's calls refer to, which may have a failed call. */
    public CallLog log() {
      return run.log();
    }

    public Recorded run() {
      return run;
    }

    /** Returns how many of the states or failed calls that were checked for its event show it. */
    public int states() {
      return Math.max(
          1,
          evidence.keySet().stream()
              .filter(event()::includes)
              .mapToInt(it -> evidence.get(it).size())
              .sum());
    }

    /**
     * Returns the damaged file. With the user's process, it is the likeliest one, and may be empty.
     */
    public String file() {
      return file;
    }

    /** Returns what else the user's process has said of states with this cause. */
    public Set<Damage> otherReasons() {
      return otherReasons;
    }

    public Set<FindingKey> keys() {
      return keys;
    }

    public boolean isDoubt() {
      return harm.isDoubt() && !isNote && acceptedBecause.isEmpty();
    }

    public boolean isViolation() {
      return !isNote() && acceptedBecause.isEmpty();
    }

    /** Returns the team's reason for accepting it. */
    public Optional<String> acceptedBecause() {
      return acceptedBecause;
    }

    public void accept(String reason) {
      acceptedBecause = Optional.of(reason);
    }

    public long failedCalls() {
      return log().calls().stream().filter(Call.Failed.class::isInstance).count();
    }

    public boolean needsSpaceBack() {
      return run.hasRegainedSpace(finding.state().point());
    }

    public Harm harm() {
      return harm;
    }

    /** Returns true if only POSIX allows it, if it breaks no promise, or if it may do no harm. */
    public boolean isNote() {
      return isNote || harm.isDoubt();
    }

    public Optional<RealKill> realKill() {
      return realKill;
    }

    /** Returns the event of the state that is shown. */
    public Event event() {
      return Event.of(finding.state(), run.failure());
    }

    /** Returns true if an event leaves a state with this cause. */
    public boolean follows(Event event) {
      return events.stream().anyMatch(event::includes);
    }

    /** Returns the other files to which the same happens. */
    public SortedSet<String> otherFiles() {
      return otherFiles;
    }

    /** Returns what the check saw. */
    public Question question() {
      return finding.state().in(run);
    }

    /** Takes in a finding with the same cause. */
    public void absorb(Found other) {
      other.evidence.forEach(
          (event, more) -> evidence.computeIfAbsent(event, _ -> new HashSet<>()).addAll(more));
      events.addAll(other.events);
      keys.addAll(other.keys);
      if (other.event() == event() && Trees.find(other.run.first(), other.file).isPresent()) {
        otherFiles.add(other.file);
        otherFiles.addAll(other.otherFiles);
        otherFiles.remove(file);
      }
    }

    public void confirm(Optional<RealKill> kill) {
      realKill = kill;
    }
  }

  /** OK needs one state of each shape. What is left beyond that is part of its reason. */
  public Status verdict() {
    if (findings.stream().anyMatch(Found::isViolation)) {
      return Status.VIOLATION;
    }
    Tally all = coverage.all();
    return all.shapes().isComplete() && !all.isInDoubt() && doubts.isEmpty()
        ? Status.OK
        : Status.UNDECIDED;
  }

  /** Returns the verdict for one of the chosen events. */
  public Status verdict(Event event) {
    if (findings.stream().anyMatch(found -> found.isViolation() && found.follows(event))) {
      return Status.VIOLATION;
    }
    Tally tally = coverage.of(event::includes);
    return !coverage.isEmpty() && tally.shapes().isComplete() && !tally.isInDoubt()
        ? Status.OK
        : Status.UNDECIDED;
  }
}
