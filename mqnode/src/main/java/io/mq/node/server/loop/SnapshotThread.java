package io.mq.node.server.loop;

import io.mq.node.queue.FrozenState;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.replica.snapshot.SnapshotWorker;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a {@link SnapshotWorker} on its own thread, so that snapshots delay neither the event loop
 * nor the log writer.
 *
 * <p>The mailbox is bounded. Messages are dropped when it is nearly full. The remaining capacity is
 * reserved for the replica's own jobs, which are never dropped: there is at most one snapshot to
 * take, and one to send to each follower.
 */
final class SnapshotThread implements SnapshotPort {

  private static final int MAX_MAILBOX = 1024;
  private static final int RESERVED_FOR_JOBS = 256;

  private interface Job {
    void run() throws IOException;
  }

  private final ArrayBlockingQueue<Job> mailbox = new ArrayBlockingQueue<>(MAX_MAILBOX);
  private final SnapshotWorker worker;
  private final Consumer<IOException> onFailure;
  private final Thread thread;
  private volatile boolean running = true;

  /**
   * Creates the worker's thread without starting it.
   *
   * @param onFailure receives the first disk error, after which the thread stops
   */
  SnapshotThread(ThreadFactory threads, SnapshotWorker worker, Consumer<IOException> onFailure) {
    this.worker = worker;
    this.onFailure = onFailure;
    this.thread = threads.newThread(this::run);
  }

  void start() {
    thread.start();
  }

  /** Finishes the current job and drops the others. */
  void close() throws InterruptedException {
    running = false;
    thread.join();
  }

  @Override
  public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
    mailbox.add(() -> worker.take(point, state, entries));
  }

  @Override
  public void send(NodeId to, Term term) {
    mailbox.add(() -> worker.send(to, term));
  }

  @Override
  public void stopSending() {
    if (mailbox.remainingCapacity() > RESERVED_FOR_JOBS / 2) {
      mailbox.add(worker::stopSending); // Skipping this only costs needless messages.
    }
  }

  @Override
  public void received(NodeId from, ByteBuffer message) {
    if (mailbox.remainingCapacity() > RESERVED_FOR_JOBS) {
      mailbox.add(() -> readMessage(from, message));
    }
  }

  @Override
  public void tell(NodeId to, RepairMessage message) {
    if (mailbox.remainingCapacity() > RESERVED_FOR_JOBS) {
      mailbox.add(() -> worker.tell(to, message));
    }
  }

  @Override
  public void repairFrom(List<NodeId> peers) {
    worker.repairFrom(peers);
  }

  private void readMessage(NodeId from, ByteBuffer message) throws IOException {
    try {
      worker.received(from, message);
    } catch (UnreadableException e) {
      // Drop it; the sender repeats it.
    }
  }

  private void run() {
    long tickNanos = TimeUnit.MILLISECONDS.toNanos(SnapshotWorker.TICK_MILLIS);
    try (worker) {
      long nextTick = System.nanoTime() + tickNanos;
      while (running) {
        Job job = mailbox.poll(nextTick - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (job != null) {
          job.run();
        }
        if (System.nanoTime() >= nextTick) {
          worker.tick();
          nextTick = System.nanoTime() + tickNanos;
        }
      }
    } catch (IOException e) {
      onFailure.accept(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
