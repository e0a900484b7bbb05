package io.mq.node.tools.convert;

import static io.mq.node.tools.offline.ReleaseFiles.checksums;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.identity.Origin;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.inspect.Remains;
import io.mq.node.tools.offline.ReleaseFiles;
import io.mq.shared.wire.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Converts directories that release 0.1 wrote. {@code ReleasesIT} checks what clients see. */
final class ConversionIT {

  private static final class Crash extends RuntimeException {}

  @TempDir private Path folder;
  private int copies;
  private List<Path> nodes;

  /** The state hash and the snapshot after an undisturbed conversion. */
  private String expected;

  @BeforeEach
  void convertOnce() throws IOException {
    unpack();
    convert(nodes);
    expected = state(nodes.getFirst());
    unpack();
  }

  private void unpack() throws IOException {
    nodes = ReleaseFiles.unpack("0.1", folder.resolve("copy" + copies++));
  }

  private static void convert(List<Path> directories) throws IOException {
    new Conversion(directories, _ -> {}, () -> {}).run();
  }

  /** Returns false if the conversion ended before that step. */
  private boolean crashesAt(int step) throws IOException {
    int[] left = {step};
    try {
      new Conversion(
              nodes,
              _ -> {},
              () -> {
                if (left[0]-- == 0) {
                  throw new Crash();
                }
              })
          .run();
      return false;
    } catch (Crash e) {
      return true;
    }
  }

  /** Opens a directory as a node does. */
  private static String state(Path directory) throws IOException {
    try (FileDisk disk = FileDisk.open(directory)) {
      DiskRecovery.Opened opened =
          new DiskRecovery(
                  disk,
                  new Remains(disk).identity().orElseThrow(),
                  LogSettings.DEFAULT,
                  Origin.read(disk).orElseThrow().initial(),
                  _ -> false,
                  _ -> {})
              .open(1);
      opened.log().close();
      assertEquals(Optional.empty(), opened.lost());
      assertEquals(13, opened.queues().messageCount());
      return opened.queues().stateHash() + " " + opened.restored().snapshot();
    }
  }

  private void assertAllConverted() throws IOException {
    for (Path node : nodes) {
      assertEquals(expected, state(node), node.toString());
    }
  }

  @Test
  void after_a_crash_at_any_step_and_another_while_it_recovers_a_third_run_completes_it()
      throws IOException {
    Map<String, Integer> original = checksums(nodes.getFirst());
    original.remove("lock");
    nodes = nodes.subList(0, 2); // A majority is enough, and takes fewer steps.
    int step = 0;
    for (; crashesAt(step); step++) {
      crashesAt(step % 17);
      convert(nodes);

      assertAllConverted();
      Map<String, Integer> kept = checksums(nodes.getFirst().resolve(DataLayout.OLD_FILES));
      kept.remove("converted");
      assertEquals(original, kept, "the old files after a crash at step " + step);
      unpack();
      nodes = nodes.subList(0, 2);
    }
    assertTrue(step > 20, "steps: " + step);
  }

  @Test
  void a_damaged_node_gets_the_data_of_the_others() throws IOException {
    ReleaseFiles.damage(ReleaseFiles.file(nodes.get(1), "segment-"), "acknowledged");
    ReleaseFiles.damage(ReleaseFiles.file(nodes.get(1), "snapshot-"), "returned");

    convert(nodes);

    assertAllConverted();
  }

  @Test
  void without_a_majority_nothing_is_changed() throws IOException {
    Map<String, Integer> before = checksums(folder);

    IOException refused = assertThrows(IOException.class, () -> convert(nodes.subList(2, 3)));

    assertTrue(refused.getMessage().contains("only on n1, n2"), refused.getMessage());
    assertEquals(before, checksums(folder));
  }

  @Test
  void a_directory_that_was_left_out_can_follow_while_the_others_have_their_old_files()
      throws IOException {
    convert(nodes.subList(0, 2));
    convert(nodes);

    assertAllConverted();
  }

  @Test
  void it_cannot_follow_once_they_are_deleted() throws IOException {
    convert(nodes.subList(0, 2));
    Files.delete(nodes.getFirst().resolve(DataLayout.CONVERTED));
    Map<String, Integer> before = checksums(folder);

    IOException refused = assertThrows(IOException.class, () -> convert(nodes));

    assertTrue(refused.getMessage().contains("mqctl node rejoin"), refused.getMessage());
    assertEquals(before, checksums(folder));
  }

  @Test
  void a_directory_of_today_whose_identity_is_lost_is_not_taken_for_an_old_one()
      throws IOException {
    Path newer = ReleaseFiles.unpack("0.2", folder.resolve("newer")).getFirst();
    Files.delete(newer.resolve("identity"));
    Map<String, Integer> before = checksums(folder);

    assertThrows(IOException.class, () -> convert(List.of(nodes.get(0), nodes.get(1), newer)));

    assertEquals(before, checksums(folder));
  }
}
