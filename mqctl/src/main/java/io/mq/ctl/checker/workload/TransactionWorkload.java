package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.txn.Level;
import io.mq.ctl.checker.txn.TransactionChecker;
import io.mq.ctl.checker.txn.Transactions;
import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.ctl.checker.workload.Call.Trait;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Clients run transactions that read keys, and append to them or overwrite them. The history must
 * have no anomaly that the chosen isolation level forbids.
 */
final class TransactionWorkload extends Workload {

  private static final Call TXN =
      Call.named("txn").taking("txn").returning("txn", Shape.LIST).with(Trait.MAY_BE_REFUSED);

  static final Workload LIST_APPEND = new TransactionWorkload(Model.LIST, Map.of());
  static final Workload RW_REGISTER = new TransactionWorkload(Model.REGISTER, Map.of());

  // The defaults of Maelstrom.
  private static final int MAX_LENGTH = 4;
  private static final int MAX_WRITES_PER_KEY = 16;

  private static final int MAX_STEPS_SHOWN = 12;
  private static final long PAUSE_MILLIS = 50;

  private static final int MAX_ATTEMPTS = 3;

  /**
   * Marks a history whose final reads asked every node, after time to converge if the level allows
   * stale reads. What they lack is lost.
   */
  private static final String SETTLED = "final-reads-settled";

  private final Model model;
  private final Map<String, String> options;

  private TransactionWorkload(Model model, Map<String, String> options) {
    super(model == Model.LIST ? "txn-list-append" : "txn-rw-register", "no anomaly", List.of(TXN));
    this.model = model;
    this.options = options;
  }

  @Override
  public Workload with(Map<String, String> chosen) {
    return new TransactionWorkload(model, chosen);
  }

  @Override
  public Map<String, String> impliedOptions() {
    return Map.of(SETTLED, "true");
  }

  @Override
  public Optional<List<Operation>> compactStore() {
    return Optional.of(newStore());
  }

  private Transactions newStore() {
    // The estimate includes the check; the collector needs the rest.
    return new Transactions(model, Runtime.getRuntime().maxMemory() / 3 * 2);
  }

  @Override
  public void check(History history, Findings findings) {
    Map<String, String> recorded = history.header().options();
    String name = recorded.getOrDefault(Options.CONSISTENCY, Level.STRICT_SERIALIZABLE.toString());
    Optional<Level> level = Level.named(name);
    if (level.isEmpty()) {
      findings.undecided(
          "consistency is one of %s; got \"%s\"".formatted(String.join(", ", Level.names()), name));
      return;
    }
    Object start = model == Model.REGISTER ? Options.initial(recorded) : null;
    if (start != null && !TransactionStart.isUnambiguous(history, start)) {
      findings.undecided(
          "registers cannot start at %s if a read finds nil, or finds that value in a key to which it was also written"
              .formatted(Values.show(start)));
      return;
    }
    TransactionChecker.check(
        start == null ? transactions(history) : transactions(history).startingWith(start),
        level.get(),
        !recorded.containsKey(Options.COMPLETIONS_ONLY),
        process -> recorded.containsKey(SETTLED) && process.startsWith("drain"),
        findings);
  }

  private Transactions transactions(History history) {
    if (history.operations() instanceof Transactions stored) {
      return stored;
    }
    Transactions copy = newStore();
    copy.addAll(history.operations());
    return copy;
  }

  /**
   * Returns a line such as {@code c3 T12 (r 1 [4,5], append 2 6) on n1: 1.00 ms to 2.00 ms, ok}.
   */
  @Override
  public Operation.Phrase phrase(Operation transaction) {
    boolean isOk = transaction.result() != null;
    List<?> steps = Values.elements(isOk ? transaction.result() : transaction.argument());
    String shown =
        steps.stream()
            .limit(MAX_STEPS_SHOWN)
            .map(Values::elements)
            .map(parts ->
                isOk || !parts.contains(Transactions.READ)
                    ? parts
                    : parts.subList(0, Math.min(2, parts.size())))
            .map(parts -> parts.stream().map(Values::show).collect(Collectors.joining(" ")))
            .collect(
                Collectors.joining(", ", " (", steps.size() > MAX_STEPS_SHOWN ? ", ...)" : ")"));
    return new Operation.Phrase(Transactions.name(transaction) + shown, "ok");
  }

  @Override
  public Generator generator(Setup setup) {
    return new Clients(setup);
  }

  /** Writes each value only once, so that a read shows which write it saw. */
  private final class Clients extends Generator {

    private final String table;
    private final int nodes;
    private final KeyPool pool;
    private final int maxLength = Options.number(options, Options.MAX_TXN_LENGTH, MAX_LENGTH);
    private final AtomicLong values = new AtomicLong();

    /** Only if the level allows stale reads. */
    private final Optional<WrittenKeys> written =
        Optional.ofNullable(options.get(Options.CONSISTENCY))
            .flatMap(Level::named)
            .filter(level -> !level.needsRealTime())
            .map(_ -> new WrittenKeys(model));

    Clients(Setup setup) {
      super(List.of(setup.prefix() + name()));
      this.table = keys.getFirst();
      this.nodes = setup.nodes();
      this.pool =
          new KeyPool(
              setup.keys(),
              Options.number(options, Options.MAX_WRITES_PER_KEY, MAX_WRITES_PER_KEY));
    }

    @Override
    public void operate(Session client, RandomGenerator random) {
      List<Object> steps = new ArrayList<>();
      for (int left = random.nextInt(maxLength) + 1; left > 0; left--) {
        int place = random.nextInt(pool.size());
        steps.add(random.nextBoolean() ? read(pool.toRead(place)) : write(pool.toWrite(place)));
      }
      perform(client, steps);
    }

    private Reply perform(Session client, List<Object> steps) {
      long began = written.map(WrittenKeys::tick).orElse(0L);
      Reply reply = client.perform(TXN, table, steps);
      written.ifPresent(all -> all.add(steps, began, reply));
      return reply;
    }

    private Object read(long key) {
      return Arrays.asList(Transactions.READ, key, null);
    }

    private Object write(long key) {
      return List.of(model.write(), key, values.incrementAndGet());
    }

    @Override
    public boolean isServed(Session client) {
      long key = pool.toWrite(0);
      return perform(client, List.of(read(key), write(key))).isOk();
    }

    @Override
    public Optional<FinalState> finalState() {
      return written.map(all ->
          new FinalState(
              LongStream.iterate(0, first -> first < pool.count(), first -> first + maxLength)
                  .mapToObj(first -> new Request(TXN, table, readsFrom(first)))
                  .toList(),
              TXN,
              (read, result) ->
                  Optional.ofNullable(result)
                      .filter(_ -> all.isUpToDate(Values.elements(read.argument()), result))));
    }

    private List<Object> readsFrom(long first) {
      return LongStream.range(first, Math.min(first + maxLength, pool.count()))
          .mapToObj(this::read)
          .toList();
    }

    /**
     * Reads every key on every node, which orders its last writes and shows those that are lost.
     */
    @Override
    public Drained drain(IntFunction<Session> clients, long idleMillis)
        throws InterruptedException {
      List<Session> readers = IntStream.range(0, nodes).mapToObj(clients).toList();
      List<Session> serving = new ArrayList<>(readers);
      for (long first = 0; first < pool.count(); first += maxLength) {
        List<Object> reads = readsFrom(first);
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(idleMillis);
        String error = readFromEach(serving, reads);
        while (serving.isEmpty()) {
          if (System.nanoTime() - endNanos > 0) {
            return new Drained(0, "no node returns key " + first + ": " + error);
          }
          serving.addAll(readers);
          error = readFromEach(serving, reads);
        }
      }
      return Drained.COMPLETE;
    }

    /** Removes the readers that keep failing, such as those of standbys, and returns an error. */
    private String readFromEach(List<Session> readers, List<Object> reads)
        throws InterruptedException {
      String error = "";
      for (Session reader : List.copyOf(readers)) {
        Reply reply = reader.perform(TXN, table, reads);
        for (int attempt = 1; !reply.isOk() && attempt < MAX_ATTEMPTS; attempt++) {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
          reply = reader.perform(TXN, table, reads);
        }
        if (!reply.isOk()) {
          readers.remove(reader);
          error = reply.error();
        }
      }
      return error;
    }
  }
}
