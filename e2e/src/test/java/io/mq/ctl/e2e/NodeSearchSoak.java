package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code chaos search} finds a bug that was planted in mqnode. */
@EnabledOnOs(OS.LINUX)
class NodeSearchSoak {

  /** The first snapshot has no older one, so this takes the search's second pass. */
  @Test
  void a_node_that_deletes_its_old_snapshot_first_is_convicted(@TempDir Path folder)
      throws Exception {
    try (Tool mqctl = new Tool(MutantProgram.environment(folder, "deletes-snapshot-early"))) {
      Ended run = NodeSearchIT.search(mqctl, folder);

      assertEquals(4, run.status(), run.toString());
      assertTrue(run.out().contains("n1 was killed before \"rename "), run.toString());
    }
  }
}
