package io.mq.ctl.chaos.drive.run;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.faults.FaultDetails;
import io.mq.ctl.chaos.judge.FaultTrail;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptDataTest {
  private static final NodeId N1 = NodeId.parse("n1").orElseThrow();

  @TempDir Path run;
  @TempDir Path data;

  private void restartWith(String text, long nanos) throws IOException {
    Files.writeString(data.resolve("log"), text);
    new KeptData(new RunFolder(run))
        .copy(_ -> Optional.of(data), NodeId::toString, List.of(N1), nanos);
  }

  private KeptData.Kept keepAfterKillAt(long nanos) throws IOException {
    FaultSpan kill = new FaultSpan("kill", List.of("n1"), nanos, nanos, "", FaultDetails.of(""));
    DiskRecord.Trail calls = new DiskRecord.Trail(0, "", List.of(), Optional.empty());
    return new KeptData(new RunFolder(run)).keep(Optional.of(new FaultTrail(kill, "n1", calls)));
  }

  @Test
  void the_first_copy_after_the_fault_stays_and_the_node_keeps_its_own_folder() throws Exception {
    restartWith("before", 9);
    restartWith("as the fault left it", 30);
    restartWith("mended", 100);

    KeptData.Kept kept = keepAfterKillAt(20);

    assertEquals(
        "as the fault left it", Files.readString(kept.folder().orElseThrow().resolve("n1/log")));
    assertEquals(Optional.empty(), kept.problem());
    assertArrayEquals(new String[] {"data"}, run.toFile().list());
    assertEquals("mended", Files.readString(data.resolve("log")));
  }

  @Test
  void a_folder_over_the_limit_is_explained_and_no_later_copy_stands_in_for_it() throws Exception {
    try (var large = new RandomAccessFile(data.resolve("large").toFile(), "rw")) {
      large.setLength(257L << 20);
    }
    restartWith("as the fault left it", 30);
    Files.delete(data.resolve("large"));
    restartWith("mended", 100);

    KeptData.Kept kept = keepAfterKillAt(20);

    assertEquals(Optional.empty(), kept.folder());
    assertTrue(kept.problem().orElseThrow().contains("more than 256 MiB"), kept.toString());
    assertArrayEquals(new String[0], run.toFile().list());
  }
}
