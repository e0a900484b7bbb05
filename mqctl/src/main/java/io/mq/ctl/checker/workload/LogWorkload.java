package io.mq.ctl.checker.workload;

import static io.mq.shared.history.Values.show;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.ctl.checker.workload.Call.Trait;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Maelstrom's workload {@code kafka}: clients append messages to logs, poll them from an offset,
 * and commit how far they have come. {@link LogChecker} says what must hold.
 */
final class LogWorkload extends Workload {

  static final Call SEND =
      Call.named("send")
          .taking("key", "msg")
          .returning("offset", Shape.WHOLE_NUMBER)
          .with(Trait.MAY_BE_REFUSED)
          .saying(LogWorkload::sending);
  static final Call POLL = Call.named("poll").taking("offsets").returning("msgs", Shape.MESSAGES);

  /** A poll after the system has had its time: if it finds nothing, nothing will come. */
  static final Call FINAL_POLL =
      Call.named("final-poll").sentAs("poll").taking("offsets").returning("msgs", Shape.MESSAGES);

  static final Call COMMIT =
      Call.named("commit_offsets").taking("offsets").with(Trait.MAY_BE_REFUSED);
  static final Call LIST =
      Call.named("list_committed_offsets").taking("keys").returning("offsets", Shape.OFFSETS);

  private static final int MAX_WRITES_PER_KEY = 1_024;

  /** A consumer starts afresh instead of one in so many polls. */
  private static final int POLLS_PER_START = 8;

  private static final int KEYS_PER_FINAL_POLL = 8;
  private static final long PAUSE_MILLIS = 100;

  private final Map<String, String> options;

  LogWorkload(Map<String, String> options) {
    super(
        "kafka",
        "no message lost, all offsets consistent",
        List.of(SEND, POLL, FINAL_POLL, COMMIT, LIST));
    this.options = options;
  }

  private static String sending(Operation send) {
    List<?> parts = Values.elements(send.argument());
    return parts.size() == 2
        ? "send " + show(parts.getLast()) + " to log " + parts.getFirst()
        : "send " + show(send.argument());
  }

  @Override
  public Workload with(Map<String, String> chosen) {
    return new LogWorkload(chosen);
  }

  @Override
  public void check(History history, Findings findings) {
    LogChecker.check(history.operations(), findings);
  }

  @Override
  public Generator generator(Setup setup) {
    int maxWrites = Options.number(options, Options.MAX_WRITES_PER_KEY, MAX_WRITES_PER_KEY);
    return new Clients(setup, new KeyPool(setup.keys(), maxWrites));
  }

  private static final class Clients extends Generator {

    private final Setup setup;
    private final String group;
    private final KeyPool pool;
    private final AtomicLong messages = new AtomicLong();

    /** By client and log, the offset of its next poll. */
    private final Map<Session, Map<String, Long>> positions = new ConcurrentHashMap<>();

    /** By log, the highest offset that was acknowledged. */
    private final Map<String, Long> ends = new ConcurrentHashMap<>();

    Clients(Setup setup, KeyPool pool) {
      super(List.of(setup.prefix() + "kafka"));
      this.setup = setup;
      this.group = keys.getFirst();
      this.pool = pool;
    }

    @Override
    public void operate(Session client, RandomGenerator random) {
      if (random.nextBoolean()) {
        send(client, random.nextInt(pool.size()));
      } else if (!positions.containsKey(client) || random.nextInt(POLLS_PER_START) == 0) {
        start(client);
      } else {
        Map<String, Long> next = positions.get(client);
        Map<String, Long> polled = advance(next, client.perform(POLL, group, new TreeMap<>(next)));
        if (!polled.isEmpty()) {
          client.perform(COMMIT, group, polled);
        }
      }
    }

    private boolean send(Session client, int place) {
      String log = setup.prefix() + pool.toWrite(place);
      Reply reply = client.perform(SEND, group, List.of(log, messages.incrementAndGet()));
      if (reply.value() instanceof Long offset) {
        ends.merge(log, offset, Math::max);
      }
      return reply.isOk();
    }

    /**
     * Turns to the logs that are in use. Those that are new to it begin at the committed offset.
     */
    private void start(Session client) {
      List<String> logs =
          IntStream.range(0, pool.size()).mapToObj(i -> setup.prefix() + pool.toRead(i)).toList();
      Reply reply = client.perform(LIST, group, logs);
      if (reply.isOk()) {
        Map<String, Long> old = positions.getOrDefault(client, Map.of());
        Map<String, Long> next = new TreeMap<>();
        for (String log : logs) {
          Object committed = reply.value() instanceof Map<?, ?> all ? all.get(log) : null;
          next.put(log, old.getOrDefault(log, committed instanceof Long at ? Math.max(0, at) : 0));
        }
        positions.put(client, next);
      }
    }

    /** Moves the positions past the messages of a poll, and returns the last offsets of these. */
    private static Map<String, Long> advance(Map<String, Long> next, Reply poll) {
      Map<String, Long> last = new TreeMap<>();
      for (Map.Entry<String, Long> position : next.entrySet()) {
        Object found = poll.value() instanceof Map<?, ?> all ? all.get(position.getKey()) : null;
        for (Object message : Values.elements(found)) {
          if (message instanceof List<?> pair
              && !pair.isEmpty()
              && pair.getFirst() instanceof Long offset
              && offset >= position.getValue()) {
            position.setValue(offset + 1);
            last.put(position.getKey(), offset);
          }
        }
      }
      return last;
    }

    @Override
    public boolean isServed(Session client) {
      return send(client, 0)
          && client.perform(POLL, group, Map.of(setup.prefix() + pool.toRead(0), 0L)).isOk();
    }

    /**
     * Polls every log from its beginning to its last acknowledged message. The nodes take turns,
     * and it is enough that one of them has a message.
     */
    @Override
    public Drained drain(IntFunction<Session> clients, long idleMillis)
        throws InterruptedException {
      List<Session> readers = IntStream.range(0, setup.nodes()).mapToObj(clients).toList();
      Map<String, Long> next = new TreeMap<>();
      ends.keySet().forEach(log -> next.put(log, 0L));
      long idleNanos = TimeUnit.MILLISECONDS.toNanos(idleMillis);
      long progressNanos = System.nanoTime();
      int vainRounds = 0;
      for (int turn = 0; !next.isEmpty(); turn++) {
        long idle = System.nanoTime() - progressNanos;
        // The final polls come only after each node has been asked once more.
        vainRounds = idle > idleNanos ? vainRounds + 1 : 0;
        if (vainRounds > 2 * readers.size()) {
          return new Drained(0, "no node returns log " + next.keySet().iterator().next());
        }
        Call call = vainRounds > readers.size() ? FINAL_POLL : POLL;
        if (pollAll(readers.get(turn % readers.size()), call, next)) {
          progressNanos = System.nanoTime();
        } else {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
      }
      return Drained.COMPLETE;
    }

    /** Polls each log once, removes those that are done, and returns true if a message came. */
    private boolean pollAll(Session reader, Call call, Map<String, Long> next) {
      boolean hasProgress = false;
      List<String> logs = List.copyOf(next.keySet());
      for (int i = 0; i < logs.size(); i += KEYS_PER_FINAL_POLL) {
        Map<String, Long> some = new LinkedHashMap<>();
        logs.subList(i, Math.min(i + KEYS_PER_FINAL_POLL, logs.size()))
            .forEach(log -> some.put(log, next.get(log)));
        Reply reply = reader.perform(call, group, new TreeMap<>(some));
        if (!reply.isOk()) {
          break;
        }
        Map<String, Long> polled = advance(some, reply);
        hasProgress |= !polled.isEmpty();
        next.putAll(some);
        some.forEach((log, position) -> {
          if (position > ends.get(log) || (call.equals(FINAL_POLL) && !polled.containsKey(log))) {
            next.remove(log);
          }
        });
      }
      return hasProgress;
    }
  }
}
