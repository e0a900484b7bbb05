package io.mq.ctl.chaos.workload;

import io.mq.ctl.chaos.workload.Call.Shape;
import io.mq.ctl.chaos.workload.Call.Trait;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** Clients read, write and compare-and-set keys. Each key must be a linearizable register. */
final class RegisterWorkload implements Workload {

  private static final Call READ =
      keyed("read").returning("value", Shape.STORED).with(Trait.MAY_FIND_NOTHING);
  private static final Call WRITE = keyed("write").taking("value");
  private static final Call CAS = keyed("cas").taking("from", "to");

  private static Call keyed(String f) {
    return Call.named(f).with(Trait.KEYED, Trait.MAY_BE_REFUSED);
  }

  @Override
  public String name() {
    return "lin-kv";
  }

  @Override
  public List<Call> calls() {
    return List.of(READ, WRITE, CAS);
  }

  @Override
  public String promise() {
    return "all linearizable";
  }

  @Override
  public boolean hasCompleteProofs() {
    return true;
  }

  @Override
  public void check(History history, Findings findings) {
    RegisterStart.check(history, findings);
  }

  @Override
  public Generator generator(Setup setup) {
    return new Clients(setup.numberedKeys(), setup.nodes());
  }

  /** Writes each value only once, so that a read shows which write it saw. */
  private static final class Clients implements Generator {

    private final List<String> keys;
    private final int nodes;
    private final AtomicLong values = new AtomicLong();

    /** The last known value of each register, which a compare-and-set expects. */
    private final Map<String, Object> lastSeen = new ConcurrentHashMap<>();

    Clients(List<String> keys, int nodes) {
      this.keys = keys;
      this.nodes = nodes;
    }

    @Override
    public List<String> keys() {
      return keys;
    }

    @Override
    public void operate(Session client, RandomGenerator random) {
      String key = keys.get(random.nextInt(keys.size()));
      Object expected = lastSeen.get(key);
      int choice = random.nextInt(4);
      if (choice < 2) {
        read(client, key);
      } else if (choice == 2 || expected == null) {
        write(client, key);
      } else {
        long next = values.incrementAndGet();
        if (client.perform(CAS, key, List.of(expected, next)).isOk()) {
          lastSeen.put(key, next);
        } else {
          read(client, key);
        }
      }
    }

    private boolean write(Session client, String key) {
      long value = values.incrementAndGet();
      boolean isOk = client.perform(WRITE, key, value).isOk();
      if (isOk) {
        lastSeen.put(key, value);
      }
      return isOk;
    }

    private boolean read(Session client, String key) {
      Reply reply = client.perform(READ, key, null);
      if (reply.value() != null) {
        lastSeen.put(key, reply.value());
      }
      return reply.isOk();
    }

    @Override
    public boolean isServed(Session client) {
      return write(client, keys.getFirst()) && read(client, keys.getFirst());
    }

    @Override
    public Drained drain(IntFunction<Session> clients, long idleMillis)
        throws InterruptedException {
      return FinalReads.now(READ, keys, nodes, clients, idleMillis);
    }
  }
}
