package io.mq.shared.client;

import static io.mq.shared.client.Timeline.SECOND;

import io.mq.shared.client.SimulatedConsumer.End;
import io.mq.shared.client.SimulatedConsumer.Work;
import io.mq.shared.json.Json;
import java.util.Map;
import java.util.function.Function;

/** Stories of a worker that has been through something, with the link and topic of a seed. */
final class HardTimes implements SimulatedConsumer.Handler {

  private static final long HOUR = 3_600 * SECOND;

  private final Timeline time = new Timeline();
  private final Scenario scenario;
  private final SimulatedCluster cluster;
  private final SimulatedProducer producer;
  private Function<MqMessage, Work> handler;
  private int starts;
  private int successes;
  private int stored;

  HardTimes(Scenario scenario) {
    this.scenario = scenario;
    cluster = new SimulatedCluster(time, scenario);
    cluster.createTopics(0);
    producer = new SimulatedProducer(time, new SimulatedProcess(time, cluster));
  }

  HardTimes withQueuesOf(int mebibytes) {
    cluster.api.maxQueueBytes = (long) mebibytes << 20;
    return this;
  }

  /** Good messages wait behind many that always fail. */
  void playPoison(int failing) {
    for (int left = failing; left > 0; left -= 10_000) {
      put(Math.min(left, 10_000), "bad");
    }
    put(100, "good");
    handler = message -> new Work(0, message.id() <= failing ? End.THROWS : End.RETURNS);
    worker(4);
    Promises.require(time.runUntil(() -> successes == 100, 120 * SECOND), "good messages starve");
  }

  private void put(int count, String text) {
    int end = stored + count;
    for (int number = stored; number < end; number++) {
      producer.put("t", Json.write(Map.of("message", text, "group", "g" + number)), _ -> stored++);
    }
    Promises.require(time.runUntil(() -> stored == end, HOUR), "puts have not ended");
  }

  private SimulatedConsumer worker(int threads) {
    return new SimulatedConsumer(time, new SimulatedProcess(time, cluster), threads, this);
  }

  /**
   * Rule 3. A worker is killed with full hands, until one more crash would make dead letters. Those
   * jobs then hang, and new messages must still get the threads that are left.
   */
  void playKills() {
    int jobs = 7;
    put(jobs, "x".repeat(Math.min(scenario.size(), (int) scenario.bytesPerSecond() / 4)));
    handler = message -> new Work(message.id() <= jobs ? HOUR : SECOND, End.RETURNS);
    for (int kills = 1;
        kills < (scenario.maxDeliveries() == 0 ? 4 : scenario.maxDeliveries());
        kills++) {
      SimulatedConsumer killed = worker(jobs);
      int expected = kills * jobs;
      Promises.require(
          time.runUntil(() -> starts == expected, 60 * SECOND),
          "rule 3: only %d of %d jobs have started",
          starts,
          expected);
      killed.process.crash();
      time.runUntil(() -> cluster.topic("t").leased() == 0, HOUR);
    }
    put(4 * jobs, "new");
    worker(2 * jobs);
    Promises.require(
        time.runUntil(() -> successes == 4 * jobs, 10 * SECOND + 30 * scenario.roundTrip()),
        "rule 3: threads were idle while new messages waited");
  }

  /** A worker's database is down for a while, and its topic has a backlog. */
  void playOutage(int backlog, int mostLeased) {
    put(backlog, "job");
    handler = _ -> new Work(0, End.THROWS);
    worker(scenario.threads());
    Promises.require(
        !time.runUntil(() -> cluster.topic("t").leased() > mostLeased, 100 * SECOND),
        "a failing consumer holds too many messages");
    handler = _ -> new Work(0, End.RETURNS);
    Promises.require(
        time.runUntil(() -> successes > 100, 3 * SECOND), "the consumer is slow to go on");
    Promises.require(time.runUntil(() -> successes == backlog, 120 * SECOND), "messages are left");
  }

  @Override
  public Work start(MqMessage message) {
    starts++;
    return handler.apply(message);
  }

  @Override
  public void ended(MqMessage message, Work work, SimulatedConsumer consumer) {
    successes += work.end() == End.RETURNS ? 1 : 0;
  }
}
