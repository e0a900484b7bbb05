package io.mq.node.sim.journal;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredPut;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Message;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.Answer;
import io.mq.node.replica.Replica;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.codec.SnapshotMessage;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.journal.Narrator.Sentence;
import io.mq.node.sim.journal.RecordedNode.Brief;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent;
import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.journal.JournalEvent.Detail;
import io.mq.shared.journal.JournalEvent.NodeState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes the journal of a run: each event with its cause, a line for traces, sentences for people,
 * and what a drawing needs. Without a reader it does nothing.
 */
public final class Recorder {

  /** A running node. */
  public interface Subject {
    NodeId id();

    Replica replica();

    /** Returns how long a tick of its clock takes. */
    long tickNanos();
  }

  static final String FAULT = "!!";
  private static final Detail NOTHING = new Detail.Nothing();
  private static final int SHOWN_MESSAGES = 12;

  private final Scheduler scheduler;
  private final Optional<Consumer<JournalEvent>> reader;
  private final boolean hasLines;
  private final Map<NodeId, RecordedNode> nodes = new TreeMap<>();

  /** The last entry that any node wrote at an index, to show the messages in it. */
  private final Map<Long, Entry> written = new TreeMap<>();

  private boolean draws = true;
  private long lastId;
  private long safe;

  /**
   * Creates a recorder.
   *
   * @param hasLines false to leave out the lines for traces, which take time to make
   */
  public Recorder(Scheduler scheduler, Optional<Consumer<JournalEvent>> reader, boolean hasLines) {
    this.scheduler = scheduler;
    this.reader = reader;
    this.hasLines = hasLines;
  }

  private static String noLine() {
    return "";
  }

  /** Leaves out all but the lines for traces from now on. The playground draws one cluster. */
  public void stopDrawing() {
    draws = false;
  }

  private boolean isOff() {
    return reader.isEmpty() || !draws;
  }

  private long add(
      long cause, String who, Supplier<String> line, Sentence sentence, Detail detail) {
    lastId++;
    reader
        .orElseThrow()
        .accept(
            new JournalEvent(
                lastId,
                cause,
                scheduler.nowNanos(),
                who,
                hasLines ? line.get() : "",
                sentence.says(),
                sentence.why(),
                detail));
    return lastId;
  }

  /** Adds an event that is the cause of all that follows from it. */
  private void happened(String who, Supplier<String> line, Sentence sentence, Detail detail) {
    scheduler.cause(add(scheduler.cause(), who, line, sentence, detail));
  }

  /** Adds a line that only traces show. */
  public void line(Object who, Supplier<String> what) {
    if (hasLines) {
      add(scheduler.cause(), who.toString(), what, Sentence.NONE, NOTHING);
    }
  }

  /**
   * Records a message that leaves a node. Returns the id of the event, the cause of its arrival.
   */
  public long sent(NodeId from, NodeId to, ByteBuffer bytes) {
    if (isOff()) {
      return 0;
    }
    RecordedNode sender = seen(from);
    try {
      if (SnapshotCodec.isSnapshotMessage(bytes)) {
        SnapshotMessage message = SnapshotCodec.decode(bytes);
        boolean isPiece = message instanceof SnapshotMessage.Piece;
        Detail detail =
            new Detail.Sent(
                to.toString(),
                isPiece ? "snapshot" : "snapshot-reply",
                message.term().value(),
                true,
                0,
                List.of());
        return add(
            scheduler.cause(),
            from.toString(),
            Recorder::noLine,
            message instanceof RepairMessage ? Sentence.NONE : Narrator.snapshot(from, to, isPiece),
            detail);
      }
      Message message = MessageCodec.decode(bytes);
      return add(
          scheduler.cause(),
          from.toString(),
          Recorder::noLine,
          Narrator.message(sender, to, message, scheduler.nowNanos()),
          Narrator.detail(to, MessageCodec.typeOf(bytes).orElseThrow().toString(), message));
    } catch (UnreadableException e) {
      throw new InvariantViolation("sent messages can be decoded", e.getMessage());
    }
  }

  /** Records the arrival of the message that caused this event. */
  public void arrived(NodeId at, NodeId from, ByteBuffer bytes) {
    if (isOff()) {
      line(at, () -> "from " + from + ": " + Narrator.describe(bytes));
      return;
    }
    happened(
        at.toString(),
        () -> "from " + from + ": " + Narrator.describe(bytes),
        Sentence.NONE,
        new Detail.Arrived());
    RecordedNode receiver = seen(at);
    if (SnapshotCodec.isSnapshotMessage(bytes)) {
      return;
    }
    try {
      switch (MessageCodec.decode(bytes)) {
        case Message.AppendRequest _ -> {
          receiver.leaderHeardNanos = scheduler.nowNanos();
          receiver.leaderHeard = scheduler.cause();
        }
        case Message.PreVoteRequest request -> receiver.requests.put(from, request);
        case Message.VoteRequest request -> receiver.requests.put(from, request);
        case Message.PreVoteReply reply
            when reply.granted() && receiver.is(RoleName.PRE_CANDIDATE) ->
            receiver.supporters.add(from);
        case Message.VoteReply reply when reply.granted() && receiver.is(RoleName.CANDIDATE) ->
            receiver.supporters.add(from);
        case Message.PreVoteReply _,
            Message.VoteReply _,
            Message.AppendReply _,
            Message.Repairing _,
            Message.Repaired _,
            Message.TimeoutNow _ -> {}
      }
    } catch (UnreadableException e) {
      // The node will ignore it.
    }
  }

  /** Records the loss of the message that caused this event. */
  public void lost(long sent, Object who) {
    if (!isOff()) {
      add(sent, who.toString(), Recorder::noLine, Sentence.NONE, new Detail.Lost());
    }
  }

  /** Records the entries that a node is about to write. */
  public void writing(NodeId node, List<Entry> entries) {
    if (!isOff()) {
      entries.forEach(seen(node)::append);
      entries.forEach(entry -> written.put(entry.index().value(), entry));
    }
  }

  /** Records that a node's log starts over after a snapshot. */
  public void restarted(NodeId node, long start) {
    if (!isOff()) {
      RecordedNode seen = seen(node);
      seen.log.clear();
      seen.start = start;
      seen.keeps = start;
    }
  }

  /** Records that a process has started with the log that it found. */
  public void started(Subject node, Supplier<String> line) {
    if (isOff()) {
      line(node.id(), line);
      return;
    }
    RecordedNode seen = seen(node.id());
    RaftCore core = node.replica().core();
    boolean isFirst = seen.brief.isEmpty();
    restarted(node.id(), core.logStart().value());
    core.entriesFrom(core.logStart().next()).forEach(seen::append);
    seen.keeps = seen.start;
    seen.leaderHeardNanos = -1;
    seen.queueHash = 0;
    seen.brief = Optional.empty();
    seen.fingerprint = 0;
    seen.supporters.clear();
    happened(node.id().toString(), line, isFirst ? Sentence.NONE : Narrator.started(seen), NOTHING);
    stepped(node);
  }

  /** Records that a process or machine has stopped. */
  public void stopped(NodeId node, boolean powerLost, String why) {
    if (isOff()) {
      line(node, () -> "down: " + why);
      return;
    }
    RecordedNode seen = seen(node);
    Brief last = seen.brief.orElse(null);
    NodeState state =
        new NodeState(
            powerLost ? "off" : "down",
            last == null ? 0 : last.term().value(),
            "",
            "",
            last == null ? "" : last.membership(),
            seen.start,
            seen.start + seen.log.size(),
            List.of(),
            last == null ? 0 : last.durable().value(),
            last == null ? 0 : last.commit().value(),
            last == null ? 0 : last.applied().value(),
            seen.queue);
    happened(
        node.toString(),
        () -> "down: " + why,
        Narrator.stopped(seen, powerLost, why),
        new Detail.NodeChanged(state));
  }

  /** Records the changes in a node since its last event. */
  public void stepped(Subject node) {
    if (isOff()) {
      return;
    }
    RecordedNode seen = seen(node.id());
    long fingerprint = fingerprint(node);
    if (fingerprint != seen.fingerprint) {
      seen.fingerprint = fingerprint;
      compare(node, seen);
    }
    if (node.replica().core().role() != RoleName.LEADER) {
      restartTimer(node, seen);
    }
  }

  private void compare(Subject node, RecordedNode seen) {
    RaftStatus status = node.replica().core().status();
    Brief now =
        new Brief(
            status.role(),
            status.term(),
            status.vote(),
            status.leader(),
            node.replica().core().logStart(),
            status.lastIndex(),
            status.durableIndex(),
            status.commitIndex(),
            node.replica().appliedIndex(),
            status.membership());
    if (!seen.brief.equals(Optional.of(now))) {
      seen.compact(now.start().value());
      record(node, seen, now, status);
    }
  }

  /** Returns a hash of the state. Most steps change nothing, and comparing hashes is cheap. */
  @SuppressWarnings("EnumOrdinal") // compared within one run only
  private static long fingerprint(Subject node) {
    RaftCore core = node.replica().core();
    long mixed = core.role().ordinal() + 1L;
    mixed = mixed * 31 + core.term().value();
    mixed = mixed * 31 + core.vote().map(NodeId::number).orElse(0);
    mixed = mixed * 31 + core.leader().map(NodeId::number).orElse(0);
    mixed = mixed * 31 + core.configurationChanges();
    mixed = mixed * 1_000_003 + core.logStart().value();
    mixed = mixed * 1_000_003 + core.lastIndex().value();
    mixed = mixed * 1_000_003 + core.durableIndex().value();
    mixed = mixed * 1_000_003 + core.commitIndex().value();
    return mixed * 1_000_003 + node.replica().appliedIndex().value();
  }

  private void record(Subject node, RecordedNode seen, Brief now, RaftStatus status) {
    boolean isNewRole = seen.brief.filter(before -> before.role() == now.role()).isEmpty();
    Sentence sentence =
        Narrator.changed(
            seen, now, status, Math.min(seen.keeps, now.last().value()), safe, elapsed(seen));
    safe = Math.max(safe, now.commit().value());
    if (isNewRole && now.role() == RoleName.PRE_CANDIDATE) {
      scheduler.cause(seen.leaderHeard);
    }
    if (isNewRole && now.role() != RoleName.LEADER) {
      seen.supporters.clear();
      if (seen.is(RoleName.LEADER)) {
        seen.leaderHeardNanos = scheduler.nowNanos();
      }
    }
    long keeps = Math.clamp(seen.keeps, seen.start, now.last().value());
    NodeState state =
        new NodeState(
            status.roleText(),
            now.term().value(),
            now.vote().map(NodeId::toString).orElse(""),
            now.leader().map(NodeId::toString).orElse(""),
            now.membership(),
            seen.start,
            keeps,
            List.copyOf(seen.cells(keeps + 1, now.last().value())),
            now.durable().value(),
            now.commit().value(),
            now.applied().value(),
            queue(node.replica().queues(), seen));
    seen.keeps = Long.MAX_VALUE;
    seen.brief = Optional.of(now);
    happened(node.id().toString(), Recorder::noLine, sentence, new Detail.NodeChanged(state));
  }

  /** Returns the milliseconds since the last message from a leader, or -1. */
  private long elapsed(RecordedNode seen) {
    return seen.leaderHeardNanos < 0
        ? -1
        : (scheduler.nowNanos() - seen.leaderHeardNanos) / Scheduler.MILLIS;
  }

  private List<String> queue(QueueState queues, RecordedNode seen) {
    if (queues.stateHash() != seen.queueHash) {
      seen.queueHash = queues.stateHash();
      List<String> messages = new ArrayList<>();
      if (queues.query(new Query.ListTopics(), 0) instanceof Result.Topics(var topics)) {
        for (Result.TopicInfo topic : topics) {
          Query first = new Query.Peek(topic.topic(), SHOWN_MESSAGES - messages.size());
          if (messages.size() < SHOWN_MESSAGES
              && queues.query(first, 0) instanceof Result.References(var found)) {
            found.forEach(message -> messages.add(text(message.body())));
          }
        }
      }
      seen.queue = List.copyOf(messages);
    }
    return seen.queue;
  }

  private String text(BodyRef body) {
    return StoredPut.messageAt(written.get(body.index()).payload(), body.position()).body().text();
  }

  private void restartTimer(Subject node, RecordedNode seen) {
    long until =
        scheduler.nowNanos() + node.replica().core().ticksUntilElection() * node.tickNanos();
    if (Math.abs(until - seen.waitsUntilNanos) > 2 * node.tickNanos()) {
      seen.waitsUntilNanos = until;
      add(
          scheduler.cause(),
          node.id().toString(),
          Recorder::noLine,
          Sentence.NONE,
          new Detail.Waits(until));
    }
  }

  /** Records a request. Returns the id of the event, the cause of its arrival. */
  public long request(String client, NodeId to, Supplier<Cell> what, Supplier<String> line) {
    if (isOff()) {
      return 0;
    }
    Cell cell = what.get();
    Detail detail = new Detail.Sent(to.toString(), "request", 0, true, 0, List.of(cell));
    return add(scheduler.cause(), client, line, Narrator.request(client, to, cell), detail);
  }

  /** Records the answer to a request. Returns the id of the event, the cause of its arrival. */
  public long response(NodeId from, String client, Answer answer) {
    if (isOff()) {
      return 0;
    }
    boolean isDone = answer instanceof Answer.Done;
    Detail detail = new Detail.Sent(client, "response", 0, isDone, 0, List.of());
    return add(
        scheduler.cause(),
        from.toString(),
        Recorder::noLine,
        Narrator.response(from, client, answer),
        detail);
  }

  /** Records that the cause of this event, a request or an answer, has arrived. */
  public void delivered(Object to, Supplier<String> line) {
    if (!isOff()) {
      happened(to.toString(), line, Sentence.NONE, new Detail.Arrived());
    }
  }

  /** Records an event that has a sentence but changes no drawing. */
  public void told(String who, Supplier<String> line, Sentence sentence) {
    if (!isOff()) {
      happened(who, line, sentence, NOTHING);
    }
  }

  /** Records that a client begins an operation, or learns its outcome. */
  public void operation(String client, long number, Supplier<Cell> what, String outcome) {
    if (!isOff()) {
      Cell cell = what.get();
      Sentence sentence =
          outcome.equals("open")
              ? Narrator.begins(client, cell)
              : Narrator.ends(client, cell, outcome);
      happened(client, Recorder::noLine, sentence, new Detail.Operation(number, cell, outcome));
    }
  }

  /** Records a fault, or its end. */
  public void fault(Supplier<String> line, Sentence sentence, Detail detail) {
    if (!isOff()) {
      happened(FAULT, line, sentence, detail);
    }
  }

  /** Records the violation that ends the run. */
  public void violated(InvariantViolation violation) {
    if (reader.isPresent()) {
      String found = violation.getMessage().substring(violation.invariant().length() + 2);
      happened(
          FAULT,
          () -> "VIOLATION " + violation.getMessage(),
          Narrator.violated(violation.invariant(), found),
          new Detail.Violated(violation.invariant(), found));
    }
  }

  private RecordedNode seen(NodeId node) {
    return nodes.computeIfAbsent(node, RecordedNode::new);
  }
}
