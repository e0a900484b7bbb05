package io.mq.ctl.chaos.drive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.load.WorkloadPlan.Sessions;
import io.mq.ctl.chaos.drive.run.FakeSystem.Bug;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.trial.SchedulePlan;
import io.mq.ctl.chaos.drive.trial.Site;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.trial.Trial.Limits;
import io.mq.ctl.chaos.drive.trial.Trial.Patience;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Storms demand progress of each connected majority, and of nothing else. */
@Timeout(600)
class ProgressLawsIT {

  private static final WorkloadPlan PLAN =
      new WorkloadPlan("queue", 2, 100, 2, Sessions.NONE, 1_000, List.of());
  private static final long HOUR_MILLIS = 3_600_000;
  private static final int RANDOM_STORMS = 8;

  /** The runs mostly wait. */
  private static final int RUNS_AT_A_TIME = 6;

  /** The system in memory has no disks, and its members are fixed. */
  private static final List<Situation> SITUATIONS =
      Stream.of(Situation.values())
          .filter(it -> it != Situation.BLACKOUT && it != Situation.MEMBER_CHANGE)
          .toList();

  @TempDir Path folder;

  /** A storm that held a situation without a way forward would wait for hours here. */
  @Test
  void no_storm_waits_for_progress_that_a_sound_system_cannot_make() throws Exception {
    playAll(
        SITUATIONS,
        new Patience(HOUR_MILLIS, HOUR_MILLIS),
        (verdict, story) -> assertEquals(Status.OK, verdict.status(), story));
  }

  @Test
  void each_storm_that_replaces_a_leader_records_a_majority_that_cannot_commit() throws Exception {
    playAll(
        SITUATIONS.stream().filter(it -> it != Situation.STAGGERED_STOPS).toList(),
        new Patience(500, 250),
        (verdict, story) ->
            assertTrue(
                new VerdictText(verdict)
                    .reason()
                    .contains("were up and connected, but committed no write"),
                story),
        Bug.COMMIT_NEEDS_ALL_NODES);
  }

  /** Plays one try of a drawn variant of each storm, and of several of the random one. */
  private void playAll(
      List<Situation> situations,
      Patience patience,
      BiConsumer<RunVerdict, String> law,
      Bug... bugs)
      throws Exception {
    SplittableRandom random = new SplittableRandom(bugs.length);
    List<Callable<Void>> runs = new ArrayList<>();
    for (Situation situation : situations) {
      for (int i = 0; i < (situation == Situation.RANDOM ? RANDOM_STORMS : 1); i++) {
        String storm =
            "{kind: storm, situation: %s, variant: %d, for: 1ms}"
                .formatted(situation, random.nextInt(1, 10_000));
        runs.add(() -> {
          List<String> log = new CopyOnWriteArrayList<>();
          RunVerdict verdict = play(storm, patience, log, bugs);
          law.accept(verdict, storm + ": " + new VerdictText(verdict).reason() + log);
          return null;
        });
      }
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(RUNS_AT_A_TIME)) {
      for (Future<Void> run : threads.invokeAll(runs)) {
        run.get();
      }
    }
  }

  private RunVerdict play(String storm, Patience patience, List<String> log, Bug... bugs)
      throws Exception {
    FakeSystem system = new FakeSystem(true, bugs);
    system.hasRoles = true;
    Schedule schedule =
        ScheduleFile.parse("{duration: 1h, linger: 0s, faults: [%s]}".formatted(storm), _ -> {});
    Trial trial =
        new Trial(
            new Subject.Selected(),
            new QuickQueues(PLAN),
            new SchedulePlan.Fixed(schedule),
            new Limits(1, patience),
            Files.createTempDirectory(folder, "runs"),
            "test");
    Site site = new Site(system, Optional.empty(), true, true, Site.Use.plain(new UsualErrors()));
    RunVerdict verdict =
        RunResult.judge(ChaosRun.record(trial, schedule, site, log::add)).verdict();
    assertTrue(system.isUndisturbed(), storm);
    return verdict;
  }
}
