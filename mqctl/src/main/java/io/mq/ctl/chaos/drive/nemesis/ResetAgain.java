package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.AimedFault;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.support.ClusterException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Repeats a reset at its point after the recovery, for the time of one request. This is an
 * experiment of mqctl, and no fault of the run, so the history does not have it.
 */
record ResetAgain(PlannedFault plan, Target target) {

  private static final long POLL_MILLIS = 5;

  /** Returns true if the reset strikes while a question is asked, and the answer is yes. */
  boolean confirms(BooleanSupplier question) throws InterruptedException {
    try {
      // The schedule has counted the point's occurrences in one request, or over several.
      return confirms(question, 1) || confirms(question, plan.cue().aim().orElseThrow().times());
    } catch (ClusterException e) {
      return false; // Without the experiment, the doubt stays.
    }
  }

  private boolean confirms(BooleanSupplier question, int times) throws InterruptedException {
    AimedFault fault = AimedFault.arm(plan, target, times);
    Optional<Trap.Strike> strike = Optional.empty();
    try {
      CompletableFuture<Boolean> answer =
          CompletableFuture.supplyAsync(question::getAsBoolean, Thread.ofVirtual()::start);
      while (!answer.isDone()) {
        Thread.sleep(POLL_MILLIS);
        if (strike.isEmpty()) {
          strike = fault.strike();
          strike.ifPresent(it -> fault.inject(it).clear().run());
        }
      }
      return answer.join() && strike.isPresent();
    } finally {
      if (strike.isEmpty()) {
        fault.cancel();
      }
    }
  }
}
