package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.os.disk.Loss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Groups failing states by their cause, and explains each cause.
 *
 * <p>The likeliest state that is not yet explained is shrunk, and a sync is tried on the log. If
 * that helps, the finding explains every state that the sync removes. Otherwise it explains those
 * with a similar loss of a similar call. Each kind of damage is explained apart and is kept while
 * shrinking, so that a mild one never stands for a worse one.
 */
public final class Findings {

  /** Runs the user's check. */
  public interface Check {
    Answer on(CrashState state);

    /**
     * Returns false if the state of a kill is tested only because a power loss can leave it too.
     */
    default boolean hasKills() {
      return true;
    }

    /** Returns the file that a rejected state has damaged, or an empty text. */
    default String file(CrashState state) {
      return "";
    }

    /** Returns a key that is equal for rejected states with the same kind of damage. */
    default String kind(CrashState state) {
      return "";
    }
  }

  /**
   * What a check says.
   *
   * @param isKnown false if there was no time left to ask
   * @param reason why the state fails
   */
  public record Answer(boolean isKnown, Optional<Damage> reason) {
    public static final Answer PASSED = new Answer(true, Optional.empty());
    public static final Answer UNKNOWN = new Answer(false, Optional.empty());

    public static Answer failed(Damage reason) {
      return new Answer(true, Optional.of(reason));
    }
  }

  /** Each fix that is tried replays the whole log, and keeps its states. */
  private static final int MAX_FIXES = 48;

  private static final int MAX_PLACES = 8;

  /** A check that quotes its data says something else of each state. Further kinds count as one. */
  private static final int MAX_KINDS = 16;

  private static final int MAX_REPLAYED_CALLS = 50_000;

  /** How far to look for the end of a row of calls between which a kill does harm. */
  private static final int MAX_ATOMIC_CALLS = 256;

  private static final class Group {
    final Explanation finding;
    final Optional<Fix> fix;

    /** For each loss, whether a folder that the fix leaves with less output passes then. */
    final Map<Loss, Boolean> passesEarlier = new HashMap<>();

    final List<CrashState> states = new ArrayList<>();

    Group(Explanation finding, Optional<Fix> fix) {
      this.finding = finding;
      this.fix = fix;
    }
  }

  private final Check check;
  private final Map<CrashState.Key, Answer> answers = new HashMap<>();
  private final Map<String, Group> byCause = new LinkedHashMap<>();
  private final Map<String, Group> byLikeness = new HashMap<>();
  private boolean isOutOfTime;
  private int fixes;

  /** Whether a kind of damage is the one that is being explained. */
  private Predicate<String> isCurrent = _ -> true;

  private Findings(Check check) {
    this.check = check;
  }

  /**
   * Returns the findings, the most serious first.
   *
   * @param failed the states of {@link CrashStates#of} for one log that failed, with the reasons
   */
  public static List<Explanation> of(Map<CrashState, Damage> failed, Check check) {
    Findings findings = new Findings(check);
    failed.forEach((state, reason) -> findings.answers.put(state.key(), Answer.failed(reason)));
    Map<CrashState, Boolean> early = new HashMap<>();
    Comparator<CrashState> seriousFirst =
        Comparator.comparing(CrashState::isOnlyPosix)
            .thenComparing(CrashState::isBeforeOutput)
            .thenComparing(CrashState::isAfterPowerLoss)
            .thenComparing(CrashState::loss)
            .thenComparing(state -> early.computeIfAbsent(state, Findings::losesBeforeOutput))
            .thenComparingInt(CrashState::point)
            .thenComparingLong(state -> state.folder().identity());
    List<CrashState> states = failed.keySet().stream().sorted(seriousFirst).toList();
    Map<Optional<String>, List<CrashState>> byKind = new LinkedHashMap<>();
    for (CrashState state : states) {
      Optional<String> kind = Optional.of(check.kind(state));
      byKind
          .computeIfAbsent(
              kind.filter(_ -> byKind.containsKey(kind) || byKind.size() < MAX_KINDS),
              _ -> new ArrayList<>())
          .add(state);
    }
    List<Explanation> all = new ArrayList<>();
    byKind.forEach((kind, alike) -> {
      findings.isCurrent =
          other -> kind.map(other::equals).orElseGet(() -> !byKind.containsKey(Optional.of(other)));
      all.addAll(findings.causesOf(alike, failed.get(alike.getFirst())));
    });
    all.sort(Comparator.comparing(Explanation::state, seriousFirst));
    return all;
  }

  /** Takes the states with one kind of damage, and the reason of the first. */
  private List<Explanation> causesOf(List<CrashState> states, Damage reason) {
    CrashState first = states.getFirst();
    if (!first.replay().failures().isEmpty()) {
      return List.of(
          new Explainer(first, reason, true).ofFailure(check.file(first)).withStates(states));
    }
    byCause.clear();
    byLikeness.clear();
    states.forEach(state -> groupOf(state).states.add(state));
    return byCause.values().stream().map(group -> group.finding.withStates(group.states)).toList();
  }

  /** Such a state makes a poor example, since shrinking keeps a crash after the first output. */
  private static boolean losesBeforeOutput(CrashState state) {
    return state.lost().stream().limit(1).anyMatch(call -> state.replay().isBeforePromises(call));
  }

  private Group groupOf(CrashState state) {
    for (Group group : byCause.values()) {
      if (group.fix.isPresent() && canExplain(group, state) && isRemoved(group, state)) {
        return group;
      }
    }
    String likeness = Causes.likeness(state);
    Group group = byLikeness.get(likeness);
    if (group == null) {
      group = explain(state);
      byLikeness.put(likeness, group);
    } else if (group.fix.isPresent()) {
      // A state that survives the fix has another cause, however similar it looks.
      group = byLikeness.computeIfAbsent("unfixed " + likeness, _ -> explain(state));
    }
    return group;
  }

  private static boolean canExplain(Group group, CrashState state) {
    return state.isOnlyPosix() || !group.finding.state().isOnlyPosix();
  }

  private boolean isRemoved(Group group, CrashState state) {
    Optional<CrashState> left = group.fix.orElseThrow().remainder(state);
    return left.isEmpty()
        || (left.get().promised() < state.promised()
            && group.passesEarlier.computeIfAbsent(state.loss(), _ -> !fails(left.get())));
  }

  private Group explain(CrashState state) {
    isOutOfTime = false;
    CrashState smallest = Shrinker.shrink(state, this::fails);
    Explainer explainer =
        new Explainer(
            smallest, answers.get(smallest.key()).reason().orElseThrow(), check.hasKills());
    if (smallest.loss() == Loss.KILL) {
      Group known = byCause.get(Causes.ofKill(smallest));
      return known != null ? known : add(explainer.ofKill(harmlessPointAfter(smallest)), null);
    }
    // Where pages of a file cannot even be lost in order, a sync between two of them is no cure.
    Group known = byCause.get(Causes.withoutFix(smallest));
    if (known != null && Causes.isTorn(smallest)) {
      return known;
    }
    Optional<Fix> partial = Optional.empty();
    List<Integer> places = placesForSync(smallest);
    for (int call : places.subList(0, Math.min(places.size(), MAX_PLACES))) {
      if (fixes >= MAX_FIXES || fixes * smallest.replay().end() > MAX_REPLAYED_CALLS) {
        return add(explainer.unfinished(Advice.Plain.TOO_MANY_CAUSES), null);
      }
      fixes++;
      Fix fix = new Fix(smallest.replay(), call);
      if (isCured(fix.again(smallest)) && passesWith(fix, smallest)) {
        if (passesWith(fix, state)) {
          return add(
              isOutOfTime ? explainer.unfinished(Advice.Plain.OUT_OF_TIME) : explainer.ofFix(fix),
              fix);
        }
        partial = partial.or(() -> Optional.of(fix));
      }
    }
    if (isOutOfTime) {
      return add(explainer.unfinished(Advice.Plain.OUT_OF_TIME), null);
    } else if (partial.isPresent()) {
      // The larger state has a second cause, which its own smaller states show.
      return add(explainer.ofFix(partial.get()), partial.get());
    }
    return add(
        places.size() > MAX_PLACES
            ? explainer.unfinished(new Advice.PartlyTried(MAX_PLACES, places.size()))
            : explainer.withoutFix(),
        null);
  }

  private Group add(Explanation finding, Fix fix) {
    return byCause.computeIfAbsent(
        finding.cause(), _ -> new Group(finding, Optional.ofNullable(fix)));
  }

  private boolean passesWith(Fix fix, CrashState state) {
    return fix.remainder(state).map(this::isCured).orElse(true);
  }

  /**
   * A sync that only turns one damage into another is no fix. But none can cure what a kill does
   * too.
   */
  private boolean isCured(CrashState state) {
    if (!isRejected(state)) {
      return true;
    }
    CrashState kill = state.killedAt(state.point());
    return !fails(state) && isRejected(kill) && check.kind(kill).equals(check.kind(state));
  }

  /**
   * Returns the lost calls after which a sync can come: the changes of names and then the writes,
   * each the latest first, and one for each line of the program. No sync comes between a call and a
   * crash right after it, unless the command had ended by then.
   */
  private static List<Integer> placesForSync(CrashState state) {
    Replay replay = state.replay();
    Set<String> lines = new HashSet<>();
    List<Integer> places = new ArrayList<>();
    for (int call : state.lost().reversed()) {
      if ((call + 1 < state.point() || state.isAtEnd())
          && !replay.isBetweenStores(call + 1)
          && lines.add(Fix.line(replay, call))) {
        places.add(call);
      }
    }
    places.sort(Comparator.comparing(call -> replay.call(call) instanceof Call.Write));
    return places;
  }

  /** Returns the first point after a failing kill at which a kill passes, or -1. */
  private int harmlessPointAfter(CrashState kill) {
    Replay replay = kill.replay();
    int[] points =
        replay.points(kill.point() + 1, replay.end() + 1).limit(MAX_ATOMIC_CALLS).toArray();
    // Bisecting could jump into the next such row, and the states of this one are known anyway.
    for (int point : points) {
      if (!isRejected(kill.killedAt(point))) {
        return isOutOfTime ? -1 : point;
      }
    }
    return -1;
  }

  private boolean fails(CrashState state) {
    return isRejected(state) && isCurrent.test(check.kind(state));
  }

  private boolean isRejected(CrashState state) {
    Answer answer = answers.computeIfAbsent(state.key(), _ -> check.on(state));
    isOutOfTime |= !answer.isKnown();
    return answer.reason().isPresent();
  }
}
