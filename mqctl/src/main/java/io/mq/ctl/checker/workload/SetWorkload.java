package io.mq.ctl.checker.workload;

import static io.mq.shared.history.Values.show;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.ctl.checker.workload.Generator.Drained;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Clients add unique numbers to a set and read it. In the end, every node must have them all. A
 * broadcast is the same with other messages. In {@code set-full}, every read counts; see {@link
 * SetTimelines}.
 */
final class SetWorkload extends Workload {

  private static final Call ADD =
      Call.named("add")
          .taking("element")
          .saying(o -> "add " + show(o.argument()) + " to " + o.topic());
  private static final Call READ = Call.named("read").returning("value", Shape.LIST);

  static final Workload G_SET = new SetWorkload("g-set", ADD, READ, Optional.empty());
  static final Workload SET_FULL = new SetWorkload("set-full", ADD, READ, Optional.empty());
  static final Workload BROADCAST = broadcast(Topology.GRID);

  private static final Call TOPOLOGY = Call.named("topology").taking("topology");

  /**
   * Half of the operations are reads, as in Maelstrom. But reads grow with the set, so they become
   * rare once they have returned this many elements.
   */
  private static final long MAX_ELEMENTS_READ = 1_000_000;

  /** Hashed over three shards, these leave one of them out in less than 1% of the runs. */
  private static final int DEFAULT_SETS = 16;

  private final Call add;
  private final Call read;
  private final Call finalRead;
  private final Optional<Topology> topology;

  private SetWorkload(String name, Call add, Call read, Optional<Topology> topology) {
    super(
        name,
        "no element lost",
        List.of(add, read, FinalReads.of(read).with(Call.Trait.MAY_FIND_NOTHING)),
        Feature.BEGINS_EMPTY);
    this.add = add;
    this.read = read;
    this.finalRead = calls.getLast();
    this.topology = topology;
  }

  private static Workload broadcast(Topology topology) {
    return new SetWorkload(
        "broadcast",
        ADD.sentAs("broadcast").taking("message"),
        READ.returning("messages", Shape.LIST),
        Optional.of(topology));
  }

  @Override
  public Workload with(Map<String, String> options) {
    String chosen = options.get(Options.TOPOLOGY);
    return topology.isEmpty() || chosen == null ? this : broadcast(Topology.named(chosen));
  }

  @Override
  public int defaultKeys() {
    return topology.isPresent() ? super.defaultKeys() : DEFAULT_SETS;
  }

  @Override
  public List<Request> introduction(List<String> nodes) {
    return topology.stream()
        .map(each -> new Request(TOPOLOGY, name(), each.neighbors(nodes)))
        .toList();
  }

  @Override
  public void check(History history, Findings findings) {
    Map<String, String> options = history.header().options();
    // Maelstrom turns each read into a set, so its programs may list an element twice.
    boolean mayRepeat = topology.isPresent() || options.containsKey(Availability.MAELSTROM);
    boolean isFull = this == SET_FULL;
    SetTimelines timelines = new SetTimelines();
    sets(history)
        .forEach((key, operations) -> {
          Map<Object, Operation> known =
              ElementChecker.checkSet(key, operations, mayRepeat, isFull, findings);
          if (isFull) {
            timelines.add(key, operations, known);
          } else if (options.containsKey(Options.JEPSEN)) {
            requireReadAfterAdditions(key, operations, findings);
          }
        });
    if (isFull) {
      timelines.report(Boolean.parseBoolean(options.get(Options.LINEARIZABLE)), findings);
    }
  }

  /** The last read of a Jepsen history may be in its middle, if the final ones have failed. */
  private void requireReadAfterAdditions(
      String key, List<Operation> operations, Findings findings) {
    List<Operation> reads = operations.stream().filter(finalRead::succeeded).toList();
    Set<Object> found = new HashSet<>();
    reads.forEach(each -> found.addAll(Values.elements(each.result())));
    operations.stream()
        .filter(each -> !reads.isEmpty() && add.succeeded(each) && !found.contains(each.argument()))
        .filter(each -> each.returnIndex() > reads.getLast().callIndex())
        .findFirst()
        .ifPresent(late ->
            findings.undecided(
                "%s was not read after %s was acknowledged, so its loss would remain unseen; --workload set-full allows that"
                    .formatted(key, show(late.argument()))));
  }

  /** Returns the operations of each set. One in which nothing succeeded has nothing to lose. */
  private static Map<String, List<Operation>> sets(History history) {
    Map<String, List<Operation>> sets = byKey(history);
    // Jepsen's independent keys are checked one by one, whatever the client does with them.
    if (sets.size() > 1
        && !history.header().options().containsKey(Options.JEPSEN)
        && ignoresKeys(history)) {
      return Map.of(sets.keySet().iterator().next(), history.operations());
    }
    Map<String, List<Operation>> used = new LinkedHashMap<>(sets);
    used.values().removeIf(all -> all.stream().noneMatch(each -> each.outcome() == Outcome.OK));
    return used.isEmpty() ? sets : used;
  }

  /**
   * Returns true if most reads have elements of other keys: a client may ignore the key and keep a
   * single set. That excuses nothing, because each final read must then have all elements.
   */
  private static boolean ignoresKeys(History history) {
    Map<Object, String> keys = new HashMap<>();
    for (Operation each : history.operations()) {
      if (each.f().equals("add")
          && !keys.computeIfAbsent(each.argument(), _ -> each.topic()).equals(each.topic())) {
        return false;
      }
    }
    int majority = 0;
    for (Operation each : history.operations()) {
      List<?> found = each.f().equals("add") ? List.of() : Values.elements(each.result());
      if (found.size() > 1) {
        String key = each.topic();
        majority += found.stream().allMatch(e -> keys.getOrDefault(e, key).equals(key)) ? -1 : 1;
      }
    }
    return majority > 0;
  }

  /** Clients tell a set from a register by the end of its key, so all keys end in g-set. */
  private List<String> keys(Setup setup) {
    if (topology.isPresent() || !setup.hasSeveralSets()) {
      return List.of(setup.prefix() + name());
    }
    return IntStream.rangeClosed(1, setup.keys())
        .mapToObj(i -> setup.prefix() + (i == 1 ? "" : "s" + i + "-") + G_SET.name())
        .toList();
  }

  @Override
  public Generator generator(Setup setup) {
    return new Clients(keys(setup), setup.nodes());
  }

  /** Reads only sets that are known to exist, because some systems fail a read of any other. */
  private final class Clients extends Generator {

    private final int nodes;

    /** By set, the elements that were acknowledged or read. */
    private final Map<String, Set<Object>> known = new ConcurrentHashMap<>();

    private final AtomicLong added = new AtomicLong();
    private final AtomicLong elementsRead = new AtomicLong();

    Clients(List<String> keys, int nodes) {
      super(keys);
      this.nodes = nodes;
    }

    @Override
    public void operate(Session client, RandomGenerator random) {
      String key = keys.get(keys.size() == 1 ? 0 : random.nextInt(keys.size()));
      if (random.nextInt(elementsRead.get() < MAX_ELEMENTS_READ ? 2 : 100) == 0
          && known.containsKey(key)) {
        elementsRead.addAndGet(Values.elements(readFrom(key, client).value()).size());
      } else {
        addTo(key, client);
      }
    }

    private boolean addTo(String key, Session client) {
      long element = added.incrementAndGet();
      boolean isOk = client.perform(add, key, element).isOk();
      if (isOk) {
        known.computeIfAbsent(key, _ -> ConcurrentHashMap.newKeySet()).add(element);
      }
      return isOk;
    }

    private Reply readFrom(String key, Session client) {
      Reply reply = client.perform(read, key, null);
      note(key, reply.value());
      return reply;
    }

    private void note(String key, Object result) {
      Values.elements(result).stream().filter(Objects::nonNull).forEach(known.get(key)::add);
    }

    @Override
    public boolean isServed(Session client) {
      return addTo(keys.getFirst(), client) && readFrom(keys.getFirst(), client).isOk();
    }

    @Override
    public Optional<FinalState> finalState() {
      return Optional.of(FinalState.ofKeys(usedKeys(), finalRead, read, this::ifComplete));
    }

    private Optional<Set<Object>> ifComplete(Request request, Object result) {
      note(request.key(), result);
      Set<Object> found = new HashSet<>(Values.elements(result));
      return Optional.of(found).filter(_ -> found.containsAll(known.get(request.key())));
    }

    private List<String> usedKeys() {
      return keys.stream().filter(known::containsKey).toList();
    }

    @Override
    public Drained drain(IntFunction<Session> clients, long idleMillis)
        throws InterruptedException {
      return FinalReads.now(finalRead, usedKeys(), nodes, clients, idleMillis);
    }
  }
}
