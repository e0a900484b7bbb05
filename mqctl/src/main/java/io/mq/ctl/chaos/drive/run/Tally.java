package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.cluster.trigger.Outcomes;
import io.mq.shared.history.HistoryEvent;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Counts the outcomes of the operations that were called since a fault last began or ended. One
 * that was already under way then says nothing about the fault. Thread-safe.
 */
final class Tally implements Consumer<HistoryEvent> {

  /** The history of the user's tests records these like operations. */
  private static final Set<String> NOTES =
      Set.of(TestsWorkload.ASSERT.f(), TestsWorkload.DOUBT.f(), TestsWorkload.SKIP.f());

  private long lastCalledOp = -1;
  private long firstCountedOp;
  private long acknowledged;
  private long failed;
  private long unknown;

  @Override
  public synchronized void accept(HistoryEvent event) {
    switch (event) {
      case FaultEvent _ -> {
        firstCountedOp = lastCalledOp + 1;
        acknowledged = 0;
        failed = 0;
        unknown = 0;
      }
      case OperationEvent operation -> count(operation);
    }
  }

  private void count(OperationEvent event) {
    if (event.op() < firstCountedOp || NOTES.contains(event.f())) {
      return;
    }
    switch (event.type()) {
      case INVOKE -> lastCalledOp = event.op();
      case OK -> acknowledged++;
      case FAIL -> failed++;
      case INFO -> unknown++;
    }
  }

  synchronized Outcomes outcomes() {
    return new Outcomes(acknowledged, failed, unknown);
  }
}
