package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.judge.RecordedRuns;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Assertions on a chaos run that has just ended. They are about typed facts, because the words of a
 * verdict vary with the timing of a run. {@code RecordedRunsIT} has the words.
 */
record LiveRun(Ended ended, Path folder, RunVerdict verdict) {

  /** Expects exit code 0 of the latest run in a folder of runs. */
  static LiveRun ok(Ended ended, Path runs) throws IOException {
    return of(0, ended, runs);
  }

  /** Expects exit code 4, and one of these symptoms. */
  static LiveRun violation(Ended ended, Path runs, Symptom.Kind... symptoms) throws IOException {
    LiveRun run = of(4, ended, runs);
    Symptom symptom = new VerdictText(run.verdict).symptom().orElseThrow();
    assertTrue(List.of(symptoms).contains(symptom.kind()), symptom + "\n" + ended);
    return run;
  }

  /** Expects exit code 5. */
  static LiveRun undecided(Ended ended, Path runs) throws IOException {
    return of(5, ended, runs);
  }

  static LiveRun of(int exitCode, Ended ended, Path runs) throws IOException {
    assertEquals(exitCode, ended.status(), ended.toString());
    Path folder = runs.resolve("latest").toRealPath();
    RunResult result = RunResult.judge(new RunFolder(folder));
    assertTrue(ended.out().contains(result.reason()), result.reason() + "\n" + ended);
    return new LiveRun(ended, folder, result.verdict());
  }

  /** Expects that so many faults of a kind have had an effect. */
  LiveRun hasEffective(int count, String fault) {
    assertEquals(count, verdict.facts().effectiveFaults().get(fault), fault + ": " + ended);
    return this;
  }

  /** Expects that the checker has found this, such as {@code STALE_READ}. */
  LiveRun hasFound(String kind) {
    assertTrue(verdict.kinds().contains(kind), verdict.kinds() + "\n" + ended);
    return this;
  }

  /** Expects an observation in the evidence. */
  <T extends Record & Observation> LiveRun hasSeen(Class<T> kind, Predicate<T> fits) {
    List<T> seen = verdict.facts().evidence().all(kind);
    assertTrue(seen.stream().anyMatch(fits), seen + "\n" + ended);
    return this;
  }

  /** Names the recording of such a run, which {@code -Druns.record=true} replaces by this one. */
  void isRecordedAs(String name) throws IOException {
    if (Boolean.getBoolean("runs.record")) {
      RecordedRuns.save(name, folder);
    }
  }

  /** Names the recording of the first trial with a violation in the latest search. */
  static void recordFinding(Path runs, String name) throws IOException {
    if (!Boolean.getBoolean("runs.record")) {
      return;
    }
    try (Stream<Path> files = Files.walk(runs.resolve("latest").toRealPath())) {
      for (Path verdict : files.filter(it -> it.endsWith("verdict.json")).sorted().toList()) {
        if (Json.parse(Files.readString(verdict)).text("verdict").equals("VIOLATION")) {
          RecordedRuns.save(name, verdict.getParent());
          return;
        }
      }
    }
    throw new AssertionError("no trial in " + runs + " has a violation");
  }
}
