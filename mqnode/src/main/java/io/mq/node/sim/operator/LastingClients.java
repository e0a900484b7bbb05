package io.mq.node.sim.operator;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.replica.Answer;
import io.mq.node.sim.machine.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Clients that keep running while their cluster is replaced. They collect sessions and receipts,
 * and try those of the first cluster on its successor, which hands out its own meanwhile.
 */
final class LastingClients {

  private static final String TOPIC = "jobs";
  private static final int MAX_SESSIONS = 100;
  private static final int MAX_RECEIPTS = 8;
  private static final long HOUR_MILLIS = 3_600_000;

  private final List<Long> sessions = new ArrayList<>();
  private final List<Receipt> receipts = new ArrayList<>();
  private List<Long> oldSessions = List.of();
  private List<Receipt> oldReceipts = List.of();
  private int turn;

  /**
   * Notes that another cluster has taken over.
   *
   * @param isRestored false if it starts empty, and so cannot know that it has a predecessor
   */
  void moveOn(boolean isRestored) {
    oldSessions = isRestored ? List.copyOf(sessions) : List.of();
    oldReceipts = isRestored ? List.copyOf(receipts) : List.of();
    sessions.clear();
    receipts.clear();
  }

  void work(SimProcess leader) {
    turn++;
    if (turn % 3 == 0 && sessions.size() < MAX_SESSIONS) {
      openSession(leader);
    }
    if (receipts.size() < MAX_RECEIPTS) {
      lease(leader);
    }
    if (!oldSessions.isEmpty()) {
      long session = oldSessions.get(turn % oldSessions.size());
      send(
          leader,
          new Command.InSession(session, turn, turn - 1, Long.MAX_VALUE, job()),
          result ->
              check(
                  result.equals(new Result.Refused(Result.Refusal.SESSION_UNKNOWN)),
                  OperatorInvariants.OWN_SESSIONS,
                  () -> "session " + session + " is accepted"));
    }
    // Receipts collide at once. They wait, so that they do not hide a collision of sessions.
    if (!oldReceipts.isEmpty() && sessions.size() >= MAX_RECEIPTS) {
      send(
          leader,
          new Command.Acknowledge(TOPIC, oldReceipts),
          result ->
              check(
                  !(result instanceof Result.ReceiptsChecked(List<Receipt> honoured, _))
                      || honoured.isEmpty(),
                  OperatorInvariants.OWN_RECEIPTS,
                  () -> "a receipt is accepted: " + result.describe()));
    }
  }

  private void openSession(SimProcess leader) {
    send(
        leader,
        new Command.OpenSession(HOUR_MILLIS),
        result -> {
          if (result instanceof Result.SessionOpened(long session)) {
            check(
                !oldSessions.contains(session),
                OperatorInvariants.OWN_SESSIONS,
                () -> "session " + session + " is handed out again");
            sessions.add(session);
          }
        });
  }

  private void lease(SimProcess leader) {
    send(leader, new Command.CreateTopic(TOPIC), _ -> {});
    send(leader, job(), _ -> {});
    send(
        leader,
        new Command.Lease(TOPIC, 1, HOUR_MILLIS),
        result -> {
          if (result instanceof Result.Messages(List<Result.Delivered> leased)) {
            leased.forEach(message -> receipts.add(message.receipt()));
          }
        });
  }

  private static Command.Put job() {
    return Command.Put.of(TOPIC, List.of(Body.of("job")));
  }

  private static void send(SimProcess node, Command command, Consumer<Result> client) {
    ServerCluster.execute(
        node,
        command,
        answer -> {
          if (answer instanceof Answer.Done(Result result, _)) {
            client.accept(result);
          }
        });
  }
}
