package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sentences about the user's tests: what they miss, and how they were run and judged. */
final class Notes {

  private Notes() {}

  /** Returns what the tests say nothing about, the services first. */
  static List<String> blindSpots(Progress progress) {
    List<String> unreached = progress.unreached().stream().map(Service::name).toList();
    List<String> skipped = progress.topology().skipped();
    List<String> notes = new ArrayList<>();
    if (!unreached.isEmpty()) {
      notes.add(
          "mqctl has seen no test reach "
              + Words.some(unreached)
              + ", so the tests may miss a failure there.");
    }
    if (!unreached.isEmpty() && progress.topology().startsContainers()) {
      notes.add(
          "The tests seem to start their own containers, which mqctl cannot break; point them at"
              + " the services instead.");
    }
    if (!skipped.isEmpty()) {
      notes.add("These tests skip themselves: " + Words.some(skipped) + ".");
    }
    return notes;
  }

  /** Returns the trials that had a finding before the last change, and have passed since. */
  private static List<String> notSeenAgain(Progress progress) {
    Map<String, Integer> tries = new LinkedHashMap<>();
    for (Attempt attempt : progress.failedBeforeChange()) {
      progress
          .tally(attempt.key())
          .filter(it -> it.state() == Ledger.State.PASSED)
          .ifPresent(_ -> tries.merge(attempt.place(), 1, Integer::sum));
    }
    progress.formerFailures().forEach(it -> tries.remove(it.place()));
    progress.allFindings().forEach(it -> tries.remove(it.subject().place()));
    return tries.entrySet().stream()
        .map(
            it ->
                "%s (%d %s)"
                    .formatted(it.getKey(), it.getValue(), it.getValue() == 1 ? "try" : "tries"))
        .toList();
  }

  /** Returns the notes that a result shows even without {@code -v}. */
  static List<String> warnings(Progress progress) {
    List<String> notes = new ArrayList<>();
    List<String> passed = notSeenAgain(progress);
    if (!passed.isEmpty()) {
      notes.add(
          "An earlier finding did not show again in "
              + Words.some(passed)
              + ". If it depends on timing, that does not prove a fix; its repeat command makes"
              + " more tries.");
    }
    // A fix often removes the very call at which a fault had shown its bug.
    List<String> lost =
        progress.failedAtLostPoints().stream().map(Attempt::place).distinct().toList();
    if (!lost.isEmpty()) {
      notes.add(
          "An earlier finding did not show again, because its request or file operation has not"
              + " occurred since the change: "
              + Words.some(lost)
              + ".");
    }
    if (progress.doesWithoutSupervisors()) {
      notes.add(
          "No fault was tried at a file operation, because the system failed when mqctl traced"
              + " its files.");
    }
    progress.tallies().stream()
        .flatMap(it -> it.outcome().stream())
        .filter(it -> it.kind() == Outcome.Kind.BACK && it.notes().forgotTerm())
        .map(OutcomeText::reason)
        .findFirst()
        .ifPresent(notes::add);
    return notes;
  }

  static List<String> all(Progress progress) {
    List<String> notes = new ArrayList<>(blindSpots(progress));

    List<String> flaky =
        progress.flaky().stream().map(it -> it.isEmpty() ? "the command" : it).toList();
    if (!flaky.isEmpty()) {
      notes.add(
          "Flaky without any fault, so only lasting failures count: " + Words.some(flaky) + ".");
    }
    notes.addAll(ofDependencies(progress));
    if (!progress.sampled().isEmpty()) {
      notes.add(
          "Of the many files of %s, one stood for each kind of call; --deep tries them all."
              .formatted(Words.some(progress.sampled().stream().map(Service::name).toList())));
    }
    List<String> unasked =
        progress.unasked().stream()
            .map(
                it ->
                    it.attempt()
                        + it.outcome().map(run -> " (" + OutcomeText.label(run) + ")").orElse(""))
            .toList();
    if (!unasked.isEmpty()) {
      notes.add(
          "The trials at points needed these outages too, which are not judged here: "
              + String.join(", ", unasked)
              + ".");
    }
    if (progress.runsTestsAlone()) {
      notes.add(
          "One cluster worked at a time, because two runs of the tests get in each other's way.");
    }
    if (progress.passesOnce() && progress.pace().isPresent()) {
      notes.add(
          "The tests pass only once on a cluster, so each trial got a new one, and ran them only"
              + " after its outage.");
    }

    if (onlyDeadConnectionsHurt(progress.cells())) {
      // No cure is named: a client may lack a timeout, or may have given up because of one.
      notes.add("The system got over a kill, but not over an outage that closes no connection.");
    }
    progress.cells().stream()
        .filter(
            cell ->
                cell.outage().has(Returns.WITH_ONLY_VOLUMES)
                    && cell.is(Outcome.Kind.IDLE)
                    && cell.outcome().failures() > 0)
        .filter(cell -> !progress.unreached().contains(cell.service()))
        .map(cell -> OutcomeText.reason(cell.outcome()))
        .distinct()
        .forEach(notes::add);
    return notes;
  }

  /** To follow up a failure, a search may time a kill or a pause by a file of a dependency. */
  private static List<String> ofDependencies(Progress progress) {
    List<String> notes = new ArrayList<>();
    List<String> untouched = new ArrayList<>();
    for (Service service : progress.spared()) {
      long points =
          progress.places().stream()
              .filter(it -> it.point().isOfFile() && it.wasTried())
              .filter(it -> it.point().nodes().contains(service.node()))
              .count();
      if (points == 0) {
        untouched.add(service.name());
      } else {
        notes.add(
            "Faults struck at only %s of the dependency %s, to follow up a failure; --deep tries them all."
                .formatted(Words.count(points, "file operation"), service.name()));
      }
    }
    if (!untouched.isEmpty()) {
      notes.add(
          "The files of dependencies (%s) were left alone; --deep tries them too."
              .formatted(Words.some(untouched)));
    }
    return notes;
  }

  private static boolean onlyDeadConnectionsHurt(List<Cell> cells) {
    List<Service> killed =
        cells.stream()
            .filter(it -> it.outage() == Outage.plainest(Open.CLOSED) && it.is(Outcome.Kind.BACK))
            .map(Cell::service)
            .toList();
    return cells.stream()
        .filter(it -> it.isViolation() && it.outcome().shows(Symptom.Kind::isLateness))
        .anyMatch(it -> it.outage().leavesDeadConnections() && killed.contains(it.service()));
  }
}
