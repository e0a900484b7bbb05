package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {
  @Test
  void a_file_is_replaced_by_a_rename_but_not_by_a_write(@TempDir Path folder) throws Exception {
    Path log = Files.writeString(folder.resolve("log"), "a");
    DataFiles files = new DataFiles(folder);

    Files.writeString(log, "ab");
    Path next = Files.writeString(folder.resolve("log.tmp"), "snapshot");
    assertFalse(files.hasReplacedOne());

    Files.move(next, log, StandardCopyOption.ATOMIC_MOVE);
    assertTrue(files.hasReplacedOne());
  }
}
