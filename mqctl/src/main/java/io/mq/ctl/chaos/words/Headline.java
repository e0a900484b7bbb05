package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.shared.check.Accounting;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The first line of a violation: when it came, what went wrong, and what else a reader must know.
 */
public record Headline(Occasion occasion, Failure failure, List<Remark> remarks) {

  /** Returns the same headline with further remarks. */
  public Headline with(List<Remark> more) {
    return new Headline(occasion, failure, Stream.concat(remarks.stream(), more.stream()).toList());
  }

  /** What the evidence links to a violation. */
  public sealed interface Occasion {
    /** An occasion that has no details. */
    enum Plain implements Occasion {
      NO_FAULT,
      /**
       * No fault of this trial had begun, but earlier trials had injected some into its cluster.
       */
      EARLIER_TRIALS,
      BEFORE_FIRST_TEST,
      ALL_RESTARTED,
      UNKNOWN
    }

    record After(List<FaultSpan> faults) implements Occasion {}

    record During(List<FaultSpan> faults) implements Occasion {}

    record Storm(Situation situation, boolean hasEnded) implements Occasion {}

    record RivalLeaders(List<String> nodes, long term) implements Occasion {}

    record StaleLeader(String node) implements Occasion {}
  }

  /** What went wrong. A limit is the time for coming back, as the user wrote it. */
  public sealed interface Failure {
    record WrongAnswer(Violation violation, Accounting counts) implements Failure {}

    /** An invariant is broken, which its checker has explained in a clause. */
    record Broken(Sentence explanation) implements Failure {}

    record Exited(Exit exit) implements Failure {}

    record LoggedBug(BugLine bug) implements Failure {}

    record NotReady(String node, boolean isRunning, Optional<String> limit) implements Failure {}

    record NotBack(Sentence problem, Optional<String> limit) implements Failure {}

    /**
     * A run of the user's tests has failed.
     *
     * @param quote the line of its output that says why
     */
    record TestFailed(Operation test, Optional<String> quote) implements Failure {}

    record TestKeepsFailing(Operation test, Optional<String> quote, String limit)
        implements Failure {}

    record WorkLost(Operation test, Optional<String> quote, String limit) implements Failure {}
  }

  /** A sentence that follows the first one. */
  public sealed interface Remark {
    /** A remark that has no details. */
    enum Plain implements Remark {
      NO_SINGLE_FAULT,
      CONTROL_PASSED
    }

    /** The tests did not pass without faults either, and perhaps failed in the same way. */
    record ControlFailed(String folder, boolean isAlike) implements Remark {}

    /** A clause that counts the answers that broke the API, and quotes one. */
    record BrokeApi(Sentence clause) implements Remark {}

    /** No node starts after a power loss. It has the words of one, unless the headline has them. */
    record NoNodeStarts(Optional<LastWords> words) implements Remark {}

    record LastWords(String node, String line) {}

    record TestSaid(String quote) implements Remark {}

    /**
     * The new error that most likely shows the bug, and another one that went on after the faults.
     */
    record ServiceLogged(NewError first, boolean hasEnded, Optional<NewError> lasting)
        implements Remark {}

    record DeadConnections(List<String> nodes) implements Remark {}

    /** Some nodes were stopped while others may still have been catching up. */
    record TooFast(List<String> stopped, List<String> behind) implements Remark {}

    /** The one loss that can have held what was acknowledged. */
    record Unsynced(String node, PowerLoss loss) implements Remark {}

    record Dropped(List<PowerLoss> losses) implements Remark {}
  }
}
