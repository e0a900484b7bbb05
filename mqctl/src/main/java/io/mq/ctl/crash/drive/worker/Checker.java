package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Runs the user's check on one state at a time. Not thread-safe. */
public interface Checker extends AutoCloseable {

  /** Prepares the scene for a new process of the check. */
  interface Start {
    void prepare() throws IOException;
  }

  /** Returns nothing if the check has not answered in time, and was killed. */
  Optional<Outcome> check(Question question, Duration limit)
      throws IOException, InterruptedException;

  /** Ends the processes of the check. The next state starts it again. */
  @Override
  void close();
}
