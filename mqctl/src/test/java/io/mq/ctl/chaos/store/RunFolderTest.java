package io.mq.ctl.chaos.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.support.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What programs print may be secret. */
class RunFolderTest {

  @TempDir private Path runs;

  @Test
  void only_the_owner_can_enter_a_run() throws IOException {
    RunFolder run = RunFolder.create(runs, "demo", LocalDateTime.of(2026, 1, 1, 0, 0));

    assertEquals(LocalFiles.PRIVATE_FOLDER, Files.getPosixFilePermissions(run.path()));
  }

  @Test
  void a_result_beside_the_runs_is_private_even_if_it_replaces_an_open_one() throws IOException {
    Path grades = Files.writeString(runs.resolve("grades.csv"), "old");

    LocalFiles.writeResult(grades, "new");

    assertEquals("new", Files.readString(grades));
    assertEquals(LocalFiles.PRIVATE_FILE, Files.getPosixFilePermissions(grades));
  }
}
