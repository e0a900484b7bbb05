package io.mq.ctl.crash.drive.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.drive.record.FolderReader;
import io.mq.ctl.crash.drive.record.Originals;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.CrashStates;
import io.mq.ctl.crash.judge.model.Program;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.disk.FileSystemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A watched copy of a folder, most of whose files are not in memory. */
@EnabledOnOs(OS.LINUX)
class LargeFolderIT {

  private static final int FILES = 520;

  @TempDir Path folder;
  private Path real;
  private Path copy;

  @BeforeEach
  void createFolders() throws IOException {
    real = Files.createDirectory(folder.resolve("real"));
    copy = Files.createDirectory(folder.resolve("copy"));
    for (int i = 0; i < FILES; i++) {
      Files.createDirectories(file(real, i).getParent());
      Files.setLastModifiedTime(
          Files.writeString(file(real, i), "text " + i), FileTime.fromMillis(1_000L * i));
    }
    Files.createLink(real.resolve("link"), file(real, 0));
  }

  private static Path file(Path root, int number) {
    return root.resolve("d" + number % 10 + "/f" + number);
  }

  private static Roots roots(Path root) {
    return Roots.of(List.of(root));
  }

  private static long identity(Path root) throws IOException {
    return FolderReader.read(roots(root)).identity();
  }

  @Test
  void the_oldest_files_are_not_read_and_must_stay_as_they_are() throws IOException {
    Folder start = Originals.survey(roots(real));
    assertTrue(Trees.find(start, "d1/f1").orElseThrow().inode() instanceof Inode.Unread);
    assertTrue(Trees.find(start, "d9/f519").orElseThrow().inode() instanceof Inode.File);

    Files.writeString(file(real, 1), "edited");

    IOException refusal =
        assertThrows(
            IOException.class, () -> new StateFolder(roots(real), false).showIn(start, copy));
    assertTrue(refusal.getMessage().contains("f1 changed during the test"), refusal::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatever_a_check_does_is_undone_and_nothing_outside_is_touched(boolean isInMemory)
      throws IOException {
    Folder start = Originals.survey(roots(real));
    long expected = identity(real);
    List<Damage> damages =
        List.of(
            () -> Files.writeString(file(copy, 1), "text X"),
            () -> Files.writeString(copy.resolve("link"), "under two names"),
            () -> Files.delete(file(copy, 2)),
            () -> Files.move(file(copy, 3), file(copy, 4).resolveSibling("moved")),
            () -> Files.createDirectories(copy.resolve("d5/new/deep")),
            () -> Files.setAttribute(file(copy, 6), "unix:mode", 0600),
            () -> Files.setAttribute(copy.resolve("d7"), "unix:mode", 0700),
            () -> Files.move(copy.resolve("d8"), copy.resolve("d9/d8")),
            () -> Files.writeString(file(copy, 8), "in a directory that was made again"),
            () -> {
              Files.move(copy.resolve("d1"), copy.resolve("away"));
              Files.createSymbolicLink(copy.resolve("d1"), real.resolve("d2"));
            },
            () -> StateFolder.empty(copy));
    try (FolderWatch watch = new FolderWatch(false)) {
      StateFolder shown = new StateFolder(roots(real), isInMemory);
      shown.useWatch(watch);
      Files.createDirectory(copy.resolve("d1")); // As a setup leaves it.
      shown.showIn(start, copy);
      for (Damage damage : damages) {
        damage.run();
        shown.showIn(start, copy);
        assertEquals(expected, identity(copy), "damage " + damages.indexOf(damage));
      }
    }
    assertEquals(expected, identity(real));
  }

  @Test
  void a_state_looks_only_at_what_differs() throws IOException {
    Folder start = Originals.survey(roots(real));
    try (FolderWatch watch = new FolderWatch(false)) {
      StateFolder shown = new StateFolder(roots(real), false);
      shown.useWatch(watch);
      shown.showIn(start, copy);
      // The watch cannot see this write, so only a look at every file would undo it.
      Files.writeString(Files.createLink(folder.resolve("side door"), file(copy, 11)), "unseen");

      shown.showIn(Trees.link(start, "d1/f1", Folder.NONE), copy);

      assertFalse(Files.exists(file(copy, 1)));
      assertEquals("unseen", Files.readString(file(copy, 11)));
    }
  }

  @Test
  void a_watched_folder_shows_one_state_after_another() throws IOException {
    try (FolderWatch watch = new FolderWatch(false)) {
      StateFolder shown = new StateFolder(roots(real), false);
      shown.useWatch(watch);
      for (CrashState state :
          CrashStates.of(Program.random(7, 40).log(), EnumSet.allOf(FileSystemKind.class), true)) {
        shown.showIn(state.folder(), copy);
        assertEquals(state.folder().identity(), identity(copy), state::toString);
      }
    }
  }

  private interface Damage {
    void run() throws IOException;
  }
}
