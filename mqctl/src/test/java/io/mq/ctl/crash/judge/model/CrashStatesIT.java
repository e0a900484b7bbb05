package io.mq.ctl.crash.judge.model;

import static io.mq.ctl.os.disk.FileSystemKind.BTRFS;
import static io.mq.ctl.os.disk.FileSystemKind.EXT4;
import static io.mq.ctl.os.disk.FileSystemKind.XFS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Failure.Errno;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CrashStatesIT {

  static final Set<FileSystemKind> LINUX = Set.of(EXT4, XFS, BTRFS);

  private static final Optional<Set<FileSystemKind>> EVERYWHERE = Optional.of(LINUX);
  private static final Optional<Set<FileSystemKind>> ONLY_POSIX = Optional.of(Set.of());
  private static final Optional<Set<FileSystemKind>> NOWHERE = Optional.empty();

  private static final String A = "a".repeat(4096);
  private static final String B = "b".repeat(4096);
  private static final String ZEROS = "\0".repeat(4096);

  @Test
  void a_kill_cuts_a_write_only_at_a_page_boundary() {
    Program program = new Program().given("f", "x").append("f", A + A + A);

    assertEquals(
        Set.of(1, 4096, 3 * 4096, 3 * 4096 + 1),
        states(program).stream()
            .filter(state -> !state.isAfterPowerLoss())
            .map(state -> Program.texts(state.folder()).get("f").length())
            .collect(Collectors.toSet()));
  }

  @Test
  void an_unsynced_append_can_be_lost_or_short_or_zeros_or_have_a_hole() {
    Program program = new Program().given("f", A).append("f", B + B).print("ok");

    assertEquals(EVERYWHERE, atEnd(program, Map.of("f", A)));
    assertEquals(Optional.of(Set.of(EXT4, XFS)), atEnd(program, Map.of("f", A + B)));
    assertEquals(Optional.of(Set.of(EXT4)), atEnd(program, Map.of("f", A + ZEROS + ZEROS)));
    assertEquals(EVERYWHERE, atEnd(program, Map.of("f", A + ZEROS + B)));
  }

  @Test
  void a_write_that_overwrites_and_extends_one_page_is_lost_as_a_whole() {
    Program program = new Program().given("f", "old").write("f", 0, "newer").print("ok");

    assertEquals(NOWHERE, atEnd(program, Map.of("f", "older")));
    assertEquals(Optional.of(Set.of(EXT4)), atEnd(program, Map.of("f", "old\0\0")));
  }

  @Test
  void an_overwritten_page_tears_between_sectors_but_not_on_btrfs() {
    Program program = new Program().given("f", A).write("f", 0, B);
    String torn = B.substring(0, 512) + A.substring(512);

    assertEquals(Optional.of(Set.of(EXT4, XFS)), atEnd(program, Map.of("f", torn)));
  }

  @Test
  void names_are_lost_in_the_order_of_the_journal() {
    Program program =
        new Program().given("f", "old").truncate("f", 0).create("g").create("h").print("ok");

    assertEquals(EVERYWHERE, atEnd(program, Map.of("f", "", "g", "")));
    assertEquals(ONLY_POSIX, atEnd(program, Map.of("f", "", "h", "")));
    assertEquals(NOWHERE, atEnd(program, Map.of("f", "old", "g", "", "h", "")));
  }

  @Test
  void a_synced_new_file_loses_its_name_only_under_posix() {
    Program program = new Program().create("f").append("f", "new").fsync("f").print("ok");

    assertEquals(ONLY_POSIX, atEnd(program, Map.of()));
    assertEquals(NOWHERE, atEnd(program.fsync(".").print("ok"), Map.of()));
  }

  @Test
  void the_sync_of_another_file_saves_a_name_only_if_it_commits_the_journal() {
    Program appends = new Program().given("f", "1").given("g", "1").unlink("g");
    appends.append("f", "2").fdatasync("f").print("ok");
    Program overwrites = new Program().given("f", "1").given("g", "1").unlink("g");
    overwrites.write("f", 0, "2").fdatasync("f").print("ok");

    assertEquals(Optional.of(Set.of(BTRFS)), atEnd(appends, Map.of("f", "12", "g", "1")));
    assertEquals(EVERYWHERE, atEnd(overwrites, Map.of("f", "2", "g", "1")));
    assertEquals(NOWHERE, atEnd(overwrites, Map.of("f", "1", "g", "1")));
    assertTrue(
        CrashStates.of(appends.log(), Set.of(EXT4), false).stream()
            .noneMatch(state -> state.loss() == Loss.UNRELATED_NAMES));
  }

  @Test
  void a_sync_of_a_range_saves_only_that_range() {
    Program program = new Program().given("f", A + A).store("f", 0, B).store("f", 4096, B);
    program.msync("f", 4096, 8192).print("ok");

    assertEquals(Optional.of(Set.of(EXT4, XFS)), atEnd(program, Map.of("f", A + B)));
    assertEquals(NOWHERE, atEnd(program, Map.of("f", B + A)));
  }

  @Test
  void a_sync_of_a_range_does_not_save_an_append_outside_it() {
    Program program = new Program().given("f", A).append("f", B).store("f", 0, B);
    program.msync("f", 0, 4096).print("ok");

    assertEquals(Optional.of(Set.of(EXT4, XFS)), atEnd(program, Map.of("f", B)));
  }

  @Test
  void on_ext4_fdatasync_commits_a_rename_only_along_with_a_new_size_or_block() {
    String hole = ZEROS + "x";
    Program overwrites = new Program().given("a", A).rename("a", "b").write("b", 0, B);
    Program appends = new Program().given("a", A).rename("a", "b").append("b", B);
    Program fillsHole = new Program().given("a", hole).rename("a", "b").write("b", 0, B);
    Program recycles = new Program().create("a").append("a", hole).fsync("a").rename("a", "b");
    recycles.write("b", 0, B);
    List.of(overwrites, appends, fillsHole, recycles).forEach(it -> it.fdatasync("b").print("ok"));

    assertEquals(Optional.of(Set.of(EXT4)), atEnd(overwrites, Map.of("a", B)));
    assertEquals(Optional.of(Set.of(EXT4)), atEnd(recycles, Map.of("a", B + "x")));
    assertEquals(ONLY_POSIX, atEnd(appends, Map.of("a", A + B)));
    assertEquals(ONLY_POSIX, atEnd(fillsHole, Map.of("a", B + "x")));
    assertEquals(ONLY_POSIX, atEnd(overwrites.fsync("b").print("ok"), Map.of("a", B)));
  }

  @Test
  void only_on_ext4_does_the_sync_of_another_directory_commit_a_rename() {
    Program program = new Program().mkdir("d").create("d/a").fsync("d").fsync(".");
    program.rename("d/a", "d/b").fsync(".").print("ok");

    assertEquals(Optional.of(Set.of(XFS, BTRFS)), atEnd(program, Map.of("d", "/", "d/a", "")));
  }

  @Test
  void on_btrfs_a_sync_saves_a_new_parent_but_not_a_renamed_one() {
    Program program = new Program().mkdir("d").create("d/f").fsync("d/f").print("ok");
    assertEquals(ONLY_POSIX, atEnd(program, Map.of()));

    program.rename("d", "e").append("e/f", "1").fsync("e/f").print("ok");
    assertEquals(Optional.of(Set.of(BTRFS)), atEnd(program, Map.of("d", "/", "d/f", "1")));
  }

  @Test
  void on_btrfs_a_moved_file_keeps_its_old_name_too_if_only_the_new_directory_is_synced() {
    Program program = new Program().given("a", "1").givenDirectory("d").rename("a", "d/a");
    Map<String, String> both = Map.of("a", "1", "d", "/", "d/a", "1");

    assertEquals(Optional.of(Set.of(BTRFS)), atEnd(program.fsync("d").print("ok"), both));
    assertEquals(NOWHERE, atEnd(program.fsync(".").print("ok"), both));
  }

  @Test
  void on_btrfs_a_replaced_file_returns_if_the_new_one_moves_on() {
    Program program = new Program().given("a", "old").given("t", "new").rename("t", "a").fsync("a");
    program.rename("a", "b").fsync("b").print("ok");

    assertEquals(Optional.of(Set.of(BTRFS)), atEnd(program, Map.of("a", "old", "b", "new")));
  }

  @Test
  void on_btrfs_a_rename_can_remove_a_synced_file_without_putting_the_other_in_its_place() {
    Program program = new Program().given("a", "old").given("t", "new").given("other", "");
    program.fsync("a").rename("t", "a").fsync("other").print("ok");

    assertEquals(Optional.of(Set.of(BTRFS)), atEnd(program, Map.of("t", "new", "other", "")));
  }

  @Test
  void on_btrfs_a_file_is_not_lost_because_a_synced_one_has_taken_its_former_name() {
    Program program = new Program().given("a", "kept").rename("a", "s").rename("s", "t");
    program.create("s").fsync("s").print("ok");

    assertTrue(
        CrashStates.of(program.log(), LINUX, false).stream()
            .allMatch(state -> Program.texts(state.folder()).containsValue("kept")));
  }

  @Test
  void an_overwrite_can_reach_its_block_although_the_journal_loses_that_it_has_moved() {
    String c = "c".repeat(4096);
    Program program = new Program().given("f", A + B).removeFirstPage("f").write("f", 0, c);

    assertEquals(Optional.of(Set.of(EXT4, XFS)), atEnd(program.print("ok"), Map.of("f", A + c)));
  }

  @Test
  void on_btrfs_a_new_name_can_come_with_the_new_size_and_the_old_contents() {
    Program program = new Program().given("a", "older").fsync("a").truncate("a", 0);
    program.append("a", "new").rename("a", "b").fsync(".").print("ok");

    assertEquals(Optional.of(Set.of(BTRFS)), atEnd(program, Map.of("b", "old")));
  }

  @Test
  void on_btrfs_what_a_truncation_has_cut_off_a_page_can_return_when_the_file_grows() {
    Program program = new Program().given("f", "older").truncate("f", 1).append("f", "ne");

    assertEquals(Optional.of(Set.of(BTRFS)), atEnd(program.print("ok"), Map.of("f", "old")));
  }

  @Test
  void a_lost_truncation_can_leave_zeros_in_its_last_page() {
    Program program = new Program().given("f", A + B).truncate("f", 96).print("ok");
    String left = A.substring(0, 96) + ZEROS.substring(96) + B;

    assertEquals(Optional.of(Set.of(EXT4, XFS)), atEnd(program, Map.of("f", left)));
  }

  @Test
  void on_btrfs_an_append_reads_as_zeros_only_after_another_write_has_arrived() {
    Program program = new Program().given("f", "").append("f", A).append("f", B).print("ok");

    assertEquals(Optional.of(Set.of(EXT4, BTRFS)), atEnd(program, Map.of("f", A + ZEROS)));
    assertEquals(Optional.of(Set.of(EXT4)), atEnd(program, Map.of("f", ZEROS + ZEROS)));
  }

  @Test
  void a_file_that_one_file_system_would_have_written_hides_no_loss_of_another_file() {
    Program program = new Program().given("f", "").given("g", "").given("h", "");
    program.append("f", "12").truncate("f", 1).append("g", "1").append("h", "1").print("ok");

    assertTrue(
        CrashStates.of(program.log(), Set.of(XFS), false).stream()
            .filter(state -> state.said() > 0 && state.loss() == Loss.UNSYNCED_DATA)
            .anyMatch(it -> Program.texts(it.folder()).equals(Map.of("f", "1", "g", "", "h", ""))));
  }

  @Test
  void a_range_is_removed_in_one_step_which_the_journal_can_lose() {
    Program program = new Program().given("f", A + B + A).removeFirstPage("f").print("ok");

    assertEquals(
        Set.of(Map.of("f", A + B + A), Map.of("f", B + A)),
        states(program).stream().map(it -> Program.texts(it.folder())).collect(Collectors.toSet()));
    assertEquals(EVERYWHERE, atEnd(program, Map.of("f", A + B + A)));
    assertEquals(NOWHERE, atEnd(program.fdatasync("f").print("ok"), Map.of("f", A + B + A)));
  }

  @Test
  void a_failed_append_can_be_missing_even_after_a_sync_that_succeeds() {
    Program program = new Program().given("f", A).append("f", B).fail(Errno.EIO, "f");
    program.fsync("f").print("ok");

    assertEquals(
        List.of(Map.of("f", A + B), Map.of("f", A + ZEROS), Map.of("f", A)),
        states(program).stream().map(state -> Program.texts(state.folder())).toList());
  }

  @Test
  void the_failed_sync_of_a_directory_loses_its_names_unless_the_command_could_go_on() {
    Program ignores = new Program().given("a", "1").rename("a", "b").fail(Errno.EIO, ".");
    Program goesOn = new Program().given("a", "1").rename("a", "b").fail(Errno.EIO, ".");

    assertEquals(EVERYWHERE, atEnd(ignores.print("ok"), Map.of("a", "1")));
    assertEquals(NOWHERE, atEnd(goesOn.create("c").print("ok"), Map.of("a", "1")));
  }

  @Test
  void a_failure_lasts_in_a_further_run_only_if_a_later_call_would_notice() {
    Program program = new Program().given("f", "").given("g", "").append("f", "1").fsync("f");
    program.fsync(".").append("g", "1").fsync(".").print("ok");

    assertEquals(
        List.of(
            Failure.of(Failure.Kind.WRITE, 0, 0, true), Failure.of(Failure.Kind.SYNC, 2, 1, true)),
        Failure.choose(program.log()).stream().filter(Failure::lasts).toList());
  }

  @Test
  void no_kill_falls_between_stores_whose_order_is_unknown() {
    Program program = new Program().given("f", A + A).store("f", 0, B).store("f", 4096, B);

    assertEquals(2, states(program).stream().filter(state -> !state.isAfterPowerLoss()).count());
  }

  @Test
  void the_data_of_a_failed_sync_stays_readable_and_no_later_sync_writes_it() {
    Program program = new Program().given("f", A).write("f", 0, B).fail(Errno.EIO, "f");
    program.append("f", B).fsync("f").print("ok");

    assertEquals(
        List.of(Map.of("f", B + B), Map.of("f", A + B)),
        states(program).stream().map(state -> Program.texts(state.folder())).toList());
  }

  @Test
  void few_calls_with_the_same_neighbours_are_failed_and_one_of_each_kind_first() {
    Program program = new Program().given("log", "").given("index", "").print("start");
    for (int step = 0; step < 100; step++) {
      program.append("log", A).fsync("log").print("ok " + step);
    }
    program.write("log", 0, "in place").append("index", "1");

    List<Failure> chosen = Failure.choose(program.log());

    assertEquals(
        List.of(
            Failure.of(Failure.Kind.WRITE, 100, 33, false),
            Failure.of(Failure.Kind.SYNC, 101, 33, false),
            Failure.of(Failure.Kind.WRITE, 302, 100, false)),
        chosen.subList(0, 3));
    assertEquals(9, chosen.stream().filter(failure -> !failure.lasts()).count());
  }

  @Test
  void a_long_log_gets_every_kill_but_finer_losses_only_at_some_points_of_each_kind() {
    Program program = new Program().given("f", "").given("rare", "").unlink("rare").print("gone");
    for (int step = 0; step < 3_000; step++) {
      program.append("f", "x").fsync("f");
    }

    Map<Loss, Long> counts =
        states(program).stream()
            .collect(Collectors.groupingBy(CrashState::loss, Collectors.counting()));

    assertEquals(3_002, counts.get(Loss.KILL));
    assertTrue(counts.get(Loss.ZEROED_APPEND) <= 2_000, counts::toString);
    assertTrue(counts.containsKey(Loss.LATEST_NAMES), counts::toString);
  }

  @Test
  void each_state_comes_once_and_the_notes_come_last() {
    for (int seed = 0; seed < 40; seed++) {
      List<CrashState> states = states(Program.random(seed, 40));
      Set<Object> seen = new HashSet<>();
      boolean isInNotes = false;
      for (CrashState state : states) {
        assertTrue(
            seen.add(List.of(Program.texts(state.folder()), state.promised())), "seed " + seed);
        assertFalse(isInNotes && !state.isOnlyPosix(), "seed " + seed);
        isInNotes = state.isOnlyPosix();
      }
      assertEquals(Loss.KILL, states.getFirst().loss());
    }
  }

  @Test
  void no_linux_file_system_loses_a_synced_file_that_was_left_alone() {
    int judged = 0;
    for (int seed = 0; seed < 60; seed++) {
      CallLog log = Program.random(seed, 40).log();
      List<Folder> folders = history(log);
      for (CrashState state : CrashStates.of(log, LINUX, false)) {
        for (int call = 0; call < state.point(); call++) {
          if (log.calls().get(call) instanceof Call.Sync sync
              && folders.get(call).inode(sync.inode()) instanceof Inode.File file
              && isLeftAlone(sync.inode(), folders.subList(call, state.point() + 1))) {
            String text = Program.texts(state.folder()).get(sync.path());
            if (!mayLoseItsPath(sync, log.calls().subList(0, call))) {
              assertEquals(Program.text(file), text, "seed " + seed + ": " + state);
            }
            assertEquals(file, state.folder().inode(sync.inode()), "seed " + seed + ": " + state);
            judged++;
          }
        }
      }
    }
    assertTrue(judged > 1000, "only " + judged);
  }

  @Test
  void ext4_and_xfs_leave_the_names_of_some_moment_since_a_sync_of_a_directory_has_committed() {
    for (int seed = 0; seed < 60; seed++) {
      CallLog log = Program.random(seed, 40).log();
      List<Folder> folders = history(log);
      List<Map<String, Integer>> names = folders.stream().map(CrashStatesIT::names).toList();
      for (CrashState state : CrashStates.of(log, Set.of(EXT4, XFS), false)) {
        int since = 0;
        Map<Integer, Integer> changed = new HashMap<>();
        for (int call = 0; call < state.point(); call++) {
          if (log.calls().get(call) instanceof Call.Names change) {
            for (Call.Name name : change.changes()) {
              changed.put(name.directory(), call + 1);
            }
          } else if (log.calls().get(call) instanceof Call.Sync sync
              && folders.get(call).inode(sync.inode()) instanceof Inode.Directory) {
            boolean isOnExt4 = state.fileSystems().contains(EXT4);
            since = isOnExt4 ? call : Math.max(since, changed.getOrDefault(sync.inode(), 0));
          }
        }
        assertTrue(
            names.subList(since, state.point() + 1).contains(names(state.folder())),
            "seed " + seed + ": " + state);
      }
    }
  }

  @Test
  void the_changes_between_two_states_lead_from_one_to_the_other() {
    for (int seed = 0; seed < 20; seed++) {
      Folder before = Folder.empty();
      Map<String, String> shown = new TreeMap<>();
      for (CrashState state : states(Program.random(seed, 40))) {
        for (Folder.Change change : Trees.differences(before, state.folder())) {
          shown.keySet().removeIf(path -> (path + "/").startsWith(change.path() + "/"));
          if (change.after() != null) {
            Trees.below(change.after())
                .forEach(it -> shown.put(it.path(), Program.text(it.inode())));
          }
        }
        before = state.folder();
        assertEquals(Program.texts(before), shown, "seed " + seed + ": " + state);
      }
    }
  }

  @Test
  void a_small_write_to_a_large_file_changes_one_page() {
    Bytes large = Bytes.of(A.repeat(1000).getBytes(StandardCharsets.US_ASCII));
    Bytes sparse = large.write(1L << 40, new byte[] {1});

    assertEquals(List.of(500L), large.write(500 * 4096, new byte[] {1}).pagesChangedFrom(large));
    assertEquals(List.of(1L << 28), sparse.pagesChangedFrom(large));
    assertEquals(large, sparse.resize(large.size()));
  }

  /** A later name needs more than fdatasync on ext4, and a moved parent its own sync on btrfs. */
  private static boolean mayLoseItsPath(Call.Sync sync, List<Call> earlier) {
    List<Call.Names> names =
        earlier.stream().filter(Call.Names.class::isInstance).map(Call.Names.class::cast).toList();
    long namings =
        names.stream()
            .filter(call -> call.changes().stream().anyMatch(name -> name.inode() == sync.inode()))
            .count();
    return (sync.isDataOnly() && namings > 1)
        || (sync.path().contains("/")
            && names.stream().anyMatch(call -> call.text().matches("rename .*d\\d")));
  }

  private static boolean isLeftAlone(int inode, List<Folder> folders) {
    Folder first = folders.getFirst();
    return folders.stream()
        .allMatch(f ->
            f.inode(inode).equals(first.inode(inode)) && f.paths(inode).equals(first.paths(inode)));
  }

  private static Map<String, Integer> names(Folder folder) {
    return folder.entries().stream()
        .collect(Collectors.toMap(Folder.Entry::path, Folder.Entry::number));
  }

  private static List<Folder> history(CallLog log) {
    List<Folder> folders = new ArrayList<>(List.of(log.initial()));
    log.calls().forEach(call -> folders.add(folders.getLast().after(call)));
    return folders;
  }

  private static List<CrashState> states(Program program) {
    return CrashStates.of(program.log(), LINUX, true);
  }

  /** Returns where a crash can leave these files after all has been printed. */
  private static Optional<Set<FileSystemKind>> atEnd(Program program, Map<String, String> files) {
    int said = program.log().output().length;
    return states(program).stream()
        .filter(state -> state.said() == said && Program.texts(state.folder()).equals(files))
        .map(CrashState::fileSystems)
        .findFirst();
  }
}
