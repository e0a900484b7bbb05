package io.mq.node.server.fault;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.sim.machine.TestDisk;
import io.mq.node.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What remains after a simulated power failure, on a disk that itself loses nothing. */
final class PowerLossDiskTest {

  private final TestDisk backing = new TestDisk();
  private final PowerLossDisk disk = new PowerLossDisk(backing);

  @Test
  void given_writes_when_only_the_first_was_forced_then_the_second_is_gone() throws IOException {
    DiskFile file = created("a", "aaaa");
    write(file, 1, "BB");
    write(file, 4, "CCC");

    assertEquals(5, disk.dropUnsynced());

    assertEquals("aaaa", text("a"));
  }

  @Test
  void given_overwritten_zeros_then_the_zeros_are_restored() throws IOException {
    DiskFile file = created("a", "x");
    file.resize(9);
    file.force();
    write(file, 1, "first");
    write(file, 3, "second");

    disk.dropUnsynced();

    assertArrayEquals(new byte[] {'x', 0, 0, 0, 0, 0, 0, 0, 0}, backing.bytes("a"));
  }

  @Test
  void given_an_unforced_truncation_then_the_end_is_restored() throws IOException {
    DiskFile file = created("a", "abcdef");
    file.resize(2);
    write(file, 2, "X");

    disk.dropUnsynced();

    assertEquals("abcdef", text("a"));
  }

  @Test
  void given_an_unforced_directory_then_new_files_are_gone() throws IOException {
    created("a", "a");
    disk.create("b").close();

    disk.dropUnsynced();

    assertEquals(List.of("a"), backing.list());
  }

  @Test
  void given_an_unforced_rename_then_the_old_name_is_restored() throws IOException {
    created("a.tmp", "a").close();
    disk.rename("a.tmp", "a");

    disk.dropUnsynced();

    assertEquals(List.of("a.tmp"), backing.list());
    assertEquals("a", text("a.tmp"));
  }

  @Test
  void given_files_that_were_deleted_or_replaced_then_only_the_rest_is_undone() throws IOException {
    created("kept", "k").close();
    disk.create("b.tmp").close();
    disk.rename("b.tmp", "b");
    disk.delete("b");
    disk.create("c.tmp").close();
    disk.rename("c.tmp", "kept");

    disk.dropUnsynced();

    assertEquals(List.of("kept"), backing.list());
  }

  @Test
  void given_a_file_closed_without_a_force_then_its_writes_are_lost() throws IOException {
    try (DiskFile file = created("a", "aaaa")) {
      write(file, 0, "ZZ");
    }

    disk.dropUnsynced();

    assertEquals("aaaa", text("a"));
  }

  @Test
  void given_random_operations_then_exactly_the_forced_contents_remain() throws IOException {
    for (int seed = 0; seed < 200; seed++) {
      TestDisk plain = new TestDisk();
      PowerLossDisk forgetful = new PowerLossDisk(plain);
      SplittableRandom random = new SplittableRandom(seed);
      TreeMap<String, byte[]> durable = new TreeMap<>();
      TreeMap<String, DiskFile> files = new TreeMap<>();
      for (String name : List.of("a", "b")) {
        files.put(name, forgetful.create(name));
        durable.put(name, new byte[0]);
      }
      forgetful.forceDirectory();
      for (int step = 0; step < 40; step++) {
        String name = random.nextBoolean() ? "a" : "b";
        DiskFile file = files.get(name);
        switch (random.nextInt(4)) {
          case 0 -> file.resize(random.nextInt(60));
          case 1 -> {
            file.force();
            durable.put(name, plain.bytes(name));
          }
          default -> {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            file.write(random.nextLong(file.size() + 1), List.of(ByteBuffer.wrap(bytes)));
          }
        }
      }

      forgetful.dropUnsynced();

      for (String name : durable.keySet()) {
        assertArrayEquals(durable.get(name), plain.bytes(name), name + " with seed " + seed);
      }
    }
  }

  /** A file that is all durable. */
  private DiskFile created(String name, String content) throws IOException {
    DiskFile file = disk.create(name);
    write(file, 0, content);
    file.force();
    disk.forceDirectory();
    return file;
  }

  private static void write(DiskFile file, long position, String content) throws IOException {
    file.write(position, List.of(ByteBuffer.wrap(content.getBytes(StandardCharsets.US_ASCII))));
  }

  private String text(String name) {
    return new String(backing.bytes(name), StandardCharsets.US_ASCII);
  }
}
