package io.mq.ctl.chaos.search.order;

import io.mq.ctl.chaos.search.judge.Finding;
import io.mq.ctl.chaos.search.judge.Findings;
import io.mq.ctl.chaos.search.judge.Knowledge;
import io.mq.ctl.chaos.search.model.Attempt.Share;
import io.mq.ctl.chaos.search.model.Move;
import io.mq.ctl.chaos.search.model.Recipe;
import io.mq.ctl.chaos.search.model.Task;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Makes the jobs that findings need. See {@link Finding} for the path. */
final class Confirmations {

  private static final long NEW_CLUSTER_MILLIS = 10_000;
  private static final long MAX_CONTROL_MILLIS = 60_000;

  /** Each move may cost a copy of the data, and a longer recipe is about to be shortened. */
  private static final int MAX_KEPT_MOVES = 6;

  /** The tests begin at most so often. */
  private static final long TEST_INTERVAL_MILLIS = 100;

  private final Knowledge known;
  private final Findings findings;
  private final Lanes lanes;

  Confirmations(Knowledge known, Lanes lanes) {
    this.lanes = lanes;
    this.known = known;
    this.findings = known.findings;
  }

  /**
   * Returns the job that is closest to a verdict on a new bug.
   *
   * @param hasTime if not, a search that has a violation only finishes what has been repeated
   */
  Optional<Shares.Offer> urgent(boolean hasTime) {
    List<Integer> running = running();
    if (!running.stream()
        .flatMap(id -> findings.get(id).stream())
        .allMatch(Finding::isLateByMinutes)) {
      return Optional.empty();
    }
    return free().stream()
        .filter(it -> !it.isProven() && !it.isElusive() && !isOldNews(it))
        // One bug may show in many cells, and they need not all wait for minutes at once.
        .filter(it -> running.size() < 2 || it.proof().repeats() > 0)
        .filter(it -> hasTime || !findings.hasViolation() || it.proof().repeats() > 0)
        .findFirst()
        .map(this::offer);
  }

  /**
   * Returns the next job. Those that may yield a verdict come before those that refine one.
   *
   * @param areTrialsLeft whether something is still to be tried for the first time
   */
  Optional<Shares.Offer> offer(boolean areTrialsLeft) {
    return free().stream()
        .filter(it -> !areTrialsLeft || !isOldNews(it))
        .min(
            Comparator.comparing((Finding it) -> it.isProven() && it.proof().repeats() > 0)
                .thenComparingInt(it -> it.proof().tries() - it.proof().repeats()))
        .map(this::offer);
  }

  /**
   * One bug often shows in many cells, and its first conviction tells the user what to fix. But a
   * client that waits on a dead connection does not explain a failure after its connections were
   * closed.
   */
  private boolean isOldNews(Finding finding) {
    return finding.subject().isCell()
        && finding.recipe().hasOneAttempt()
        && findings.open().stream()
            .filter(
                it ->
                    !it.subject().outage().leavesDeadConnections()
                        || finding.subject().outage().leavesDeadConnections())
            .anyMatch(it -> it.isProven() && it.proof().repeats() > 0 && it.hasCauseOf(finding));
  }

  private List<Finding> free() {
    List<Integer> running = running();
    return findings.due().stream().filter(it -> !running.contains(it.id())).toList();
  }

  private List<Integer> running() {
    return lanes.tasks().flatMap(it -> it.findings().stream()).toList();
  }

  private Shares.Offer offer(Finding finding) {
    Task task =
        switch (findings.need(finding).orElseThrow()) {
          case Finding.Need.Run(Recipe recipe) ->
              new Task.Repeat(finding.id(), recipe, script(finding, recipe));
          case Finding.Need.Control _ -> control(finding);
        };
    Recipe recipe = task instanceof Task.Repeat repeat ? repeat.recipe() : finding.recipe();
    // The cluster is equipped as the command that repeats the finding would equip it.
    Lanes.Demand demand =
        new Lanes.Demand(
            task, Lanes.Age.NEW, Optional.of(recipe.needsDisk()), finding.needsQuiet());
    return new Shares.Offer(
        Share.FINDINGS, NEW_CLUSTER_MILLIS + task.run().orElseThrow().lingerMillis(), () -> demand);
  }

  private Task.Script script(Finding finding, Recipe recipe) {
    List<Move> moves =
        recipe.moves().stream()
            .map(it -> it.aiming(aim -> aim.onNewCluster(NEW_CLUSTER_MILLIS)))
            .toList();
    // A mere confirmation does not become the run that the finding shows.
    boolean keepsData =
        moves.size() <= MAX_KEPT_MOVES
            && (finding.proof().repeats() == 0 || !recipe.equals(finding.recipe()));
    // If the system stays broken, the run waits out this time for each move that is left.
    long comebackMillis = recipe.isSeries() ? known.usualComebackMillis() : known.comebackMillis();
    return new Task.Script(
        moves, recipe.lingerMillis(), comebackMillis, recipe.fragile(), 0, false, keepsData);
  }

  /** One run serves all findings that have been repeated by now on that kind of cluster. */
  private Task control(Finding finding) {
    long runMillis = Math.max(TEST_INTERVAL_MILLIS, known.pace().usualMillis());
    long millis =
        finding.proof().controlMillis() < finding.controlMillis()
            ? Math.max(0, finding.controlMillis() - known.aroundMillis())
            : Math.min(
                MAX_CONTROL_MILLIS, (finding.proof().missingCalmRuns() + 1) * runMillis * 5 / 4);
    List<Integer> served =
        free().stream()
            .filter(it -> !it.isProven() && it.proof().repeats() > 0)
            .filter(it -> it.recipe().needsDisk() == finding.recipe().needsDisk())
            .filter(it -> finding.needsQuiet() || !it.needsQuiet())
            .map(Finding::id)
            .toList();
    return new Task.Control(served, Task.Script.withoutFaults(millis, 0, false));
  }
}
