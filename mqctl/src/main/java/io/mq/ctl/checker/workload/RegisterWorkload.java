package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.ctl.checker.workload.Call.Trait;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Clients read, write and compare-and-set keys. Each key must be a linearizable register. */
final class RegisterWorkload extends Workload {

  private static final Call READ =
      keyed("read").returning("value", Shape.STORED).with(Trait.MAY_FIND_NOTHING);
  private static final Call WRITE = keyed("write").taking("value");
  private static final Call CAS = keyed("cas").taking("from", "to");

  static final Call DELETE = keyed("delete").saying(it -> "delete " + it.topic());

  private static Call keyed(String f) {
    return Call.named(f).with(Trait.KEYED, Trait.MAY_BE_REFUSED);
  }

  RegisterWorkload() {
    super("lin-kv", "all linearizable", List.of(READ, WRITE, CAS, DELETE), Feature.COMPLETE_PROOFS);
  }

  @Override
  public void check(History history, Findings findings) {
    RegisterStart.check(history, findings);
  }

  @Override
  public Generator generator(Setup setup) {
    return new Clients(setup);
  }

  /** Writes each value only once, so that a read shows which write it saw. */
  private static final class Clients extends Generator {

    private final int nodes;
    private final AtomicLong values = new AtomicLong();

    /** The last known value of each register, which a compare-and-set expects. */
    private final Map<String, Object> lastSeen = new ConcurrentHashMap<>();

    private final WriteOnceKeys once;
    private volatile String lastWritten;

    Clients(Setup setup) {
      super(setup.numberedKeys());
      nodes = setup.nodes();
      once = new WriteOnceKeys(setup);
      lastWritten = keys.getFirst();
    }

    @Override
    public void operate(Session client, RandomGenerator random) {
      String key = keys.get(random.nextInt(keys.size()));
      Object expected = lastSeen.get(key);
      int choice = random.nextInt(once.areUsed() ? 5 : 4);
      if (choice < 2) {
        if (choice == 0 || !once.readBack(client, random, this::get)) {
          get(client, key);
        }
      } else if (choice == 4 || once.isWanted(client)) {
        putOnce(client, false);
        deleteSometimes(client, random);
      } else if (choice == 2 || expected == null || !has(Habit.COMPARE_AND_SET)) {
        once.answered(client, put(client, key).isOk());
      } else {
        long next = values.incrementAndGet();
        Reply reply = client.perform(CAS, key, List.of(expected, next));
        once.answered(client, reply.outcome() != Operation.Outcome.UNKNOWN);
        if (reply.isOk()) {
          lastWritten = key;
          remember(key, next);
        } else {
          get(client, key);
        }
      }
    }

    @Override
    public void write(Session client, RandomGenerator random) {
      putOnce(client, true);
    }

    @Override
    public boolean hasRegisters() {
      return once.areUsed();
    }

    /** A key of the usual few would soon be written again, which hides a delete that got lost. */
    private void deleteSometimes(Session client, RandomGenerator random) {
      if (has(Habit.DELETE) && client.supports(ClientFeature.DELETE) && random.nextBoolean()) {
        once.toDelete()
            .ifPresent(key -> {
              if (client.perform(DELETE, key, null).isOk()) {
                lastWritten = key;
              }
            });
      }
    }

    @Override
    public Optional<String> writeTwice(Session first, Session second) {
      Optional<String> key = once.next();
      // A write that was refused has had no effect, so its repetition would rightly have one.
      if (key.isEmpty() || put(first, key.get()).outcome() == Operation.Outcome.FAIL) {
        return Optional.empty();
      }
      once.written(second, key.get(), put(second, key.get()), true);
      return key;
    }

    @Override
    public void read(Session client, RandomGenerator random) {
      if (random.nextBoolean() || !once.readBack(client, random, this::get)) {
        get(client, lastWritten);
      }
    }

    @Override
    public void readLatest(Session client, RandomGenerator random) {
      get(client, lastWritten);
    }

    @Override
    public Operation.Outcome readKey(Session client, String key) {
      return client.perform(READ, key, null).outcome();
    }

    private void putOnce(Session client, boolean isAimed) {
      once.next()
          .ifPresentOrElse(
              key -> once.written(client, key, put(client, key), isAimed),
              () -> put(client, keys.getFirst()));
    }

    private void remember(String key, Object value) {
      if (value != null && keys.contains(key)) {
        lastSeen.put(key, value);
      }
    }

    private Reply put(Session client, String key) {
      long value = values.incrementAndGet();
      Reply reply = client.perform(WRITE, key, value);
      if (reply.isOk()) {
        lastWritten = key;
        remember(key, value);
        if (has(Habit.READ_BACK)) {
          get(client, key);
        }
      }
      return reply;
    }

    private boolean get(Session client, String key) {
      Reply reply = client.perform(READ, key, null);
      remember(key, reply.value());
      return reply.isOk();
    }

    @Override
    public boolean isServed(Session client) {
      boolean isServed = put(client, keys.getFirst()).isOk() && get(client, keys.getFirst());
      if (isServed) {
        once.enableIf(key ->
            client.tryOut(READ, key, null).value() == null
                && client.tryOut(WRITE, key, 1L).isOk()
                && Objects.equals(client.tryOut(READ, key, null).value(), 1L));
      }
      return isServed;
    }

    @Override
    public Drained drain(IntFunction<Session> clients, long idleMillis)
        throws InterruptedException {
      Drained drained = FinalReads.now(READ, keys, nodes, clients, idleMillis);
      once.readAll(IntStream.range(0, nodes).mapToObj(clients).toList(), this::get);
      return drained;
    }
  }
}
