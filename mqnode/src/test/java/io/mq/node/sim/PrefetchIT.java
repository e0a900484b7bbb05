package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Extend;
import io.mq.node.queue.command.Command.Handling;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.sim.clients.PrefetchWork;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Prefetching in the simulator. All replicas share a planted bug, so only clients can notice it.
 */
class PrefetchIT {

  private static final int SEEDS = 12;

  @Test
  void attempts_and_dead_letters_survive_snapshots_and_failovers() {
    Prefetching nodes = new Prefetching(command -> command);
    long failovers = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      Simulation.Result result = run(seed, nodes);

      assertTrue(result.isClean(), () -> result.options().describe() + ": " + result.violation());
      failovers += result.counters().elections - 1;
    }
    assertTrue(failovers > SEEDS, failovers + " failovers");
    assertTrue(nodes.restoredLeases > SEEDS, nodes.restoredLeases + " leases restored");
    assertTrue(nodes.installedLeases > SEEDS, nodes.installedLeases + " leases installed");
  }

  @Test
  void a_return_that_counts_as_an_attempt_is_noticed() {
    assertEquals(
        "attempts count all leases that were not returned",
        firstViolation(command ->
            command instanceof Command.Return back
                ? new Extend(back.topic(), back.receipts(), 1)
                : command));
  }

  @Test
  void a_forgotten_announcement_is_noticed() {
    assertEquals(
        "a prefetched message is not leased after its last delivery",
        firstViolation(mistaking(Handling.STARTED, Handling.UNREPORTED)));
  }

  @Test
  void a_dead_letter_that_no_handler_has_started_is_noticed() {
    assertEquals(
        "a prefetched message becomes a dead letter once, after its last delivery",
        firstViolation(mistaking(Handling.UNREPORTED, Handling.STARTED)));
  }

  @Test
  void a_return_that_removes_the_message_is_noticed() {
    assertEquals(
        "no prefetched message is lost",
        firstViolation(command ->
            command instanceof Command.Return back
                ? new Command.Acknowledge(back.topic(), back.receipts())
                : command));
  }

  private static UnaryOperator<TopicCommand> mistaking(Handling sent, Handling applied) {
    return command ->
        command instanceof Extend extend && extend.handling() == sent
            ? new Extend(extend.topic(), extend.receipts(), extend.leaseMillis(), applied)
            : command;
  }

  private static String firstViolation(UnaryOperator<TopicCommand> bug) {
    for (int seed = 1; seed <= 5 * SEEDS; seed++) {
      Simulation.Result result = run(seed, new Prefetching(bug));
      if (!result.isClean()) {
        return result.violation().orElseThrow().invariant();
      }
    }
    return "";
  }

  private static Simulation.Result run(long seed, Assembly nodes) {
    return Simulation.run(SimOptions.draw(seed, Profile.CRASH, 3, 20 * Scheduler.SECONDS), nodes);
  }

  /** Prefetches in every run, and counts the leases in the snapshots that nodes load. */
  private static final class Prefetching extends Assembly {
    private final UnaryOperator<Command> bug;
    private long restoredLeases;
    private long installedLeases;

    Prefetching(UnaryOperator<TopicCommand> bug) {
      this.bug =
          RequestMutants.inside(it -> it.topic().equals(PrefetchWork.TOPIC) ? bug.apply(it) : it);
    }

    @Override
    public boolean prefetches(boolean isDrawn) {
      return true;
    }

    @Override
    public boolean takesSnapshots() {
      return true;
    }

    @Override
    public Command command(Command command) {
      return bug.apply(command);
    }

    @Override
    public QueueState queues(QueueState restored) {
      restoredLeases += leases(restored);
      return restored;
    }

    @Override
    public Consumer<SnapshotEvent> snapshotEvents(Consumer<SnapshotEvent> events) {
      return event -> {
        if (event instanceof SnapshotEvent.Received(_, _, _, QueueState state)) {
          installedLeases += leases(state);
        }
        events.accept(event);
      };
    }

    private static long leases(QueueState state) {
      Result topic = state.query(new Query.ShowTopic(PrefetchWork.TOPIC), 0);
      return topic instanceof Result.TopicInfo info ? info.leased() : 0;
    }
  }
}
