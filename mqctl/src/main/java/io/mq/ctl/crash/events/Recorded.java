package io.mq.ctl.crash.events;

import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

/** One run of the command, from which states are made. */
public final class Recorded {

  private final CallLog log;
  private final Folder last;
  private final byte[] output;
  private final OptionalInt exit;
  private final Optional<Failure> failure;

  /**
   * Creates a run.
   *
   * @param exit empty if the command had to be killed
   */
  public Recorded(CallLog log, OptionalInt exit, Optional<Failure> failure) {
    this.log = log;
    this.exit = exit;
    this.failure = failure;
    last = log.last();
    output = log.output();
  }

  public static Recorded of(Recording run, Optional<Failure> failure) {
    return new Recorded(run.log(), run.exit(), failure);
  }

  public CallLog log() {
    return log;
  }

  public Folder first() {
    return log.initial();
  }

  public Folder last() {
    return last;
  }

  public Optional<Failure> failure() {
    return failure;
  }

  public OptionalInt exit() {
    return exit;
  }

  /**
   * Without a failed call, any exit code is the usual one: a linter that mends a file exits with 1.
   */
  public boolean hasSucceeded() {
    return failure.isEmpty() ? exit.isPresent() : exit.equals(OptionalInt.of(0));
  }

  public boolean hasSucceededAt(Question question) {
    return question.exit().isPresent() && hasSucceeded();
  }

  /** Returns true if a call has failed for lack of space, and a later one has found some. */
  public boolean hasRegainedSpace(int point) {
    return failure.filter(it -> it.errno() == Failure.Errno.ENOSPC && !it.lasts()).isPresent()
        && log.calls().stream()
            .limit(point)
            .dropWhile(call -> !(call instanceof Call.Failed))
            .anyMatch(failure.get()::alsoStops);
  }

  /** Returns what a check sees of a crash after so many bytes of output. */
  public Question at(Folder folder, int said, boolean isAtEnd) {
    return new Question(folder, Arrays.copyOf(output, said), isAtEnd ? exit : OptionalInt.empty());
  }

  /** Returns what the run leaves without a crash. */
  public Question atEnd() {
    return new Question(last, output, exit);
  }
}
