package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The curl lines of the page about the admin API work as they are written. */
class AdminPageIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @TempDir private Path folder;

  @Test
  void curl_blocks_a_peer_unblocks_it_and_fetches_a_backup() throws Exception {
    Tool mqctl = CLUSTER.take();
    List<String> blocks =
        Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Tool.root().resolve("docs/reference/admin-api.md")))
            .results()
            .map(block -> block.group(1))
            .toList();
    assertEquals(4, blocks.size());
    String setUp = "set -e\n" + blocks.getFirst();

    String blocked = mqctl.shell(folder, setUp + blocks.get(1)).done();
    assertTrue(blocked.contains("\"direction\":\"both\",\"peers\":[\"n2\"]"), blocked);
    assertTrue(mqctl.run("fault list -o tsv").done().contains("block"));

    mqctl.shell(folder, setUp + blocks.get(2)).done();
    assertFalse(mqctl.run("fault list -o tsv").done().contains("block"));

    mqctl.run("wait leader 2m").done();
    String state = mqctl.shell(folder, setUp + blocks.get(3)).done();
    assertTrue(state.startsWith("{\"node\":\"n1\""), state);
    assertTrue(Files.size(folder.resolve("queues.backup")) > 0);
  }
}
