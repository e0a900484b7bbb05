package io.mq.shared.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {

  @TempDir Path folder;

  @Test
  void the_old_content_stays_until_the_commit_and_the_new_one_is_private() throws IOException {
    Path target = Files.writeString(folder.resolve("a"), "old");

    try (AtomicFile file = AtomicFile.replacing(target)) {
      Files.writeString(file.draft(), "new");
      assertEquals("old", Files.readString(target));
      file.commit();
    }

    assertEquals("new", Files.readString(target));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
    assertArrayEquals(new String[] {"a"}, folder.toFile().list());
  }

  @Test
  void without_a_commit_nothing_changes_and_nothing_is_left_behind() throws IOException {
    Path target = Files.writeString(folder.resolve("a"), "old");

    try (AtomicFile file = AtomicFile.replacing(target)) {
      Files.writeString(file.draft(), "half");
    }

    assertEquals("old", Files.readString(target));
    assertArrayEquals(new String[] {"a"}, folder.toFile().list());
  }
}
