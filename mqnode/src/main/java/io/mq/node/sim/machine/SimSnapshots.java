package io.mq.node.sim.machine;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.replica.snapshot.SnapshotWorker;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Runs the work of the snapshot thread as delayed events, one after the other, and that of the
 * thread that reads messages. The node can crash between and during them.
 */
final class SimSnapshots implements SnapshotPort {

  /** So small that even the small states of a simulation have many pieces. */
  private static final int PIECE_BYTES = 300;

  private static final long TICK_NANOS = SnapshotWorker.TICK_MILLIS * Scheduler.MILLIS;
  private static final long MAX_TAKE_NANOS = 300 * Scheduler.MILLIS;
  private static final long MAX_MESSAGE_NANOS = 2 * Scheduler.MILLIS;
  private static final long MAX_READ_NANOS = Scheduler.MILLIS;
  private static final long MAX_SLOW_READ_NANOS = 500 * Scheduler.MILLIS;

  private interface Job {
    void run() throws IOException;
  }

  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final SimProcess owner;
  private final SnapshotWorker worker;
  private final KeptEntries kept;
  private long busyUntilNanos;

  SimSnapshots(
      Scheduler scheduler,
      RandomGenerator random,
      SnapshotStore store,
      Links links,
      Consumer<SnapshotEvent> events,
      SimProcess owner) {
    this.scheduler = scheduler;
    this.random = random;
    this.owner = owner;
    this.kept = store.kept();
    this.worker = new SnapshotWorker(store, SnapshotLinks.over(links), events, PIECE_BYTES);
  }

  void start() {
    scheduler.after(TICK_NANOS, this::tick);
  }

  private void tick() {
    if (owner.isUp()) {
      after(0, worker::tick);
      scheduler.after(TICK_NANOS, this::tick);
    }
  }

  @Override
  public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
    after(random.nextLong(MAX_TAKE_NANOS), () -> worker.take(point, state, entries));
  }

  @Override
  public void send(NodeId to, Term term) {
    after(0, () -> worker.send(to, term));
  }

  @Override
  public void stopSending() {
    after(0, worker::stopSending);
  }

  @Override
  public void received(NodeId from, ByteBuffer message) {
    after(
        random.nextLong(MAX_MESSAGE_NANOS),
        () -> {
          try {
            worker.received(from, message);
          } catch (UnreadableException e) {
            throw new InvariantViolation("sent messages can be decoded", e.getMessage());
          }
        });
  }

  @Override
  public void tell(NodeId to, RepairMessage message) {
    after(0, () -> worker.tell(to, message));
  }

  @Override
  public void repairFrom(List<NodeId> peers) {
    worker.repairFrom(peers);
  }

  /** Reads bodies concurrently with snapshots. */
  void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    KeptEntries.View view = kept.view();
    Consumer<Runnable> later =
        read ->
            scheduler.after(
                SnapshotFiles.REREAD_MILLIS * Scheduler.MILLIS, () -> owner.event(read));
    boolean isSlow = random.nextInt(50) == 0;
    scheduler.after(
        random.nextLong(isSlow ? MAX_SLOW_READ_NANOS : MAX_READ_NANOS),
        () -> owner.event(() -> SnapshotFiles.readMessages(view, bodies, later, whenRead)));
  }

  /** Runs a job after all earlier ones and an additional delay. */
  private void after(long nanos, Job job) {
    busyUntilNanos = Math.max(busyUntilNanos, scheduler.nowNanos()) + nanos;
    scheduler.at(busyUntilNanos, () -> owner.event(() -> carryOut(job)));
  }

  private void carryOut(Job job) {
    try {
      job.run();
    } catch (IOException e) {
      owner.failed(e);
    }
  }
}
