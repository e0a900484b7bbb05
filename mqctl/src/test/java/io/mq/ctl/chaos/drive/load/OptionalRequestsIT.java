package io.mq.ctl.chaos.drive.load;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.Habit;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client may crash on anything that it has not declared. */
class OptionalRequestsIT {

  private static final List<ClientFeature> OF_CLIENTS =
      List.of(ClientFeature.DELETE, ClientFeature.REPEAT, ClientFeature.PADDING);

  private final Map<String, Object> registers = new HashMap<>();
  private final Set<ClientFeature> used = ConcurrentHashMap.newKeySet();
  private final AtomicInteger requests = new AtomicInteger();

  private synchronized Reply answer(Request request) {
    requests.incrementAndGet();
    request
        .extras()
        .keySet()
        .forEach(it ->
            used.add(it.equals(Request.PADDING) ? ClientFeature.PADDING : ClientFeature.REPEAT));
    switch (request.call().f()) {
      case "read" -> {}
      case "write", "cas" ->
          registers.put(request.key(), Values.elements(request.argument()).getLast());
      default -> {
        used.add(ClientFeature.DELETE);
        registers.remove(request.key());
      }
    }
    Object value = request.call().f().equals("read") ? registers.get(request.key()) : null;
    return new Reply(Operation.Outcome.OK, value, "n1", 0, null);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void a_client_gets_exactly_what_it_has_declared(int bits) throws InterruptedException {
    Set<ClientFeature> declared =
        OF_CLIENTS.stream()
            .filter(it -> (bits >> OF_CLIENTS.indexOf(it) & 1) == 1)
            .collect(Collectors.toSet());
    Connector connector =
        (_, _, _) ->
            new Connector.Client() {
              @Override
              public Reply invoke(Request request, int timeoutMillis) {
                return answer(request);
              }

              @Override
              public boolean supports(ClientFeature feature) {
                return declared.contains(feature);
              }

              @Override
              public void close() {}
            };
    Generator generator = Workloads.named("lin-kv").generator(new Workload.Setup("", 3, 3, true));
    generator.setHabits(Set.of(Habit.values()));
    WorkloadPlan plan =
        new WorkloadPlan("lin-kv", 2, 10_000, 3, WorkloadPlan.Sessions.NONE, 9_000, List.of());
    try (Load load =
        new Load(
            plan, connector, generator, 1, RunClock.startNow(), new HistoryRecorder(_ -> {}))) {
      assertTrue(generator.isServed(load.client("setup", false, 0)));
      load.start();

      waitFor("the requests").until(() -> requests.get() > 1_000 && used.containsAll(declared));
    }

    assertEquals(declared, used);
  }
}
