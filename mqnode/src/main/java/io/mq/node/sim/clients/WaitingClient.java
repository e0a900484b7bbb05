package io.mq.node.sim.clients;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Result;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.shared.id.Term;
import java.util.List;
import java.util.Optional;

/** A client that sends one command, which waits for messages much longer than it should take. */
final class WaitingClient extends SimClient {

  private static final long WAIT_MILLIS = 20_000;
  private static final long WAKE_NANOS = 3 * Scheduler.SECONDS;
  private static final long LEASE_MILLIS = 300;

  private Optional<TopicCommand> command;
  private boolean answered;

  private WaitingClient(Clients all, String name, boolean hasSession, TopicCommand command) {
    super(all, name, hasSession, Scheduler.MILLIS);
    this.command = Optional.of(command);
    heal();
  }

  /**
   * Checks that waiting requests get messages at once, in order of arrival. The cluster has no
   * faults, and the topic is empty.
   */
  static void checkWaits(Clients all, String topic) {
    SimCluster sim = all.sim;
    Term term = sim.leader().orElseThrow().replica().core().term();
    WaitingClient first = start(all, "w1", true, new Command.Lease(topic, 1, LEASE_MILLIS));
    awaitWaiting(sim, 1);
    WaitingClient second = start(all, "w2", false, new Command.Get(topic, 1));
    awaitWaiting(sim, 2);
    start(all, "w3", true, Command.Put.of(topic, List.of(Body.of("woken"))));
    sim.await(WAKE_NANOS, first::isAnswered, "a waiting request gets the next message");
    Term now = sim.leader().orElseThrow().replica().core().term();
    check(
        !second.isAnswered() || !now.equals(term),
        "waiting requests are served in order of arrival",
        () -> second.name() + " arrived last and was served first");
    sim.await(WAKE_NANOS, second::isAnswered, "an expired lease wakes a waiting request");
  }

  private static WaitingClient start(
      Clients all, String name, boolean hasSession, TopicCommand command) {
    WaitingClient client = new WaitingClient(all, name, hasSession, command);
    client.ask(all.sim.leader().map(SimNode::id));
    client.start();
    return client;
  }

  private static void awaitWaiting(SimCluster sim, int requests) {
    sim.await(
        WAKE_NANOS,
        () -> sim.leader().filter(n -> n.replica().waitingRequests() == requests).isPresent(),
        "requests wait while a topic is empty");
  }

  private boolean isAnswered() {
    return answered;
  }

  @Override
  Optional<Request> plan() {
    Optional<Request> next = command.map(Request.Write::new);
    command = Optional.empty();
    return next;
  }

  @Override
  long waitMillis() {
    return WAIT_MILLIS;
  }

  @Override
  void begins() {}

  @Override
  void done(Result result, String node) {
    answered = !(result instanceof Result.Refused);
  }

  @Override
  void failed(boolean mayHappen) {
    throw new InvariantViolation("without faults requests are answered", name());
  }
}
