package io.mq.ctl.crash.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.crash.drive.Habits.Drawn;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.words.CrashText;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.finding.AcceptedFindings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows that the simulated runs of generated programs are like real ones. */
class GeneratedProgramsIT {

  @TempDir Path home;

  @Test
  void a_program_of_each_habit_makes_the_same_calls_and_gets_the_same_result_for_real()
      throws Exception {
    Path interpreter = home.resolve("script.py");
    try (InputStream source = getClass().getResourceAsStream("/crash/script.py")) {
      Files.copy(source, interpreter);
    }
    Set<String> habits = new HashSet<>();
    for (int seed = 1; seed <= 300; seed++) {
      Drawn drawn = Habits.draw(seed, 0);
      // Sound and buggy programs take turns.
      if (drawn.isSound() == (habits.size() % 2 == 0) && habits.add(drawn.habit())) {
        List<String> command = new ArrayList<>(List.of(python(), "-IS", interpreter.toString()));
        command.addAll(drawn.script().lines());
        Path data = folderOf(drawn.script(), home.toRealPath().resolve("data" + seed));
        CrashPlan plan =
            SimulatedWorker.plan(
                drawn.script(), data, command, drawn.jobs(), AcceptedFindings.none("crash"));

        assertEquals(
            facts(SimulatedWorker.test(drawn.script(), drawn.jobs())),
            facts(CrashRun.run(plan, Progress.NONE).result()),
            "seed " + seed + ", " + drawn);
      }
    }
    assertEquals(12, habits.size(), habits::toString);
  }

  private static String python() {
    return RequiredProgram.find("python3").toString();
  }

  private static List<Object> facts(CrashResult result) {
    return List.of(
        result.log().calls().stream().map(Call::text).toList(),
        result.coverage().calls(),
        result.coverage().states(),
        result.coverage().failedCalls(),
        CrashText.table(result).stream().map(row -> row.get(1)).toList(),
        result.verdict());
  }

  private static Path folderOf(Script script, Path data) throws IOException {
    for (Map.Entry<String, String> file : script.files.entrySet()) {
      Files.createDirectories(data.resolve(file.getKey()).getParent());
      Files.writeString(data.resolve(file.getKey()), file.getValue());
    }
    for (Map.Entry<String, String> link : script.links.entrySet()) {
      Path target = Path.of(link.getValue().replace("$", data.toString()));
      Files.createSymbolicLink(data.resolve(link.getKey()), target);
    }
    return data;
  }
}
