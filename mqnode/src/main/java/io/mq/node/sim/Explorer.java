package io.mq.node.sim;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Eligibility;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Input;
import io.mq.node.raft.Message;
import io.mq.node.raft.Output;
import io.mq.node.raft.Output.Envelope;
import io.mq.node.raft.OutputHandler;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.machine.Assembly;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Checks every state that three Raft cores can reach within a number of steps, breadth first. In
 * each step a node times out, forces its disk, crashes and restarts, or appends a proposal, or the
 * oldest message of a link is delivered, duplicated or lost. Losses, duplicates, crashes and
 * proposals are limited, so that the number of states is finite.
 *
 * <p>In the first state n1 has just been elected and no messages are in flight. States that differ
 * only in the age of their timers count as the same.
 *
 * @param assembly has the rules of the cores
 */
public record Explorer(Assembly assembly) {

  /**
   * The outcome of an exploration.
   *
   * @param depth all states within this number of steps were visited, unless there is a violation
   * @param states number of different states
   * @param violation the first violated invariant, and the steps that lead to it
   */
  public record Report(int depth, long states, Optional<String> violation) {}

  /** A step, with the index of the node or nodes concerned. */
  private sealed interface Step {

    /** The election timer, or a leader's heartbeat timer, expires. */
    record TimeOut(int node) implements Step {}

    /** All writes of a node are forced. */
    record Force(int node) implements Step {}

    /** A node loses what was not forced, and restarts. */
    record Crash(int node) implements Step {}

    /** A leader appends a command. */
    record Propose(int node) implements Step {}

    /** The oldest message of a link is delivered. */
    record Deliver(int from, int to) implements Step {}

    /** The oldest message of a link is delivered and stays on the link. */
    record Repeat(int from, int to) implements Step {}

    /** The oldest message of a link is lost. */
    record Lose(int from, int to) implements Step {}
  }

  private static final RaftSettings SETTINGS = RaftSettings.DEFAULT;

  /** Visits all states within {@code maxDepth} steps. Stops early after {@code maxStates}. */
  public Report explore(int maxDepth, long maxStates) {
    TreeSet<Long> seen = new TreeSet<>();
    List<List<Step>> level = new ArrayList<>();
    level.add(List.of());
    seen.add(replay(List.of()).hash());
    int depth = 0;
    while (depth < maxDepth && !level.isEmpty() && seen.size() < maxStates) {
      List<List<Step>> next = new ArrayList<>();
      for (List<Step> path : level) {
        for (Step step : replay(path).possible()) {
          List<Step> longer = new ArrayList<>(path);
          longer.add(step);
          Optional<String> violation = visit(longer, seen, next);
          if (violation.isPresent()) {
            return new Report(depth + 1, seen.size(), violation);
          }
        }
      }
      depth++;
      level = next;
    }
    return new Report(depth, seen.size(), Optional.empty());
  }

  private Optional<String> visit(List<Step> path, SortedSet<Long> seen, List<List<Step>> next) {
    try {
      State state = replay(path);
      state.check();
      if (seen.add(state.hash())) {
        next.add(path);
      }
      return Optional.empty();
    } catch (InvariantViolation | IllegalStateException e) {
      return Optional.of(e.getMessage() + ", after " + path);
    }
  }

  /** Cores cannot be copied, so each state is reached by repeating its steps. */
  private State replay(List<Step> path) {
    State state = new State(assembly.rules());
    path.forEach(state::take);
    return state;
  }

  /** Three cores with their disks and links. */
  private static final class State {

    private static final int NODES = 3;
    private static final int MAX_QUEUED = 4;

    private final class Node implements OutputHandler.Effects {
      private final int number;
      private RaftCore core;
      private OutputHandler outputs;
      private HardState hardState = HardState.INITIAL;
      private final List<Entry> entries = new ArrayList<>();
      private final List<Output.Write> unforced = new ArrayList<>();

      Node(int number) {
        this.number = number;
      }

      @Override
      public void write(Output.Write write) {
        unforced.add(write);
      }

      @Override
      public void send(Envelope envelope) {
        ArrayDeque<Message> link = links.get(number * NODES + envelope.to().number() - 1);
        if (link.size() < MAX_QUEUED) {
          link.addLast(envelope.message());
        }
      }

      @Override
      public void apply(Entry entry) {}

      @Override
      public void answer(Output.ReadAnswer answer) {}

      // The explorer takes no snapshots and damages no disks.

      @Override
      public void restore(SnapshotPoint snapshot) {}

      @Override
      public void sendSnapshot(NodeId follower) {}

      @Override
      public void repaired() {}
    }

    private final Rules rules;
    private final Configuration members;
    private final List<NodeId> ids = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<ArrayDeque<Message>> links = new ArrayList<>();
    private int losses = 1;
    private int repeats = 1;
    private int crashes = 1;
    private int proposals = 2;

    State(Rules rules) {
      this.rules = rules;
      for (int i = 1; i <= NODES; i++) {
        ids.add(new NodeId(i));
        nodes.add(new Node(i - 1));
      }
      this.members = Configuration.of(ids);
      for (int i = 0; i < NODES * NODES; i++) {
        links.add(new ArrayDeque<>());
      }
      nodes.forEach(this::start);
      timeOut(0);
      settle();
    }

    private void start(Node node) {
      RandomGenerator shortest = () -> 0;
      SnapshotPoint base = SnapshotPoint.initial(members);
      Restored disk = new Restored(node.hardState, base, node.entries);
      node.core =
          new RaftCore(ids.get(node.number), SETTINGS, disk, shortest, rules, Eligibility.ALL);
      node.outputs = new OutputHandler(node);
    }

    /** Delivers and forces everything. */
    private void settle() {
      boolean moved = true;
      while (moved) {
        moved = false;
        for (int i = 0; i < NODES; i++) {
          moved |= !nodes.get(i).unforced.isEmpty();
          force(i);
        }
        for (int link = 0; link < links.size(); link++) {
          if (!links.get(link).isEmpty()) {
            deliver(link / NODES, link % NODES, false);
            moved = true;
          }
        }
      }
    }

    /** Returns all possible next steps. */
    List<Step> possible() {
      List<Step> steps = new ArrayList<>();
      for (int i = 0; i < NODES; i++) {
        steps.add(new Step.TimeOut(i));
        if (!nodes.get(i).unforced.isEmpty()) {
          steps.add(new Step.Force(i));
        }
        if (crashes > 0) {
          steps.add(new Step.Crash(i));
        }
        if (proposals > 0 && nodes.get(i).core.role() == RoleName.LEADER) {
          steps.add(new Step.Propose(i));
        }
      }
      for (int link = 0; link < links.size(); link++) {
        if (!links.get(link).isEmpty()) {
          steps.add(new Step.Deliver(link / NODES, link % NODES));
          if (losses > 0) {
            steps.add(new Step.Lose(link / NODES, link % NODES));
          }
          if (repeats > 0) {
            steps.add(new Step.Repeat(link / NODES, link % NODES));
          }
        }
      }
      return steps;
    }

    void take(Step step) {
      switch (step) {
        case Step.TimeOut(int node) -> timeOut(node);
        case Step.Force(int node) -> force(node);
        case Step.Crash(int node) -> crash(node);
        case Step.Propose(int node) -> {
          proposals--;
          step(node, new Input.Propose(List.of(ByteBuffer.wrap(new byte[] {(byte) proposals}))));
        }
        case Step.Deliver(int from, int to) -> deliver(from, to, false);
        case Step.Repeat(int from, int to) -> {
          repeats--;
          deliver(from, to, true);
        }
        case Step.Lose(int from, int to) -> {
          losses--;
          links.get(from * NODES + to).removeFirst();
        }
      }
    }

    private void timeOut(int node) {
      boolean leads = nodes.get(node).core.role() == RoleName.LEADER;
      int ticks = leads ? SETTINGS.heartbeatTicks() : SETTINGS.electionTicksMin();
      for (int i = 0; i < ticks; i++) {
        step(node, new Input.Tick());
      }
    }

    private void crash(int at) {
      crashes--;
      Node node = nodes.get(at);
      node.unforced.clear();
      for (int other = 0; other < NODES; other++) {
        links.get(at * NODES + other).clear();
        links.get(other * NODES + at).clear();
      }
      start(node);
    }

    private void force(int at) {
      Node node = nodes.get(at);
      if (node.unforced.isEmpty()) {
        return;
      }
      for (Output.Write write : node.unforced) {
        write.hardState().ifPresent(state -> node.hardState = state);
        for (Entry entry : write.entries()) {
          int keep = (int) entry.index().value() - 1;
          node.entries.subList(keep, node.entries.size()).clear();
          node.entries.add(entry);
        }
      }
      long sequence = node.unforced.getLast().sequence();
      node.unforced.clear();
      node.outputs.forced(sequence);
      step(at, new Input.Persisted(sequence));
    }

    private void deliver(int from, int to, boolean keep) {
      ArrayDeque<Message> link = links.get(from * NODES + to);
      Message message = keep ? link.peekFirst() : link.removeFirst();
      step(to, new Input.Receive(ids.get(from), message));
    }

    private void step(int at, Input input) {
      Node node = nodes.get(at);
      node.outputs.handle(node.core.step(input));
    }

    /** Checks the properties of Raft figure 3, and that commits are durable on a majority. */
    void check() {
      for (Node one : nodes) {
        RaftStatus status = one.core.status();
        List<Entry> log = one.core.entriesFrom(LogIndex.ZERO);
        for (long index = 1; index <= status.commitIndex().value(); index++) {
          checkOnMajority(log.get((int) index - 1), status);
        }
        for (Node other : nodes) {
          if (other != one) {
            checkPair(status, log, other);
          }
        }
      }
    }

    private void checkOnMajority(Entry entry, RaftStatus status) {
      long copies =
          nodes.stream()
              .filter(node -> node.entries.size() >= entry.index().value())
              .filter(node -> node.entries.get((int) entry.index().value() - 1).equals(entry))
              .count();
      if (2 * copies <= NODES) {
        throw new InvariantViolation(
            "committed entries are durable on a majority",
            entry.describe() + " is on " + copies + ": " + status.describe());
      }
    }

    private static void checkPair(RaftStatus status, List<Entry> log, Node other) {
      RaftStatus seen = other.core.status();
      if (status.role() == RoleName.LEADER
          && seen.role() == RoleName.LEADER
          && status.term().equals(seen.term())) {
        throw new InvariantViolation("one leader per term", status.describe());
      }
      List<Entry> otherLog = other.core.entriesFrom(LogIndex.ZERO);
      boolean mustMatch = false;
      for (int i = Math.min(log.size(), otherLog.size()) - 1; i >= 0; i--) {
        mustMatch |= log.get(i).term().equals(otherLog.get(i).term());
        mustMatch |= i < Math.min(status.commitIndex().value(), seen.commitIndex().value());
        if (mustMatch && !log.get(i).equals(otherLog.get(i))) {
          throw new InvariantViolation(
              "logs match", status.describe() + " and " + seen.describe() + " at " + (i + 1));
        }
      }
      boolean isNewerLeader =
          status.role() == RoleName.LEADER && !status.term().isBefore(seen.term());
      if (isNewerLeader && log.size() < seen.commitIndex().value()) {
        throw new InvariantViolation(
            "a leader has all committed entries", status.describe() + " and " + seen.describe());
      }
    }

    /** Returns a hash that identifies the state. */
    long hash() {
      long hash = losses + 10L * repeats + 100L * crashes + 1_000L * proposals;
      for (Node node : nodes) {
        hash = mixed(hash, node.core.status().describe());
        for (RaftStatus.FollowerStatus follower : node.core.status().followers()) {
          hash = mixed(hash, follower.describe());
        }
        for (Entry entry : node.core.entriesFrom(LogIndex.ZERO)) {
          hash = Seeds.mix(hash * 31 + entry.frame().getInt(4));
        }
        hash = mixed(hash, node.hardState.toString() + node.entries + node.unforced.size());
        for (Envelope held : node.outputs.heldMessages()) {
          hash = Seeds.mix(hash * 31 + bytes(held.message()));
        }
      }
      for (ArrayDeque<Message> link : links) {
        hash = Seeds.mix(hash + 1);
        for (Message message : link) {
          hash = Seeds.mix(hash * 31 + bytes(message));
        }
      }
      return hash;
    }

    private static long mixed(long hash, String text) {
      return Seeds.mix(hash * 31 + text.hashCode());
    }

    private static long bytes(Message message) {
      return MessageCodec.encode(message).getInt(4);
    }
  }
}
