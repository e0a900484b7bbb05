package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.history.Operation.Outcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class FinalReadsTest {
  private long seconds;

  /** Returns a node whose first reads each time out after four seconds. */
  private Session timingOut(int node, int times) {
    return new Session() {
      private int reads;

      @Override
      public Reply perform(Call call, String key, Object argument) {
        boolean fails = reads++ < times;
        seconds += 4;
        return new Reply(
            fails ? Outcome.UNKNOWN : Outcome.OK,
            null,
            "n" + (node + 1),
            0,
            fails ? "timed out" : null);
      }

      @Override
      public String uniqueValue() {
        return "unused";
      }
    };
  }

  private String problemOf(IntFunction<Session> nodes) throws InterruptedException {
    return new FinalReads(10_000, () -> TimeUnit.SECONDS.toNanos(seconds))
        .readAll(Call.named("read"), List.of("k1"), 5, nodes)
        .problem()
        .toString();
  }

  @Test
  void the_failures_of_all_nodes_share_one_limit_and_leave_the_reads_incomplete() throws Exception {
    assertEquals("not every node returns k1: n2: timed out", problemOf(node -> timingOut(node, 2)));
  }

  @Test
  void slow_answers_do_not_use_up_the_limit() throws Exception {
    assertEquals("", problemOf(node -> timingOut(node, node == 4 ? 2 : 0)));
  }
}
