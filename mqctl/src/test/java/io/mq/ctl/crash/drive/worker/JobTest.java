package io.mq.ctl.crash.drive.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class JobTest {

  @TempDir Path folder;

  private Job.End run(String line) throws Exception {
    try (Job job =
        new Job(new ProcessBuilder(Stage.shell(line)).redirectErrorStream(true), _ -> false)) {
      return job.await(
          folder.resolve("out").toFile(),
          Optional.empty(),
          System.nanoTime() + TimeUnit.MINUTES.toNanos(2));
    }
  }

  @Test
  void no_more_than_the_limit_of_a_flood_reaches_the_disk() throws Exception {
    assertEquals(Job.End.FLOODED, run("head -c 100000000 /dev/zero"));
    assertTrue(Files.size(folder.resolve("out")) < Job.MAX_OUTPUT_BYTES + (64 << 10));
  }

  @Test
  void the_last_line_arrives_although_a_child_keeps_the_pipe_open() throws Exception {
    assertEquals(Job.End.EXITED, run("sleep 600 & seq 50000"));
    assertEquals("50000", Job.cause(folder.resolve("out").toFile()));
  }
}
