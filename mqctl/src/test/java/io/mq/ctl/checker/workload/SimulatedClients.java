package io.mq.ctl.checker.workload;

import io.mq.shared.history.HistoryRecorder;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Randomly interleaved clients of an object, some of whose operations time out. */
final class SimulatedClients {

  /** How far a client is with its operation. */
  private enum Stage {
    IDLE,
    CALLED,
    ACTED
  }

  private static final class Client {
    String process;
    Stage stage = Stage.IDLE;
    SimulatedObject.Request request;
    Optional<SimulatedObject.Result> result;
    long op;
  }

  private final RandomGenerator random;
  private final HistoryRecorder recorder;
  private final SimulatedObject object;
  private final Client[] clients;
  private final double unknown;
  private long nanos;
  private int processes;

  /**
   * Prepares idle clients.
   *
   * @param unknown the share of operations with an unknown outcome
   */
  SimulatedClients(
      RandomGenerator random,
      HistoryRecorder recorder,
      SimulatedObject object,
      int clients,
      double unknown) {
    this.random = random;
    this.recorder = recorder;
    this.object = object;
    this.clients = new Client[clients];
    this.unknown = unknown;
    for (int i = 0; i < clients; i++) {
      this.clients[i] = new Client();
      this.clients[i].process = "c" + processes++;
    }
  }

  /** Starts {@code operations} operations, and ends those that end. */
  void run(int operations) {
    int started = 0;
    while (started < operations) {
      nanos += random.nextInt(20_000);
      Client client = clients[random.nextInt(clients.length)];
      switch (client.stage) {
        case IDLE -> {
          call(client);
          started++;
        }
        case CALLED -> act(client);
        case ACTED -> end(client);
      }
    }
  }

  private void call(Client client) {
    client.request = object.next(client.process);
    client.op =
        recorder.invoke(
            nanos,
            client.process,
            client.request.f(),
            client.request.name(),
            client.request.value());
    client.stage = Stage.CALLED;
    if (random.nextDouble() < unknown) {
      if (random.nextBoolean()) {
        act(client);
      }
      recorder.info(nanos, client.op, "n1", 0, "timeout");
      client.process = "c" + processes++;
      client.stage = Stage.IDLE;
    }
  }

  private void act(Client client) {
    client.result = object.execute(client.request, client.process);
    client.stage = Stage.ACTED;
  }

  private void end(Client client) {
    String node = "n" + (1 + random.nextInt(5));
    client.result.ifPresentOrElse(
        result -> recorder.ok(nanos, client.op, result.value(), node, 200),
        () -> recorder.fail(nanos, client.op, node, 409, "refused"));
    client.stage = Stage.IDLE;
  }
}
