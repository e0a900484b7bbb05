package io.mq.ctl.chaos.drive.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.WorkloadPlan.Sessions;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** After the faults, a node is asked for each kind of request that it has served before them. */
class AskingIT {

  private static Generator workload(String name) {
    return Workloads.named(name).generator(new Workload.Setup("", 2, 1, false));
  }

  private static Load load(Generator workload, Predicate<Request> serves) {
    Connector node =
        (_, _, _) ->
            new Connector.Client() {
              @Override
              public Reply invoke(Request request, int timeoutMillis) {
                return serves.test(request)
                    ? new Reply(Operation.Outcome.OK, null, "n1", 0, null)
                    : Reply.unavailable("n1", "refused");
              }

              @Override
              public void close() {}
            };
    WorkloadPlan plan = new WorkloadPlan("queue", 1, 100, 1, Sessions.NONE, 9_000, List.of());
    return new Load(plan, node, workload, 1, RunClock.startNow(), new HistoryRecorder(_ -> {}));
  }

  @Test
  void locks_that_stay_held_after_lost_answers_do_not_count_against_a_node() {
    try (Load load = load(workload("lock"), it -> !Set.of("k1", "k2").contains(it.key()))) {
      assertEquals(List.of(), load.askFor(Set.of("acquire", "release"), 0, "n1"));
      assertTrue(load.counts().service().hasServedSince("n1", "release", 0));
    }
  }

  @Test
  void a_node_need_not_serve_again_what_has_only_prepared_the_workload() throws Exception {
    Generator queue = workload("queue");
    try (Load load = load(queue, _ -> true)) {
      queue.prepare(load.client("setup", false, 0));
      load.start();
      load.stop();

      Set<String> served = load.counts().service().servedBetween("n1", 0, Long.MAX_VALUE);
      assertTrue(Set.of("enqueue", "dequeue").containsAll(served), served.toString());
    }
  }

  @Test
  void a_slow_node_is_asked_until_the_kind_that_it_refuses_has_come_up() {
    Iterator<String> kinds = List.of("read", "cas").iterator();
    Generator readThenCas =
        Generator.repeating("k1", client -> client.perform(Call.named(kinds.next()), "k1", null));
    Predicate<Request> onlyReadsSlowly =
        request -> {
          boolean isRead = request.call().f().equals("read");
          LockSupport.parkNanos(Duration.ofMillis(isRead ? 2_100 : 0).toNanos());
          return isRead;
        };

    try (Load load = load(readThenCas, onlyReadsSlowly)) {
      assertEquals(List.of("cas"), load.askFor(Set.of("read", "cas"), 0, "n1"));
    }
  }
}
