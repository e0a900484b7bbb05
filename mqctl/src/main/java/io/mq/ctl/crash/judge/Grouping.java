package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.CrashResult.Found;
import io.mq.ctl.crash.judge.model.Advice;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Explanation;
import io.mq.ctl.crash.judge.model.FileHistory;
import io.mq.ctl.crash.judge.model.Findings;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.judge.rule.Contents;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.finding.FindingKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the rejected states of all runs into findings. Each damage to each file is explained by
 * itself. Only then are those with one cause joined, under the worst of them.
 */
public final class Grouping {
  /** Beyond so many changed files, those that get the same calls are explained together. */
  private static final int FEW_FILES = 40;

  /**
   * What is explained apart: a harm, a file or what is done to many, and whether it is accepted.
   */
  private record Subject(Harm harm, Object file, boolean isAccepted) {}

  /** A finding with what tells whether another has its cause, and how bad it is. */
  private record Candidate(Found found, String cause, String pattern, String kind, int loss) {}

  private final CrashPlan plan;

  private final OldOrNew files;
  private final Recorded clean;
  private final Diagnosis diagnosis;
  private final DamageKeys acceptance;
  private Optional<CrashState> ofClean = Optional.empty();
  private final Map<String, Object> treatments = new HashMap<>();

  public Grouping(CrashPlan plan, OldOrNew files, Recorded clean, DamageKeys acceptance) {

    this.plan = plan;

    this.files = files;
    this.clean = clean;
    this.acceptance = acceptance;

    diagnosis = new Diagnosis(plan.criterion(), files, clean);
  }

  /** The states of one run with one subject. As a check, it rejects no others. */
  private final class Inquiry implements Findings.Check {
    final Recorded run;
    final Subject subject;
    final Map<CrashState, Damage> states = new LinkedHashMap<>();

    /** The files with each kind of damage, by the event. */
    final Map<List<Object>, Set<String>> hit = new HashMap<>();

    private final Map<CrashState.Key, Damage> damages = new HashMap<>();

    private final Map<List<Object>, Set<FindingKey>> keys = new HashMap<>();
    private final Set<String> kinds = new HashSet<>();

    Inquiry(Recorded run, Subject subject) {
      this.run = run;
      this.subject = subject;
    }

    void add(CrashState state, Damage damage) {
      states.putIfAbsent(state, damage);
      String kind = damage.kind();
      kinds.add(kind);
      damages.putIfAbsent(state.key(), damage);
      hit.computeIfAbsent(List.of(Event.of(state, run.failure()), kind), _ -> new HashSet<>())
          .add(damage.file());
      if (!plan.isNote(state)) {
        keys.computeIfAbsent(
                List.of(Event.of(state, run.failure()), kind), _ -> new LinkedHashSet<>())
            .addAll(acceptance.note(run, state, damage));
      }
    }

    Stream<FindingKey> keysOf(List<CrashState> some) {
      return some.stream()
          .filter(it -> damage(it) != null)
          .map(it -> List.<Object>of(Event.of(it, run.failure()), damage(it).kind()))
          .distinct()
          .flatMap(it -> keys.getOrDefault(it, Set.of()).stream());
    }

    Damage damage(CrashState state) {
      return damages.get(state.key());
    }

    @Override
    public Answer on(CrashState state) {
      Answer answer = diagnosis.ask(run, state.in(run));
      answer.reason().stream()
          .flatMap(reason -> diagnosis.of(run, state, reason).stream())
          .filter(it -> subjectOf(run, state, it).equals(subject))
          .findFirst()
          .ifPresent(it -> damages.putIfAbsent(state.key(), it));
      return damage(state) != null
          ? Answer.failed(damage(state))
          : answer.isKnown() ? Answer.PASSED : answer;
    }

    @Override
    public boolean hasKills() {
      return run.failure().isPresent() || plan.events().isChosen(Event.KILL);
    }

    /** A process that does not say what is wrong treats a file that is wiped out like a trifle. */
    @Override
    public String kind(CrashState state) {
      boolean isVague =
          damage(state) instanceof Damage.OfProcess it
              && (kinds.size() == 1 || it.objection() == Damage.Objection.OTHER_OUTPUT);
      return damage(state).kind() + (isVague && files.wipedFile(run, state.folder()).isPresent());
    }

    @Override
    public String file(CrashState state) {
      return damage(state).file().isEmpty()
          ? files
              .wipedFile(run, state.folder())
              .or(() -> files.tornFiles(run, state.folder()).stream().findFirst())
              .orElse("")
          : damage(state).file();
    }
  }

  private Subject subjectOf(Recorded run, CrashState state, Damage damage) {
    FileHistory history = files.history();
    return new Subject(
        damage.harm(),
        history.paths().size() <= FEW_FILES
            ? damage.file()
            : treatments.computeIfAbsent(damage.file(), history::treatmentOf),
        reasonToAccept(run, state, damage).isPresent());
  }

  private Optional<String> reasonToAccept(Recorded run, CrashState state, Damage damage) {
    return plan.isNote(state) ? Optional.empty() : acceptance.reason(run, state, damage);
  }

  /**
   * Sorts the rejected states by their damage, and explains them. Returns the violations, the
   * doubts, what is accepted, and the notes.
   *
   * @param runs the one without a failed call comes first
   * @param atEnd the states that a crash can leave once the command has ended
   * @param whileSorting in place of the other readings, until the states are sorted
   */
  public List<Found> findings(
      List<Rejected> runs, List<CrashState> atEnd, Readings whileSorting, Readings readings) {
    diagnosis.use(whileSorting);
    diagnosis.learnLeftovers(runs.getFirst());
    List<Inquiry> inquiries =
        runs.stream()
            .flatMap(this::inquiries)
            .sorted(Comparator.comparing(it -> it.subject.harm()))
            .toList();
    ofClean = runs.getFirst().states().keySet().stream().findFirst();
    diagnosis.use(readings);
    List<Candidate> candidates = new ArrayList<>();
    for (Inquiry inquiry : inquiries) {
      explain(inquiry).forEach(it -> candidates.add(candidate(inquiry, it)));
    }
    List<Found> all = joined(candidates);
    if (!plan.criterion().isCheck()
        && !plan.criterion().isDurable()
        && all.stream()
            .allMatch(it -> it.isNote() && !it.isDoubt() && it.acceptedBecause().isEmpty())) {
      undone(atEnd, readings).ifPresent(all::addFirst);
    }
    return all;
  }

  private Stream<Inquiry> inquiries(Rejected rejected) {
    Map<Subject, Inquiry> all = new LinkedHashMap<>();
    rejected
        .states()
        .forEach((state, reason) -> {
          for (Damage damage : diagnosis.of(rejected.run(), state, reason)) {

            all.computeIfAbsent(
                    subjectOf(rejected.run(), state, damage), it -> new Inquiry(rejected.run(), it))
                .add(state, damage);
          }
        });
    return all.values().stream();
  }

  /** Below a real loss, one example is enough. */
  private List<Explanation> explain(Inquiry inquiry) {
    Set<CrashState> states = inquiry.states.keySet();
    if (!isMild(inquiry.subject.harm())) {
      return Findings.of(inquiry.states, inquiry);
    }
    CrashState first =
        Collections.min(
            states,
            Comparator.comparing(CrashState::isOnlyPosix)
                .thenComparing(CrashState::loss)
                .thenComparingInt(CrashState::point));
    Explanation finding =
        Findings.of(Map.of(first, inquiry.states.get(first)), inquiry)
            .getFirst()
            .withStates(
                states.stream().filter(it -> it.isOnlyPosix() == first.isOnlyPosix()).toList());
    return List.of(
        switch (inquiry.subject.harm()) {
          case LEFTOVER -> finding.withAdvice(diagnosis.adviceOnLeftovers(states));
          case CUT_APPEND -> withFixOr(finding, Advice.Plain.ACCEPT_APPEND);
          default -> withFixOr(finding, Advice.Plain.ASK_PROGRAM);
        });
  }

  /** A sync that is known to remove the damage is better advice than living with it. */
  private static Explanation withFixOr(Explanation finding, Advice advice) {
    return finding.isFixTried() ? finding : finding.withAdvice(advice);
  }

  private static boolean isMild(Harm harm) {
    return harm.compareTo(Harm.LEFTOVER) >= 0;
  }

  private Candidate candidate(Inquiry inquiry, Explanation finding) {
    Recorded run = inquiry.run;
    CrashState state = finding.state();
    Damage damage = inquiry.damage(state);
    Optional<String> wiped = files.wipedFile(run, state.folder());
    String file = damage.file().isEmpty() ? wiped.orElse(state.file()) : damage.file();
    boolean isNote = plan.isNote(state);
    Harm harm =
        damage.harm() == Harm.DAMAGE && diagnosis.passesWithoutPromise(run, state)
            ? Harm.BROKEN_PROMISE
            : damage.harm();
    Explanation counted =
        finding.withStates(
            finding.states().stream()
                .filter(it -> isNote || plan.isPosixBinding() || !it.isOnlyPosix())
                .toList());
    Found found = new Found(withDiscard(run, counted, file), run, file, harm, isNote);
    if (inquiry.subject.isAccepted() || inquiry.states.keySet().stream().allMatch(plan::isNote)) {
      // A smaller state may stand for the same folder, but belong to another event.
      CrashState listed = inquiry.states.keySet().iterator().next();
      reasonToAccept(run, state, damage)
          .or(() -> reasonToAccept(run, listed, inquiry.damage(listed)))
          .ifPresent(found::accept);
    }
    found
        .otherFiles()
        .addAll(inquiry.hit.getOrDefault(List.of(found.event(), damage.kind()), Set.of()));
    inquiry.keysOf(counted.states()).forEach(found.keys()::add);
    found.otherFiles().removeAll(List.of("", file));
    String scope = isNote + " " + inquiry.subject.isAccepted() + " " + damage.harm();
    String cause =
        isMild(harm)
            ? ""
            : ofClean.flatMap(it -> killWithSameCause(inquiry, it)).orElse(finding.cause());
    String kind =
        plan.criterion().isOfFiles()
            ? damage.kind()
            : StableText.of(
                damage
                    .kind()
                    .replaceAll("(?<!\\w)" + Pattern.quote(StableText.of(file)) + "(?!\\w)", ""));
    // Files without an extension that lie apart, as a branch and the index of git do, have other
    // jobs.
    String place =
        file.matches("(?s).*[^/][.]\\w+") ? "*" : file.substring(0, file.lastIndexOf('/') + 1);
    int loss =
        plan.criterion().isOfFiles()
            ? (files.history().isOverwrittenUnread(file) ? 0 : 1)
            : wiped.isPresent() ? 2 : files.tornFiles(clean, state.folder()).isEmpty() ? 0 : 1;
    return new Candidate(
        found, scope + cause, scope + harm + finding.pattern() + kind + place, damage.kind(), loss);
  }

  private List<Found> joined(List<Candidate> candidates) {
    candidates.sort(
        Comparator.comparing((Candidate it) -> !it.found().isViolation())
            .thenComparing(it -> !it.found().isDoubt())
            .thenComparing(it -> it.found().acceptedBecause().isEmpty())
            .thenComparing(it -> isMild(it.found().harm()))
            .thenComparing(it -> it.found().finding().state().isBeforeOutput())
            .thenComparing(it -> it.found().harm())
            // Lost bytes are beyond repair, unlike whole files that do not fit each other.
            .thenComparingInt(it -> -it.loss())
            .thenComparing(it -> it.found().needsSpaceBack())
            .thenComparing(it -> it.found().event())
            // The run with the fewest failed calls is the simplest example.
            .thenComparingLong(it -> it.found().failedCalls()));
    Map<String, Found> byKey = new LinkedHashMap<>();
    Map<Found, Set<String>> kinds = new HashMap<>();
    for (Candidate each : candidates) {
      Found found = each.found();
      String ofFile =
          "%s %s %s %s"
              .formatted(
                  found.isNote(), found.acceptedBecause().isPresent(), found.harm(), found.file());
      List<String> keys = new ArrayList<>(List.of(each.cause(), each.pattern()));
      String ofCall = ofFile + " " + found.finding().cause();
      if (found.failedCalls() > 1) {
        keys.add(ofCall); // A run in which only that call fails is the simpler example.
      } else if (found.event() == Event.KILL) {
        // Kills in one row of calls leave a file first empty and then short, and have one cure.
        found.finding().lines().forEach(line -> keys.add(ofFile + " " + line.call()));
      }
      Found same = keys.stream().map(byKey::get).filter(Objects::nonNull).findFirst().orElse(found);
      // A file that a kill destroys must be saved in another way, whatever else a power loss does
      // to it.
      if (plan.criterion().isOfFiles() && found.event() == Event.KILL) {
        byKey.putIfAbsent(ofFile, same);
      } else if (found.event() == Event.POWER_LOSS && byKey.containsKey(ofFile)) {
        continue;
      }
      boolean isNewKind = kinds.computeIfAbsent(same, _ -> new HashSet<>()).add(each.kind());
      if (!same.equals(found)) {
        same.absorb(found);
        if (isNewKind && !plan.criterion().isOfFiles()) {
          same.otherReasons().add(found.finding().reason());
        }
      }
      keys.add(ofCall);
      keys.forEach(key -> byKey.putIfAbsent(key, same));
    }
    return new ArrayList<>(new LinkedHashSet<>(byKey.values()));
  }

  /**
   * A command that gives up at a failed call stops there as if it were killed. If that kill does
   * the same harm, the failed call is no cause of its own. Returns the cause of the kill.
   */
  private Optional<String> killWithSameCause(Inquiry failed, CrashState ofClean) {
    if (failed.run.failure().isEmpty() || failed.run.hasSucceeded()) {
      return Optional.empty();
    }
    CrashState kill = ofClean.killedAt(failed.run.failure().get().call());
    Inquiry killed = new Inquiry(clean, failed.subject);
    return killed
        .on(kill)
        .reason()
        .map(reason -> Findings.of(Map.of(kill, reason), killed).getFirst().cause());
  }

  /**
   * After a failed call, the damage is done by another: one that removes, replaces or cuts the
   * file.
   */
  private Explanation withDiscard(Recorded run, Explanation finding, String file) {
    if (run.failure().isEmpty()) {
      return finding;
    }
    List<Call> calls = run.log().calls();
    Folder folder = run.first();
    int inode = Trees.find(folder, file).map(Folder.Entry::number).orElse(Folder.NONE);
    Explanation more = finding;
    for (int call = 0; call < finding.state().point(); call++) {
      Folder next = folder.after(calls.get(call));
      if (inode != Folder.NONE
          && (next.paths(inode).isEmpty()
              || Contents.size(next.inode(inode)) < Contents.size(folder.inode(inode)))) {
        more = finding.with(new Explanation.Line(call, Explanation.Plain.DISCARDS_OLD));
      }
      if (inode == Folder.NONE || next.paths(inode).isEmpty()) {
        inode = Trees.find(next, file).map(Folder.Entry::number).orElse(Folder.NONE);
      }
      folder = next;
    }
    return more;
  }

  /** Returns the note that a power loss can undo the finished command. */
  private Optional<Found> undone(List<CrashState> atEnd, Readings readings) {
    Findings.Check check = state -> readings.of(clean, state.in(clean), true);
    Map<CrashState, Damage> undone = new LinkedHashMap<>();
    atEnd.stream()
        .filter(state -> diagnosis.ask(clean, state.in(clean)).equals(Answer.PASSED))
        .forEach(state -> check.on(state).reason().ifPresent(reason -> undone.put(state, reason)));
    return undone.keySet().stream()
        .max(Comparator.comparingInt(state -> state.fileSystems().size()))
        .map(state -> Findings.of(Map.of(state, undone.get(state)), check).getFirst())
        .map(finding ->
            new Found(
                finding.withStates(List.copyOf(undone.keySet())),
                clean,
                finding.state().file(),
                Harm.BROKEN_PROMISE,
                true));
  }
}
