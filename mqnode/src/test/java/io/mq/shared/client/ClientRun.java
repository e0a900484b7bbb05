package io.mq.shared.client;

import static io.mq.shared.client.Timeline.MILLI;
import static io.mq.shared.client.Timeline.SECOND;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.shared.client.Scenario.Trouble;
import io.mq.shared.client.SimulatedConsumer.End;
import io.mq.shared.client.SimulatedConsumer.Work;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Plays one scenario: messages are put and consumed, the consumers idle, and all is closed. */
final class ClientRun implements SimulatedConsumer.Handler {

  private static final long HANG_NANOS = 200 * SECOND;
  private static final long IDLE_NANOS = 20 * SECOND;
  private static final long PATIENCE = 3_600 * SECOND;
  private static final int RESTARTS = 6;
  private static final int KILLS = 5;

  private final Timeline time = new Timeline();
  private final RandomGenerator random;
  private final Scenario scenario;
  private final SimulatedCluster cluster;
  private final List<Fate> fates = new ArrayList<>();
  private final Promises promises;
  private final List<SimulatedProducer> producers = new ArrayList<>();
  private final List<SimulatedConsumer> consumers = new ArrayList<>();
  private int unended;

  private long staying;
  private int restarting;
  private boolean isClosing;
  private boolean isTroubled = true;

  ClientRun(Scenario scenario, RandomGenerator random) {
    this.scenario = scenario;
    this.random = random;
    this.cluster = new SimulatedCluster(time, scenario);
    for (int number = 0; number < scenario.messages(); number++) {
      fates.add(new Fate(number, scenario, random));
    }
    this.promises = new Promises(scenario, fates);
  }

  void play() {
    cluster.createTopics(scenario.has(Trouble.FULL_TOPIC) ? 1 + scenario.messages() / 4 : 0);
    planOutages();
    if (scenario.isLive()) {
      startConsumers();
    }
    produce();
    long consumedFrom = time.now();
    if (!scenario.isLive()) {
      planOutages();
      startConsumers();
    }
    Promises.require(time.runUntil(this::isDrained, PATIENCE), "messages are left in the topic");
    promises.checkDeliveries(deadLetters());
    promises.checkSpeed(consumedFrom);
    isTroubled = false;
    time.runUntil(() -> restarting == 0, PATIENCE);
    if (staying == 0) {
      idle();
    }
    closeAll();
  }

  /** Plans at most one outage of each kind, soon enough to meet the transfers. */
  private void planOutages() {
    long span = 4 * scenario.roundTrip() + scenario.transferNanos(scenario.messages()) + 20 * MILLI;
    if (scenario.has(Trouble.FAILOVERS)) {
      time.after(
          random.nextLong(span), () -> trouble(() -> cluster.failOver(random.nextBoolean())));
    }
    if (scenario.has(Trouble.PROXY)) {
      time.after(
          random.nextBoolean() ? 0 : random.nextLong(span), () -> trouble(cluster::failProxy));
    }
  }

  private void trouble(Runnable fault) {
    if (isTroubled) {
      fault.run();
    }
  }

  private void produce() {
    SimulatedProcess process = new SimulatedProcess(time, cluster);
    for (int i = 0; i < scenario.producers(); i++) {
      producers.add(new SimulatedProducer(time, process));
    }
    unended = fates.size();
    for (Fate fate : fates) {
      int rate = scenario.putsPerSecond();
      time.after(rate == 0 ? 0 : fate.number * SECOND / rate, () -> put(fate));
    }
    Promises.require(time.runUntil(() -> unended == 0, PATIENCE), "puts have not ended");
    promises.checkPuts();
    staying = fates.stream().filter(Fate::staysForEver).count();
  }

  private void put(Fate fate) {
    String text = fate.number + " " + "x".repeat(scenario.size());
    String json =
        scenario.isOrdered()
            ? Json.write(Map.of("message", text, "group", "g" + fate.group))
            : Json.quote(text);
    fate.putAt = time.now();
    producers
        .get(fate.producer)
        .put(
            "t",
            json,
            outcome -> {
              fate.outcome = outcome;
              fate.putEndedAt = time.now();
              unended--;
            });
  }

  private void startConsumers() {
    for (int i = 0; i < scenario.consumers(); i++) {
      int place = i;
      consumers.add(newConsumer());
      if (scenario.has(Trouble.RESTARTS)) {
        restart(place, RESTARTS);
      }
      if (scenario.has(Trouble.KILLS)) {
        kill(place, 1 + random.nextInt(KILLS));
      }
    }
  }

  /**
   * Each kill waits for a busy moment after the leases of the last have ended, to hit them again.
   */
  private void kill(int place, int times) {
    if (times == 0 || !isTroubled) {
      return;
    }
    SimulatedConsumer victim = consumers.get(place);
    victim.onStart =
        () -> {
          victim.onStart = () -> {};
          time.after(
              random.nextLong(1 + 2 * scenario.handlerNanos() + scenario.roundTrip()),
              () ->
                  trouble(() -> {
                    crash(consumers.get(place));
                    time.after(29 * SECOND, () -> kill(place, times - 1));
                  }));
        };
  }

  private void crash(SimulatedConsumer consumer) {
    consumer.process.crash();
    promises.died(consumer.process.announced);
    SimulatedConsumer next = newConsumer();
    consumers.set(consumers.indexOf(consumer), next);
    if (isClosing) {
      next.close();
    }
  }

  private SimulatedConsumer newConsumer() {
    return new SimulatedConsumer(
        time, new SimulatedProcess(time, cluster), scenario.threads(), this);
  }

  private void restart(int place, int times) {
    long life = 6 * scenario.roundTrip() + 2 * scenario.handlerNanos() + 20 * MILLI;
    time.after(
        random.nextLong(life),
        () -> {
          if (isTroubled && times > 0) {
            restarting++;
            SimulatedConsumer old = consumers.get(place);
            old.close();
            replaceWhenClosed(old, place, times);
          }
        });
  }

  private void replaceWhenClosed(SimulatedConsumer old, int place, int times) {
    if (old.result() == null && consumers.get(place).equals(old)) {
      time.after(10 * MILLI, () -> replaceWhenClosed(old, place, times));
      return;
    }
    restarting--;
    if (consumers.get(place).equals(old)) {
      promises.checkClosed(old);
      consumers.set(place, newConsumer());
    }
    restart(place, times - 1);
  }

  private Fate fateOf(String text) {
    return fates.get(Integer.parseInt(text, 0, text.indexOf(' '), 10));
  }

  @Override
  public Work start(MqMessage message) {
    Fate fate = fateOf(message.text());
    promises.checkStart(fate, message, time.now());
    fate.starts++;
    fate.id = message.id();
    if (fate.crashes) {
      return new Work(scenario.handlerNanos() / 2, End.CRASHES);
    }
    long nanos = fate.hangs && fate.starts == 1 ? HANG_NANOS : scenario.handlerNanos();
    return new Work(nanos, fate.failures < fate.plannedFailures ? End.THROWS : End.RETURNS);
  }

  @Override
  public void ended(MqMessage message, Work work, SimulatedConsumer consumer) {
    Fate fate = fateOf(message.text());
    switch (work.end()) {
      case RETURNS -> {
        if (fate.successes++ == 0) {
          fate.succeededAt = time.now();
        }
      }
      case THROWS -> {
        fate.failures++;
        fate.failedAt = time.now();
      }
      case CRASHES -> crash(consumer);
    }
  }

  private boolean isDrained() {
    for (SimulatedConsumer each : consumers) {
      Promises.require(restarting > 0 || each.result() == null, "a consumer has ended");
    }
    return cluster.queue.queues().messageCount() - cluster.topic("dead").messages() <= staying;
  }

  private List<Fate> deadLetters() {
    List<Fate> dead = new ArrayList<>();
    while (cluster.queue.apply(new Command.Get("dead", 256)) instanceof Result.Messages some) {
      for (var each : some.messages()) {
        dead.add(fateOf(each.body().text()));
        dead.getLast().id = each.deadLetter().orElseThrow().messageId();
      }
    }
    return dead;
  }

  private void idle() {
    time.runUntil(() -> false, IDLE_NANOS / 2);
    int before = cluster.queue.entries();
    time.runUntil(() -> false, IDLE_NANOS);
    promises.checkIdle(cluster.queue.entries() - before);
  }

  private void closeAll() {
    isClosing = true;
    consumers.forEach(SimulatedConsumer::close);
    producers.forEach(SimulatedProducer::close);
    time.runUntil(() -> false, 35 * SECOND);
    consumers.forEach(promises::checkClosed);
    promises.checkNothingIsHeld(
        cluster.topic("t").leased(), cluster.queue.queues().memoryUse().sessions());
  }
}
