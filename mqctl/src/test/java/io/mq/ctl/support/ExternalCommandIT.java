package io.mq.ctl.support;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.ctl.support.ExternalCommand.Result;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;

@Timeout(300)
@Execution(CONCURRENT)
class ExternalCommandIT {

  private static final long AMPLE = Long.MAX_VALUE;

  private final List<ProcessHandle> tree = new CopyOnWriteArrayList<>();

  private static ProcessBuilder sh(String script) {
    return new ProcessBuilder("sh", "-c", script);
  }

  /** Never reads its input, ignores SIGTERM, and has a child and a grandchild. */
  private ExternalCommand stubborn() {
    return new ExternalCommand(sh("trap '' TERM; (sleep 600; :) & wait"))
        .input("x".repeat(1 << 20))
        .startedBy(pipeline -> {
          Process process = pipeline.getFirst().start();
          waitFor("a grandchild").until(() -> process.descendants().count() == 2);
          tree.add(process.toHandle());
          process.descendants().forEach(tree::add);
          return List.of(process);
        });
  }

  /** An orphan may stay a zombie, which has no command. */
  private void awaitEndOfTree() {
    assertEquals(3, tree.size());
    waitFor("their end").until(() -> tree.stream().allMatch(it -> it.info().command().isEmpty()));
  }

  @Test
  void the_limit_kills_the_whole_tree() throws IOException {
    assertEquals(OptionalInt.empty(), stubborn().run(1).exitCode());
    awaitEndOfTree();
  }

  @Test
  void an_interrupt_kills_the_whole_tree_and_stays_pending() {
    ExternalCommand command = stubborn();
    Thread test = Thread.currentThread();
    Thread.startVirtualThread(() -> {
      waitFor("the tree").until(() -> tree.size() == 3);
      test.interrupt();
    });

    assertThrows(ClusterException.class, () -> command.run(AMPLE));

    assertTrue(Thread.interrupted());
    awaitEndOfTree();
  }

  @Test
  void a_clean_up_gets_an_english_answer_after_an_interrupt() throws IOException {
    Thread.currentThread().interrupt();
    Result result = ExternalCommand.ask(sh("sleep 0.1; echo $LC_ALL"));

    assertTrue(Thread.interrupted());
    assertEquals(new Result(OptionalInt.of(0), "C\n", ""), result);
  }

  @Test
  void full_pipes_block_nothing_and_output_is_bounded() throws IOException {
    String input = "ä".repeat(1 << 20);
    Result result =
        new ExternalCommand(sh("head -c 40000000 /dev/zero >&2; cat; exit 3"))
            .input(input)
            .run(AMPLE);

    assertEquals(OptionalInt.of(3), result.exitCode());
    assertTrue(input.equals(result.output()));
    assertEquals(ExternalCommand.MAX_OUTPUT_BYTES, result.errors().length());
  }

  @Test
  void a_process_that_is_left_behind_with_the_pipes_is_not_awaited_for_long_nor_killed()
      throws IOException {
    Result result = new ExternalCommand(sh("cat; sleep 600 & echo $!")).run(AMPLE);

    assertTrue(result.isSuccess());
    assertTrue(ProcessHandle.of(Long.parseLong(result.output().strip())).orElseThrow().destroy());
  }

  @Test
  void what_a_wrapper_prints_just_after_its_exit_is_kept() throws IOException {
    // The first part fills the pipe, so the shell cannot exit before anything is read.
    String script =
        "head -c 200000 /dev/zero; (while kill -0 $$; do :; done; sleep 0.2; echo late) &";

    assertTrue(new ExternalCommand(sh(script)).run(AMPLE).output().endsWith("late\n"));
  }

  @Test
  void a_process_that_is_left_behind_cannot_flood_the_memory() throws IOException {
    Result result = new ExternalCommand(sh("yes & echo $! >&2; sleep 0.1")).run(AMPLE);

    assertTrue(result.isSuccess());
    long flooder = Long.parseLong(result.errors().lines().findFirst().orElseThrow());
    waitFor("its end by a closed pipe")
        .until(() -> ProcessHandle.of(flooder).flatMap(it -> it.info().command()).isEmpty());
  }

  @Test
  void a_pipeline_fails_if_its_first_program_does() throws IOException {
    assertEquals(
        new Result(OptionalInt.of(0), "A\n", ""),
        new ExternalCommand(sh("echo a"), sh("tr a A")).run(AMPLE));
    assertEquals(
        new Result(OptionalInt.of(4), "", "no\n"),
        new ExternalCommand(sh("echo no >&2; exit 4"), sh("exec sleep 600")).run(AMPLE));
  }
}
