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

  /**
   * Returns what is wrong with a command line, without running it.
   *
   * @param isWhole false if these are only its first words
   */
  default Optional<String> mistake(List<String> words, boolean isWhole) {
    return Optional.empty();
  }

  /**
   * Returns whether the last command, which has failed with this exit code, was itself mistaken: it
   * named an unknown node, for example, or ran a script that did.
   */
  default boolean wasMistaken(int exitCode) {
    return exitCode == Result.INVALID;
  }

  /** Returns whether the reader of an output has ended, as {@code head} does. */
  default boolean isUnread(PrintWriter out) {
    return out.checkError();
  }

  /** Returns a runner for another thread; empty if commands cannot run concurrently. */
  default Optional<CommandRunner> forBackground() {
    return Optional.empty();
  }
}
