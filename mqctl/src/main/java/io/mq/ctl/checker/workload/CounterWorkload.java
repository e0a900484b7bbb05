package io.mq.ctl.checker.workload;

import static io.mq.shared.history.Values.show;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.ctl.checker.workload.Generator.Drained;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Clients add small numbers to a counter and read it. Each final read must return the sum of all
 * acknowledged additions and any of those whose outcome is unknown. Other reads may lag behind, but
 * must be the sum of some of the additions.
 */
final class CounterWorkload extends Workload {

  /** As in Maelstrom, so that a counter of 32 bits suffices. */
  private static final int MAX_DELTA = 4;

  static final Call ADD =
      Call.named("add")
          .taking("delta")
          .saying(add -> "add " + show(add.argument()) + " to " + add.topic());
  static final Call READ = Call.named("read").returning("value", Shape.WHOLE_NUMBER);
  static final Call FINAL_READ = FinalReads.of(READ);

  static final Workload G_COUNTER = new CounterWorkload("g-counter", 0);
  static final Workload PN_COUNTER = new CounterWorkload("pn-counter", -5);

  private final int minDelta;

  private CounterWorkload(String name, int minDelta) {
    super(name, "all sums right", List.of(ADD, READ, FINAL_READ), Feature.BEGINS_EMPTY);
    this.minDelta = minDelta;
  }

  @Override
  public Generator generator(Setup setup) {
    String key = setup.prefix() + name();
    Sums sums = new Sums();
    return new Generator(List.of(key)) {

      @Override
      public void operate(Session client, RandomGenerator random) {
        if (random.nextBoolean()) {
          client.perform(READ, key, null);
        } else {
          add(client, random.nextLong(minDelta, MAX_DELTA + 1));
        }
      }

      private boolean add(Session client, long delta) {
        Reply reply = client.perform(ADD, key, delta);
        sums.add(delta, reply);
        return reply.isOk();
      }

      @Override
      public boolean isServed(Session client) {
        return add(client, 1) && client.perform(READ, key, null).isOk();
      }

      @Override
      public Optional<FinalState> finalState() {
        return Optional.of(
            FinalState.ofKeys(
                keys, FINAL_READ, READ, (_, sum) -> Optional.ofNullable(sum).filter(sums::has)));
      }

      @Override
      public Drained drain(IntFunction<Session> clients, long idleMillis)
          throws InterruptedException {
        return FinalReads.now(FINAL_READ, keys, setup.nodes(), clients, idleMillis);
      }
    };
  }

  /** The sums that the counter may have in the end. Thread-safe. */
  private static final class Sums {

    private long least;

    /** Has bit n set if {@code least + n} is one of them. */
    private BigInteger possible = BigInteger.ONE;

    synchronized void add(long delta, Reply reply) {
      switch (reply.outcome()) {
        case OK -> least += delta;
        case UNKNOWN -> {
          least += Math.min(0, delta);
          possible = possible.or(possible.shiftLeft(Math.abs(Math.toIntExact(delta))));
        }
        case FAIL -> {}
      }
    }

    synchronized boolean has(Object result) {
      return result instanceof Long sum
          && sum >= least
          && sum < least + possible.bitLength()
          && possible.testBit((int) (sum - least));
    }
  }

  @Override
  public void check(History history, Findings findings) {
    byKey(history)
        .forEach((key, operations) ->
            CounterChecker.check(key, operations, history.header().options(), findings));
  }
}
