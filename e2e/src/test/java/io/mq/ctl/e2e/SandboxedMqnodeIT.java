package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.Schedules.PATIENT_RUN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** mqnode gets its faults from the sandbox and the supervisor, like any other program. */
@EnabledOnOs(OS.LINUX)
class SandboxedMqnodeIT {

  @TempDir Path folder;

  @Test
  void a_node_with_small_segments_loses_nothing_with_its_power() throws IOException {
    String example = Files.readString(Tool.root().resolve("examples/clusters/sandbox.yaml"));
    Path file =
        Files.writeString(folder.resolve("one.yaml"), example.replace("nodes: 3", "nodes: 1"));
    Path schedule =
        Schedules.thenAcknowledging(
            20, folder, "when: acknowledged >= 200, kind: power-loss, nodes: n1");
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -f " + file).done();
      mqctl.run("topic create t --timeout 1m").done();
      String message = "m".repeat(10_000);
      mqctl.run("", "put", "t", message, message).done();
      Path data = mqctl.folder("default").resolve("n1/data/queues");
      assertTrue(Files.exists(data.resolve("segment-0000000002.log")), "the log has a second file");

      Ended run =
          mqctl.run(PATIENT_RUN + "--minimum 20 --schedule " + schedule + " --runs " + folder);

      LiveRun.ok(run, folder).hasEffective(1, "power-loss");
      assertEquals(message, mqctl.run("get t --timeout 1m").done());
    }
  }
}
