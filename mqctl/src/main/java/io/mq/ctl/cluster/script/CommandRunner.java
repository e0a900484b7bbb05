package io.mq.ctl.cluster.script;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** Runs command lines of {@code mqctl}. */
public interface CommandRunner {

  /**
   * Runs a command and returns its exit code. Results go to {@code out}, messages to {@code err}.
   */
  int run(List<String> words, PrintWriter out, PrintWriter err);

  /** Returns a runner for another thread; empty if commands cannot run concurrently. */
  default Optional<CommandRunner> forBackground() {
    return Optional.empty();
  }
}
