package io.mq.ctl.chaos.workload;

import static io.mq.shared.history.Values.show;

import io.mq.ctl.chaos.workload.Call.Shape;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import java.util.List;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Clients add small numbers to a counter and read it. Each final read must return the sum of all
 * acknowledged additions and any of those whose outcome is unknown. Other reads may lag behind, but
 * must be the sum of some of the additions.
 */
final class CounterWorkload implements Workload {

  static final Workload G_COUNTER = new CounterWorkload("g-counter", 0);
  static final Workload PN_COUNTER = new CounterWorkload("pn-counter", -5);

  /** As in Maelstrom, so that a counter of 32 bits suffices. */
  private static final int MAX_DELTA = 4;

  static final Call ADD =
      Call.named("add")
          .taking("delta")
          .saying(add -> "add " + show(add.argument()) + " to " + add.topic());
  static final Call READ = Call.named("read").returning("value", Shape.WHOLE_NUMBER);
  static final Call FINAL_READ = FinalReads.of(READ);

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
    Workload.byKey(history)
        .forEach(
            (key, operations) ->
                CounterChecker.check(key, operations, history.header().options(), findings));
  }
}
