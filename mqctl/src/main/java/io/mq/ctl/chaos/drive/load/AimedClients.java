package io.mq.ctl.chaos.drive.load;

import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Session;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Clients that read or write at a chosen node and moment. The usual ones are of little use in an
 * election, because each is soon stuck in a write that cannot commit. Nodes are given by their
 * index. For one thread.
 */
public final class AimedClients {

  /** For each node. A client may be a process, and has one operation at a time. */
  private static final int MAX_WRITERS = 5;

  private static final int HASTY_MILLIS = 30;
  private static final long READ_INTERVAL_MILLIS = 40;

  /** Connects when it is first used. */
  private final class Slot {
    final int node;
    RecordedClient client;
    CompletableFuture<Boolean> work = CompletableFuture.completedFuture(false);

    Slot(int node) {
      this.node = node;
    }

    Future<Boolean> submit(Consumer<RecordedClient> job) {
      return ask(own -> {
        job.accept(own);
        return own.wasOk();
      });
    }

    Future<Boolean> ask(Predicate<RecordedClient> job) {
      work =
          work.thenApplyAsync(
              _ -> {
                client = client == null ? connect.apply(node) : client;
                return job.test(client);
              },
              threads);
      return work;
    }
  }

  /** A client that stays silent after a write, so that it can send that write again. */
  private final class Repeater {
    final Slot slot;
    RecordedClient rival;
    Optional<String> key = Optional.empty();

    Repeater(int node) {
      slot = new Slot(node);
    }

    void write(RecordedClient client) {
      if (key.isEmpty()) {
        rival = rival == null ? connect.apply(slot.node) : rival;
        key = generator.writeTwice(client, rival);
      }
    }

    void repeat(RecordedClient client, Consumer<Request> repeated) {
      key.flatMap(_ -> client.repeatLastChange())
          .ifPresent(request -> {
            repeated.accept(request);
            var _ = generator.readKey(client, request.key());
            key = Optional.empty();
          });
    }
  }

  private final IntFunction<RecordedClient> connect;
  private final Generator generator;
  private final Executor threads;
  private final Random random;
  private final Map<Integer, List<Slot>> writers = new HashMap<>();
  private final Map<Integer, Deque<Slot>> readers = new HashMap<>();
  private final Map<Integer, Repeater> repeaters = new HashMap<>();
  private final Map<Integer, Slot> operators = new HashMap<>();
  private long readNanos = System.nanoTime();

  AimedClients(
      IntFunction<RecordedClient> connect, Generator generator, Executor threads, Random random) {
    this.connect = connect;
    this.generator = generator;
    this.threads = threads;
    this.random = random;
  }

  private List<Slot> writers(int node) {
    return writers.computeIfAbsent(
        node, _ -> Stream.generate(() -> new Slot(node)).limit(MAX_WRITERS).toList());
  }

  /**
   * Begins a write, whose result says whether it was acknowledged. Empty if all writers are busy.
   */
  public Optional<Future<Boolean>> write(int node) {
    return idle(node).map(it -> it.submit(client -> generator.write(client, random)));
  }

  /** Begins a write that soon gives up, and so frees its writer. Returns false if all are busy. */
  public boolean writeAndLeave(int node) {
    Consumer<RecordedClient> hasty =
        client -> {
          int usual = client.timeoutMillis();
          client.setTimeoutMillis(HASTY_MILLIS);
          generator.write(client, random);
          client.setTimeoutMillis(usual);
        };
    return idle(node).map(it -> it.submit(hasty)).isPresent();
  }

  private Optional<Slot> idle(int node) {
    return writers(node).stream().filter(it -> it.work.isDone()).findFirst();
  }

  /** Begins a write with each writer of a node that is idle. */
  public void writeMany(int node) {
    for (Slot slot : writers(node)) {
      if (slot.work.isDone()) {
        var _ = slot.submit(client -> generator.write(client, random));
      }
    }
  }

  /** Begins a write that {@link #repeat} sends again, unless one is still waiting for that. */
  public void writeToRepeat(int node) {
    Repeater repeater = repeaters.computeIfAbsent(node, Repeater::new);
    if (repeater.slot.work.isDone()) {
      var _ = repeater.slot.submit(repeater::write);
    }
  }

  /** Begins to repeat those writes. Another thread passes on each that is acknowledged again. */
  public void repeat(Consumer<Request> repeated) {
    for (Repeater repeater : repeaters.values()) {
      if (repeater.slot.work.isDone()) {
        var _ = repeater.slot.submit(client -> repeater.repeat(client, repeated));
      }
    }
  }

  /**
   * Begins an operator's request, whose result says whether it was accepted. It enters no history.
   * Empty while the node has not answered the one before.
   */
  public Optional<Future<Boolean>> order(int node, Predicate<Session> request) {
    Slot slot = operators.computeIfAbsent(node, Slot::new);
    return slot.work.isDone() ? Optional.of(slot.ask(request::test)) : Optional.empty();
  }

  public boolean isIdle(int node) {
    return writers(node).stream().allMatch(it -> it.work.isDone());
  }

  /**
   * Begins a read at each node that has none under way, unless it has just done so. Call it often.
   */
  public void read(int nodes) {
    if (System.nanoTime() - readNanos < 0) {
      return;
    }
    readNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(READ_INTERVAL_MILLIS);
    for (int node = 0; node < nodes; node++) {
      Deque<Slot> pair = readers(node);
      if (pair.stream().allMatch(it -> it.work.isDone())) {
        pair.addLast(pair.removeFirst());
        var _ = pair.getFirst().submit(client -> generator.read(client, random));
      }
    }
  }

  /**
   * Begins a read of the latest write, although the usual read of a paused node is stuck. That one
   * began too early to miss a write of the next leader.
   */
  public void readLatest(int node) {
    for (Slot slot : readers(node)) {
      if (slot.work.isDone()) {
        var _ = slot.submit(client -> generator.readLatest(client, random));
      }
    }
  }

  /** Two readers take turns, so that the one that is not stuck has a connection already. */
  private Deque<Slot> readers(int node) {
    return readers.computeIfAbsent(
        node, _ -> new ArrayDeque<>(List.of(new Slot(node), new Slot(node))));
  }
}
