package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Agenda;
import io.mq.ctl.crash.model.Agenda.Item;
import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CrashState;
import io.mq.ctl.crash.model.CrashStates;
import io.mq.ctl.crash.model.Failure;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Recording;
import io.mq.ctl.crash.run.CrashResult.Coverage;
import io.mq.ctl.crash.run.CrashResult.Tally;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Hands out the states of a log, and the runs with a failed call, until the time is up. One of each
 * shape comes first. The events share the time, because any may hold the only fault. Thread-safe.
 */
final class Search {

  /** How much the logs with a failed call that are kept to be explained may hold in all. */
  private static final long MAX_KEPT_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private static final int BYTES_OF_CALL = 200;

  /** A run, and those of its states that the check has rejected, with the reasons. */
  record Rejected(Recorded run, Map<CrashState, String> states) {}

  private final CrashPlan plan;
  private final Answers answers;
  private final Recorded clean;
  private final long deadline;
  private final long commandNanos;
  private final Map<Event, Backlog<CrashState>> states = new EnumMap<>(Event.class);
  private final Map<Event, Backlog<Failure>> failures = new EnumMap<>(Event.class);
  private final Map<Event, Long> spent = new EnumMap<>(Event.class);
  private final Backlog<CrashState> notes;
  private final List<CrashState> atEnd;
  private final CrashState anyState;
  private final Set<Long> passed;
  private final List<Rejected> rejected = new ArrayList<>();
  private final Set<Event> failing = EnumSet.noneOf(Event.class);
  private final Set<String> doubts = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private int missedFailures;
  private int statesAfterFailures;
  private long keptBytes;
  private boolean isStopped;

  /**
   * Lists the work.
   *
   * @param earlier the keys of what has passed in earlier runs of the test
   * @param commandNanos how long the command took without a failure
   */
  Search(
      CrashPlan plan,
      Answers answers,
      Recorded clean,
      Set<Long> earlier,
      long commandNanos,
      long deadline) {
    this.plan = plan;
    this.answers = answers;
    this.clean = clean;
    this.commandNanos = commandNanos;
    this.deadline = deadline;
    passed = new HashSet<>(earlier);
    rejected.add(new Rejected(clean, new LinkedHashMap<>()));
    List<CrashState> possible = CrashStates.of(clean.log(), plan.fileSystems(), true);
    anyState = possible.getFirst();
    List<CrashState> all =
        possible.stream().filter(state -> plan.events().covers(eventOf(state))).toList();
    List<CrashState> binding = all.stream().filter(state -> !isNote(state)).toList();
    atEnd = binding.stream().filter(CrashState::isAtEnd).toList();
    notes = new Backlog<>(Agenda.ofStates(all.stream().filter(this::isNote).toList()), earlier);
    List<Item<Failure>> calls = Agenda.ofFailures(clean.log());
    for (Event event : Event.values()) {
      spent.put(event, 0L);
      if (event.failsCalls() && plan.events().covers(event)) {
        failures.put(
            event,
            new Backlog<>(
                calls.stream().filter(item -> Event.of(item.work()) == event).toList(), earlier));
      } else if (plan.events().covers(event)) {
        states.put(
            event,
            new Backlog<>(
                Agenda.ofStates(binding.stream().filter(state -> eventOf(state) == event).toList()),
                earlier));
      }
    }
  }

  private static Event eventOf(CrashState state) {
    return Event.of(state, Optional.empty());
  }

  private boolean isNote(CrashState state) {
    return state.isOnlyPosix() && !plan.isPosixBinding();
  }

  /** Does tasks until none or no time is left. */
  void work(Worker worker) throws IOException, InterruptedException {
    for (Optional<Worker.Task<Worker>> task = next(); task.isPresent(); task = next()) {
      task.get().run(worker);
    }
  }

  /** Hands out no more tasks. */
  synchronized void stop() {
    isStopped = true;
  }

  /** Once there is a violation, the last quarter of the time is left for explaining it. */
  private synchronized long end() {
    return failing.isEmpty() ? deadline : deadline - plan.time().toNanos() / 4;
  }

  private Backlog<?> backlog(Event event) {
    return event.failsCalls() ? failures.get(event) : states.get(event);
  }

  private synchronized Optional<Worker.Task<Worker>> next() {
    if (isStopped || System.nanoTime() - end() >= 0) {
      return Optional.empty();
    }
    Event event =
        Stream.concat(states.keySet().stream(), failures.keySet().stream())
            .filter(each -> !backlog(each).isEmpty())
            .min(
                Comparator.comparing((Event each) -> !backlog(each).hasNewShape())
                    .thenComparing(spent::get))
            .orElse(null);
    if (event == null) {
      return notes.isEmpty() ? Optional.empty() : Optional.of(checkOf(notes, Event.POWER_LOSS));
    } else if (!event.failsCalls()) {
      return Optional.of(checkOf(states.get(event), event));
    }
    Item<Failure> item = failures.get(event).take();
    spent.merge(
        event, commandNanos, Long::sum); // Keeps the other workers from all starting one too.
    return Optional.of(worker -> fail(worker, item));
  }

  private Worker.Task<Worker> checkOf(Backlog<CrashState> backlog, Event event) {
    Item<CrashState> item = backlog.take();
    return worker -> {
      long began = System.nanoTime();
      Answer answer = answers.of(worker, clean, clean.at(item.work()), deadline);
      synchronized (this) {
        spent.merge(event, System.nanoTime() - began, Long::sum);
        finish(backlog, item, answer);
        answer.reason().ifPresent(reason -> rejected.getFirst().states().put(item.work(), reason));
        if (answer.reason().isPresent() && !isNote(item.work())) {
          failing.add(event);
        }
      }
    };
  }

  private synchronized <T> void finish(Backlog<T> backlog, Item<T> item, Answer answer) {
    if (answer.isKnown()) {
      backlog.finish(item);
    }
    if (answer.equals(Answer.PASSED) && answers.rule().doubt().isEmpty()) {
      passed.add(item.key());
    }
  }

  private void fail(Worker worker, Item<Failure> item) throws IOException, InterruptedException {
    Event event = Event.of(item.work());
    long began = System.nanoTime();
    long patience = Math.max(TimeUnit.SECONDS.toNanos(10), 5 * commandNanos);
    boolean hasTime = deadline - began > patience;
    Recording run =
        worker.record(
            clean.first(),
            new Intervention.Fail(item.work()),
            hasTime ? began + patience : deadline);
    boolean isStuck = run.end() == Recording.End.TIMED_OUT;
    boolean isOfUse = run.gap().isEmpty() && run.isHit() && (hasTime || !isStuck);
    Answer answer =
        isOfUse
            ? checkAfterFailure(worker, Recorded.of(run, Optional.of(item.work())))
            : Answer.UNKNOWN;
    synchronized (this) {
      finish(failures.get(event), item, answer);
      run.gap().ifPresent(gap -> doubts.add("in a run with a failed call, " + gap));
      if (isOfUse && isStuck) {
        warnings.add("the command did not end after a failed call, and was killed");
      } else if (run.gap().isEmpty() && !run.isHit() && !isStuck) {
        // A run with threads can make fewer calls than the first one did.
        missedFailures++;
        failures.get(event).drop(item);
      }
      spent.merge(event, System.nanoTime() - began - commandNanos, Long::sum);
    }
  }

  private Answer checkAfterFailure(Worker worker, Recorded run)
      throws IOException, InterruptedException {
    Event event = Event.of(run.failure().orElseThrow());
    Map<CrashState, String> bad = new LinkedHashMap<>();
    boolean isKnown = true;
    for (CrashState state : CrashStates.of(run.log(), plan.fileSystems(), plan.isPosixBinding())) {
      boolean isSkipped =
          state.isAfterPowerLoss()
              ? !plan.events().losesPowerAfter(event)
              : !state.isAtEnd() && plan.events().skip().contains(Event.KILL);
      // A mild damage must not hide a worse one, which would still be there at the end.
      if (isSkipped || !isKnown || (!bad.isEmpty() && !state.isAtEnd())) {
        continue;
      }
      Answer answer = answers.of(worker, run, run.at(state), deadline);
      if (answer.reason().isPresent()
          && !state.isAtEnd()
          && isKillAloneHarmful(worker, run, state)) {
        continue;
      } else if (answer.reason().isPresent() && !plan.criterion().isCheck() && bad.isEmpty()) {
        answer =
            compareRuns(worker) ? answers.of(worker, run, run.at(state), deadline) : Answer.UNKNOWN;
      }
      synchronized (this) {
        statesAfterFailures += answer.isKnown() ? 1 : 0;
      }
      answer.reason().ifPresent(reason -> bad.put(state, reason));
      isKnown = answer.isKnown();
    }
    if (bad.isEmpty()) {
      return isKnown ? Answer.PASSED : Answer.UNKNOWN;
    }
    reject(event, new Rejected(run, bad));
    return Answer.failed(bad.values().iterator().next());
  }

  /**
   * After a failed call, the command is also stopped where it prints. If that does harm without the
   * failure too, as by a stale lock, the failure is not to blame.
   */
  private boolean isKillAloneHarmful(Worker worker, Recorded run, CrashState state)
      throws IOException, InterruptedException {
    int prints = prints(run).indexOf(state.point() - 1);
    List<Integer> ofClean = prints(clean);
    if (prints < 0 || prints >= ofClean.size()) {
      return false;
    }
    CrashState kill = anyState.killedAt(ofClean.get(prints) + 1);
    Optional<String> reason = answers.of(worker, clean, clean.at(kill), deadline).reason();
    synchronized (this) {
      if (reason.isPresent() && plan.events().covers(Event.KILL) && failing.add(Event.KILL)) {
        rejected.getFirst().states().put(kill, reason.get());
      }
    }
    return reason.isPresent();
  }

  private static List<Integer> prints(Recorded run) {
    List<Call> calls = run.log().calls();
    return IntStream.range(0, calls.size())
        .filter(index -> calls.get(index) instanceof Call.Print)
        .boxed()
        .toList();
  }

  /**
   * What is new may differ from run to run, if only by a time in it. A run without any fault that
   * comes after the rejected one shows that. Returns false if the time is up.
   */
  private boolean compareRuns(Worker worker) throws IOException, InterruptedException {
    Recording control = worker.record(clean.first(), new Intervention.None(), deadline);
    Recorded run = Recorded.of(control, Optional.empty());
    if (control.gap().isEmpty() && run.exit().equals(clean.exit())) {
      answers.rule().compare(answers.probe(worker, deadline), run);
    }
    return System.nanoTime() - deadline < 0;
  }

  private synchronized void reject(Event event, Rejected run) {
    if (failing.add(event) || keptBytes < MAX_KEPT_BYTES) {
      rejected.add(run);
      for (Call call : run.run().log().calls()) {
        keptBytes += BYTES_OF_CALL + (call instanceof Call.Write write ? write.bytes().length : 0);
      }
    }
  }

  synchronized Coverage coverage() {
    Map<Event, Tally> events = new EnumMap<>(Event.class);
    for (Event event : Event.values()) {
      Backlog<?> work = backlog(event);
      if (work != null) {
        boolean isInDoubt = failing.contains(event) || (event.failsCalls() && !doubts().isEmpty());
        events.put(event, new Tally(work.shapes(), work.items(), work.earlier(), isInDoubt));
      }
    }
    return new Coverage(clean.log().calls().size(), events, notes.items(), statesAfterFailures);
  }

  /** Returns the run without a failed call first. */
  synchronized List<Rejected> rejected() {
    return List.copyOf(rejected);
  }

  /** Returns the states that a crash can leave once the command has ended. */
  List<CrashState> statesAtEnd() {
    return atEnd;
  }

  /** Returns the keys of what has passed, in this run of the test or an earlier one. */
  synchronized Set<Long> passed() {
    return Set.copyOf(passed);
  }

  synchronized List<String> doubts() {
    List<String> all = new ArrayList<>(doubts);
    answers.rule().doubt().ifPresent(all::add);
    if (2 * missedFailures > plannedFailures()) {
      all.add(missed() + "; the command must do the same in each run");
    }
    return all;
  }

  synchronized List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (missedFailures > 0) {
      all.add(missed());
    }
    return all;
  }

  private int plannedFailures() {
    return missedFailures + failures.values().stream().mapToInt(each -> each.items().total()).sum();
  }

  private String missed() {
    return "%d of %d calls that were to fail did not occur again"
        .formatted(missedFailures, plannedFailures());
  }
}
