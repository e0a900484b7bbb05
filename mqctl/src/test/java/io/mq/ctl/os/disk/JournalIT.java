package io.mq.ctl.os.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.disk.FileCall.Extent;
import io.mq.ctl.os.disk.FileCall.Scope;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a power loss leaves of the changes of names and sizes of a real process. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class JournalIT {

  private static final Set<Job> USUAL = Set.of(Job.DISK);
  private static final Set<Job> STRICT = Set.of(Job.DISK, Job.NAMES);
  private static final Set<Job> POSIX = Set.of(Job.DISK, Job.NAMES, Job.POSIX);

  @TempDir Path root;
  private Path data;
  private PowerLoss loss;

  private String afterLoss(Set<Job> jobs, String... lines) throws IOException {
    return afterLoss(jobs, OptionalLong.empty(), lines);
  }

  /** Returns the files, as in {@code a=1 d/b=2}. */
  private String afterLoss(Set<Job> jobs, OptionalLong seed, String... lines) throws IOException {
    data = Files.createTempDirectory(root, "data");
    try (SupervisedPython program = new SupervisedPython(data, jobs)) {
      program.run(lines);
      loss = program.supervisor.losePower(seed).orElseThrow();
      assertEquals(List.of(), program.supervisor.record(0).unmodelled());
    }
    List<String> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(data)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        files.add(data.relativize(file) + "=" + Files.readString(file));
      }
    }
    return String.join(" ", files);
  }

  @Test
  void a_partial_loss_takes_the_latest_changes_in_their_order() throws IOException {
    Set<String> expected = Set.of("a=1 b=2 d/c=3", "b=2 d/a=1 d/c=3", "b= d/a=1 d/c=3", "b= d/a=1");
    Set<String> states = new TreeSet<>();
    for (int seed = 0; seed < 100 && !states.containsAll(expected); seed++) {
      states.add(
          afterLoss(
              USUAL,
              OptionalLong.of(seed),
              "mkdir('d'); put('a', '1', True); put('b', '2', True); put('d/c', '3', True)",
              "rename('a', 'd/a'); truncate('b', 0); unlink('d/c')"));
    }

    assertEquals(expected, states);
  }

  @Test
  void a_truncation_stays_if_a_later_change_of_a_name_does() throws IOException {
    String[] lines = {
      "for n in 'abc': put(n, n, True)", "truncate('a', 0); unlink('b'); truncate('c', 0)"
    };

    assertEquals("a= c=c", afterLoss(USUAL, lines));
    assertEquals("a=a b=b c=c", afterLoss(STRICT, lines));
  }

  @Test
  void a_synced_file_loses_its_name_only_under_bare_posix() throws IOException {
    String[] lines = {
      "mkdir('d'); put('d/a', '1', True); sync_dir('d'); sync_dir('.')",
      "put('d/b', '2', True)",
      "mkdir('e'); put('e/c', '3', True); sync_dir('e')"
    };

    assertEquals("d/a=1 d/b=2 e/c=3", afterLoss(STRICT, lines));
    assertEquals("d/a=1", afterLoss(POSIX, lines));
    assertFalse(Files.exists(data.resolve("e")));
    assertEquals(
        "n1 had not synced the directory of `d/b`; 2 names were undone. As POSIX allows, a new"
            + " file is synced, but its name is lost.",
        loss.describe("n1"));
  }

  @Test
  void in_strict_mode_the_sync_of_another_file_does_not_save_a_rename() throws IOException {
    assertEquals(
        "a=1 log=23",
        afterLoss(
            STRICT,
            "put('a', '1', True); put('log', '2', True)",
            "rename('a', 'b'); put('log', '3', True)"));
    assertEquals(
        "n1 had not synced the directory of `b`; 2 names were undone. As can happen on btrfs, a"
            + " change of a name is lost, although another file was synced later.",
        loss.describe("n1"));
  }

  @Test
  void fdatasync_saves_a_rename_only_along_with_a_new_size_or_block() throws IOException {
    String renames = "put('a', 'old', True); rename('a', 'b'); fd = open('b', O_RDWR)";

    assertEquals("a=new", afterLoss(STRICT, renames, "write(fd, b'new'); fdatasync(fd)"));
    assertEquals(
        "n1 had not synced the directory of `b`; 2 names were undone. As can happen on ext4, a"
            + " change of a file's name is lost, although fdatasync followed.",
        loss.describe("n1"));
    assertEquals("a=new", afterLoss(STRICT, renames, "pwritev(fd, [b'new'], 0, RWF_DSYNC)"));
    assertEquals("b=new", afterLoss(STRICT, renames, "write(open('b', O_RDWR | O_SYNC), b'new')"));
    assertEquals("b=newer", afterLoss(STRICT, renames, "write(fd, b'newer'); fdatasync(fd)"));
    assertEquals("b=new", afterLoss(STRICT, renames, "write(fd, b'new'); fsync(fd)"));
  }

  @Test
  void a_rename_is_safe_once_each_file_system_has_had_a_sync_that_commits_it() throws IOException {
    assertEquals(
        "b=1",
        afterLoss(
            STRICT,
            "mkdir('d'); put('a', '1', True); rename('a', 'b')",
            "fdatasync(open('b', O_RDWR)); sync_dir('d')"));
  }

  @Test
  void a_partial_loss_can_take_a_rename_although_another_directory_was_synced() throws IOException {
    String[] lines = {"mkdir('d'); put('d/a', '1', True); rename('d/a', 'd/b'); sync_dir('.')"};
    int seed = 0;
    while (!afterLoss(USUAL, OptionalLong.of(seed), lines).equals("d/a=1")) {
      assertTrue(++seed < 100, "the rename always stays");
    }

    assertEquals(List.of("other-directory"), loss.kinds());
  }

  @Test
  void what_was_renamed_replaced_swapped_or_deleted_comes_back() throws IOException {
    assertEquals(
        "a=a b=b c=c d=d e=e new=new",
        afterLoss(
            STRICT,
            "for n in 'abcde': put(n, n, True)",
            "put('new', 'new', True); rename('new', 'a')",
            "rename('b', 't'); rename('c', 'b'); rename('t', 'c')",
            "c('renameat2', -100, b'a', -100, b'b', 2)",
            "link('d', 'f'); unlink('d')",
            "truncate('e', 0); unlink('e')",
            "mkdir('g'); rename('a', 'g/a'); rename('g', 'h')"));
  }

  @Test
  void calls_that_fail_commit_nothing() throws IOException {
    assertEquals(
        "d/a=1",
        afterLoss(
            STRICT,
            "mkdir('d'); put('d/a', '1', True); put('lost', '2')",
            "fails('rmdir', b'd'); fails('rename', b'none', b'd/b')",
            "fails('rename', b'lost', b'd')"));
  }

  @Test
  void a_file_is_never_lost_between_two_directories() throws IOException {
    for (Set<Job> jobs : List.of(STRICT, POSIX)) {
      assertEquals(
          "d/a=1",
          afterLoss(
              jobs,
              "mkdir('d'); put('a', '1', True); sync_dir('.')",
              "rename('a', 'd/a'); sync_dir('.')"));
    }
  }

  /** This process plays the program, because no real sync lasts as long as a test needs. */
  @Test
  void a_sync_during_which_the_power_fails_has_saved_nothing() throws IOException {
    Path path = Files.writeString(root.resolve("a"), "old");
    DataFolder folder = new DataFolder(root, _ -> {});
    PageCache cache = new PageCache(folder, _ -> {});
    RunningCalls calls = new RunningCalls(cache, new Journal(folder, Journal.Mode.USUAL, _ -> {}));
    int thread = (int) ProcessHandle.current().pid();
    Target file = Caller.target(path).orElseThrow();
    calls.begin(thread, List.of(new FileCall.Write(file, 0, 5, Extent.AT_OFFSET, Scope.NOTHING)));
    Files.writeString(path, "newer");
    calls.end(thread, OptionalLong.of(5));
    calls.begin(thread, List.of(new FileCall.Sync(file, 0, Long.MAX_VALUE, Scope.INODE)));

    calls.cutOff();
    cache.loseAll(UnsyncedFile::dropAll);
    cache.clear();

    assertEquals("old", Files.readString(path));
  }
}
