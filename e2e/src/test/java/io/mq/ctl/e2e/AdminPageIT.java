package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The curl lines of the page about the admin API work as they are written. */
class AdminPageIT {

  @TempDir private Path folder;

  @Test
  void curl_blocks_a_peer_unblocks_it_and_fetches_a_backup() throws Exception {
    List<String> blocks =
        ManualReader.blocks("docs/operating/operations.md", "sh").stream()
            .dropWhile(block -> !block.contains("admin-guide"))
            .toList();
    assertEquals(4, blocks.size());
    String mqctl = "mqctl --cluster admin-guide ";

    try (ManualReader reader = new ManualReader()) {
      String setUp = "cd '" + folder + "'\n" + blocks.getFirst();

      String blocked = reader.paste(setUp + blocks.get(1));
      assertTrue(blocked.contains("\"direction\":\"both\",\"peers\":[\"n2\"]"), blocked);
      waitFor("the block")
          .untilAsserted(
              () -> assertTrue(reader.type(mqctl + "fault list -o tsv").contains("block")));

      reader.paste(setUp + blocks.get(2));
      assertFalse(reader.type(mqctl + "fault list -o tsv").contains("block"));

      reader.type(mqctl + "wait leader 2m");
      String state = reader.paste(setUp + blocks.get(3));
      assertTrue(state.startsWith("{\"node\":\"n1\""), state);
      assertTrue(Files.size(folder.resolve("queues.backup")) > 0);

      reader.type(mqctl + "cluster down --purge");
      reader.assertNothingChanged();
    }
  }
}
