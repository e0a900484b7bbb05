package io.mq.ctl.chaos.drive.tests;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.load.WorkloadPlan.Option;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real commands, without a cluster. */
@Timeout(180)
class TestRunIT extends PlainHost {

  @TempDir Path folder;

  private final HistoryBuilder history = new HistoryBuilder(History.Header.of("tests", 1));

  @Override
  public List<String> commandLine(List<String> command) {
    return command;
  }

  @Override
  public Map<String, String> variables() {
    return Map.of();
  }

  @Override
  public Path folder() {
    return new AssertionFolder(folder.resolve("tests")).create().path();
  }

  @Override
  public Map<String, AssertionFolder> assertionsOfNodes() {
    return Map.of("n1", new AssertionFolder(folder));
  }

  private void script(String name, String text) throws IOException {
    Path file = Files.createDirectories(folder.resolve("my tests")).resolve(name);
    assertTrue(Files.writeString(file, "#!/bin/sh\n" + text).toFile().setExecutable(true));
  }

  private TestRun run(Option... options) {
    return new TestRun(
        new TestPlan(List.of(), Optional.of("my tests"), folder),
        this,
        new WorkloadPlan("tests", 3, 0, 1, WorkloadPlan.Sessions.NONE, 0, List.of(options)),
        1,
        RunClock.startNow(),
        new HistoryRecorder(history));
  }

  private List<Operation> tests() {
    return history.build().operations().stream().filter(TestsWorkload.TEST::is).toList();
  }

  private String verdict() {
    return Workloads.check(history.build(), CheckSettings.DEFAULT).verdict().line();
  }

  private long lines(String file) throws IOException {
    return Files.exists(folder.resolve(file)) ? Files.readAllLines(folder.resolve(file)).size() : 0;
  }

  private static boolean overlap(Operation a, Operation b) {
    return a.op() != b.op() && a.callIndex() < b.returnIndex() && b.callIndex() < a.returnIndex();
  }

  @Test
  void each_prefix_runs_beside_only_what_it_may() throws Exception {
    for (String name :
        List.of("first_a", "parallel_driver_b", "serial_driver_c", "anytime_d", "finally_e")) {
      script(name, "echo >> " + name + "; sleep 0.15");
    }

    try (TestRun run = run()) {
      assertTrue(run.prepare(0, false));
      run.start();
      waitFor("all drivers")
          .until(() -> lines("serial_driver_c") > 3 && lines("parallel_driver_b") > 3);
      run.stop();
      run.await();
      run.finish(0);
    }

    List<Operation> tests = tests();
    assertEquals("first_a", tests.getFirst().topic());
    assertEquals("finally_e", tests.getLast().topic());
    assertTrue(lines("anytime_d") > 1);
    for (Operation test : tests) {
      assertEquals(TestEnd.PASSED, TestEnd.of(test));
      for (Operation other : tests.stream().filter(each -> overlap(test, each)).toList()) {
        String pair = test.topic() + " " + other.topic();
        assertTrue(
            pair.matches("(parallel|anytime).* (parallel|anytime).*|serial.* any.*|any.* serial.*"),
            pair);
      }
    }
  }

  @Test
  void eventually_kills_the_drivers_with_all_that_they_started() throws Exception {
    script(
        "serial_driver_a",
        """
        setsid -f sh -c 'echo $$ >> pids; exec sleep 600'
        (env -i sh -c 'echo $$ >> pids; exec sleep 600' &)
        echo $$ >> pids; exec sleep 600
        """);
    script("eventually_b", "true");

    try (TestRun run = run()) {
      assertTrue(run.prepare(0, false));
      run.start();
      waitFor("three processes").until(() -> lines("pids") == 3);
      run.stop();
      run.await();
      run.finish(0);
    }

    assertEquals(
        List.of(TestEnd.CANCELLED, TestEnd.PASSED), tests().stream().map(TestEnd::of).toList());
    for (String pid : Files.readAllLines(folder.resolve("pids"))) {
      waitFor("the end of " + pid)
          .until(() ->
              ProcessHandle.of(Long.parseLong(pid))
                  .flatMap(left -> left.info().command())
                  .isEmpty());
    }
  }

  @Test
  void a_singleton_that_hangs_runs_once_and_keeps_finally_from_running() throws Exception {
    script("singleton_driver_a", "exec yes");
    script("finally_b", "true");

    try (TestRun run = run(new Option(TestPlan.TIMEOUT, "200ms"))) {
      assertTrue(run.prepare(0, false));
      run.start();
      waitFor("the time limit").until(run::isOver);
      run.await();
      run.finish(0);
    }

    assertEquals(List.of(TestEnd.HUNG), tests().stream().map(TestEnd::of).toList());
    assertTrue(
        verdict().startsWith("UNDECIDED the test \"singleton_driver_a\" did not end"), verdict());
  }

  @Test
  void a_wait_that_ends_before_its_limit_convicts_no_one() throws Exception {
    List<String> command = List.of("sh", "-c", "echo >> runs; test ! -e broken");
    List<Option> limit = List.of(new Option(TestsWorkload.BACK_WITHIN, "10m"));
    try (TestRun run =
        new TestRun(
            new TestPlan(command, Optional.empty(), folder),
            this,
            new WorkloadPlan("tests", 1, 0, 1, WorkloadPlan.Sessions.NONE, 0, limit),
            1,
            RunClock.startNow(),
            new HistoryRecorder(history))) {
      assertTrue(run.prepare(0, false));
      Files.createFile(folder.resolve("broken"));
      Thread.startVirtualThread(() -> {
        waitFor("a failure").until(() -> run.progress().contains("failed"));
        run.giveUp();
      });
      run.finish(600_000);
    }

    assertTrue(verdict().startsWith("UNDECIDED") && !verdict().contains("10m"), verdict());
  }

  @Test
  void no_test_runs_before_the_setup_is_complete() throws Exception {
    script("anytime_a", "true");

    try (TestRun run = run(new Option(TestPlan.AWAIT_SETUP, "100ms"))) {
      assertFalse(run.prepare(0, false));
    }
    assertTrue(verdict().startsWith("UNDECIDED no node reported setup_complete"), verdict());
  }

  @Test
  void the_failed_assertion_of_a_node_ends_the_tests() throws Exception {
    Files.writeString(
        folder.resolve("sdk.jsonl"), "{\"antithesis_setup\":{\"status\":\"complete\"}}\n");
    script(
        "anytime_a",
        """
        echo '{"antithesis_assert":{"assert_type":"always","id":"sum","condition":false}}' >> sdk.jsonl
        """);

    try (TestRun run = run(new Option(TestPlan.AWAIT_SETUP, "2m"))) {
      assertTrue(run.prepare(0, false));
      run.start();
      waitFor("the assertion").until(run::isOver);
    }

    assertTrue(verdict().endsWith("the assertion always \"sum\" failed in n1"), verdict());
  }

  @Test
  void no_assertion_is_lost_to_the_next_program_that_empties_the_file() throws Exception {
    script(
        "singleton_driver_a",
        """
        for id in 1 2 3 4 5; do
          echo '{"antithesis_assert":{"assert_type":"reachability","id":"'$id'"}}' > "$ANTITHESIS_SDK_LOCAL_OUTPUT"
        done
        """);

    try (TestRun run = run()) {
      assertTrue(run.prepare(0, false));
      run.start();
      waitFor("the driver").until(run::isOver);
      run.await();
    }

    assertEquals(5, history.build().operations().stream().filter(TestsWorkload.ASSERT::is).count());
  }

  @Test
  void drivers_that_never_ran_or_never_ended_are_named() throws Exception {
    script("serial_driver_a", "echo >> began; exec sleep 600");
    script("serial_driver_b", "echo >> began; exec sleep 600");
    script("eventually_c", "true");

    try (TestRun run = run()) {
      assertTrue(run.prepare(0, false));
      run.start();
      waitFor("a driver").until(() -> lines("began") == 1);
      run.stop();
      run.await();
      run.noteGaps();
    }

    assertEquals(
        List.of("(never ended)", "(never ran)"),
        history.build().operations().stream()
            .filter(TestsWorkload.SKIP::is)
            .map(skip -> skip.topic().split(" ", 2)[1])
            .sorted()
            .toList());
  }
}
