package io.mq.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The count of JVMs includes those that have left their parent, and it can fail a build. */
class CostsTest {

  /** Above all real pids, so that none is that of this JVM. */
  private static final long FIRST_PID = 5_000_000;

  @TempDir private Path folder;

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_jvm_counts_once_if_it_has_the_mark_of_this_test() throws Exception {
    Path java = Files.createSymbolicLink(folder.resolve("java"), Path.of("/bin/sh"));
    Offspring offspring = new Offspring("MARK=" + folder);
    List<ProcessHandle> orphans = List.of(orphan(java, "another"), orphan(java, folder.toString()));
    try {
      for (ProcessHandle each : orphans) {
        Path name = Path.of("/proc/" + each.pid() + "/comm");
        await().atMost(Duration.ofMinutes(2)).until(() -> Files.readString(name).equals("java\n"));
      }

      assertEquals(1, offspring.look().jvms());
      assertEquals(1, offspring.look().jvms());
    } finally {
      orphans.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void a_jvm_without_the_mark_counts_if_its_parent_has_it_whichever_pid_is_lower()
      throws IOException {
    process(FIRST_PID + 1, "java", FIRST_PID + 2, "");
    process(FIRST_PID + 2, "sh", 1, "MARK=ours");
    process(FIRST_PID + 3, "java", FIRST_PID + 2, "");
    process(FIRST_PID + 5, "sh", 1, "MARK=ours");
    process(FIRST_PID + 4, "java", FIRST_PID + 5, "");
    process(FIRST_PID + 6, "java", 1, "");

    assertEquals(3, new Offspring(folder, "MARK=ours").look().jvms());
  }

  @Test
  void a_jvm_without_the_mark_counts_if_its_parent_ends_during_the_look() throws IOException {
    Offspring offspring = new Offspring(folder, "MARK=ours");
    Path parent = process(FIRST_PID, "sh", 1, "MARK=ours");
    assertEquals(0, offspring.look().jvms());

    process(FIRST_PID + 1, "java", FIRST_PID, "");
    Files.delete(parent.resolve("stat"));

    assertEquals(1, offspring.look().jvms());
  }

  /** Writes the folder that {@code /proc} has for a process. */
  private Path process(long pid, String program, long parent, String variable) throws IOException {
    Path process = Files.createDirectory(folder.resolve(Long.toString(pid)));
    Files.writeString(
        process.resolve("stat"), "%d (%s) S %d%s".formatted(pid, program, parent, " 0".repeat(48)));
    Files.writeString(process.resolve("environ"), variable + '\0');
    return process;
  }

  /** Starts a program that stops itself, through a shell that ends at once. */
  private static ProcessHandle orphan(Path program, String mark) throws Exception {
    String script = "\"$0\" -c 'kill -STOP $$; exit' > /dev/null 2>&1 & echo $!";
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script, program.toString());
    builder.environment().put("MARK", mark);
    Process shell = builder.start();
    long pid = Long.parseLong(shell.inputReader().readLine());
    shell.waitFor();
    return ProcessHandle.of(pid).orElseThrow();
  }

  @Test
  void a_build_fails_above_its_budget_or_with_a_forbidden_skip() throws IOException {
    Cost three = new Cost("ThreeIT", 1, 2, 3, List.of());
    Cost skipped = new Cost("SkippedIT", 0, 0, 1, List.of("no etcd"));

    assertTrue(passes("forbidden", "3", three));
    assertFalse(passes("allowed", "3", three, skipped));
    assertTrue(passes("allowed", "none", three, skipped));
    assertFalse(passes("forbidden", "none", three, skipped));
  }

  private boolean passes(String skipping, String budget, Cost... costs) throws IOException {
    Path files = Files.createDirectories(folder.resolve("costs"));
    Files.write(files.resolve("1.tsv"), List.of(costs).stream().map(Cost::line).toList());
    return Summary.passes(files.toString(), Instant.EPOCH.toString(), skipping, budget);
  }
}
