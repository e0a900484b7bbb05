package io.mq.ctl.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a cluster needs of the machine is refused by name. */
class NeedsTest {

  @TempDir Path folder;

  @Test
  void a_module_counts_wherever_the_clients_python_finds_it() throws Exception {
    RequiredProgram.find("python3");
    String file =
        """
        nodes: 1
        command: [x]
        client: [python3, c.py]
        env: {PYTHONPATH: '%s'}
        needs: {import own: write it}
        """
            .formatted(folder);
    OtherProgram program =
        new ClusterFileReader(_ -> {}).parse(file, false).program().orElseThrow();

    assertEquals(
        "python3 cannot import own; write it.",
        assertThrows(ClusterException.class, () -> Needs.requireModules(program)).getMessage());

    Files.writeString(folder.resolve("own.py"), "");
    Needs.requireModules(program);
    Needs.requireFiles(program, Map.of());
  }

  @Test
  void an_address_that_the_machine_lacks_is_named() {
    ClusterException refused =
        assertThrows(
            ClusterException.class, () -> FreePorts.find(1, Set.of("192.0.2.1"), Set.of()));

    assertTrue(refused.getMessage().startsWith("192.0.2.1 is not an address of this machine"));
  }
}
