package io.mq.ctl.chaos.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import java.util.List;

/**
 * A queue that may deliver a message several times and in any order, but must deliver it before a
 * final read finds the queue empty. Other tools record its histories.
 */
final class AtLeastOnceQueueWorkload implements Workload {

  private static final Call FINAL_READ = FinalReads.of(QueueWorkload.DEQUEUE);

  @Override
  public String name() {
    return "at-least-once-queue";
  }

  @Override
  public List<Call> calls() {
    return List.of(
        QueueWorkload.CREATE_TOPIC, QueueWorkload.ENQUEUE, QueueWorkload.DEQUEUE, FINAL_READ);
  }

  @Override
  public String promise() {
    return "no message lost";
  }

  @Override
  public boolean isRunnable() {
    return false;
  }

  @Override
  public Generator generator(Setup setup) {
    throw new UnsupportedOperationException(name() + " can only be checked");
  }

  @Override
  public void check(History history, Findings findings) {
    Workload.byKey(history)
        .forEach((key, operations) -> ElementChecker.checkQueue(key, operations, findings));
  }
}
