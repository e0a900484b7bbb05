package io.mq.ctl.crash.judge.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.Waits;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.judge.model.RealDisk.Run;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import io.mq.ctl.os.trace.Syscall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the model against ext4, XFS and btrfs. {@code -Dprograms=1000} runs that many programs on
 * each, and {@code -Dprograms.first} is the seed of the first one.
 */
class RealFileSystemsIT {

  private static final int PROGRAMS = Integer.getInteger("programs", 60);
  private static final long FIRST = Long.getLong("programs.first", 1);

  /** A wrong belief about syncs, planted by giving the model the sync that it would amount to. */
  enum Mistake {
    FDATASYNC_COMMITS_A_RENAME(FileSystemKind.EXT4, "51 79 141"),
    ANY_DIRECTORY_COMMITS_A_RENAME(FileSystemKind.XFS, "10 28 46"),
    ANY_FILE_COMMITS_A_RENAME(FileSystemKind.BTRFS, "9 10 12");

    final FileSystemKind kind;

    /** Programs that show it. Any one is enough, since a timer of the kernel may commit too. */
    final String seeds;

    Mistake(FileSystemKind kind, String seeds) {
      this.kind = kind;
      this.seeds = seeds;
    }

    CallLog plantIn(CallLog log) {
      List<Call> calls = new ArrayList<>();
      int changed = Folder.ROOT;
      for (Call call : log.calls()) {
        changed =
            call instanceof Call.Names names ? names.changes().getFirst().directory() : changed;
        calls.add(
            call instanceof Call.Sync sync && sync.inode() != Folder.NONE
                ? believed(sync, log, changed)
                : call);
      }
      return new CallLog(log.initial(), calls);
    }

    private Call believed(Call.Sync sync, CallLog log, int changed) {
      boolean isOfFile = log.initial().inode(sync.inode()) instanceof Inode.File;
      return switch (this) {
        case FDATASYNC_COMMITS_A_RENAME ->
            new Call.Sync("fsync", sync.inode(), sync.path(), sync.from(), sync.to(), false);
        case ANY_DIRECTORY_COMMITS_A_RENAME -> isOfFile ? sync : Call.Sync.fsync(changed, ".");
        case ANY_FILE_COMMITS_A_RENAME -> isOfFile ? Call.Sync.fsync(changed, ".") : sync;
      };
    }
  }

  @TempDir Path folder;

  @BeforeEach
  void needsRoot() {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "no right to use loop devices");
  }

  @ParameterizedTest
  @EnumSource
  void random_programs_leave_only_states_that_the_model_allows(FileSystemKind kind)
      throws Exception {
    List<String> unexplained = new ArrayList<>();
    Map<Loss, Integer> seen = new EnumMap<>(Loss.class);
    int copies = 0;
    try (RealDisk disk = new RealDisk(kind, folder)) {
      for (long seed = FIRST; seed < FIRST + PROGRAMS; seed++) {
        Run run = disk.run(seed);
        unexplained.addAll(judge(run, run.log(), kind, seen));
        copies += run.crashes().size();
      }
    }
    System.out.printf(
        "%s: %d programs, %d copies, %d not allowed; losses: %s%n",
        kind.label(), PROGRAMS, copies, unexplained.size(), seen);

    assertEquals("", String.join("\n", unexplained));
    assertTrue(seen.containsKey(Loss.UNSYNCED_DATA), "the copies have lost nothing");
  }

  @ParameterizedTest
  @EnumSource
  void a_planted_mistake_is_caught(Mistake mistake) throws Exception {
    List<String> unexplained = new ArrayList<>();
    Map<Loss, Integer> seen = new EnumMap<>(Loss.class);
    try (RealDisk disk = new RealDisk(mistake.kind, folder)) {
      for (String seed : mistake.seeds.split(" ", -1)) {
        Run run = disk.run(Long.parseLong(seed));
        assertEquals(List.of(), judge(run, run.log(), mistake.kind, seen));
        unexplained.addAll(judge(run, mistake.plantIn(run.log()), mistake.kind, seen));
      }
    }

    assertFalse(unexplained.isEmpty());
  }

  @Test
  void the_programs_know_each_call_that_the_recorder_follows() throws IOException {
    String source = RealDisk.script("random_program.py");
    Set<Syscall> unused = EnumSet.allOf(Syscall.class);
    unused.removeIf(
        call -> source.matches("(?s).*[\"']" + call.name().toLowerCase(Locale.ROOT) + "[\"'].*"));

    assertEquals(Set.of(Syscall.PTRACE, Syscall.IO_SETUP, Syscall.IO_URING_SETUP), unused);
  }

  @Test
  void a_killed_run_leaves_no_loop_device_and_no_mount() throws Exception {
    try (RealDisk disk = new RealDisk(FileSystemKind.EXT4, folder)) {
      Process process = disk.process();
      process.outputWriter().append("1\n".repeat(1_000)).flush();
      Thread.ofPlatform().daemon().start(disk::skipAnswers);
      Waits.waitFor("an image on the outer one").until(() -> loopDevicesOf(process) > 1);
      assertFalse(Files.readString(Path.of("/proc/self/mountinfo")).contains(folder.toString()));

      process.destroyForcibly();

      Waits.waitFor("the end of its loop devices").until(() -> loopDevicesOf(process) == 0);
    }
  }

  private long loopDevicesOf(Process process) throws IOException {
    try (Stream<Path> devices = Files.list(Path.of("/sys/block"))) {
      return devices
          .map(RealFileSystemsIT::imageOf)
          .filter(image -> image.contains("disks-" + process.pid() + "-"))
          .count();
    }
  }

  private static String imageOf(Path device) {
    try {
      return Files.readString(device.resolve("loop/backing_file"));
    } catch (IOException e) {
      return ""; // It is no loop device, or is not attached.
    }
  }

  /** Counts the losses in the copies of a run, and describes the copies that a log cannot leave. */
  static List<String> judge(Run run, CallLog log, FileSystemKind kind, Map<Loss, Integer> seen) {
    Replay replay = new Replay(log);
    List<String> unexplained = new ArrayList<>();
    if (run.hasShortWrite()) {
      seen.merge(Loss.SHORT_WRITE, 1, Integer::sum);
    }
    run.crashes()
        .forEach((point, real) -> {
          Optional<Set<Loss>> losses = new AllowedStates(replay, point, kind).explain(real);
          losses.orElse(Set.of()).forEach(loss -> seen.merge(loss, 1, Integer::sum));
          if (losses.isEmpty()) {
            unexplained.add(
                "Seed %d ran:%n%s%nA power loss after %s left:%n%s"
                    .formatted(
                        run.seed(),
                        run.story(),
                        replay.call(point - 1).text(),
                        RealDisk.differences(real, replay.disk(point).running)));
          }
        });
    return unexplained;
  }
}
