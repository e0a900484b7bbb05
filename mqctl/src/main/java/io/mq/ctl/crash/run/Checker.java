package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Folder;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Runs the user's check on one state at a time. Not thread-safe. */
interface Checker extends AutoCloseable {

  /** The check has not answered in time, and was killed. */
  final class Timeout extends Exception {
    private static final long serialVersionUID = 1;
  }

  /** Prepares the scene for a new process of the check. */
  interface Start {
    void prepare() throws IOException;
  }

  /**
   * Returns what is wrong with a state, if anything.
   *
   * @param said what the command had printed
   */
  Optional<String> check(Folder state, byte[] said, Duration limit)
      throws IOException, InterruptedException, Timeout;

  /** Ends the processes of the check. The next state starts it again. */
  @Override
  void close();
}
