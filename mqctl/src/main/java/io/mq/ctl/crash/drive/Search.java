package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.judge.CrashResult.Coverage;
import io.mq.ctl.crash.judge.CrashResult.Tally;
import io.mq.ctl.crash.judge.Rejected;
import io.mq.ctl.crash.judge.Warning;
import io.mq.ctl.crash.judge.model.Agenda;
import io.mq.ctl.crash.judge.model.Agenda.Item;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.CrashStates;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
  private final Set<Event> unexplained = EnumSet.noneOf(Event.class);
  private final Set<Doubt> doubts = new LinkedHashSet<>();
  private final Set<Warning> warnings = new LinkedHashSet<>();
  private final List<Item<Failure>> missed = new ArrayList<>();

  /** A run that is repeated takes the write lock, so that nothing else can disturb it. */
  private final ReadWriteLock turns = new ReentrantReadWriteLock(true);

  /** The shapes of the calls that can fail in the run without a fault. */
  private final Set<String> knownCalls;

  /**
   * The calls after whose failure the command hangs, harmlessly and with no further call. A failure
   * that lasts would be the same long run again.
   */
  private final Set<Integer> hangsAt = ConcurrentHashMap.newKeySet();

  private volatile boolean namesVary;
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
    knownCalls =
        clean.log().calls().stream()
            .filter(call -> Failure.kindOf(call) != null)
            .map(Failure::shapeOf)
            .collect(Collectors.toSet());
    rejected.add(new Rejected(clean, new LinkedHashMap<>()));
    List<CrashState> possible = CrashStates.of(clean.log(), plan.fileSystems(), true);
    anyState = possible.getFirst();
    List<CrashState> all =
        possible.stream().filter(state -> plan.events().covers(eventOf(state))).toList();
    List<CrashState> binding = all.stream().filter(state -> !plan.isNote(state)).toList();
    atEnd = binding.stream().filter(CrashState::isAtEnd).toList();
    notes = new Backlog<>(Agenda.ofStates(all.stream().filter(plan::isNote).toList()), earlier);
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
      long began;
      Answer answer;
      turns.readLock().lockInterruptibly();
      try {
        began = System.nanoTime();
        answer = answers.of(worker, clean, item.work().in(clean), deadline);
      } finally {
        turns.readLock().unlock();
      }
      synchronized (this) {
        spent.merge(event, System.nanoTime() - began, Long::sum);
        finish(backlog, item, answer);
        answer.reason().ifPresent(reason -> rejected.getFirst().states().put(item.work(), reason));
        if (answer.reason().isPresent() && !plan.isNote(item.work())) {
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

  /**
   * A run that went another way has not tried its call. Another run may have held its port, or its
   * threads may have taken their files in another order. So it is repeated while nothing else runs.
   */
  private void fail(Worker worker, Item<Failure> item) throws IOException, InterruptedException {
    Event event = Event.of(item.work());
    long began = System.nanoTime();
    Optional<Answer> answer =
        item.work().lasts() && hangsAt.contains(item.work().call())
            ? Optional.of(Answer.PASSED)
            : attempt(worker, item.work(), plan.jobs() == 1);
    if (answer.isEmpty()) {
      answer = attempt(worker, item.work().aimedAtItsFile(clean.log()), true);
    }
    if (answer.isEmpty()) {
      answer = attempt(worker, item.work(), true);
    }
    synchronized (this) {
      if (answer.isPresent()) {
        finish(failures.get(event), item, answer.get());
      } else if (System.nanoTime() - deadline < 0) {
        missed.add(item);
        failures.get(event).miss(item);
      }
      spent.merge(event, System.nanoTime() - began - commandNanos, Long::sum);
    }
  }

  /** Returns nothing if the run went another way, and did no harm. */
  private Optional<Answer> attempt(Worker worker, Failure failure, boolean isAlone)
      throws IOException, InterruptedException {
    Lock turn = isAlone ? turns.writeLock() : turns.readLock();
    turn.lockInterruptibly();
    try {
      long began = System.nanoTime();
      long patience = Reruns.patience(plan, commandNanos);
      boolean hasTime = deadline - began > patience;
      if (began - deadline >= 0) {
        return Optional.of(Answer.UNKNOWN);
      }
      Recording run =
          worker.record(
              clean.first(), Intervention.fail(failure), hasTime ? began + patience : deadline);
      boolean isStuck = run.end() == Recording.End.TIMED_OUT;
      synchronized (this) {
        run.gap().ifPresent(gap -> doubts.add(new Doubt.Gap(gap, true)));
        if (isStuck && hasTime && run.isHit()) {
          warnings.add(Warning.Plain.HUNG_AFTER_FAILURE);
        }
      }
      if (run.gap().isPresent() || (isStuck && !hasTime)) {
        return Optional.of(Answer.UNKNOWN);
      }
      if (!run.isHit()) {
        return Optional.empty();
      }
      Recorded recorded = Recorded.of(run, Optional.of(failure));
      Optional<Answer> answer =
          checkAfterFailure(worker, recorded)
              .filter(it -> !it.equals(Answer.PASSED) || hasHit(failure, run, isAlone));
      if (isStuck
          && answer.equals(Optional.of(Answer.PASSED))
          && run.log().calls().stream().dropWhile(it -> !(it instanceof Call.Failed)).count()
              == 1) {
        hangsAt.add(failure.call());
      }
      // Code that handles the error may need space, although the run without failures needed no
      // more.
      Optional<Failure> lasting =
          failure.lasting(clean.log()).filter(_ -> recorded.hasRegainedSpace(Integer.MAX_VALUE));
      return lasting.isPresent() && answer.equals(Optional.of(Answer.PASSED))
          ? attempt(worker, lasting.get(), isAlone)
          : answer;
    } finally {
      turn.unlock();
    }
  }

  /**
   * Returns true if the call that has failed is the one that was to fail. It may be on a file with
   * a new name, once a run that nothing could disturb has shown that the names vary.
   */
  private boolean hasHit(Failure failure, Recording run, boolean isAlone) {
    String hit =
        Failure.shapeOf(
            run.log().calls().stream()
                .filter(Call.Failed.class::isInstance)
                .findFirst()
                .orElseThrow());
    if (knownCalls.contains(hit)) {
      return hit.equals(Failure.shapeOf(clean.log().calls().get(failure.call())));
    } else if (isAlone) {
      namesVary = true;
    }
    return namesVary;
  }

  /** Returns nothing if a run without any fault, which was needed to judge, went another way. */
  private Optional<Answer> checkAfterFailure(Worker worker, Recorded run)
      throws IOException, InterruptedException {
    Event event = Event.of(run.failure().orElseThrow());
    Map<CrashState, Damage> bad = new LinkedHashMap<>();
    boolean isKnown = true;
    for (CrashState state : CrashStates.of(run.log(), plan.fileSystems(), plan.isPosixBinding())) {
      boolean isSkipped =
          state.isAfterPowerLoss()
              ? !plan.events().losesPowerAfter(event)
              : !state.isAtEnd() && plan.events().skip().contains(Event.KILL);
      if (isSkipped || !isKnown) {
        continue;
      }
      Answer answer = answers.of(worker, run, state.in(run), deadline);
      if (answer.reason().isPresent()
          && !state.isAtEnd()
          && isKillAloneHarmful(worker, run, state, answer.reason().get())) {
        continue;
      } else if (answer.reason().isPresent() && !plan.criterion().isCheck() && bad.isEmpty()) {
        if (!compareRuns(worker)) {
          return Optional.empty();
        }
        answer = answers.of(worker, run, state.in(run), deadline);
      }
      synchronized (this) {
        statesAfterFailures += answer.isKnown() ? 1 : 0;
      }
      answer.reason().ifPresent(reason -> bad.put(state, reason));
      isKnown = answer.isKnown();
    }
    if (bad.isEmpty()) {
      return Optional.of(isKnown ? Answer.PASSED : Answer.UNKNOWN);
    }
    reject(event, new Rejected(run, bad));
    return Optional.of(Answer.failed(bad.values().iterator().next()));
  }

  /**
   * After a failed call, the command is also stopped where it prints. If that does harm without the
   * failure too, as by a stale lock, the failure is not to blame.
   */
  private boolean isKillAloneHarmful(Worker worker, Recorded run, CrashState state, Damage harm)
      throws IOException, InterruptedException {
    int prints = prints(run).indexOf(state.point() - 1);
    List<Integer> ofClean = prints(clean);
    if (prints < 0 || prints >= ofClean.size()) {
      return false;
    }
    CrashState kill = anyState.killedAt(ofClean.get(prints) + 1);
    Optional<Damage> reason = answers.of(worker, clean, kill.in(clean), deadline).reason();
    synchronized (this) {
      if (reason.isPresent() && plan.events().covers(Event.KILL) && failing.add(Event.KILL)) {
        rejected.getFirst().states().put(kill, reason.get());
      }
    }
    // The harm of the kill may be accepted, and must then not stand for another.
    return reason
        .filter(it -> plan.accepted().entries().isEmpty() || it.identity().equals(harm.identity()))
        .isPresent();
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
   * comes after the rejected one shows that. Returns false if that run ends otherwise.
   */
  private boolean compareRuns(Worker worker) throws IOException, InterruptedException {
    Recording control = worker.record(clean.first(), Intervention.NONE, deadline);
    Recorded run = Recorded.of(control, Optional.empty());
    if (control.gap().isPresent() || !run.exit().equals(clean.exit())) {
      return false;
    }
    answers.rule().compare(answers.probe(worker, deadline), run);
    return true;
  }

  private synchronized void reject(Event event, Rejected run) {
    if (failing.add(event) || keptBytes < MAX_KEPT_BYTES) {
      rejected.add(run);
      for (Call call : run.run().log().calls()) {
        keptBytes += BYTES_OF_CALL + (call instanceof Call.Write write ? write.bytes().length : 0);
      }
    } else {
      unexplained.add(event);
    }
  }

  /**
   * Takes the events whose rejected states are all accepted, and whether the recording may lack
   * states of any event.
   */
  synchronized Coverage coverage(Predicate<Event> isExcused, boolean mayLackStates) {
    boolean hasDoubts = !doubts.isEmpty() || answers.rule().doubt().isPresent();
    Map<Event, Tally> events = new EnumMap<>(Event.class);
    for (Event event : Event.values()) {
      Backlog<?> work = backlog(event);
      if (work != null) {
        boolean isInDoubt =
            mayLackStates
                || (failing.contains(event) && !isExcused.test(event))
                || unexplained.contains(event)
                || (event.failsCalls() && hasDoubts);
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

  synchronized List<Doubt> doubts() {
    List<Doubt> all = new ArrayList<>(doubts);
    answers.rule().doubt().ifPresent(all::add);
    if (!unexplained.isEmpty() && !plan.accepted().entries().isEmpty()) {
      all.add(Doubt.Plain.TOO_MANY_TO_ACCEPT);
    }
    missed.stream()
        .filter(item -> !failures.get(Event.of(item.work())).covers(item))
        .mapToInt(item -> item.work().call())
        .min()
        .ifPresent(call -> all.add(new Doubt.NeverFailed(call)));
    return all;
  }

  synchronized List<Warning> warnings() {
    List<Warning> all = new ArrayList<>(warnings);
    if (!missed.isEmpty()) {
      all.add(new Warning.MissedCalls(missed.size()));
    }
    return all;
  }
}
