package io.mq.ctl.chaos.drive.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntBinaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ConvergenceIT {

  /** No test that waited for this limit would pass. */
  private static final long AN_HOUR = 3_600_000;

  private static final long A_MOMENT = 200;
  private static final int EVERYTHING = 1_000;
  private static final int REFUSES = -1;

  static Stream<String> workloads() {
    return Stream.of(
        "g-set",
        "set-full",
        "g-counter",
        "pn-counter",
        "bank",
        "txn-list-append",
        "txn-rw-register");
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void nodes_that_have_everything_are_not_waited_for(String workload) throws Exception {
    Replicas system = new Replicas(workload);

    assertTrue(system.converge(AN_HOUR, (_, _) -> 0));

    system.assertVerdict("OK");
    assertEquals(system.readsOf("drain").size(), system.readsOf("early-drain").size());
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void nodes_that_agree_on_an_old_state_are_waited_for(String workload) throws Exception {
    Replicas system = new Replicas(workload);

    assertTrue(system.converge(AN_HOUR, (_, reads) -> reads < 4 ? EVERYTHING : 0));

    system.assertVerdict("OK");
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void a_node_that_lacks_only_the_last_change_is_waited_for(String workload) throws Exception {
    Replicas system = new Replicas(workload);

    assertFalse(system.converge(A_MOMENT, (node, _) -> node));

    assertEquals(List.of(), system.readsOf("drain"));
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void data_that_is_there_at_first_and_then_vanishes_is_lost(String workload) throws Exception {
    Replicas system = new Replicas(workload);
    int onePass = 2 * system.generator.finalState().orElseThrow().reads().size();

    assertFalse(system.converge(A_MOMENT, (_, reads) -> reads < onePass ? 0 : EVERYTHING));
    system.drainWithLag(EVERYTHING);

    system.assertVerdict("VIOLATION");
  }

  @Test
  void a_node_that_refuses_may_still_be_loading_and_is_waited_for() throws Exception {
    Replicas system = new Replicas("g-set");

    assertTrue(system.converge(AN_HOUR, (node, reads) -> node == 1 && reads < 6 ? REFUSES : 0));

    assertEquals(
        List.of("n0", "n1"), system.readsOf("drain").stream().map(Operation::node).toList());
    system.assertVerdict("OK");
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void a_write_of_unknown_outcome_may_never_take_effect(String workload) throws Exception {
    Replicas system = new Replicas(workload);
    system.writeWithUnknownOutcome();

    assertTrue(system.converge(AN_HOUR, (_, _) -> 1));

    system.assertVerdict("OK");
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void a_write_of_unknown_outcome_may_reach_the_nodes_while_they_are_read(String workload)
      throws Exception {
    Replicas system = new Replicas(workload);
    system.writeWithUnknownOutcome();

    assertTrue(system.converge(AN_HOUR, (node, reads) -> reads < 2 + 4 * node ? 1 : 0));

    system.assertVerdict("OK");
  }

  @Test
  void the_reads_before_the_final_ones_do_not_make_up_for_too_little_load() throws Exception {
    Replicas system = new Replicas("g-set");
    assertTrue(system.converge(AN_HOUR, (_, _) -> 0));
    int all = system.history().operations().size();

    String line =
        Workloads.check(system.history(), CheckSettings.DEFAULT.withMinimum(all)).verdict().line();

    assertTrue(line.startsWith("UNDECIDED only " + (all - 2) + " operations succeeded"), line);
  }

  /** Two nodes with one log of changes, of which each may lack the end. Has run some load. */
  private static final class Replicas {

    private final List<Request> log = new ArrayList<>();
    private final RunClock clock = RunClock.startNow();
    private final HistoryBuilder builder;
    private final Generator generator;
    private final RecordedClient writer;
    private final List<RecordedClient> readers;
    private Outcome outcomeOfWrites = Outcome.OK;

    /** Takes a node and the number of reads so far, and returns how many changes it lacks. */
    private IntBinaryOperator lag = (_, _) -> 0;

    private int reads;
    private History history;

    Replicas(String name) {
      Map<String, String> options = new HashMap<>(Map.of("consistency", "read-committed"));
      Workload workload = Workloads.named(name).with(options);
      options.putAll(workload.impliedOptions());
      builder = new HistoryBuilder(History.Header.of(name, 1).with(options));
      generator = workload.generator(new Workload.Setup("", 1, 2, false));
      Load load =
          new Load(
              WorkloadPlan.DEFAULT,
              (_, node, _) -> connect(node),
              generator,
              1,
              clock,
              new HistoryRecorder(builder));
      writer = load.client("c1", true, 0);
      readers = List.of(load.client("drain1", true, 0), load.client("drain2", true, 1));
      assertTrue(generator.isServed(writer));
      Random random = new Random(1);
      for (int i = 0; i < 8 && !name.equals("bank"); i++) {
        generator.operate(writer, random);
      }
      assertTrue(generator.isServed(writer));
    }

    void writeWithUnknownOutcome() {
      outcomeOfWrites = Outcome.UNKNOWN;
      assertFalse(generator.isServed(writer));
    }

    boolean converge(long limitMillis, IntBinaryOperator lagFromNow) throws InterruptedException {
      lag = lagFromNow;
      reads = 0;
      return Convergence.await(generator.finalState().orElseThrow(), readers, clock, limitMillis);
    }

    void drainWithLag(int changes) throws InterruptedException {
      lag = (_, _) -> changes;
      assertEquals(Generator.Drained.COMPLETE, generator.drain(readers::get, A_MOMENT));
    }

    private History history() {
      history = history == null ? builder.build() : history;
      return history;
    }

    List<Operation> readsOf(String process) {
      return history().operations().stream().filter(o -> o.process().startsWith(process)).toList();
    }

    void assertVerdict(String word) {
      String line = Workloads.check(history(), CheckSettings.DEFAULT).verdict().line();
      assertTrue(line.startsWith(word), line);
    }

    private Connector.Client connect(int node) {
      return new Connector.Client() {
        @Override
        public Reply invoke(Request request, int timeoutMillis) {
          return answer(node, request);
        }

        @Override
        public void close() {}
      };
    }

    private Reply answer(int node, Request request) {
      boolean isRead =
          request.call().type().equals("read")
              || (request.call().type().equals("txn")
                  && steps(request).allMatch(step -> step.getFirst().equals("r")));
      int lacking = isRead ? lag.applyAsInt(node, reads++) : 0;
      if (lacking == REFUSES) {
        return new Reply(Outcome.FAIL, null, "n" + node, 0, "loading");
      }
      Store store = new Store();
      log.subList(0, Math.max(0, log.size() - lacking)).forEach(store::apply);
      if (!isRead) {
        log.add(request);
      }
      return isRead || outcomeOfWrites == Outcome.OK
          ? new Reply(Outcome.OK, store.apply(request), "n" + node, 0, null)
          : new Reply(Outcome.UNKNOWN, null, "n" + node, 0, "timed out");
    }
  }

  private static Stream<List<?>> steps(Request transaction) {
    return Values.elements(transaction.argument()).stream().map(Values::elements);
  }

  /** The state of one node, for any of the workloads. */
  private static final class Store {

    private final List<Object> values = new ArrayList<>();
    private final Map<Object, Object> keys = new HashMap<>();

    Object apply(Request request) {
      List<?> parts = Values.elements(request.argument());
      switch (request.call().type()) {
        case "add", "open" -> values.addAll(parts);
        case "transfer" -> {
          move((Long) parts.get(0), -(Long) parts.get(2));
          move((Long) parts.get(1), (Long) parts.get(2));
        }
        case "txn" -> {
          return steps(request).map(this::step).toList();
        }
        default -> {
          return request.key().endsWith("counter")
              ? (Object) values.stream().mapToLong(Long.class::cast).sum()
              : List.copyOf(values);
        }
      }
      return null;
    }

    private void move(long account, long amount) {
      values.set((int) account, (Long) values.get((int) account) + amount);
    }

    private List<?> step(List<?> step) {
      Object key = step.get(1);
      if (step.getFirst().equals("r")) {
        return Arrays.asList("r", key, keys.get(key));
      }
      List<Object> list = new ArrayList<>(Values.elements(keys.get(key)));
      list.add(step.get(2));
      keys.put(key, step.getFirst().equals("append") ? list : step.get(2));
      return step;
    }
  }
}
