package io.mq.ctl.chaos.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.ctl.chaos.workload.Call.Shape;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Clients add small numbers to a counter and read it. Each final read must return the sum of all
 * acknowledged additions and any of those whose outcome is unknown. Other reads may lag behind.
 */
final class CounterWorkload implements Workload {

  static final Workload G_COUNTER = new CounterWorkload("g-counter", 0);
  static final Workload PN_COUNTER = new CounterWorkload("pn-counter", -5);

  /** As in Maelstrom, so that a counter of 32 bits suffices. */
  private static final int MAX_DELTA = 4;

  private static final Call ADD =
      Call.named("add")
          .taking("delta")
          .saying(add -> "add " + show(add.argument()) + " to " + add.topic());
  private static final Call READ = Call.named("read").returning("value", Shape.WHOLE_NUMBER);
  private static final Call FINAL_READ = FinalReads.of(READ);

  private static final Violation.Kind WRONG_SUM =
      new Violation.Kind("WRONG_SUM", "a counter is not the sum of what was added");

  private final String name;
  private final int minDelta;

  private CounterWorkload(String name, int minDelta) {
    this.name = name;
    this.minDelta = minDelta;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<Call> calls() {
    return List.of(ADD, READ, FINAL_READ);
  }

  @Override
  public String promise() {
    return "all sums right";
  }

  @Override
  public Generator generator(Setup setup) {
    String key = setup.prefix() + name;
    return new Generator() {
      @Override
      public List<String> keys() {
        return List.of(key);
      }

      @Override
      public void operate(Session client, RandomGenerator random) {
        if (random.nextBoolean()) {
          client.perform(READ, key, null);
        } else {
          client.perform(ADD, key, random.nextLong(minDelta, MAX_DELTA + 1));
        }
      }

      @Override
      public boolean isServed(Session client) {
        return client.perform(ADD, key, 1L).isOk() && client.perform(READ, key, null).isOk();
      }

      @Override
      public Drained drain(IntFunction<Session> clients, long idleMillis)
          throws InterruptedException {
        return FinalReads.afterConvergence(FINAL_READ, keys(), setup.nodes(), clients, idleMillis);
      }
    };
  }

  @Override
  public void check(History history, Findings findings) {
    Workload.byKey(history).forEach((key, operations) -> check(key, operations, findings));
  }

  private static void check(String key, List<Operation> operations, Findings findings) {
    List<Operation> finalReads = operations.stream().filter(FINAL_READ::succeeded).toList();
    if (finalReads.isEmpty()) {
      findings.undecided(key + " was not read after the run, so its sum is unknown");
    }
    List<Operation> additions =
        operations.stream().filter(o -> ADD.is(o) && o.outcome() != Outcome.FAIL).toList();
    try {
      for (Operation read : finalReads) {
        if (!check(key, additions, read, findings)) {
          return;
        }
      }
    } catch (NumberFormatException e) {
      findings.undecided("an addition to " + key + " is not a whole number of 64 bits");
    }
  }

  /** Returns false if there is no need to check more reads. */
  private static boolean check(
      String key, List<Operation> additions, Operation read, Findings findings) {
    List<Operation> evidence = new ArrayList<>(additions);
    evidence.removeIf(addition -> addition.callIndex() > read.returnIndex());
    long certain = 0;
    Set<Long> uncertain = new HashSet<>(List.of(0L));
    for (Operation addition : evidence) {
      long delta = Long.parseLong(String.valueOf(addition.argument()));
      if (addition.returnIndex() < read.callIndex()) {
        certain += delta;
      } else {
        uncertain.addAll(uncertain.stream().map(sum -> sum + delta).toList());
      }
      if (uncertain.size() > findings.settings().searchSteps()) {
        findings.undecided("too many outcomes are unknown to tell what " + key + " must contain");
        return false;
      }
    }
    if (read.result() instanceof Long sum && uncertain.contains(sum - certain)) {
      return true;
    }
    evidence.add(read);
    long least = certain + Collections.min(uncertain);
    long most = certain + Collections.max(uncertain);
    String explanation =
        "the final read by %s found %s in %s %s, but the acknowledged additions make %s."
            .formatted(
                read.process(),
                show(read.result()),
                key,
                at(read.returnNanos()),
                least == most ? least : least + " to " + most);
    findings.violation(new Violation(WRONG_SUM, key, explanation, List.of(read), evidence));
    return false;
  }
}
