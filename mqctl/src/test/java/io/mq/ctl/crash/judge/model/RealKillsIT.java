package io.mq.ctl.crash.judge.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.crash.drive.record.Recorder;
import io.mq.ctl.crash.drive.record.Setting;
import io.mq.ctl.crash.drive.worker.StateFolder;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.disk.Loss;
import io.mq.ctl.os.linux.MountTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the model with what seeded random programs leave in a real folder. */
class RealKillsIT {

  private static final int CALLS = 40;

  @TempDir Path folder;

  /** A run in a folder of its own. */
  private record Run(ProcessBuilder command, Path data, Path output) {}

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void a_real_kill_leaves_one_of_the_recorded_runs_states(int seed) throws Exception {
    Program program = Program.random(seed, CALLS);
    Run whole = prepare(program, CALLS);
    CallLog log = record(whole, Intervention.NONE).log();
    assertEquals(read(whole.data()), Program.texts(log.last()));
    List<CrashState> states = CrashStates.of(log, CrashStatesIT.LINUX, false);

    for (int calls : new Random(seed).ints(4, 0, CALLS).toArray()) {
      Run killed = prepare(program, calls);
      assertEquals(128 + 9, killed.command().start().waitFor());
      assertIsKillState(killed, states);
    }
    Run killedByRecorder = prepare(program, CALLS);
    assertTrue(record(killedByRecorder, Intervention.kill(CALLS / 2, Optional.empty())).isHit());
    assertIsKillState(killedByRecorder, states);
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 8})
  void a_real_folder_shows_one_state_after_another(int seed) throws IOException {
    StateFolder shown = new StateFolder(Roots.of(List.of(folder)), false);
    CallLog log = Program.random(seed, CALLS).log();

    for (CrashState state : CrashStates.of(log, CrashStatesIT.LINUX, true)) {
      shown.showIn(state.folder(), folder);
      assertEquals(Program.texts(state.folder()), read(folder), state::toString);
    }
  }

  private static void assertIsKillState(Run run, List<CrashState> states) throws IOException {
    Map<String, String> left = read(run.data());
    long said = Files.size(run.output());
    assertTrue(
        states.stream()
            .filter(state -> state.loss() == Loss.KILL && state.said() >= said)
            .anyMatch(state -> Program.texts(state.folder()).equals(left)),
        "no state has the files " + left.keySet());
  }

  private Run prepare(Program program, int killAfter) throws IOException {
    Path home = Files.createTempDirectory(folder, "run").toRealPath();
    Path data = Files.createDirectory(home.resolve("data"));
    Path source = Files.writeString(home.resolve("program.py"), program.python(killAfter));
    Path output = Files.createFile(home.resolve("output"));
    ProcessBuilder command =
        new ProcessBuilder(RequiredProgram.find("python3").toString(), "-IS", source.toString())
            .directory(data.toFile())
            .redirectOutput(output.toFile())
            .redirectError(Files.createFile(home.resolve("errors")).toFile());
    return new Run(command, data, output);
  }

  private static Recording record(Run run, Intervention intervention) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    Setting setting =
        new Setting(
            Roots.of(List.of(run.data())), MountTable.read(), List.of(), Set.of(), Map.of());
    Recording recording =
        Recorder.record(run.command(), setting, Folder.empty(), intervention, deadline);
    assertEquals(Optional.empty(), recording.gap());
    return recording;
  }

  private static Map<String, String> read(Path root) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.skip(1).toList()) {
        texts.put(
            root.relativize(path).toString(),
            Files.isDirectory(path) ? "/" : Files.readString(path, StandardCharsets.ISO_8859_1));
      }
    }
    return texts;
  }
}
