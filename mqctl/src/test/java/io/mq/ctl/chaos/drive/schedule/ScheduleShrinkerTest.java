package io.mq.ctl.chaos.drive.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.store.RunFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduleShrinkerTest {

  private static final long PATIENT = 60_000;

  private static final Schedule TEN =
      new Schedule(
          OptionalLong.of(1),
          60_000,
          LongStream.rangeClosed(1, 10)
              .mapToObj(i -> PlannedFault.at(i * 1_000, "kill", "n" + i, 500))
              .toList());

  private static List<String> victims(Schedule schedule) {
    return schedule.faults().stream().map(PlannedFault::nodes).toList();
  }

  @Test
  void keeps_only_necessary_faults() throws Exception {
    ScheduleShrinker shrinker =
        new ScheduleShrinker(
            TEN,
            schedule -> victims(schedule).containsAll(List.of("n3", "n8")),
            1,
            PATIENT,
            _ -> {});

    int failures = shrinker.shrink(4);

    assertEquals(List.of("n3", "n8"), victims(shrinker.smallest()));
    assertEquals(4, failures);
    assertEquals(60_000, shrinker.smallest().durationMillis());
  }

  @Test
  void removes_all_faults_if_runs_fail_without() throws Exception {
    ScheduleShrinker shrinker = new ScheduleShrinker(TEN, _ -> true, 1, PATIENT, _ -> {});

    assertEquals(2, shrinker.shrink(2));

    assertTrue(shrinker.smallest().faults().isEmpty());
  }

  @Test
  void repeats_runs_that_fail_sometimes() throws Exception {
    List<Boolean> flips = new ArrayList<>();
    ScheduleShrinker shrinker =
        new ScheduleShrinker(
            TEN,
            schedule -> {
              flips.add(flips.size() % 2 == 1);
              return flips.getLast() && victims(schedule).contains("n5");
            },
            2,
            PATIENT,
            _ -> {});

    int failures = shrinker.shrink(6);

    assertEquals(List.of("n5"), victims(shrinker.smallest()));
    assertEquals(3, failures);
  }

  @Test
  void measures_only_the_rate_without_time() throws Exception {
    ScheduleShrinker shrinker = new ScheduleShrinker(TEN, _ -> true, 2, 0, _ -> {});

    int failures = shrinker.shrink(1);

    assertEquals(TEN, shrinker.smallest());
    assertEquals(1, failures);
  }

  @Test
  void keeps_progress_when_interrupted() {
    List<Schedule> tried = new ArrayList<>();
    ScheduleShrinker shrinker =
        new ScheduleShrinker(
            TEN,
            schedule -> {
              tried.add(schedule);
              if (tried.size() == 3) {
                throw new InterruptedException();
              }
              return !schedule.faults().isEmpty();
            },
            1,
            PATIENT,
            _ -> {});

    assertThrows(InterruptedException.class, () -> shrinker.shrink(1));

    assertEquals(tried.get(1), shrinker.smallest());
  }

  @Test
  void reads_the_arguments_of_a_run_of_the_first_release(@TempDir Path run) throws Exception {
    Files.writeString(
        run.resolve("verdict.json"),
        "{\"run\":{\"nodes\":5,\"clients\":2,\"rate\":20,\"topics\":1,\"sessions\":\"NONE\"}}");

    assertEquals(
        "mqctl chaos run -n 5 -c 2 --rate 20 --topics 1 --sessions none --schedule s.yaml",
        RunSpec.read(new RunFolder(run)).command("s.yaml"));
  }
}
