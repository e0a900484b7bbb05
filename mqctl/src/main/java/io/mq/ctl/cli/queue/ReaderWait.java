package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.output.Pipe;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Writes into a pipe, and keeps the leases until its reader has taken the output. */
final class ReaderWait {

  /** How a wait has ended. */
  enum Result {
    TAKEN,
    READER_ENDED,
    INTERRUPTED
  }

  /** A quick reader takes a message sooner than a thread wakes up from its shortest sleep. */
  private static final long SPIN_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int PAUSES_PER_WAIT = 8;
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Pipe pipe;
  private final HeldMessages held;
  private final Consumer<String> warnings;
  private boolean hasExplained;

  ReaderWait(Pipe pipe, HeldMessages held, Consumer<String> warnings) {
    this.pipe = pipe;
    this.held = held;
    this.warnings = warnings;
  }

  /** Sends an output, and waits until {@code isTaken} accepts the reader's progress. */
  Result send(byte[] output, Predicate<Pipe.Progress> isTaken) {
    pipe.begin(output);
    long start = System.nanoTime();
    while (true) {
      // Clears the interrupt, so that the caller can still settle its leases.
      boolean isInterrupted = Thread.interrupted();
      Pipe.Progress progress = pipe.advance();
      if (isTaken.test(progress)) {
        return Result.TAKEN;
      }
      if (progress.hasReaderEnded()) {
        return Result.READER_ENDED;
      }
      if (isInterrupted) {
        warnings.accept(
            "interrupted; what the reader has not yet taken from the pipe may be delivered again.");
        return Result.INTERRUPTED;
      }
      held.renewIfDue();
      pause(System.nanoTime() - start);
    }
  }

  private void pause(long waitedNanos) {
    if (waitedNanos > QUIET_NANOS && !hasExplained) {
      hasExplained = true;
      warnings.accept(
          "waiting for the reader of stdout to take a message; a program must read this output"
              + " before it waits for mqctl to exit.");
    }
    if (waitedNanos < SPIN_NANOS) {
      Thread.onSpinWait();
    } else {
      LockSupport.parkNanos(Math.min(waitedNanos / PAUSES_PER_WAIT, MAX_PAUSE_NANOS));
    }
  }
}
