package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Untested;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/** Runs the user's programs for one thread. All that the judge sees comes from here. */
public interface Worker extends AutoCloseable {

  interface Task<W extends Worker> {
    void run(W worker) throws IOException, InterruptedException;
  }

  /** Runs the command on a copy of a folder. */
  Recording record(Folder start, Intervention intervention, long deadline)
      throws IOException, InterruptedException;

  /** Returns true if the command has written to its standard error in its last run. */
  boolean hasPrintedAnError();

  /** Returns what the last run of the setup or the command has changed outside the folders. */
  Untested changedOutside(Set<Path> writtenThrough) throws IOException;

  Checker checker();

  /** Returns a checker for one state, which sees what the last run has left outside the folders. */
  Checker checkerAfterCommand();

  boolean hasLargeCopy();

  @Override
  void close();
}
