package io.mq.ctl.search.order;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Recipe;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.order.Lanes.Age;
import io.mq.ctl.search.order.Lanes.Work;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Makes the jobs that findings need. See {@link Suspicion} for the path. */
record Confirmations(Knowledge known, Lanes lanes) {

  private static final long NEW_CLUSTER_MILLIS = 10_000;
  private static final long MAX_CONTROL_MILLIS = 60_000;
  private static final long MARGIN_MILLIS = 15_000;

  /** A short storm may have been lucky, and the user needs one that usually shows the bug. */
  private static final long STORM_MILLIS = 30_000;

  /** Each move may cost a copy of the data, and a longer recipe is about to be shortened. */
  private static final int MAX_KEPT_MOVES = 6;

  /** The tests begin at most so often. */
  private static final long TEST_INTERVAL_MILLIS = 100;

  /**
   * Returns the job that is closest to a verdict on a new bug.
   *
   * @param hasTime if not, a search that has a violation only finishes what has been repeated
   */
  Optional<Work> urgent(boolean hasTime) {
    List<Integer> running = running();
    if (!running.stream()
        .flatMap(id -> known.findings.get(id).stream())
        .allMatch(Suspicion::isLateByMinutes)) {
      return Optional.empty();
    }
    return free().stream()
        .filter(
            it -> mayBeNewBug(it) && (!it.rarelyRepeats() || (hasTime && it.isFailureToRecover())))
        // One bug may show in many cells, and they need not all wait for minutes at once.
        .filter(it -> running.size() < 2 || running.contains(it.id()) || it.proof().repeats() > 0)
        .filter(it ->
            !known.findings.hasViolation()
                || it.proof().repeats() > 0
                || (hasTime && (!it.needsQuiet() || it.isFailureToRecover())))
        .findFirst()
        .map(this::offer);
  }

  /** Returns true while a system that did not recover waits for a lane to be tried again. */
  boolean isRecoveryInDoubt() {
    return free().stream()
        .anyMatch(it ->
            it.isFailureToRecover()
                && mayBeNewBug(it)
                && it.proof().tries() == 0
                && !runs(Task.Repeat.class, it));
  }

  private boolean mayBeNewBug(Suspicion finding) {
    return !finding.isProven() && !isDuplicate(finding);
  }

  /**
   * Returns the rest of the wait for a trial that has just ended at a shortened limit, if a verdict
   * on it is urgent. A repeat then needs only the short limit, and runs meanwhile.
   */
  Optional<Task.Watch> watch(Suspicion finding) {
    long restMillis =
        known.options.limitMillis(finding.recipe().moves()) - finding.first().limitMillis();
    Outage outage = finding.subject().outage();
    // Only a run with the full limit can tell whether a client merely waits for its kernel.
    boolean mayWaitForKernel = outage.leavesDeadConnections() && outage.has(Returns.AT_NEW_ADDRESS);
    return Optional.of(
            new Task.Watch(finding.id(), Task.Script.withoutFaults(0, restMillis, false)))
        .filter(_ -> known.layout.load() == Layout.Load.TESTS && !known.baseline.passesOnce())
        .filter(_ -> lanes.most() > 2 && known.safety.isAllowed() && running().size() < 2)
        .filter(_ -> finding.lacksFullLimit(known.options) && finding.isLateByMinutes())
        // A watch only runs the tests, which pass in spite of lost work.
        .filter(_ -> !finding.outcome().shows(Symptom.Kind.LOST_WORK::equals))
        .filter(_ ->
            known.findings.due().contains(finding) && mayBeNewBug(finding) && !mayWaitForKernel);
  }

  /**
   * Returns the next job. Those that may yield a verdict come before those that refine one.
   *
   * @param areTrialsLeft whether something is still to be tried for the first time
   */
  Optional<Work> offer(boolean areTrialsLeft) {
    return free().stream()
        .filter(it -> !areTrialsLeft || !isDuplicate(it))
        .min(
            Comparator.comparing((Suspicion it) -> it.isProven() && it.proof().repeats() > 0)
                .thenComparingInt(it -> it.proof().tries() - it.proof().repeats()))
        .map(this::offer);
  }

  /**
   * One bug often shows in many cells, and its first conviction tells the user what to fix. But a
   * client that waits on a dead connection does not explain a failure after its connections were
   * closed.
   */
  private boolean isDuplicate(Suspicion finding) {
    return finding.subject().isCell()
        && finding.recipe().hasOneAttempt()
        && known.findings.open().stream()
            .filter(it ->
                !it.subject().outage().leavesDeadConnections()
                    || finding.subject().outage().leavesDeadConnections())
            .anyMatch(it -> it.isProven() && it.proof().repeats() > 0 && it.hasCauseOf(finding));
  }

  private List<Suspicion> free() {
    return known.findings.due().stream().filter(it -> next(it).isPresent()).toList();
  }

  /** Returns what can begin now. The waits for a system that stays away overlap. */
  private Optional<Suspicion.Need> next(Suspicion finding) {
    boolean isRepeated = runs(Task.Repeat.class, finding);
    boolean isControlled = runs(Task.Control.class, finding);
    if (finding.isProven() || !finding.isLateByMinutes()) {
      return known.findings.need(finding).filter(_ -> !isRepeated && !isControlled);
    }
    boolean waits = isRepeated || (finding.proof().repeats() > 0 && isWatched(finding));
    return known
        .findings
        .need(finding)
        .filter(need -> need instanceof Suspicion.Need.Run ? !waits : !isControlled)
        .or(() ->
            Optional.<Suspicion.Need>of(new Suspicion.Need.Control())
                .filter(_ -> isRepeated && !isControlled && mayBeNewBug(finding))
                .filter(_ -> finding.proof().controlMillis() < finding.controlMillis()));
  }

  private boolean runs(Class<? extends Task> kind, Suspicion finding) {
    return lanes
        .tasks()
        .anyMatch(it -> kind.isInstance(it) && it.findings().contains(finding.id()));
  }

  private boolean isWatched(Suspicion finding) {
    return lanes
        .tasks()
        .anyMatch(it -> it instanceof Task.Watch watch && watch.finding() == finding.id());
  }

  private List<Integer> running() {
    return lanes.tasks().flatMap(it -> it.findings().stream()).distinct().toList();
  }

  private Work offer(Suspicion finding) {
    Task task =
        switch (next(finding).orElseThrow()) {
          case Suspicion.Need.Run(Recipe recipe) ->
              new Task.Repeat(finding.id(), recipe, script(finding, recipe));
          case Suspicion.Need.Control _ -> control(finding);
        };
    Recipe recipe = task instanceof Task.Repeat repeat ? repeat.recipe() : finding.recipe();
    // The cluster is equipped as the command that repeats the finding would equip it.
    long millis = NEW_CLUSTER_MILLIS + task.script().lingerMillis();
    return new Work(
        task,
        Share.FINDINGS,
        millis,
        Age.NEW,
        Optional.of(recipe.needsDisk()),
        finding.needsQuiet());
  }

  private Task.Script script(Suspicion finding, Recipe recipe) {
    List<Move> moves =
        recipe.moves().stream()
            .map(it -> it.aiming(aim -> aim.onNewCluster(NEW_CLUSTER_MILLIS)))
            .map(it -> it.storm().map(storm -> Move.of(storm, STORM_MILLIS)).orElse(it))
            .toList();
    // A mere confirmation does not become the run that the finding shows.
    boolean keepsData =
        moves.size() <= MAX_KEPT_MOVES
            && (finding.proof().repeats() == 0 || !recipe.equals(finding.recipe()));
    boolean isShort =
        !finding.isProven() && (isWatched(finding) || finding.proof().watchedMillis() > 0);
    return new Task.Script(
        moves,
        recipe.lingerMillis(),
        known.comebackMillis(),
        recipe.fragile(),
        isShort ? finding.first().limitMillis() : 0,
        false,
        keepsData);
  }

  /** One run serves all findings that have been repeated by now on that kind of cluster. */
  private Task control(Suspicion finding) {
    // A repeat that is still running may show the symptom later than the first trial did.
    long marginMillis = finding.proof().repeats() == 0 ? MARGIN_MILLIS + known.aroundMillis() : 0;
    long runMillis = Math.max(TEST_INTERVAL_MILLIS, known.pace().usualMillis());
    long millis =
        finding.proof().controlMillis() < finding.controlMillis()
            ? Math.max(0, finding.controlMillis() + marginMillis - known.aroundMillis())
            : Math.min(
                MAX_CONTROL_MILLIS, (finding.proof().missingCalmRuns() + 1) * runMillis * 5 / 4);
    List<Integer> served =
        free().stream()
            .filter(it -> !it.isProven() && (it.proof().repeats() > 0 || it.equals(finding)))
            .filter(it -> it.recipe().needsDisk() == finding.recipe().needsDisk())
            .filter(it -> finding.needsQuiet() || !it.needsQuiet())
            .map(Suspicion::id)
            .toList();
    return new Task.Control(served, Task.Script.withoutFaults(millis, 0, false));
  }
}
