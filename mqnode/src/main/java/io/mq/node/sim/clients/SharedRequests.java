package io.mq.node.sim.clients;

import io.mq.node.queue.command.Command;
import io.mq.node.replica.Answer;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.SimProcess;
import io.mq.node.sim.plan.Profile;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Sends the operations of several sessions in one request, as the Java client does. A lone
 * operation leaves at once, and those that come meanwhile go in the next request. A request and its
 * reply are lost or delayed as a whole, but the replica accepts or refuses each operation by
 * itself. So a request may be half applied when its sessions retry, each in whatever request leaves
 * next. That takes a limit or a crash at just the right entry, which is rare, so a faulty network
 * also cuts requests: only the first operations are executed, and the reply is lost or calls the
 * others unknown.
 */
final class SharedRequests {

  /** Clients with sessions that a run gets in addition, so that requests fill up. */
  static final int MORE_CLIENTS = 4;

  /** How long a request without a reply holds up the next one. */
  private static final long HOLD_NANOS = 100 * Scheduler.MILLIS;

  /** After this time, a node replies with the answers that it has. */
  private static final long NODE_TIMEOUT_NANOS = 500 * Scheduler.MILLIS;

  /**
   * One attempt of a client.
   *
   * @param sent the event in the journal
   * @param isAbandoned true once the client has timed out
   */
  record Operation(
      SimClient client,
      Command command,
      long sent,
      BooleanSupplier isAbandoned,
      Consumer<Answer> answered) {}

  private final Clients all;
  private final SimCluster sim;
  private final boolean isUsed;
  private final RandomGenerator cuts;

  /** Has an entry for each node to which a request is under way. */
  private final Map<NodeId, List<Operation>> waiting = new TreeMap<>();

  SharedRequests(Clients all) {
    this.all = all;
    this.sim = all.sim;
    this.cuts = sim.seeds.of("cuts of requests");
    this.isUsed =
        sim.options.profile() != Profile.DEMO
            && sim.assembly.sharesRequests(sim.seeds.of("shared requests").nextInt(4) == 0);
  }

  /** Returns true if the clients of this run share requests. */
  boolean isUsed() {
    return isUsed;
  }

  void send(NodeId target, Operation operation) {
    all.requestsUnderWay(1);
    if (waiting.containsKey(target)) {
      waiting.get(target).add(operation);
    } else {
      depart(target, List.of(operation));
    }
  }

  private void depart(NodeId target, List<Operation> candidates) {
    List<Operation> operations = new ArrayList<>();
    for (Operation operation : candidates) {
      if (operation.isAbandoned().getAsBoolean()) {
        lose(operation);
      } else {
        operations.add(operation);
      }
    }
    if (!operations.isEmpty()) {
      waiting.put(target, new ArrayList<>());
      new Exchange(target, operations).send();
    }
  }

  private void lose(Operation operation) {
    all.requestsUnderWay(-1);
    sim.recorder.lost(operation.sent(), operation.client().name());
  }

  /** A request and its reply. */
  private final class Exchange {
    private final NodeId target;
    private final List<Operation> operations;

    /** In the order of the operations. */
    private final List<Answer> answers;

    private int open;
    private boolean losesReply;
    private boolean hasReplied;
    private boolean holdsUpNext = true;

    Exchange(NodeId target, List<Operation> operations) {
      this.target = target;
      this.operations = operations;
      Answer unknown = new Answer.Failed(ErrorCode.OUTCOME_UNKNOWN, Optional.empty());
      this.answers = new ArrayList<>(Collections.nCopies(operations.size(), unknown));
    }

    void send() {
      if (operations.size() > 1) {
        sim.counters.sharedRequests++;
        operations.forEach(operation -> operation.client().shared());
        sim.trace(target, () -> "one request is on its way from " + String.join(", ", clients()));
      }
      sim.scheduler.after(HOLD_NANOS, this::releaseNext);
      if (isLost() || clients().stream().anyMatch(client -> sim.links.drops(client, target))) {
        operations.forEach(SharedRequests.this::lose);
      } else {
        sim.scheduler.after(delay(), this::arrive);
      }
    }

    private List<String> clients() {
      return operations.stream().map(operation -> operation.client().name()).toList();
    }

    /** Larger requests are lost more often, because their retries are the ones to test. */
    private boolean isLost() {
      return operations.stream().anyMatch(operation -> operation.client().isLost());
    }

    private long delay() {
      return operations.getFirst().client().delay();
    }

    private void releaseNext() {
      if (holdsUpNext) {
        holdsUpNext = false;
        depart(target, waiting.remove(target));
      }
    }

    private void arrive() {
      SimNode node = sim.node(target);
      if (!node.isUp()) {
        // The connection is refused, so nothing was executed.
        operations.forEach(SharedRequests.this::lose);
        Collections.fill(answers, new Answer.Failed(ErrorCode.NO_LEADER, Optional.empty()));
        reply();
        return;
      }
      int executed = operations.size();
      if (executed > 1 && isLost()) {
        losesReply = cuts.nextBoolean();
        executed = cuts.nextInt(1, executed);
        operations.subList(executed, operations.size()).forEach(SharedRequests.this::lose);
      }
      open = executed;
      all.requestsUnderWay(-executed);
      SimProcess process = node.process();
      for (int i = 0; i < executed; i++) {
        int index = i;
        Operation operation = operations.get(index);
        sim.scheduler.cause(operation.sent());
        sim.recorder.delivered(target, () -> "");
        process.execute(operation.command(), 0, () -> false, answer -> answered(index, answer));
      }
      sim.scheduler.after(NODE_TIMEOUT_NANOS, () -> process.event(this::reply));
    }

    private void answered(int index, Answer answer) {
      answers.set(index, sim.assembly.answer(answer));
      if (--open == 0) {
        reply();
      }
    }

    private void reply() {
      if (hasReplied) {
        return;
      }
      hasReplied = true;
      if (sim.node(target).isUp()) {
        sim.recorder.stepped(sim.node(target).process());
      }
      boolean isLost =
          losesReply
              || isLost()
              || clients().stream().anyMatch(client -> sim.links.drops(target, client));
      long done = answers.stream().filter(Answer.Done.class::isInstance).count();
      if (isLost && done > 0 && done < answers.size()) {
        sim.counters.halfAppliedRequests++;
      }
      long arrival = sim.scheduler.nowNanos() + delay();
      List<Answer> seen = sim.assembly.answers(List.copyOf(answers));
      for (int i = 0; i < operations.size(); i++) {
        Operation operation = operations.get(i);
        Answer answer = seen.get(i);
        long sent = sim.recorder.response(target, operation.client().name(), answer);
        if (isLost) {
          sim.recorder.lost(sent, target);
        } else {
          sim.scheduler.at(arrival, sent, () -> operation.answered().accept(answer));
        }
      }
      if (!isLost) {
        sim.scheduler.at(arrival, this::releaseNext);
      }
    }
  }
}
