package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.QueueChecker;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeHistoryIT {

  private static final int OPERATIONS = 20_000;

  @Test
  void history_of_a_correct_queue_is_ok() {
    for (int seed = 0; seed < 10; seed++) {
      List<Operation> history = simulate(seed, OPERATIONS, 0.01 * seed);
      assertEquals(
          new Verdict.Ok(OPERATIONS, "all linearizable"),
          new QueueChecker().check(history).verdict());
    }
  }

  @Test
  void finds_one_lost_message() {
    List<Operation> history = simulate(1, OPERATIONS, 0);
    Operation get = someGet(history);
    history.remove(get);

    CheckReport report = new QueueChecker().check(history);

    Violation violation =
        assertInstanceOf(Verdict.Violated.class, report.verdict(), report::toString).violation();
    assertEquals(Violation.Kind.LOST, violation.kind());
    assertEquals(get.value(), violation.subHistory().getFirst().value());
    assertTrue(violation.subHistory().size() <= 3, violation::toString);
    assertEquals(List.of(get.value()), report.accounting().lostValues());
  }

  @Test
  void finds_one_duplicate() {
    List<Operation> history = simulate(2, OPERATIONS, 0.01);
    Operation first = someGet(history);
    int place = emptyGetAfter(history, first);
    history.set(place, returning(history.get(place), first.value()));

    Verdict verdict = new QueueChecker().check(history).verdict();

    Violation violation = assertInstanceOf(Verdict.Violated.class, verdict).violation();
    assertEquals(Violation.Kind.DUPLICATE, violation.kind());
    assertEquals(3, violation.subHistory().size());
  }

  @Test
  void search_handles_hundreds_of_duplicate_values() {
    List<Operation> history = simulate(3, 300, 0, 3);
    List<Operation> renamed =
        history.stream()
            .map(o -> o.value() == null ? o : returning(o, "v" + o.value().hashCode() % 50))
            .toList();

    assertEquals(
        new Verdict.Ok(300, "all linearizable"), new QueueChecker().check(renamed).verdict());
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 1_000_000})
  void registers_with_unknown_outcomes_are_decided(int values) {
    SplittableRandom random = new SplittableRandom(values);
    SimulatedObject registers = new SimulatedObject.Registers(random, 0, 20, values);
    History history = simulate(random, "lin-kv", registers, OPERATIONS, 0.01, 20);

    assertEquals(
        new Verdict.Ok(OPERATIONS, "all linearizable"),
        Workloads.check(history, CheckSettings.DEFAULT).verdict());
  }

  @Test
  void finds_one_stale_read() {
    SplittableRandom random = new SplittableRandom(7);
    SimulatedObject registers = new SimulatedObject.Registers(random, 0, 5, 1_000_000);
    History correct = simulate(random, "lin-kv", registers, OPERATIONS, 0.01, 8);
    List<Operation> operations = new ArrayList<>(correct.operations());
    Operation read =
        operations.stream()
            .skip(OPERATIONS / 2)
            .filter(o -> o.kind() == Operation.Kind.READ && o.outcome() == Operation.Outcome.OK)
            .findFirst()
            .orElseThrow();
    Operation overwritten =
        operations.stream()
            .filter(o -> o.kind() == Operation.Kind.WRITE && o.outcome() == Operation.Outcome.OK)
            .filter(o -> o.topic().equals(read.topic()))
            .findFirst()
            .orElseThrow();
    operations.set(operations.indexOf(read), returning(read, overwritten.value()));
    History history = new History(correct.header(), operations, List.of(), false);

    Verdict verdict = Workloads.check(history, CheckSettings.DEFAULT).verdict();

    Violation violation = assertInstanceOf(Verdict.Violated.class, verdict).violation();
    assertEquals(Violation.Kind.STALE_READ, violation.kind());
    assertTrue(violation.subHistory().size() <= 4, violation::toString);
  }

  private static List<Operation> simulate(long seed, int operations, double unknown) {
    return simulate(seed, operations, unknown, 8);
  }

  private static List<Operation> simulate(long seed, int operations, double unknown, int clients) {
    SplittableRandom random = new SplittableRandom(seed);
    return new ArrayList<>(
        simulate(random, "queue", new SimulatedObject.Queue(random), operations, unknown, clients)
            .operations());
  }

  private static History simulate(
      SplittableRandom random,
      String workload,
      SimulatedObject object,
      int operations,
      double unknown,
      int clients) {
    HistoryBuilder builder = new HistoryBuilder(History.Header.of(workload, 1));
    new SimulatedClients(random, new HistoryRecorder(builder), object, clients, unknown)
        .run(operations);
    return builder.build();
  }

  private static Operation someGet(List<Operation> history) {
    return history.stream()
        .skip(history.size() / 3)
        .filter(o -> o.kind() == Operation.Kind.DEQUEUE && o.value() != null)
        .findFirst()
        .orElseThrow();
  }

  private static int emptyGetAfter(List<Operation> history, Operation first) {
    for (int place = history.indexOf(first); place < history.size(); place++) {
      Operation later = history.get(place);
      if (later.foundEmpty() && later.callIndex() > first.returnIndex()) {
        return place;
      }
    }
    throw new AssertionError("no empty get after " + first.describe());
  }

  private static Operation returning(Operation o, Object value) {
    boolean isGet = o.kind() == Operation.Kind.DEQUEUE;
    return new Operation(
        o.op(),
        o.process(),
        o.f(),
        o.topic(),
        isGet ? null : value,
        isGet ? value : null,
        o.outcome(),
        o.callIndex(),
        o.callNanos(),
        o.returnIndex(),
        o.returnNanos(),
        o.node(),
        o.status(),
        o.error());
  }
}
