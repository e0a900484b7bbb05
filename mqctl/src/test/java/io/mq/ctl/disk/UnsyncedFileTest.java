package io.mq.ctl.disk;

import static io.mq.ctl.disk.UnsyncedFile.PAGE;
import static io.mq.ctl.disk.UnsyncedFile.SECTOR;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Cases;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class UnsyncedFileTest {

  private static final class Memory implements Contents {
    byte[] bytes;
    long bytesRead;

    Memory(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public long size() {
      return bytes.length;
    }

    @Override
    public byte[] read(long position, int length) {
      bytesRead += length;
      return position > bytes.length
          ? new byte[length]
          : Arrays.copyOfRange(bytes, (int) position, (int) position + length);
    }

    @Override
    public void write(long position, byte[] more) {
      if (position + more.length > bytes.length) {
        resize(position + more.length);
      }
      System.arraycopy(more, 0, bytes, (int) position, more.length);
    }

    @Override
    public void resize(long size) {
      bytes = Arrays.copyOf(bytes, (int) size);
    }
  }

  private Memory disk;
  private UnsyncedFile file;

  private void synced(byte[] bytes) throws IOException {
    disk = new Memory(bytes);
    file = new UnsyncedFile(disk);
  }

  private void write(int position, byte[] bytes) throws IOException {
    file.beforeWrite(position, position + bytes.length);
    disk.write(position, bytes);
    assertTrue(file.afterWrite(position, position + bytes.length));
  }

  private void resize(int size) throws IOException {
    file.beforeResize(size);
    disk.resize(size);
    assertTrue(file.afterResize());
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  @Test
  void random_operations_lose_no_synced_byte_and_invent_none() throws IOException {
    for (int seed = 0; seed < Cases.of(2_000); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      synced(filled(random.nextInt(3 * PAGE), 100));
      Promise promise = new Promise(disk.bytes);
      for (int step = random.nextInt(12); step > 0; step--) {
        operate(random, promise, step);
      }
      byte[] before = disk.bytes.clone();
      boolean isAllDropped = random.nextBoolean();

      long dropped = isAllDropped ? file.dropAll() : file.dropSome(random);

      promise.check(disk.bytes, isAllDropped, "seed " + seed);
      assertTrue(dropped == 0 || !Arrays.equals(before, disk.bytes), "seed " + seed);
    }
  }

  private void operate(SplittableRandom random, Promise promise, int step) throws IOException {
    int position = random.nextBoolean() ? promise.size() : random.nextInt(4 * PAGE);
    byte[] bytes = filled(random.nextInt(1, random.nextBoolean() ? 100 : 2 * PAGE), step);
    int choice = random.nextInt(10);
    switch (choice) {
      case 0 -> {
        file.synced();
        promise.sync();
      }
      case 1 -> {
        resize(position);
        promise.resize(position);
      }
      case 8 -> {
        // A truncation and a write that both fail.
        file.beforeResize(position);
        assertTrue(file.afterResize());
        file.beforeWrite(position, position + bytes.length);
      }
      case 9 -> {
        // A sync that fails, with a write while it runs.
        Runnable undo = file.beginSync(0, random.nextBoolean() ? position : Long.MAX_VALUE);
        write(position, bytes);
        promise.write(position, bytes);
        undo.run();
      }
      default -> {
        write(position, bytes);
        promise.write(position, bytes);
        if (choice == 2) {
          file.synced(position, position + bytes.length);
          promise.sync(position, position + bytes.length);
        }
      }
    }
  }

  @Test
  void the_cost_does_not_depend_on_the_size_of_the_file() throws IOException {
    synced(filled(40 << 20, 1));

    write(40 << 20, filled(10 * PAGE, 2));
    assertEquals(0, disk.bytesRead);
    write(5 * PAGE + 7, filled(100, 2));
    write(5 * PAGE + 200, filled(100, 3));

    assertEquals(PAGE, disk.bytesRead);
    assertTrue(file.memory() < 2 * PAGE);
    file.beforeResize(0);
    disk.resize(0);
    assertFalse(file.afterResize(), "too much to save");
    assertEquals(PAGE, disk.bytesRead);
  }

  @Test
  void a_synchronous_write_syncs_only_its_own_pages() throws IOException {
    synced(new byte[2 * PAGE]);
    write(0, filled(10, 1));
    write(PAGE, filled(10, 2));
    file.synced(PAGE, PAGE + 10);

    assertEquals(10, file.dropAll());

    assertEquals(0, disk.bytes[0]);
    assertEquals(2, disk.bytes[PAGE]);
  }

  @Test
  void preallocated_space_does_not_count_as_dropped_bytes() throws IOException {
    synced(new byte[0]);
    resize(1 << 20);
    write(0, filled(41, 1));

    assertEquals(41, file.dropAll());
    assertEquals(0, disk.size());
  }

  @Test
  void a_partial_loss_keeps_a_prefix_of_what_was_appended_and_splits_no_sector()
      throws IOException {
    TreeSet<Long> sizes = new TreeSet<>();
    for (int seed = 0; seed < 200; seed++) {
      synced(filled(2 * SECTOR, 1));
      write(0, filled(4 * SECTOR + 9, 2));

      file.dropSome(new SplittableRandom(seed));

      sizes.add(disk.size());
      for (int i = 0; i < disk.size(); i++) {
        assertEquals(i < 2 * SECTOR ? disk.bytes[i - i % SECTOR] : 2, disk.bytes[i]);
      }
    }
    assertEquals("[1024, 1536, 2048, 2057]", sizes.toString());
  }

  @Test
  void a_file_that_is_rewritten_in_place_can_keep_the_truncation_and_lose_the_data()
      throws IOException {
    TreeSet<Long> sizes = new TreeSet<>();
    for (int seed = 0; seed < 100; seed++) {
      synced(filled(100, 1));
      resize(0);
      write(0, filled(SECTOR + 200, 2));

      file.dropSome(new SplittableRandom(seed));

      sizes.add(disk.size());
      assertArrayEquals(filled(disk.bytes.length, disk.size() == 100 ? 1 : 2), disk.bytes);
    }
    assertEquals("[0, 100, 512, 712]", sizes.toString());
  }

  @Test
  void a_failed_fsync_loses_the_pages_but_not_the_size() throws IOException {
    synced(new byte[] {1, 1});
    write(1, new byte[] {2, 2});

    assertEquals(2, file.dropPages());

    assertArrayEquals(new byte[] {1, 1, 0}, disk.bytes);
  }

  @Test
  void an_overwrite_tears_only_between_sectors() {
    SplittableRandom random = new SplittableRandom(1);

    assertEquals(0, UnsyncedFile.tornLength(0, SECTOR, PAGE, random));
    assertEquals(12, UnsyncedFile.tornLength(500, 100, PAGE, random));
    assertEquals(1, UnsyncedFile.tornLength(PAGE, 2, PAGE, random));
  }
}
