package io.mq.ctl.chaos.drive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.trigger.Condition;
import io.mq.ctl.cluster.trigger.Outcomes;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.history.HistoryRecorder;
import org.junit.jupiter.api.Test;

class TallyTest {

  private final Tally tally = new Tally();
  private final HistoryRecorder history = new HistoryRecorder(tally);

  private long call() {
    return history.invoke(0, "c1", "enqueue", "t", "a");
  }

  @Test
  void an_operation_counts_only_if_no_fault_has_begun_or_ended_since_its_call() {
    history.ok(0, call(), null, "n1", 0);
    long before = call();
    assertEquals(new Outcomes(1, 0, 0), tally.outcomes());

    long fault = history.beginFault(0, "kill", "", "n1");
    history.ok(0, before, null, "n1", 0);
    history.fail(0, call(), "n1", 0, "refused");
    history.info(0, call(), "n1", 0, "timeout");
    history.info(0, call(), "n1", 0, "timeout");
    long during = call();
    assertEquals(new Outcomes(0, 1, 2), tally.outcomes());

    history.endFault(0, fault, "kill", "", "n1");
    history.ok(0, during, null, "n1", 0);
    assertEquals(Outcomes.NONE, tally.outcomes());
  }

  @Test
  void a_condition_outside_of_a_schedule_cannot_count_operations() {
    String refusal =
        assertThrows(ClusterException.class, () -> Condition.parseWithLogs("failed > 0"))
            .getMessage();

    assertTrue(refusal.contains("only a schedule can use it"), refusal);
  }
}
