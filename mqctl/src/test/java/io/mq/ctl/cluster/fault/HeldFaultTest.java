package io.mq.ctl.cluster.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeldFaultTest {
  @TempDir private Path path;

  @Test
  void a_fault_is_on_record_until_its_holder_has_answered_the_request_to_end_it() {
    ClusterFolder folder = new ClusterFolder(path);
    HeldFault.Hold hold = HeldFault.record(folder, "failover", List.of(new NodeId(2)), 7);
    HeldFault held = HeldFault.all(folder).getFirst();
    assertEquals(
        List.of("failover", List.of("n2"), 7L, ProcessHandle.current().pid()),
        List.of(held.kind(), held.nodes(), held.endMillis(), held.holder().pid()));
    Thread.ofVirtual()
        .start(() -> {
          if (Threads.await(1, 60_000, hold::isCalledOff)) {
            hold.close();
          }
        });

    assertEquals(List.of(held), HeldFault.endAll(folder));

    assertEquals(List.of(), HeldFault.all(folder));
  }

  @Test
  void the_record_of_a_holder_that_was_killed_is_not_listed_and_is_removed() throws IOException {
    ClusterFolder folder = new ClusterFolder(path);
    Path file = HeldFault.record(folder, "hang", List.of(new NodeId(1)), 7).file();
    ProcessIdentity gone = new ProcessIdentity(ProcessHandle.current().pid(), 0);
    Files.writeString(file, Json.write(Json.fields(new HeldFault("hang", List.of("n1"), 7, gone))));

    assertEquals(List.of(), HeldFault.endAll(folder));

    assertTrue(Files.notExists(file));
  }
}
