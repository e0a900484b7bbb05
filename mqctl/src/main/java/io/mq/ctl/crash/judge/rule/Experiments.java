package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Recorded;
import java.io.IOException;
import java.util.Optional;

/**
 * The further runs of the command without a fault that the judge can ask for, to see what one run
 * alone cannot show. Each returns nothing if the run is incomplete.
 */
public interface Experiments {

  Optional<Recorded> on(Folder start) throws IOException, InterruptedException;

  /** Runs it when the time of day differs from that of the first run. */
  Optional<Recorded> inLaterSecond(Folder start) throws IOException, InterruptedException;

  /** Runs it on made-up data, if that is safe. */
  Optional<Recorded> onMadeUp(Folder start) throws IOException, InterruptedException;

  /** Returns true if the command has written to its standard error in its last run. */
  boolean hasPrintedAnError();
}
