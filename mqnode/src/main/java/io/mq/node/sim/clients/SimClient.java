package io.mq.node.sim.clients;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.replica.Answer;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.journal.Narrator;
import io.mq.node.sim.machine.SimProcess;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Profile;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A client that runs one operation at a time. With a session it retries an operation, with the same
 * sequence number and at other nodes, until it knows the outcome (lesson 33). Without a session it
 * gives up when the outcome is unknown, and the operation may take effect later (lesson 36).
 */
abstract class SimClient {

  private static final long TIMEOUT_NANOS = 900 * Scheduler.MILLIS;
  private static final long LATE_NANOS = 3 * Scheduler.SECONDS;
  private static final long MAX_WAIT_MILLIS = 2_000;
  private static final double LOSS = 0.03;
  private static final long HERD_NANOS = 2 * Scheduler.MILLIS;

  /** A request to a node. */
  sealed interface Request {
    record Write(TopicCommand command) implements Request {}

    record Read(Query query) implements Request {}
  }

  final SimCluster sim;
  private final Clients all;
  private final String name;
  private final boolean hasSession;
  private final long thinkNanos;
  private final RandomGenerator random;

  /** A generator of its own, so that waits do not change the other choices. */
  private final RandomGenerator waits;

  private boolean isFaulty;
  private boolean mayWait;
  private long waitMillis;

  private long session;
  private long sequence;
  private boolean isStopped;
  private boolean idle;
  private Optional<Request> request = Optional.empty();
  private Optional<Command> sessionCommand = Optional.empty();

  /** A lower bound for the log time of the session's last use. */
  private long usedLogMillis;

  private long sentLogMillis;
  private boolean ambiguous;

  /** True if the last attempt went in one request with those of other clients. */
  private boolean wasShared;

  private long attempt;
  private Optional<NodeId> hint = Optional.empty();

  SimClient(Clients all, String name, boolean hasSession, long thinkNanos) {
    this.sim = all.sim;
    this.all = all;
    this.name = name;
    this.hasSession = hasSession;
    this.thinkNanos = thinkNanos;
    this.random = sim.seeds.of("client " + name);
    this.waits = sim.seeds.of("waits " + name);
    this.mayWait = sim.options.profile() != Profile.DEMO;
    this.isFaulty = sim.options.has(FaultKind.CLIENT_LOSS);
  }

  /** Returns the next request, or empty to stop. */
  abstract Optional<Request> plan();

  /** Returns how long the next request waits for messages. */
  long waitMillis() {
    return mayWait && waits.nextInt(3) == 0 ? waits.nextLong(MAX_WAIT_MILLIS) : 0;
  }

  /** Called when the planned operation starts. */
  abstract void begins();

  /** Called with the state machine's answer. */
  abstract void done(Result result, String node);

  /**
   * Called when there will be no answer.
   *
   * @param mayHappen true if the operation may have taken effect, or still may
   */
  abstract void failed(boolean mayHappen);

  final String name() {
    return name;
  }

  final long nowNanos() {
    return sim.scheduler.nowNanos();
  }

  /** Returns true once the client has stopped. */
  final boolean isIdle() {
    return idle;
  }

  /** Ends losses and delays of requests, and waits for messages. */
  final void heal() {
    mayWait = false;
    isFaulty = false;
  }

  /** Lets the client finish its current request, without faults, and start no other. */
  final void stop() {
    heal();
    isStopped = true;
  }

  /** Sets the node that gets the next request. */
  final void ask(Optional<NodeId> node) {
    hint = node;
  }

  final void start() {
    sim.scheduler.after(pause(), this::next);
  }

  private long pause() {
    boolean inHerds = sim.options.load().inHerds() || all.sharedRequests.isUsed();
    // A person does not pause, and so joins no herd.
    if (inHerds && thinkNanos > 0 && random.nextInt(4) != 0) {
      // All clients send at the same moments, half as often as otherwise.
      long period = 2 * thinkNanos;
      long untilNext = period - nowNanos() % period;
      return untilNext + random.nextLong(HERD_NANOS);
    }
    return (long) (-Math.log(1 - random.nextDouble()) * thinkNanos);
  }

  private void next() {
    sim.scheduler.cause(0);
    if (request.isEmpty() && !isStopped) {
      request = plan();
    }
    if (request.isEmpty() && session == 0) {
      idle = true;
      return;
    }
    ambiguous = false;
    sessionCommand = sessionCommand();
    if (sessionCommand.isEmpty()) {
      sequence++;
      waitMillis = receives() ? waitMillis() : 0;
      begins();
    }
    send();
  }

  /** Opens a session before the first request, and closes it after the last. */
  private Optional<Command> sessionCommand() {
    if (request.isEmpty()) {
      return Optional.of(new Command.CloseSession(session));
    }
    return hasSession && session == 0
        ? Optional.of(new Command.OpenSession(idleMillis()))
        : Optional.empty();
  }

  private long idleMillis() {
    return sim.options.load().sessionIdleMillis();
  }

  private boolean receives() {
    return request.orElseThrow() instanceof Request.Write(TopicCommand command)
        && (command instanceof Command.Get || command instanceof Command.Lease);
  }

  /** Each request confirms all earlier answers. */
  private Command command(TopicCommand bare) {
    return hasSession
        ? new Command.InSession(session, sequence, sequence - 1, Long.MAX_VALUE, bare)
        : bare;
  }

  private void send() {
    attempt++;
    wasShared = false;
    long mine = attempt;
    NodeId target = hint.orElseGet(this::anyNode);
    hint = Optional.empty();
    sentLogMillis = sim.invariants.committedLogMillis();
    if (sessionCommand.isPresent()) {
      send(mine, target, sessionCommand.get());
    } else {
      switch (request.orElseThrow()) {
        case Request.Write(TopicCommand bare) -> send(mine, target, command(bare));
        case Request.Read(Query query) -> send(mine, target, query);
      }
    }
    long waitNanos = sessionCommand.isPresent() ? 0 : waitMillis * Scheduler.MILLIS;
    sim.scheduler.after(waitNanos + TIMEOUT_NANOS, () -> timedOut(mine));
  }

  private void send(long mine, NodeId target, Command command) {
    long wait = sessionCommand.isPresent() ? 0 : waitMillis;
    String waiting = wait == 0 ? "" : ", waiting up to " + wait + " ms";
    long sent =
        sim.recorder.request(
            name,
            target,
            () -> LogExcerpt.cell(0, command),
            () -> "request #" + mine + " to " + target + ": " + command.describe() + waiting);
    // A request that waits for messages would hold up its neighbours.
    if (all.sharedRequests.isUsed() && command instanceof Command.InSession && wait == 0) {
      all.sharedRequests.send(
          target,
          new SharedRequests.Operation(
              this,
              command,
              sent,
              () -> mine != attempt,
              answer -> answered(mine, target, answer)));
      return;
    }
    carry(
        sent,
        mine,
        target,
        process ->
            process.execute(
                command, wait, () -> mine != attempt, answer -> respond(mine, target, answer)));
  }

  private void send(long mine, NodeId target, Query query) {
    long sent =
        sim.recorder.request(
            name,
            target,
            () -> new Cell(0, "note", query.describe()),
            () -> "request #" + mine + " to " + target + ": " + query.describe());
    carry(
        sent,
        mine,
        target,
        process -> process.query(query, answer -> respond(mine, target, answer)));
  }

  private void carry(long sent, long mine, NodeId target, Consumer<SimProcess> request) {
    if (isLost() || sim.links.drops(name, target)) {
      sim.recorder.lost(sent, name);
    } else {
      all.requestsUnderWay(1);
      sim.scheduler.at(nowNanos() + delay(), sent, () -> arrive(mine, sim.node(target), request));
    }
  }

  private NodeId anyNode() {
    return sim.ids.get(random.nextInt(sim.ids.size()));
  }

  /** Notes that the current attempt has left together with others. */
  final void shared() {
    wasShared = true;
  }

  /** Draws whether a request or a reply is lost. */
  final boolean isLost() {
    boolean lost = isFaulty && random.nextDouble() < LOSS;
    if (lost) {
      sim.counters.fault(FaultKind.CLIENT_LOSS);
    }
    return lost;
  }

  /** Draws how long a request or a reply takes. */
  final long delay() {
    long nanos = random.nextLong(50, 300) * Scheduler.MICROS;
    if (isFaulty && random.nextInt(50) == 0) {
      sim.counters.fault(FaultKind.CLIENT_LOSS);
      nanos += random.nextLong(LATE_NANOS);
    }
    return nanos;
  }

  private void arrive(long mine, SimNode node, Consumer<SimProcess> request) {
    all.requestsUnderWay(-1);
    if (node.isUp()) {
      sim.recorder.delivered(node.id(), () -> "");
      request.accept(node.process());
    } else {
      sim.recorder.lost(sim.scheduler.cause(), name);
      // The connection is refused, so the command was not executed.
      respond(mine, node.id(), new Answer.Failed(ErrorCode.NO_LEADER, Optional.empty()));
    }
  }

  private void respond(long mine, NodeId from, Answer answer) {
    Answer seen = sim.assembly.answer(answer);
    if (sim.node(from).isUp()) {
      sim.recorder.stepped(sim.node(from).process());
    }
    long sent = sim.recorder.response(from, name, seen);
    if (isLost() || sim.links.drops(from, name)) {
      sim.recorder.lost(sent, from);
    } else {
      sim.scheduler.at(nowNanos() + delay(), sent, () -> answered(mine, from, seen));
    }
  }

  private void timedOut(long mine) {
    if (mine == attempt) {
      sim.recorder.told(name, () -> "no reply to #" + mine, Narrator.unanswered(name, hasSession));
      unknown();
    }
  }

  private void answered(long mine, NodeId from, Answer answer) {
    if (mine != attempt) {
      sim.recorder.delivered(name, () -> "");
      return;
    }
    sim.recorder.delivered(
        name, () -> "reply to #" + mine + " from " + from + ": " + answer.describe());
    switch (answer) {
      case Answer.Done(Result result, _) -> {
        hint = Optional.of(from);
        done(result, from);
      }
      case Answer.Failed(ErrorCode code, Optional<NodeId> leader, _) -> {
        hint = leader;
        if (!code.isDefinite()) {
          unknown();
        } else if (code == ErrorCode.QUEUES_FULL
            || code == ErrorCode.TOO_LARGE
            || code == ErrorCode.NOT_UPGRADED) {
          // The same request would fail again.
          finish(() -> failed(ambiguous));
        } else {
          againSoon();
        }
      }
    }
  }

  private void unknown() {
    if (sessionCommand.isEmpty() && request.orElseThrow() instanceof Request.Read) {
      finish(() -> failed(false));
      return;
    }
    ambiguous = true;
    if (hasSession) {
      sequence = wasShared ? sim.assembly.sequenceAfterSharing(sequence) : sequence;
      againSoon();
    } else {
      finish(() -> failed(true));
    }
  }

  private void againSoon() {
    attempt++;
    sim.scheduler.after(random.nextLong(10, 120) * Scheduler.MILLIS, this::send);
  }

  private void done(Result result, NodeId from) {
    switch (result) {
      case Result.SessionOpened(long opened) -> {
        session = opened;
        usedLogMillis = sentLogMillis;
        attempt++;
        next();
      }
      case Result.SessionClosed _ -> {
        session = 0;
        attempt++;
        idle = true;
      }
      case Result.Refused(Refusal reason) when reason == Refusal.SESSIONS_FULL -> againSoon();
      case Result.Refused(Refusal reason) when reason == Refusal.SESSION_UNKNOWN -> {
        check(
            sim.invariants.newestLogMillis() >= usedLogMillis + idleMillis(),
            "a session in use does not expire (lesson 33)",
            () -> name + " used session " + session + " at log time " + usedLogMillis);
        session = 0;
        finish(() -> failed(ambiguous));
      }
      case Result.Refused(Refusal reason) when reason == Refusal.SEQUENCE_TOO_OLD ->
          throw new InvariantViolation(
              "the newest sequence number is accepted", name + " used " + sequence);
      case Result.Refused _,
          Result.TopicChanged _,
          Result.Appended _,
          Result.Messages _,
          Result.ReceiptsChecked _,
          Result.Counted _,
          Result.Topics _,
          Result.TopicInfo _,
          Result.References _ -> {
        if (request.orElseThrow() instanceof Request.Write(TopicCommand command)
            && !isEmptyPrefetchWait(command, result)) {
          usedLogMillis = sentLogMillis;
        }
        finish(() -> done(result, from.toString()));
      }
    }
  }

  /** The API keeps such a wait out of the log, so it does not renew its session. */
  private boolean isEmptyPrefetchWait(TopicCommand command, Result result) {
    return command instanceof Command.Lease lease
        && lease.ahead().isPresent()
        && waitMillis > 0
        && result.equals(new Result.Refused(Refusal.QUEUE_EMPTY));
  }

  private void finish(Runnable told) {
    attempt++;
    request = Optional.empty();
    told.run();
    sim.scheduler.after(pause(), this::next);
  }
}
