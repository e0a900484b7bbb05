package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.node.queue.command.TopicSettings.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Random work with all that the settings of a topic offer: groups, delays, duplicates, a time to
 * live, dead letters and copies. {@link JobChecker} judges it.
 */
public final class JobWork implements LeaseClient.Plan {

  public static final String JOBS = "jobs";
  static final String FAILED = "failed";

  /** Gets a copy of all that is put into {@link #JOBS}. */
  public static final String COPIES = "copies";

  static final int MAX_DELIVERIES = 2;
  static final long TIME_TO_LIVE_MILLIS = 2_000;

  private static final long[] LEASE_MILLIS = {300, 800, 2_000};
  private static final int GROUPS = 3;

  /** A leased message and what happens to it. */
  private record Held(String topic, Receipt receipt, int fate) {}

  private final String client;
  private final RandomGenerator random;
  private final Deque<TopicCommand> setup = new ArrayDeque<>();
  private final List<Held> held = new ArrayList<>();
  private TopicCommand last;
  private int values;

  /** Creates the work of one client. All clients of a run have the same settings. */
  JobWork(String client, TopicSettings settings, RandomGenerator random) {
    this.client = client;
    this.random = random;
    setup.add(new Command.CreateTopic(FAILED));
    setup.add(new Command.CreateTopic(COPIES, TopicSettings.DEFAULT.with("source", JOBS)));
    setup.add(new Command.CreateTopic(JOBS, settings));
  }

  /** Returns the settings of {@link #JOBS} in a run. */
  static TopicSettings settings(RandomGenerator random) {
    return new TopicSettings(
        0,
        random.nextInt(4) == 0 ? TIME_TO_LIVE_MILLIS : 0,
        LEASE_MILLIS[0],
        Optional.of(new DeadLetters(FAILED, MAX_DELIVERIES)),
        Limits.NONE,
        true,
        Deduplication.BY_ID,
        false,
        Optional.empty(),
        false,
        false,
        0,
        Collections.emptySortedMap());
  }

  @Override
  public Optional<SimClient.Request> next(long nowNanos) {
    last = setup.isEmpty() ? work() : setup.peek();
    return Optional.of(new SimClient.Request.Write(last));
  }

  private TopicCommand work() {
    if (!held.isEmpty() && random.nextInt(3) > 0) {
      return settle(held.remove(random.nextInt(held.size())));
    }
    int choice = random.nextInt(20);
    if (choice == 0) {
      return new Command.Redrive(FAILED, Optional.empty(), 2);
    }
    return choice < 9 ? put() : lease();
  }

  private static TopicCommand settle(Held message) {
    List<Receipt> receipts = List.of(message.receipt());
    return switch (message.fate()) {
      case 0 -> new Command.Return(message.topic(), receipts);
      case 1 -> new Command.Extend(message.topic(), receipts, 1_000);
      default -> new Command.Acknowledge(message.topic(), receipts);
    };
  }

  private TopicCommand put() {
    List<Message> messages = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      values++;
      // Some messages have the id of an earlier one.
      int id = Math.max(1, values - (random.nextInt(4) == 0 ? random.nextInt(1, 6) : 0));
      messages.add(
          new Message(
              Optional.of("g" + random.nextInt(GROUPS)),
              Optional.of(client + "/" + id),
              random.nextInt(4) == 0
                  ? OptionalLong.of(random.nextLong(200, 2_000))
                  : OptionalLong.empty(),
              new TreeMap<>(Collections.singletonMap("client", client)),
              Body.of(client + "-" + values)));
    }
    return new Command.Put(JOBS, messages);
  }

  private TopicCommand lease() {
    int choice = random.nextInt(8);
    String topic = choice < 2 ? FAILED : choice < 4 ? COPIES : JOBS;
    long leaseMillis = LEASE_MILLIS[random.nextInt(LEASE_MILLIS.length)];
    return new Command.Lease(topic, random.nextInt(1, 4), leaseMillis);
  }

  @Override
  public void answered(Result result, long nowNanos) {
    if (last.equals(setup.peek())) {
      setup.remove();
    }
    if (result instanceof Result.Messages(List<Result.Delivered> messages)) {
      for (Result.Delivered message : messages) {
        int fate = random.nextInt(7);
        if (fate < 6) { // Otherwise its lease expires.
          held.add(new Held(last.topic(), message.receipt(), fate));
        }
      }
    }
  }
}
