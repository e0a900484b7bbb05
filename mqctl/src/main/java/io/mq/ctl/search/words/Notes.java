package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Service;
import java.util.ArrayList;
import java.util.List;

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

  static List<String> all(Progress progress) {
    List<String> notes = new ArrayList<>(blindSpots(progress));
    List<String> gone = progress.pace().isEmpty() ? List.of() : progress.notSeenAgain();
    if (!gone.isEmpty()) {
      notes.add(
          "An earlier finding did not show again in "
              + Words.some(gone)
              + ". If it depends on timing, that does not prove a fix.");
    }
    if (progress.known().baseline.doesWithoutSupervisors()) {
      notes.add(
          "No fault was tried at a file operation, because the system failed when mqctl traced"
              + " its files.");
    }
    progress.tallies().stream()
        .flatMap(it -> it.outcome().stream())
        .filter(it -> it.kind() == Outcome.Kind.BACK && it.notes().hasWarning())
        .map(OutcomeText::reason)
        .findFirst()
        .ifPresent(notes::add);

    List<String> flaky =
        progress.flaky().stream().map(it -> it.isEmpty() ? "the command" : it).toList();
    if (!flaky.isEmpty()) {
      notes.add(
          "Flaky without any fault, so only lasting failures count: " + Words.some(flaky) + ".");
    }
    notes.addAll(ofPoints(progress));
    if (progress.runsTestsAlone()) {
      notes.add(
          "One cluster worked at a time, because two runs of the tests get in each other's way.");
    }
    if (progress.passesOnce() && progress.pace().isPresent()) {
      notes.add(
          "The tests pass only once on a cluster, so each trial got a new one, and ran them only"
              + " after its outage.");
    }

    progress.cells().stream()
        .filter(cell ->
            cell.outage().has(Returns.WITH_ONLY_VOLUMES)
                && cell.is(Outcome.Kind.IDLE)
                && cell.outcome().failures() > 0)
        .filter(cell -> !progress.unreached().contains(cell.service()))
        .map(cell -> OutcomeText.reason(cell.outcome()))
        .distinct()
        .forEach(notes::add);
    return notes;
  }

  private static List<String> ofPoints(Progress progress) {
    List<String> notes = new ArrayList<>();
    if (!progress.spared().isEmpty()) {
      notes.add(
          "The file operations of dependencies (%s) are tried only to follow up a failure; --deep tries them all."
              .formatted(Words.some(progress.spared().stream().map(Service::name).toList())));
    }
    if (!progress.sampled().isEmpty()) {
      notes.add(
          "Of the many files of %s, one stood for each kind of call; --deep tries them all."
              .formatted(Words.some(progress.sampled().stream().map(Service::name).toList())));
    }
    List<String> unasked =
        progress.unasked().stream()
            .map(it ->
                it.attempt() + " (" + it.outcome().map(OutcomeText::label).orElse("unclear") + ")")
            .toList();
    if (!unasked.isEmpty()) {
      notes.add(
          "The trials at points needed " + String.join(", ", unasked) + ", which are not judged.");
    }
    return notes;
  }
}
