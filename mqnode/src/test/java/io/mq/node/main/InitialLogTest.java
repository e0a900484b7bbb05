package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.identity.Origin;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitialLogTest {

  private static final Identity IDENTITY = new Identity("scene", new NodeId(2));

  private static final Configuration MEMBERS =
      Configuration.of(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));

  private static final DataDirectory.Setup SETUP =
      new DataDirectory.Setup(
          IDENTITY, MEMBERS, Bootstrap.NEW, LogSettings.DEFAULT, AdmissionRules.SOUND);

  @TempDir Path folder;

  private Path file(String json) throws Exception {
    return Files.writeString(folder.resolve("initial.json"), json);
  }

  @Test
  void recovery_finds_the_terms_and_commands() throws Exception {
    Path data = folder.resolve("data");
    Path file =
        file(
            "{\"term\":4,\"log\":[{\"term\":1},{\"term\":1,\"create\":\"t\"},"
                + "{\"term\":3,\"put\":\"t\",\"message\":\"hello\"}]}");

    assertEquals(Optional.of(3), InitialData.writeLog(data, SETUP, file));

    try (FileDisk disk = FileDisk.open(data)) {
      assertEquals(MEMBERS, Origin.read(disk).orElseThrow().initial());
      Recovered.Intact found =
          assertInstanceOf(
              Recovered.Intact.class, SegmentedLog.open(disk, IDENTITY, LogSettings.DEFAULT));
      try (SegmentedLog _ = found.log()) {
        assertEquals(4, found.hardState().term().value());
        assertEquals(Optional.empty(), found.hardState().vote());
        assertEquals(
            List.of("1/1", "1/2", "3/3"), found.entries().stream().map(Entry::describe).toList());
        assertEquals(
            Command.Put.of("t", List.of(Body.of("hello"))),
            CommandCodec.decode(found.entries().getLast().payload()));
        assertEquals(0, found.cutBytes());
      }
    }
  }

  @Test
  void existing_data_is_kept() throws Exception {
    Path data = folder.resolve("data");
    InitialData.writeLog(data, SETUP, file("{\"term\":1,\"log\":[{\"term\":1}]}"));

    assertEquals(
        Optional.empty(), InitialData.writeLog(data, SETUP, file("{\"term\":9,\"log\":[]}")));
  }

  @Test
  void an_invalid_log_is_rejected() throws Exception {
    Path file = file("{\"term\":1,\"log\":[{\"term\":2},{\"term\":1}]}");

    IOException refused =
        assertThrows(
            IOException.class, () -> InitialData.writeLog(folder.resolve("data"), SETUP, file));

    assertTrue(refused.getMessage().contains("terms must not decrease"), refused.getMessage());
  }
}
