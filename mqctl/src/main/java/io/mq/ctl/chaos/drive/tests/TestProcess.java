package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.Newcomers;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A running command. Nothing that it starts outlives it: its process group is killed when it ends
 * or when mqctl does, and a process that has left the group is found by a variable that it has
 * inherited.
 */
final class TestProcess {

  /** The variable that marks all processes of one run of a command. */
  private static final String MARK = "MQ_TEST_ID";

  /**
   * Leaves a process in the group that kills the group when the pipe from mqctl closes. It is not a
   * child of the command, which may wait for all of its children, and it has no {@link #MARK}, so
   * that it is not killed before it has done so.
   */
  private static final String GUARD =
      "exec 9<&0 </dev/null; "
          + "(/usr/bin/env -i /bin/sh -c 'read -r _; kill -KILL 0' <&9 >/dev/null 2>&1 &);"
          + " exec 9<&-; exec \"$@\"";

  private static final Duration LAST_OUTPUT = Duration.ofSeconds(2);

  private final Process process;
  private final String id = UUID.randomUUID().toString();
  private final long forksBefore = Newcomers.forks();
  private final OutputTail output = new OutputTail();
  private final Thread reader;

  /** Starts a command, with an empty standard input. */
  TestProcess(List<String> command, Map<String, String> variables, Path directory)
      throws IOException {
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", GUARD, "mqctl"));
    words.addAll(command);
    ProcessBuilder builder =
        new ProcessBuilder(ChildProcess.inNewSession(words))
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().putAll(variables);
    builder.environment().put(MARK, id);
    this.process = builder.start();
    // Not a virtual thread: one that waits for a pipe takes up a carrier.
    this.reader = Threads.daemon("test output", () -> output.drain(process.getInputStream()));
  }

  /**
   * Waits for the command, and then kills all that is left of it, also after an interrupt.
   *
   * @return its exit code; empty if it did not end in time
   */
  OptionalInt await(long timeoutMillis) throws InterruptedException {
    OptionalInt code;
    try {
      code =
          process.waitFor(timeoutMillis, TimeUnit.MILLISECONDS)
              ? OptionalInt.of(process.exitValue())
              : OptionalInt.empty();
    } finally {
      kill();
    }
    var _ = reader.join(LAST_OUTPUT);
    return code;
  }

  long pid() {
    return process.pid();
  }

  OutputTail output() {
    return output;
  }

  private void kill() {
    ChildProcess.killWithOffspring(process, MARK + "=" + id, forksBefore);
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      // The guard has ended already.
    }
  }
}
