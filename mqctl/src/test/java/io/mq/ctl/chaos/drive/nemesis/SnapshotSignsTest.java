package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.faults.Sight;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotSignsTest {
  private static final NodeId N1 = new NodeId(1);

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "snapshot at 235, true, 0",
    "compacted Raft logs, true, 0",
    "installed the snapshot at 235, false, 1",
    "failed to install snapshot, false, 0",
    "sending a snapshot to n2, false, 0",
    "embed: snapshot count = 100000, false, 0",
    "became the leader, false, 0"
  })
  void a_line_counts_once_it_is_whole_and_only_if_the_storm_has_begun(
      String line, boolean isTaken, int installed) throws IOException {
    Path log = Files.writeString(folder.resolve("n1.log"), "installed a snapshot\nsnapshot at 1\n");
    Sights sights = new Sights();
    SnapshotSigns signs = new SnapshotSigns(() -> Map.of(N1, log), sights);

    Files.writeString(log, line, StandardOpenOption.APPEND);
    assertEquals(Set.of(), signs.takeTakers());
    Files.writeString(log, "\n", StandardOpenOption.APPEND);

    assertEquals(isTaken ? Set.of(N1) : Set.of(), signs.takeTakers());
    assertEquals(Set.of(), signs.takeTakers());
    assertEquals(installed, sights.take(Sight.INSTALLED_SNAPSHOT));
  }
}
