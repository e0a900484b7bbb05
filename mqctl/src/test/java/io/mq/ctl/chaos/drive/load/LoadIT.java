package io.mq.ctl.chaos.drive.load;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.WorkloadPlan.Sessions;
import io.mq.ctl.chaos.drive.run.FakeSystem;
import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.shared.history.HistoryEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import io.mq.shared.history.HistoryRecorder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoadIT {

  private final List<HistoryEvent> history = new CopyOnWriteArrayList<>();
  private final FakeSystem system = new FakeSystem(true);
  private final Generator workload = QueueWorkload.generator("", 1, 2_000);
  private final Load load =
      new Load(
          new WorkloadPlan("queue", 2, 800, 1, Sessions.NONE, 9_000, List.of()),
          system,
          workload,
          1,
          RunClock.startNow(),
          new HistoryRecorder(history::add));

  @BeforeEach
  void two_clients_work() throws InterruptedException {
    workload.prepare(load.client("setup", false, 0));
    load.start();
  }

  @AfterEach
  void close() {
    load.close();
  }

  private List<OperationEvent> ends(HistoryEvent.Type type) {
    return history.stream()
        .filter(OperationEvent.class::isInstance)
        .map(OperationEvent.class::cast)
        .filter(event -> event.type() == type)
        .toList();
  }

  private static void await(Callable<Boolean> condition) {
    waitFor("the clients").until(condition);
  }

  @Test
  void short_timeouts_lead_to_unknown_outcomes_until_they_end() throws Exception {
    system.answerMillis = 20;
    Runnable end = load.limitTimeout(5);
    await(() -> ends(HistoryEvent.Type.INFO).size() >= 5);

    end.run();

    int before = ends(HistoryEvent.Type.OK).size();
    await(() -> ends(HistoryEvent.Type.OK).size() >= before + 5);
  }

  @Test
  void extra_clients_stop_and_are_reused() throws Exception {
    for (int i = 0; i < 2; i++) {
      long before = ofExtraClients();
      Runnable end = load.addClients(3);
      await(() -> ofExtraClients() >= before + 20);
      end.run();
      long[] last = {-1};
      await(() -> last[0] == (last[0] = ofExtraClients()) && usualClientsGoOn());
    }
    load.stop();

    assertEquals(
        Set.of("x1", "x2", "x3"),
        ends(HistoryEvent.Type.INVOKE).stream()
            .map(event -> event.process().replaceFirst("[.].*", ""))
            .filter(client -> client.startsWith("x"))
            .collect(Collectors.toSet()));
  }

  @Test
  void half_of_the_clients_pause_until_they_resume() throws Exception {
    await(() -> clientsSince(0) == 2);

    Runnable end = load.pauseClients();
    await(() -> clientsSince(ends(HistoryEvent.Type.INVOKE).size() - 50) == 1);

    int before = ends(HistoryEvent.Type.INVOKE).size();
    end.run();
    await(() -> clientsSince(before) == 2);
  }

  /** Returns how many clients have begun an operation after the first {@code count} ones. */
  private long clientsSince(int count) {
    return ends(HistoryEvent.Type.INVOKE).stream()
        .skip(Math.max(0, count))
        .map(event -> event.process().replaceFirst("[.].*", ""))
        .filter(process -> process.startsWith("c"))
        .distinct()
        .count();
  }

  private long ofExtraClients() {
    return ends(HistoryEvent.Type.INVOKE).stream()
        .filter(event -> event.process().startsWith("x"))
        .count();
  }

  private boolean usualClientsGoOn() {
    int before = ends(HistoryEvent.Type.INVOKE).size();
    await(() -> ends(HistoryEvent.Type.INVOKE).size() >= before + 20);
    return true;
  }

  @Test
  void a_system_that_becomes_slow_without_a_fault_gets_less_load() throws Exception {
    await(() -> !ends(HistoryEvent.Type.OK).isEmpty());
    load.adapt(true);
    assertTrue(load.chokedAt().isEmpty());

    system.answerMillis = 1_850; // More than a fifth of the timeout.

    await(() -> {
      load.adapt(true);
      return load.chokedAt().isPresent();
    });
  }

  @Test
  void the_clients_of_a_storm_disconnect_before_the_final_reads() throws Exception {
    AtomicInteger open = new AtomicInteger();
    Connector counting =
        (name, node, withSession) -> {
          Connector.Client real = system.connect(name, node, withSession);
          open.incrementAndGet();
          return new Connector.Client() {
            @Override
            public Reply invoke(Request request, int timeoutMillis) {
              return real.invoke(request, timeoutMillis);
            }

            @Override
            public void close() {
              open.decrementAndGet();
            }
          };
        };
    try (Load storm =
        new Load(
            WorkloadPlan.DEFAULT,
            counting,
            workload,
            1,
            RunClock.startNow(),
            new HistoryRecorder(_ -> {}))) {
      storm.aimed().writeMany(0);
      await(() -> open.get() == 5);

      storm.stop();

      assertEquals(0, open.get());
    }
  }
}
