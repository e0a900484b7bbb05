package io.mq.ctl.os.disk;

import static io.mq.ctl.os.disk.UnsyncedFile.PAGE;
import static io.mq.ctl.os.disk.UnsyncedFile.SECTOR;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.disk.TornWrite.Tear;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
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
  private Runnable keepSize;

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
    keepSize = file.resized(size);
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  @Test
  void random_operations_lose_no_synced_byte_and_invent_none() throws IOException {
    for (int seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      synced(filled(random.nextInt(3 * PAGE), 100));
      Promise promise = new Promise(disk.bytes, new Promise.Commits());
      for (int step = random.nextInt(12); step > 0; step--) {
        operate(random, promise, step);
      }
      byte[] before = disk.bytes.clone();
      boolean isAllDropped = random.nextBoolean();

      long dropped = isAllDropped ? file.dropAll() : file.dropSome(random, seed % 2 == 0, _ -> {});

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
        if (position != promise.size()) {
          resize(position);
          promise.resize(position);
        }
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
    assertTrue(
        disk.bytesRead < 1 << 20, "only its end is read, to see whether that is preallocated");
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

  /** Returns the runs of equal bytes, such as {@code 100x1 412x0}. */
  private String runs() {
    StringBuilder text = new StringBuilder();
    for (int from = 0, to = 0; from < disk.bytes.length; from = to) {
      while (to < disk.bytes.length && disk.bytes[to] == disk.bytes[from]) {
        to++;
      }
      text.append(to - from).append('x').append(disk.bytes[from]).append(' ');
    }
    return text.toString().strip();
  }

  private interface Changes {
    void make() throws IOException;
  }

  private Set<String> partialLosses(int size, boolean withPosix, Changes changes)
      throws IOException {
    Set<String> states = new TreeSet<>();
    for (int seed = 0; seed < 500; seed++) {
      synced(filled(size, 1));
      changes.make();
      file.dropSome(new SplittableRandom(seed), withPosix, _ -> {});
      states.add(runs());
    }
    return states;
  }

  @Test
  void appends_end_at_a_page_or_a_write_or_read_as_zeros_or_have_a_hole() throws IOException {
    Changes appends =
        () -> {
          write(100, filled(900, 2));
          write(1000, filled(4000, 3));
        };

    assertEquals(
        Set.of(
            "100x1",
            "100x1 900x2",
            "100x1 900x2 3096x3",
            "100x1 900x2 4000x3",
            "100x1 4900x0",
            "100x1 900x2 3096x3 904x0",
            "100x1 3996x0 904x3"),
        partialLosses(100, false, appends));
    assertTrue(partialLosses(100, true, appends).size() > 20, "POSIX lets them end at any byte");
  }

  @Test
  void a_write_that_overwrites_and_extends_leaves_no_sector_half_old() throws IOException {
    assertEquals(
        Set.of("100x1", "100x1 1900x0", "2000x2"),
        partialLosses(100, false, () -> write(0, filled(2000, 2))));
  }

  @Test
  void an_overwrite_tears_between_sectors() throws IOException {
    assertEquals(
        Set.of("1024x1", "512x2 512x1", "1024x2"),
        partialLosses(1024, false, () -> write(0, filled(1024, 2))));
  }

  @Test
  void a_file_that_is_rewritten_in_place_can_keep_the_truncation_and_lose_the_data()
      throws IOException {
    Changes rewrite =
        () -> {
          resize(0);
          write(0, filled(700, 2));
        };

    assertEquals(Set.of("100x1", "", "700x0", "700x2"), partialLosses(100, false, rewrite));
  }

  @Test
  void a_loss_of_all_data_keeps_the_sizes_that_the_journal_has() throws IOException {
    synced(filled(100, 1));
    resize(40);
    resize(60);
    keepSize.run();
    write(0, filled(80, 2));
    resize(0);

    file.dropAll();

    assertEquals("40x1 20x0", runs());
  }

  @Test
  void a_lost_truncation_can_have_zeroed_the_rest_of_its_page() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    Set<String> states = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      synced(filled(5000, 1));
      resize(96);
      file.dropAll(random, kind -> assertEquals(Loss.ZEROED_TAIL, kind));
      states.add(runs());
    }

    assertEquals(Set.of("5000x1", "96x1 4000x0 904x1"), states);
  }

  @Test
  void a_sync_of_an_overwritten_page_does_not_save_an_append() throws IOException {
    synced(filled(PAGE, 1));
    write(PAGE, filled(100, 2));
    write(0, filled(PAGE, 3));
    file.synced(0, PAGE);

    file.dropAll();

    assertEquals("4096x3", runs());
  }

  @Test
  void a_failed_fsync_loses_the_pages_but_not_the_size() throws IOException {
    synced(new byte[] {1, 1});
    write(1, new byte[] {2, 2});

    assertEquals(2, file.dropPages());

    assertArrayEquals(new byte[] {1, 1, 0}, disk.bytes);
  }

  @Test
  void a_torn_overwrite_ends_at_a_sector_and_a_torn_append_at_a_page_or_in_zeros() {
    SplittableRandom random = new SplittableRandom(1);
    Set<Tear> appends = new HashSet<>();
    for (int i = 0; i < 50; i++) {
      appends.add(TornWrite.choose(4000, 200, 4000, false, random).orElseThrow());
    }

    assertEquals(Optional.empty(), TornWrite.choose(0, SECTOR, PAGE, false, random));
    assertEquals(12, TornWrite.choose(500, 100, PAGE, false, random).orElseThrow().kept());
    assertEquals(
        Set.of(new Tear(Loss.LATER_PAGES, 96, PAGE), new Tear(Loss.ZEROED_APPEND, 96, 4200)),
        appends);
    assertEquals(1, TornWrite.choose(PAGE, 2, PAGE, true, random).orElseThrow().kept());
  }

  @Test
  void
      a_failed_fsync_can_leave_its_pages_readable_until_a_power_loss_unless_they_are_written_again()
          throws IOException {
    synced(filled(PAGE, 1));
    write(0, filled(3 * PAGE, 2));

    file.failWriteBack();
    assertArrayEquals(filled(3 * PAGE, 2), disk.bytes);
    write(2 * PAGE, new byte[] {2});
    file.synced();

    assertEquals(2 * PAGE, file.dropAll() + file.dropUnwritten());
    assertArrayEquals(filled(PAGE, 1), disk.read(0, PAGE));
    assertArrayEquals(filled(PAGE, 0), disk.read(PAGE, PAGE));
    assertArrayEquals(filled(PAGE, 2), disk.read(2 * PAGE, PAGE));
  }

  @Test
  void the_truncation_of_much_preallocated_space_is_followed_and_can_be_lost() throws IOException {
    byte[] log = Arrays.copyOf(filled(3 * PAGE, 1), 2 * (int) UnsyncedFile.MAX_CHANGE_BYTES);
    synced(log.clone());

    resize(PAGE);
    var _ = file.dropAll();

    assertArrayEquals(log, disk.bytes);
  }
}
