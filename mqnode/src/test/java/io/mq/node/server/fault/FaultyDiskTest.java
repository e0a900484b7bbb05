package io.mq.node.server.fault;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.BitFlip;
import io.mq.shared.fault.Effect.DiskEffect;
import io.mq.shared.fault.Effect.FailForce;
import io.mq.shared.fault.Effect.FullDisk;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FaultyDiskTest {

  /** Thrown instead of ending the process. */
  private static final class Halted extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final FaultTable table =
      new FaultTable(() -> new TreeSet<>(), new ManualTimers(), line -> {});
  private final List<String> log = new ArrayList<>();

  @TempDir private Path folder;
  private FileDisk files;
  private FaultyDisk disk;
  private DiskFile file;

  @BeforeEach
  void open() throws IOException {
    files = FileDisk.open(folder);
    disk =
        new FaultyDisk(
            table,
            files,
            log::add,
            () -> {
              throw new Halted();
            });
    file = disk.create("f");
    write(0, "0123456789");
    file.force();
    disk.forceDirectory();
  }

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  @Test
  void slow_force_delays_each_fsync() throws Exception {
    add(new SlowForce(120, 0));
    long begin = System.nanoTime();
    file.force();
    assertTrue(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) >= 120);

    table.clearAll();
    add(new SlowForce(60_000, 0));
    Thread force = Thread.ofVirtual().start(() -> assertDoesNotThrow(file::force));
    table.clearAll();
    force.join(); // The fault was cleared, so this does not take a minute.
  }

  @Test
  void fail_force_fails_each_fsync() throws Exception {
    add(new FailForce(1, 0, false));

    IOException e = assertThrows(IOException.class, file::force);
    assertEquals("fault f1: fsync failed", e.getMessage());
    assertThrows(IOException.class, disk::forceDirectory);

    table.clearAll();
    file.force();
  }

  @Test
  void files_on_a_full_disk_cannot_grow() throws Exception {
    add(new FullDisk(0));

    assertEquals(0, disk.usableBytes());
    IOException e = assertThrows(IOException.class, () -> file.resize(11));
    assertTrue(e.getMessage().contains("No space left"), e.getMessage());
    write(0, "X");
    assertEquals("X123456789", text());

    table.clearAll();
    file.resize(11);
    assertTrue(disk.usableBytes() > 0);
  }

  @Test
  void a_disk_can_be_full_for_a_single_call() throws Exception {
    add(new FullDisk(1));

    assertThrows(IOException.class, () -> file.resize(11));
    file.resize(11);

    assertEquals(11, file.size());
  }

  @Test
  void bit_flip_changes_one_bit_chosen_by_the_seed() throws Exception {
    byte[] right = "abcdefghij".getBytes(StandardCharsets.US_ASCII);
    byte[] first = flipped(right);
    assertEquals(1, differentBits(right, first));
    assertArrayEquals(first, flipped(right));
  }

  @Test
  void torn_tail_writes_a_prefix_and_cuts_the_power() throws Exception {
    table.add(List.of(spec(new TornTail(0), 2)));

    assertThrows(Halted.class, () -> write(4, "abcdef"));

    assertEquals(TORN_WITH_SEED_2, text());
    assertEquals(1, log.size());
    assertTrue(log.getFirst().startsWith("power lost, with "), log.getFirst());
  }

  @Test
  void torn_tail_can_cut_the_power_at_the_second_fsync() throws Exception {
    add(new TornTail(2));
    write(0, "a");
    file.force();
    write(1, "b");

    assertThrows(Halted.class, file::force);

    assertEquals("a123456789", text());
  }

  private static final String TORN_WITH_SEED_2 = "0123ab6789";

  private byte[] flipped(byte[] bytes) throws IOException {
    table.add(List.of(spec(new BitFlip(1), 5)));
    file.write(0, List.of(ByteBuffer.wrap(bytes, 0, 4), ByteBuffer.wrap(bytes, 4, 6)));
    table.clearAll();
    return Files.readAllBytes(folder.resolve("f"));
  }

  private static int differentBits(byte[] one, byte[] other) {
    int bits = 0;
    for (int i = 0; i < one.length; i++) {
      bits += Integer.bitCount((one[i] ^ other[i]) & 0xff);
    }
    return bits;
  }

  private void add(DiskEffect effect) {
    table.add(List.of(spec(effect, 1)));
  }

  private static FaultSpec spec(DiskEffect effect, long seed) {
    return new FaultSpec(
        effect, Direction.BOTH, new TreeSet<>(), new TreeSet<>(), 0, OptionalLong.of(seed), 60_000);
  }

  private void write(long position, String content) throws IOException {
    file.write(position, List.of(ByteBuffer.wrap(content.getBytes(StandardCharsets.US_ASCII))));
  }

  private String text() throws IOException {
    return Files.readString(folder.resolve("f"), StandardCharsets.US_ASCII);
  }
}
