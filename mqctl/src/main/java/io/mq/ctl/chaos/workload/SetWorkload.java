package io.mq.ctl.chaos.workload;

import static io.mq.shared.history.Values.show;

import io.mq.ctl.chaos.workload.Call.Shape;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Clients add unique numbers to a set and read it. In the end, every node must have them all. A
 * broadcast is the same with other messages.
 */
final class SetWorkload implements Workload {

  static final Workload G_SET =
      new SetWorkload("g-set", "add", "element", "value", Optional.empty());
  static final Workload BROADCAST = broadcast(Topology.GRID);

  private static final Call TOPOLOGY = Call.named("topology").taking("topology");

  /**
   * Half of the operations are reads, as in Maelstrom. But reads grow with the set, so they become
   * rare once they have returned this many elements.
   */
  private static final long MAX_ELEMENTS_READ = 1_000_000;

  private final String name;
  private final Call add;
  private final Call read;
  private final Call finalRead;
  private final Optional<Topology> topology;

  private SetWorkload(
      String name,
      String addType,
      String elementField,
      String resultField,
      Optional<Topology> topology) {
    this.topology = topology;
    this.name = name;
    this.add =
        Call.named("add")
            .sentAs(addType)
            .taking(elementField)
            .saying(o -> "add " + show(o.argument()) + " to " + o.topic());
    this.read = Call.named("read").returning(resultField, Shape.LIST);
    this.finalRead = FinalReads.of(read);
  }

  private static Workload broadcast(Topology topology) {
    return new SetWorkload("broadcast", "broadcast", "message", "messages", Optional.of(topology));
  }

  @Override
  public Workload with(Map<String, String> options) {
    String chosen = options.get(Options.TOPOLOGY);
    return topology.isEmpty() || chosen == null ? this : broadcast(Topology.named(chosen));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<Call> calls() {
    return List.of(add, read, finalRead);
  }

  @Override
  public String promise() {
    return "no element lost";
  }

  @Override
  public List<Request> introduction(List<String> nodes) {
    return topology.stream()
        .map(each -> new Request(TOPOLOGY, name, each.neighbors(nodes)))
        .toList();
  }

  @Override
  public void check(History history, Findings findings) {
    // Maelstrom turns each read into a set, so its programs may list an element twice.
    boolean mayRepeat = history.header().options().containsKey(Availability.MAELSTROM);
    Workload.byKey(history)
        .forEach(
            (key, operations) -> ElementChecker.checkSet(key, operations, mayRepeat, findings));
  }

  @Override
  public Generator generator(Setup setup) {
    String key = setup.prefix() + name;
    AtomicLong added = new AtomicLong();
    AtomicLong elementsRead = new AtomicLong();
    return new Generator() {
      @Override
      public List<String> keys() {
        return List.of(key);
      }

      @Override
      public void operate(Session client, RandomGenerator random) {
        if (random.nextInt(elementsRead.get() < MAX_ELEMENTS_READ ? 2 : 100) == 0) {
          elementsRead.addAndGet(Values.elements(client.perform(read, key, null).value()).size());
        } else {
          client.perform(add, key, added.incrementAndGet());
        }
      }

      @Override
      public boolean isServed(Session client) {
        return client.perform(add, key, added.incrementAndGet()).isOk()
            && client.perform(read, key, null).isOk();
      }

      @Override
      public Drained drain(IntFunction<Session> clients, long idleMillis)
          throws InterruptedException {
        return FinalReads.afterConvergence(finalRead, keys(), setup.nodes(), clients, idleMillis);
      }
    };
  }
}
