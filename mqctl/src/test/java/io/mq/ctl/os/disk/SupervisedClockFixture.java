package io.mq.ctl.os.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts a supervised Python for each test of the clock. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class SupervisedClockFixture {

  static final long MINUTE = 60_000;
  static final int SIGSTOP = 19;

  @TempDir Path folder;
  SupervisedPython program;

  @BeforeEach
  void start() throws IOException {
    for (String name : List.of("calls.py", "now.c")) {
      try (var source = getClass().getResourceAsStream("/clock/" + name)) {
        Files.copy(source, folder.resolve(name));
      }
    }
    program = new SupervisedPython(folder, Set.of(Job.CLOCK, Job.DISK));
    program.run("sys.dont_write_bytecode = True", "from calls import *");
  }

  @AfterEach
  void stop() throws IOException {
    program.close();
  }

  String inject(Effect effect) {
    FaultSpec spec =
        new FaultSpec(
            effect,
            Direction.BOTH,
            new TreeSet<>(),
            new TreeSet<>(),
            0,
            OptionalLong.of(1),
            FaultSpec.MAX_LEASE_MILLIS);
    return program.faults.add(List.of(spec)).getFirst().id();
  }

  ClockRecord record() {
    return program.supervisor.clockRecord();
  }

  void compile(String... command) throws IOException, InterruptedException {
    assertEquals(0, new ProcessBuilder(command).directory(folder.toFile()).start().waitFor());
  }

  /** Expects a command to print the seconds of a minute ago. */
  void assertIsBehind(String command) throws IOException {
    long before = Instant.now().getEpochSecond();
    long shown = Long.parseLong(program.attempt("system(r'''" + command + " ''')"));
    assertEquals("ok", program.answer());
    assertTrue(
        shown >= before - 61 && shown <= Instant.now().getEpochSecond() - 60,
        command + " is off by " + (shown - before));
  }
}
