package io.mq.shared.client;

import static io.mq.shared.client.Timeline.MILLI;
import static io.mq.shared.client.Timeline.SECOND;

import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * What a seed has drawn. The client has its default settings, apart from the threads.
 *
 * @param putsPerSecond 0 if all messages are put at once
 * @param groups 0 for a topic that is not ordered
 * @param maxDeliveries 0 without a topic for dead letters
 * @param isLive whether the consumers run while the messages are put
 * @param isOld whether the cluster has the format of release 0.7
 */
record Scenario(
    long roundTrip,
    long bytesPerSecond,
    int messages,
    int size,
    int producers,
    int putsPerSecond,
    int groups,
    int maxDeliveries,
    int consumers,
    int threads,
    long handlerNanos,
    boolean isLive,
    boolean isOld,
    Set<Trouble> troubles) {

  enum Trouble {
    /** Leaders die or hang. */
    FAILOVERS,
    /** A proxy answers 404 for two seconds. */
    PROXY,
    /** A proxy does not pass batches on, and nodes up to release 0.4 have none. */
    NO_BATCHES,
    /** The topic has room for few messages. */
    FULL_TOPIC,
    /** The first three quarters of the messages fail, some of them always. */
    FAILURES,
    /** One message keeps its thread for minutes. */
    HANG,
    /** One message crashes its process. */
    CRASH,
    /** Processes are killed at random moments, through no fault of a message. */
    KILLS,
    /** Consumers are closed and started again. */
    RESTARTS
  }

  private static final int MAX_BYTES = 2_000_000;

  static Scenario draw(RandomGenerator random) {
    long bytesPerSecond = oneOf(random, 125_000, 1_250_000, 125_000_000);
    int size = oneOf(random, 100, 100, 100, 3_000, 30_000, 900_000);
    long handlerNanos = oneOf(random, 0, 5, 100, 100, 3_000) * MILLI;
    int threads = oneOf(random, 1, 8);
    long most = Math.min(MAX_BYTES / size, 30 * SECOND * threads / Math.max(1, handlerNanos));
    int messages = (int) Math.min(oneOf(random, 40, 80, 600, 3_000), most);
    long carried = bytesPerSecond / (size + 400) / 2;
    boolean isLive = random.nextInt(3) == 0;
    Set<Trouble> troubles = EnumSet.noneOf(Trouble.class);
    for (int left = oneOf(random, 0, 1, 1, 1, 2, 3); left > 0; left--) {
      troubles.add(Trouble.values()[random.nextInt(Trouble.values().length)]);
    }
    if (random.nextInt(4) == 0) {
      troubles.add(random.nextBoolean() ? Trouble.KILLS : Trouble.CRASH);
    }
    boolean isOld = random.nextInt(8) == 0;

    int maxDeliveries = random.nextInt(6);
    // Each of these messages costs requests of its own, and so real time.
    if (troubles.contains(Trouble.FAILURES)
        || troubles.contains(Trouble.CRASH)
        || maxDeliveries == 1) {
      messages = Math.min(messages, 200);
    }
    long putsPerSecond = Math.min(oneOf(random, 0, 50, 20_000), carried);
    return new Scenario(
        oneOf(random, 1, 20, 200, 600) * MILLI,
        bytesPerSecond,
        messages,
        size,
        oneOf(random, 1, 1, 4),
        (int) (messages > 30 * putsPerSecond ? 0 : putsPerSecond),
        oneOf(random, 0, 0, 0, 1, 8, 8, 100),
        maxDeliveries,
        oneOf(random, 1, 2),
        threads,
        handlerNanos,
        isLive,
        isOld,
        troubles);
  }

  private static int oneOf(RandomGenerator random, int... values) {
    return values[random.nextInt(values.length)];
  }

  boolean has(Trouble trouble) {
    return troubles.contains(trouble);
  }

  boolean isOrdered() {
    return groups > 0;
  }

  /** Returns how long the link needs for some messages, with their ids and receipts. */
  long transferNanos(int count) {
    return count * (size + 80L) * SECOND / bytesPerSecond;
  }
}
