package io.mq.ctl.checker.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * A queue that may deliver a message several times and in any order, but must deliver it before a
 * final read finds the queue empty. Until the end, its clients are those of {@link QueueWorkload}.
 */
final class AtLeastOnceQueueWorkload extends Workload {

  private static final Call FINAL_READ = FinalReads.of(QueueWorkload.DEQUEUE);

  private static final long PAUSE_MILLIS = 50;

  AtLeastOnceQueueWorkload() {
    super(
        "at-least-once-queue",
        "no message lost",
        List.of(
            QueueWorkload.CREATE_TOPIC, QueueWorkload.ENQUEUE, QueueWorkload.DEQUEUE, FINAL_READ),
        Feature.QUEUES);
  }

  @Override
  public Map<String, String> impliedOptions() {
    return Map.of(Options.GETS_ACKNOWLEDGE, "true");
  }

  @Override
  public Generator generator(Setup setup) {
    return new Clients(QueueWorkload.QUEUE.generator(setup));
  }

  @Override
  public void check(History history, Findings findings) {
    boolean getsAcknowledge = history.header().options().containsKey(Options.GETS_ACKNOWLEDGE);
    byKey(history)
        .forEach((key, operations) -> {
          if (!operations.stream().allMatch(QueueWorkload.CREATE_TOPIC::is)) {
            ElementChecker.checkQueue(key, operations, getsAcknowledge, findings);
          }
          if (history.header().options().containsKey(Options.JEPSEN)) {
            requireDeliveries(operations, findings);
          }
        });
  }

  /** Jepsen calls every undelivered message lost, even if a get may have taken it unnoticed. */
  private static void requireDeliveries(List<Operation> operations, Findings findings) {
    // By message, how many more of its puts were acknowledged than it was delivered.
    Map<Object, Integer> owed = new LinkedHashMap<>();
    for (Operation each : operations) {
      if (QueueWorkload.ENQUEUE.succeeded(each)) {
        owed.merge(each.argument(), 1, Integer::sum);
      } else if (QueueWorkload.DEQUEUE.succeeded(each)) {
        owed.merge(each.result(), -1, Integer::sum);
      } else if (FINAL_READ.succeeded(each)) {
        Values.elements(each.result()).forEach(message -> owed.merge(message, -1, Integer::sum));
      }
    }
    owed.entrySet().stream()
        .filter(message -> message.getValue() > 0)
        .findFirst()
        .ifPresent(message ->
            findings.undecided(
                Values.show(message.getKey())
                    + " was acknowledged more often than it was delivered, but it may still be"
                    + " in the queue, have been merged with an equal message, or have been"
                    + " taken by a get of unknown outcome"));
  }

  private static final class Clients extends Generator {

    private final Generator queues;

    /** By topic, the acknowledged messages, and those that were delivered. */
    private final Map<String, Set<Object>> put = new ConcurrentHashMap<>();

    private final Map<String, Set<Object>> got = new ConcurrentHashMap<>();

    Clients(Generator queues) {
      super(queues.keys);
      this.queues = queues;
    }

    @Override
    public boolean prepare(Session client) throws InterruptedException {
      return queues.prepare(client);
    }

    @Override
    public void operate(Session client, RandomGenerator random) {
      queues.operate(watched(client), random);
    }

    @Override
    public boolean isServed(Session client) {
      return queues.isServed(watched(client));
    }

    private Session watched(Session client) {
      return new Session() {
        @Override
        public Reply perform(Call call, String topic, Object argument) {
          Reply reply = client.perform(call, topic, argument);
          if (reply.isOk() && call.equals(QueueWorkload.ENQUEUE)) {
            of(put, topic).add(argument);
          } else if (reply.value() != null) {
            of(got, topic).add(reply.value());
          }
          return reply;
        }

        @Override
        public String uniqueValue() {
          return client.uniqueValue();
        }
      };
    }

    private static Set<Object> of(Map<String, Set<Object>> messages, String topic) {
      return messages.computeIfAbsent(topic, _ -> ConcurrentHashMap.newKeySet());
    }

    /**
     * Takes messages until none is missing, or no new one has come for the idle time: a message
     * that a dead consumer had taken comes again only after a timeout.
     */
    @Override
    public Drained drain(IntFunction<Session> clients, long idleMillis)
        throws InterruptedException {
      Session client = watched(clients.apply(0));
      long idleNanos = TimeUnit.MILLISECONDS.toNanos(idleMillis);
      long progressNanos = System.nanoTime();
      Set<String> open = new HashSet<>(keys);
      int messages = 0;
      while (!open.isEmpty()) {
        long idle = System.nanoTime() - progressNanos;
        if (idle > 2 * idleNanos) {
          return new Drained(messages, "no get finds topic " + open.iterator().next() + " empty");
        }
        int before = messages;
        for (String topic : List.copyOf(open)) {
          int known = of(got, topic).size();
          boolean isLast = idle > idleNanos || of(got, topic).containsAll(of(put, topic));
          Reply reply = client.perform(isLast ? FINAL_READ : QueueWorkload.DEQUEUE, topic, null);
          messages += of(got, topic).size() - known;
          if (isLast && reply.isOk() && reply.value() == null) {
            open.remove(topic);
          }
        }
        if (messages > before) {
          progressNanos = System.nanoTime();
        } else {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
      }
      return new Drained(messages, "");
    }
  }
}
