package io.mq.ctl.crash.judge.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.crash.drive.record.FolderReader;
import io.mq.ctl.crash.drive.record.Recorder;
import io.mq.ctl.crash.drive.record.Setting;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.os.disk.Supervisor;
import io.mq.ctl.os.linux.MountTable;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.Timers.SystemTimers;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same random programs on the disk of a cluster's node and on that of a crash test. */
class BothDisksIT {

  private static final int PROGRAMS = Integer.getInteger("programs", 30);

  @TempDir Path home;
  private final SystemTimers timers = new SystemTimers();
  private final FaultTable faults = new FaultTable(TreeSet::new, timers, _ -> {});

  @BeforeEach
  void copyScripts() throws IOException {
    for (String name : List.of("disks.py", "random_program.py", "full_disk.py")) {
      Files.writeString(home.resolve(name), RealDisk.script(name));
    }
  }

  @AfterEach
  void stopTimers() {
    timers.close();
  }

  private ProcessBuilder python(Path data, String arguments) {
    ProcessBuilder builder =
        new ProcessBuilder(
            "sh", "-c", "\"$0\" -S " + arguments, RequiredProgram.find("python3").toString());
    builder.environment().put("PYTHONPATH", home.toString());
    return builder.directory(data.toFile()).redirectError(Redirect.INHERIT);
  }

  private Path prepared(String arguments) throws Exception {
    Path data = Files.createTempDirectory(home, "data").toRealPath();
    assertEquals(0, python(data, arguments).start().waitFor());
    return data;
  }

  private CallLog record(Path data, String arguments, Intervention intervention) throws Exception {
    File output = Files.createTempFile(home, "output", "").toFile();
    Recording run =
        Recorder.record(
            python(data, arguments)
                .redirectOutput(output)
                .redirectError(home.resolve("errors").toFile()),
            new Setting(Roots.of(List.of(data)), MountTable.read(), List.of(), Set.of(), Map.of()),
            Folder.empty(),
            intervention,
            System.nanoTime() + TimeUnit.MINUTES.toNanos(2));
    assertEquals(Optional.empty(), run.gap());
    return run.log();
  }

  private static List<String> printed(CallLog log) {
    return new String(log.output(), StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void a_full_disk_ends_each_call_as_a_real_one_does() throws Exception {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "no right to use loop devices");
    assumeTrue(!Files.getFileStore(home).type().equals("tmpfs"), "tmpfs does not show its holes");
    RequiredProgram.find("mkfs.ext4");
    List<String> real =
        python(prepared("-c pass"), "-m full_disk real").start().inputReader().lines().toList();
    Path data = prepared("-m full_disk prepare");
    Intervention staysFull = Intervention.fail(Failure.of(Failure.Kind.WRITE, 0, 0, true));

    assertTrue(real.stream().anyMatch(line -> line.endsWith("ENOSPC")), real.toString());
    assertIterableEquals(
        real, printed(record(prepared("-m full_disk prepare"), "-m full_disk calls", staysFull)));
    try (Supervisor node = new Supervisor(data, Set.of(Supervisor.Job.DISK), faults, _ -> {})) {
      faults.add(
          List.of(
              new FaultSpec(
                  new Effect.FullDisk(0),
                  Direction.BOTH,
                  new TreeSet<>(),
                  new TreeSet<>(),
                  0,
                  OptionalLong.of(1),
                  600_000)));
      assertIterableEquals(
          real, node.start(python(data, "-m full_disk calls")).inputReader().lines().toList());
    }
  }

  @Test
  void a_power_loss_of_a_node_leaves_a_state_that_the_model_of_crashes_allows() throws Exception {
    String prepare = "-c 'import random_program; random_program.prepare(\".\")'";
    List<String> unexplained = new ArrayList<>();
    int losses = 0;
    for (int seed = 1; seed <= PROGRAMS; seed++) {
      int steps = 4 + seed % 12;
      String program = "-m random_program btrfs %d %d 0 0".formatted(seed, steps);
      CallLog log = record(prepared(prepare), program, Intervention.NONE);
      Path data = prepared(prepare);
      try (Supervisor node = new Supervisor(data, Set.of(Supervisor.Job.DISK), faults, _ -> {})) {
        List<String> lines =
            node.start(python(data, program + "; read -r _"))
                .inputReader()
                .lines()
                .limit(steps)
                .toList();
        PowerLoss loss =
            node.losePower(seed % 2 == 0 ? OptionalLong.empty() : OptionalLong.of(seed))
                .orElseThrow();
        if (!lines.equals(printed(log)) || !node.record(0).unmodelled().isEmpty()) {
          continue; // The temporary folder lacks one of its calls, or the run would be UNDECIDED.
        }
        if (loss.kinds().contains(Loss.TORN_PAGE.label())
            || (loss.names() > 0 && log.calls().stream().anyMatch(Call.Chmod.class::isInstance))) {
          continue; // The comparison knows only whole pages, and a node never loses a change of
          // mode.
        }
      }
      Folder left = FolderReader.read(Roots.of(List.of(data)));
      String lost = RealDisk.differences(left, log.last());
      losses += lost.isEmpty() ? 0 : 1;
      Replay replay = new Replay(log);
      if (Stream.of(FileSystemKind.values())
          .allMatch(kind ->
              new AllowedStates(replay, log.calls().size(), kind).explain(left).isEmpty())) {
        unexplained.add("Seed %d ran %s and left:%n%s".formatted(seed, printed(log), lost));
      }
    }

    assertEquals("", String.join("\n", unexplained));
    assertTrue(losses > PROGRAMS / 5, "only " + losses + " programs have lost anything");
  }
}
