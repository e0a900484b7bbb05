package io.mq.ctl.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.ClusterSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChaosGradeCommandTest {

  @TempDir Path folder;

  @Test
  void every_level_drives_a_system_as_chaos_run_does() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("sets.yaml"),
            """
            nodes: 9
            command: [server]
            client: [client]
            workload: g-set
            converge: 20s
            """);
    Subject.FromFile system =
        new Subject.FromFile(ClusterSource.of(file), new ClusterFileReader(_ -> {}).read(file));
    Trial ofRun = new Choices(system, () -> null).trial(folder, "chaos");

    WorkloadPlan plan = ofRun.driver().workload();
    assertEquals("g-set", plan.kind());
    assertEquals(9, plan.clients());
    assertEquals(Map.of("converge", "20s"), plan.optionsByName());
    for (ChaosGradeCommand.Level level : ChaosGradeCommand.Level.values()) {
      Trial graded = new ChaosGradeCommand().trial(system, level);
      assertEquals(ofRun.driver(), graded.driver());
      assertEquals(ofRun.limits(), graded.limits());
    }
  }
}
