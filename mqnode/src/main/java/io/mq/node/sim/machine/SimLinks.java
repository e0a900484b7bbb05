package io.mq.node.sim.machine;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.journal.Recorder;
import io.mq.node.sim.plan.Counters;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Detail;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The wires between the machines. Each ordered pair of nodes has a link and a separate connection
 * for snapshots, which delay, lose, duplicate and reorder messages independently. Cutting a pair
 * stops both; resetting one of them loses its messages in flight.
 */
public final class SimLinks {

  /** Delivers a message. Returns false if the two nodes are not connected. */
  interface Receiver {
    boolean receive(ByteBuffer message);
  }

  private static final long REORDERED_NANOS = 50 * Scheduler.MILLIS;

  private static final class Stream {
    private final RandomGenerator delays;
    private final RandomGenerator losses;
    private long connection;
    private long lastArrivalNanos;

    Stream(RandomGenerator delays, RandomGenerator losses) {
      this.delays = delays;
      this.losses = losses;
    }

    void reset() {
      connection++;
      lastArrivalNanos = 0;
    }
  }

  private static final class Pair {
    private final Stream link;
    private final Stream snapshots;
    private final Stream digests;
    private int cuts;
    private boolean isCutByHand;
    private long delayByHand;

    Pair(Stream link, Stream snapshots, Stream digests) {
      this.digests = digests;
      this.link = link;
      this.snapshots = snapshots;
    }

    boolean isCut() {
      return cuts > 0 || isCutByHand;
    }
  }

  private final Scheduler scheduler;
  private final Recorder recorder;
  private final SimOptions.Network conditions;
  private final Set<FaultKind> faults;
  private final Counters counters;
  private final Pair[][] pairs;
  private final long[] slowBy;
  private final Set<String> drops = new TreeSet<>();
  private boolean faulty = true;

  SimLinks(
      Scheduler scheduler,
      Recorder recorder,
      Seeds seeds,
      Counters counters,
      int machines,
      SimOptions.Network conditions,
      Set<FaultKind> faults) {
    this.scheduler = scheduler;
    this.recorder = recorder;
    this.conditions = conditions;
    this.faults = faults;
    this.counters = counters;
    this.slowBy = new long[machines + 1];
    this.pairs = new Pair[machines + 1][machines + 1];
    RandomGenerator delays = seeds.of("link delays");
    RandomGenerator losses = seeds.of("link losses");
    RandomGenerator snapshotDelays = seeds.of("snapshot delays");
    RandomGenerator snapshotLosses = seeds.of("snapshot losses");
    RandomGenerator digests = seeds.of("digests");
    for (Pair[] row : pairs) {
      for (int i = 0; i < row.length; i++) {
        row[i] =
            new Pair(
                new Stream(delays, losses),
                new Stream(snapshotDelays, snapshotLosses),
                new Stream(digests, digests));
      }
    }
  }

  /** Ends all faults permanently. */
  public void heal() {
    faulty = false;
    Arrays.fill(slowBy, 0);
    for (Pair[] row : pairs) {
      for (Pair pair : row) {
        pair.cuts = 0;
      }
    }
    healByHand();
  }

  /** Blocks a direction such as {@code n1>n2} until {@link #healByHand}. */
  public void cutByHand(String direction) {
    pair(direction).isCutByHand = true;
  }

  /** Delays all messages in a direction until {@link #healByHand}. */
  public void delayByHand(String direction, long nanos) {
    pair(direction).delayByHand = nanos;
  }

  /** Loses the next message in a direction, which may begin or end at a client. */
  public void dropNext(String direction) {
    drops.add(direction);
  }

  /** Returns true if this message is to be lost. */
  public boolean drops(Object from, Object to) {
    return !drops.isEmpty() && drops.remove(from + ">" + to);
  }

  public void healByHand() {
    drops.clear();
    for (Pair[] row : pairs) {
      for (Pair pair : row) {
        pair.isCutByHand = false;
        pair.delayByHand = 0;
      }
    }
  }

  private Pair pair(String direction) {
    int middle = direction.indexOf('>');
    return pair(node(direction.substring(0, middle)), node(direction.substring(middle + 1)));
  }

  private NodeId node(String name) {
    return NodeId.parse(name)
        .filter(node -> node.number() < pairs.length)
        .orElseThrow(() -> new IllegalArgumentException("this run has no node " + name));
  }

  /** Returns which directions are blocked or slow, for the journal. */
  public Detail state() {
    List<String> cut = new ArrayList<>();
    List<String> slow = new ArrayList<>();
    for (int from = 1; from < pairs.length; from++) {
      for (int to = 1; to < pairs.length; to++) {
        Pair pair = pairs[from][to];
        if (from != to && pair.isCut()) {
          cut.add("n" + from + ">n" + to);
        } else if (from != to && pair.delayByHand + slowBy[from] + slowBy[to] > 0) {
          slow.add("n" + from + ">n" + to);
        }
      }
    }
    return new Detail.LinksChanged(cut, slow);
  }

  void send(NodeId from, NodeId to, ByteBuffer message, Receiver receiver) {
    send(pair(from, to).link, from, to, message, receiver);
  }

  void sendSnapshot(NodeId from, NodeId to, ByteBuffer message, Receiver receiver) {
    send(pair(from, to).snapshots, from, to, message, receiver);
  }

  /** Sends a report of digests, which the journal leaves out. */
  void sendDigests(NodeId from, NodeId to, ByteBuffer report, Receiver receiver) {
    Pair pair = pair(from, to);
    long connection = pair.link.connection;
    long delay = pair.digests.delays.nextLong(REORDERED_NANOS);
    if (!pair.isCut() && !chance(pair.digests, FaultKind.LOSS, conditions.loss())) {
      scheduler.after(
          conditions.delayNanos() + delay,
          () -> {
            if (pair.link.connection == connection && !pair.isCut()) {
              receiver.receive(report);
            }
          });
    }
  }

  boolean isCut(NodeId from, NodeId to) {
    return pair(from, to).isCut();
  }

  private Pair pair(NodeId from, NodeId to) {
    return pairs[from.number()][to.number()];
  }

  private void send(Stream stream, NodeId from, NodeId to, ByteBuffer message, Receiver receiver) {
    long sent = recorder.sent(from, to, message);
    if (pair(from, to).isCut()
        || drops(from, to)
        || chance(stream, FaultKind.LOSS, conditions.loss())) {
      recorder.lost(sent, from);
      return;
    }
    deliver(stream, from, to, message, sent, receiver);
    if (chance(stream, FaultKind.DUPLICATION, conditions.duplication())) {
      deliver(stream, from, to, message.duplicate(), recorder.sent(from, to, message), receiver);
    }
  }

  /** Returns true while the links have this kind of fault. */
  public boolean has(FaultKind kind) {
    return faulty && faults.contains(kind);
  }

  /** Returns the shortest time that a message takes. */
  long delayNanos() {
    return conditions.delayNanos();
  }

  private boolean chance(Stream stream, FaultKind kind, double share) {
    if (!has(kind) || stream.losses.nextDouble() >= share) {
      return false;
    }
    counters.fault(kind);
    return true;
  }

  private void deliver(
      Stream stream, NodeId from, NodeId to, ByteBuffer message, long sent, Receiver receiver) {
    long arrival = scheduler.nowNanos() + conditions.delayNanos();
    arrival += stream.delays.nextLong(conditions.jitterNanos());
    arrival += Math.max(slowBy[from.number()], slowBy[to.number()]);
    arrival += pair(from, to).delayByHand;
    if (chance(stream, FaultKind.REORDERING, conditions.reordering())) {
      arrival += stream.delays.nextLong(REORDERED_NANOS);
    } else {
      arrival = Math.max(arrival, stream.lastArrivalNanos);
      stream.lastArrivalNanos = arrival;
    }
    long connection = stream.connection;
    scheduler.at(
        arrival,
        sent,
        () -> {
          if (stream.connection != connection || isCut(from, to) || !receiver.receive(message)) {
            recorder.lost(sent, from);
          }
        });
  }

  /** Sets an additional delay for all messages from and to a node. */
  public void slow(NodeId node, long nanos) {
    slowBy[node.number()] = nanos;
  }

  /** Blocks messages in one direction until a matching call of {@link #mend}. */
  public void cut(NodeId from, NodeId to) {
    pair(from, to).cuts++;
  }

  /** Reverts one {@link #cut}. */
  public void mend(NodeId from, NodeId to) {
    Pair pair = pair(from, to);
    pair.cuts = Math.max(0, pair.cuts - 1);
  }

  /** Loses the messages in flight between two nodes. */
  void dropLinks(NodeId one, NodeId other) {
    pair(one, other).link.reset();
    pair(other, one).link.reset();
  }

  /** Loses the snapshot messages in flight between two nodes. */
  public void dropSnapshots(NodeId one, NodeId other) {
    pair(one, other).snapshots.reset();
    pair(other, one).snapshots.reset();
  }
}
