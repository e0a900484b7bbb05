package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.check.Findings;
import io.mq.shared.check.QueueChecker;
import io.mq.shared.history.History;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Clients put unique messages into topics and get any. Each topic must be a linearizable FIFO
 * queue.
 */
public final class QueueWorkload extends Workload {

  static final Call CREATE_TOPIC = Call.named("create-topic");
  static final Call ENQUEUE = Call.named("enqueue").taking("value");
  static final Call DEQUEUE = Call.named("dequeue").returning("value", Shape.ANY);

  public static final QueueWorkload QUEUE = new QueueWorkload("queue");

  /** The same through an AWS SDK. */
  public static final QueueWorkload SQS = new QueueWorkload("sqs");

  private static final int PUT_PERCENT = 50;

  /** For the last topic, so that gets often find it empty. */
  private static final int LAST_TOPIC_PUT_PERCENT = 35;

  /** With more messages in the topics, clients only get, so that the drain stays short. */
  private static final int MAX_BACKLOG = 500;

  private static final long CREATE_MILLIS = 10_000;

  /** A topic that refuses messages for so long may be gone. */
  private static final long GONE_MILLIS = 2_000;

  /** Gets without a message after which a topic counts as empty if the answers do not tell. */
  private static final int LAST_GETS = 3;

  private QueueWorkload(String name) {
    super(
        name,
        "all linearizable",
        List.of(CREATE_TOPIC, ENQUEUE, DEQUEUE),
        Feature.QUEUES,
        Feature.COMPLETE_PROOFS);
  }

  @Override
  public String nameInHistory() {
    return QUEUE.name();
  }

  @Override
  public void check(History history, Findings findings) {
    history.operations().stream()
        .filter(it -> !CREATE_TOPIC.is(it) && !ENQUEUE.is(it) && !DEQUEUE.is(it))
        .findFirst()
        .ifPresentOrElse(
            other -> findings.undecided("a queue has no operation " + other.f()),
            () -> new QueueChecker(findings.settings()).check(history.operations(), findings));
  }

  @Override
  public Generator generator(Setup setup) {
    return generator(setup.prefix(), setup.keys(), GONE_MILLIS);
  }

  /** Creates a generator for which a topic may be gone if it refuses messages for that long. */
  public static Generator generator(String prefix, int topics, long goneMillis) {
    return new Clients(prefix, topics, goneMillis);
  }

  private static final class Clients extends Generator {

    private final String prefix;
    private final int size;
    private final long goneNanos;
    private final long pauseMillis;
    private final AtomicLong backlog = new AtomicLong();
    private final Map<String, Long> refusedSince = new ConcurrentHashMap<>();

    Clients(String prefix, int topics, long goneMillis) {
      super(new CopyOnWriteArrayList<>()); // The topics, once they are created.
      this.prefix = prefix;
      this.size = topics;
      this.goneNanos = TimeUnit.MILLISECONDS.toNanos(goneMillis);
      this.pauseMillis = Math.max(1, goneMillis / 100);
    }

    @Override
    public boolean prepare(Session client) throws InterruptedException {
      long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CREATE_MILLIS);
      for (int i = 1; i <= size; i++) {
        String topic = prefix + "q" + i;
        Reply reply = client.perform(CREATE_TOPIC, topic, null);
        for (int retry = 2; !reply.isOk(); retry++) {
          if (System.nanoTime() - endNanos > 0) {
            throw ClusterException.unreachable(
                "cannot create topic " + topic + " for the run: " + reply.error() + ".");
          }
          TimeUnit.MILLISECONDS.sleep(pauseMillis);
          // The topic may exist by now, although its creation was not acknowledged.
          topic = prefix + "q" + i + "-" + retry;
          reply = client.perform(CREATE_TOPIC, topic, null);
        }
        keys.add(topic);
      }
      return true;
    }

    @Override
    public void operate(Session client, RandomGenerator random) {
      int number = random.nextInt(keys.size());
      boolean last = keys.size() > 1 && number == keys.size() - 1;
      boolean puts = random.nextInt(100) < (last ? LAST_TOPIC_PUT_PERCENT : PUT_PERCENT);
      if (puts && backlog.get() < MAX_BACKLOG) {
        String message = client.uniqueValue();
        if (client.perform(ENQUEUE, keys.get(number), message).isOk()) {
          backlog.incrementAndGet();
        }
      } else if (client.perform(DEQUEUE, keys.get(number), null).value() != null) {
        backlog.decrementAndGet();
      }
    }

    @Override
    public void look(Session reader) {
      reader.perform(DEQUEUE, keys.getLast(), null);
    }

    @Override
    public boolean isServed(Session client) {
      String topic = keys.getFirst();
      return put(client, topic, client.uniqueValue()).isOk()
          && client.perform(DEQUEUE, topic, null).value() != null;
    }

    /**
     * Puts a message. If the topic keeps refusing messages while the system creates others, it is
     * gone: creating it again proves that.
     */
    private Reply put(Session client, String topic, String message) {
      Reply reply = client.perform(ENQUEUE, topic, message);
      if (reply.isOk()) {
        refusedSince.remove(topic);
        return reply;
      }
      long since = refusedSince.computeIfAbsent(topic, _ -> System.nanoTime());
      if (System.nanoTime() - since > goneNanos
          && client.perform(CREATE_TOPIC, topic + "-" + message, null).isOk()
          && !client.perform(ENQUEUE, topic, client.uniqueValue()).isOk()) {
        client.perform(CREATE_TOPIC, topic, null);
      }
      return reply;
    }

    @Override
    public Drained drain(IntFunction<Session> clients, long idleMillis)
        throws InterruptedException {
      List<Callable<Drained>> tasks = new ArrayList<>();
      for (String topic : keys) {
        Session client = clients.apply(tasks.size());
        tasks.add(() -> drain(client, topic, TimeUnit.MILLISECONDS.toNanos(idleMillis)));
      }
      try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
        return executor.invokeAll(tasks).stream()
            .map(Future::resultNow)
            .reduce(Drained.COMPLETE, Drained::plus);
      }
    }

    /**
     * Puts a marker and reads until it comes out: whatever was acknowledged before and has not come
     * out by then is lost. Reads on, because what comes after the marker is only reordered.
     */
    private Drained drain(Session client, String topic, long idleNanos)
        throws InterruptedException {
      long progressNanos = System.nanoTime();
      String marker = client.uniqueValue();
      Reply put = put(client, topic, marker);
      while (!put.isOk()) {
        if (System.nanoTime() - progressNanos > idleNanos) {
          return new Drained(0, "topic " + topic + " no longer accepts messages: " + put.error());
        }
        TimeUnit.MILLISECONDS.sleep(pauseMillis);
        marker = client.uniqueValue();
        put = put(client, topic, marker);
      }
      Set<Object> messages = new HashSet<>();
      boolean reached = false;
      for (int misses = 0; !reached || misses < LAST_GETS; misses++) {
        Reply reply = client.perform(DEQUEUE, topic, null);
        reached |= marker.equals(reply.value());
        // A message that comes again and again is no progress.
        if (reply.value() != null && messages.add(reply.value())) {
          progressNanos = System.nanoTime();
          misses = -1;
        } else if (reply.value() == null && reply.isOk()) {
          break; // The topic is certainly empty.
        } else if (!reached && System.nanoTime() - progressNanos > idleNanos) {
          return new Drained(messages.size(), "no progress while draining topic " + topic);
        } else {
          TimeUnit.MILLISECONDS.sleep(pauseMillis);
        }
      }
      messages.remove(marker);
      return new Drained(messages.size(), "");
    }
  }
}
