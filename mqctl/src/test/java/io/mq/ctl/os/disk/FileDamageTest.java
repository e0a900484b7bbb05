package io.mq.ctl.os.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileDamageTest {

  @TempDir Path root;

  @Test
  void one_bit_is_flipped_in_the_data_and_not_in_preallocated_space() throws IOException {
    byte[] bytes = Arrays.copyOf(new byte[] {1, 2, 3}, 200_000);
    Path file = Files.write(root.resolve("a.wal"), bytes);
    Files.writeString(root.resolve("b.txt"), "other");

    assertTrue(FileDamage.BIT_FLIP.apply(root, "*.wal", new SplittableRandom(1)).isPresent());

    BitSet changed = BitSet.valueOf(Files.readAllBytes(file));
    changed.xor(BitSet.valueOf(bytes));
    assertEquals(1, changed.cardinality());
    assertTrue(changed.nextSetBit(0) < 3 * Byte.SIZE);
  }

  @Test
  void no_link_leads_out_of_the_data_folder() throws IOException {
    Path data = Files.createDirectory(root.resolve("data"));
    Path outside = Files.writeString(root.resolve("outside"), "whole");
    Files.createSymbolicLink(data.resolve("symbolic"), outside);
    Files.createSymbolicLink(data.resolve("up"), root);
    Files.createLink(data.resolve("hard"), outside);

    assertEquals(Optional.empty(), FileDamage.TRUNCATE.apply(data, "**", new SplittableRandom(1)));

    assertEquals("whole", Files.readString(outside));
  }
}
