package io.mq.ctl.cluster.host;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DetachedProcessTest {

  private static final long LONGEST_MILLIS = 50_000; // Less than the processes sleep.

  @TempDir Path folder;

  @Test
  void runs_in_its_directory_with_its_environment_and_log() throws Exception {
    Path log = folder.resolve("log");
    Files.writeString(log, "before\n");

    LocalProcess process =
        start(
            List.of("/bin/sh", "-c", "pwd; echo \"$WORD\" \"$0\" >&2; exec sleep 60", "two words"),
            log);
    try {
      List<String> expected = List.of("before", folder.toRealPath().toString(), "of mq two words");
      waitFor("its output").until(() -> Files.readAllLines(log), expected::equals);
    } finally {
      assertTrue(process.signal(Signal.KILL));
    }
  }

  @Test
  void returns_the_pid_of_a_process_that_is_not_a_child() throws Exception {
    LocalProcess process = start(List.of("sleep", "60"), folder.resolve("log"));
    try {
      assertTrue(process.isAlive());
      assertEquals(
          List.of(),
          ProcessHandle.current().children().filter(each -> each.pid() == process.pid()).toList());
    } finally {
      assertTrue(process.signal(Signal.KILL));
    }
    assertTrue(process.awaitEnd(LONGEST_MILLIS));
  }

  @Test
  void a_process_lives_until_its_last_thread_has_ended() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/stat")), "needs Linux");
    String endsItsMainThread =
        "import ctypes, threading, time; threading.Thread(target=time.sleep, args=(60,)).start();"
            + " ctypes.CDLL(None).pthread_exit(None)";
    Path python = RequiredProgram.find("python3");
    LocalProcess process =
        start(List.of(python.toString(), "-c", endsItsMainThread), folder.resolve("log"));
    Path stat = Path.of("/proc", Long.toString(process.pid()), "stat");
    waitFor("a zombie").until(() -> Files.readString(stat).contains(" Z "));

    assertTrue(process.isAlive());

    assertTrue(process.signal(Signal.KILL));
    assertTrue(process.awaitEnd(LONGEST_MILLIS));
  }

  @Test
  void orphans_of_a_process_end_with_its_group() throws Exception {
    Path pid = folder.resolve("orphan");
    LocalProcess process =
        start(
            List.of("/bin/sh", "-c", "(sleep 60 & echo $! > new); mv new orphan; exec sleep 60"),
            folder.resolve("log"));
    waitFor("the orphan").until(() -> Files.exists(pid));
    ProcessHandle orphan =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    assertTrue(process.signal(Signal.KILL));
    assertTrue(process.awaitEnd(LONGEST_MILLIS));

    process.killGroup();

    assertTrue(LocalProcess.of(orphan).map(it -> it.awaitEnd(LONGEST_MILLIS)).orElse(true));
  }

  @Test
  void files_and_output_are_private() throws Exception {
    Path log = folder.resolve("log");
    Path written = folder.resolve("written");
    LocalProcess process = start(List.of("/bin/sh", "-c", "> written; exec sleep 60"), log);
    try {
      waitFor("the file").until(() -> Files.exists(written));

      assertEquals("rw-------", permissions(log));
      assertEquals("rw-------", permissions(written));
    } finally {
      assertTrue(process.signal(Signal.KILL));
    }
  }

  @Test
  void locking_makes_existing_files_private() throws Exception {
    ClusterFolder cluster = new ClusterFolder(folder.resolve("c"));
    Path node = Files.createDirectories(cluster.path().resolve("n1"));
    Path log = Files.writeString(node.resolve("log"), "x");
    Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-r--r--"));

    ClusterLock.take(cluster).close();

    assertEquals("rwx------", permissions(cluster.path()));
    assertEquals("rwx------", permissions(node));
    assertEquals("rw-------", permissions(log));
    assertEquals("rw-------", permissions(cluster.lockFile()));
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void reports_a_log_that_cannot_be_written() {
    ClusterException failure =
        assertThrows(
            ClusterException.class,
            () -> start(List.of("sleep", "60"), folder.resolve("missing/log")));

    assertTrue(failure.getMessage().startsWith("cannot start sleep: "), failure.getMessage());
  }

  private LocalProcess start(List<String> command, Path log) {
    return DetachedProcess.PLAIN.start("it", command, Map.of("WORD", "of mq"), folder, log);
  }

  @Test
  void without_setsid_perl_gives_a_process_its_own_session() throws Exception {
    assumeTrue(Files.isExecutable(Path.of(ChildProcess.WITH_PERL.getFirst())), "no perl");
    List<String> command = new ArrayList<>(ChildProcess.WITH_PERL);
    command.addAll(List.of("perl", "-e", "exit(getpgrp() == $$ ? 7 : 1)"));

    assertEquals(7, new ProcessBuilder(command).start().waitFor());
  }
}
