package io.mq.node.server.loop;

import io.mq.node.raft.Output;
import io.mq.node.replica.LogTask;
import io.mq.node.storage.WriteAheadLog;
import io.mq.node.storage.disk.DiskFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The thread that writes the log. Uses group commit: writes everything that is waiting, calls fsync
 * once and reports the last sequence number.
 *
 * <p>Only the event loop's thread may submit tasks. Submitting blocks while the queue is full,
 * which slows a replica down to the speed of its disk. This cannot deadlock, because the writer
 * never waits for the event loop.
 */
final class LogWriter implements AutoCloseable {

  /**
   * Many times what a leader sends without an acknowledgement, so that a follower whose disk hangs
   * continues serving clients.
   */
  private static final int MAX_WAITING = 1 << 16;

  /** Idle time after which the log does its own housekeeping. */
  private static final long IDLE_MILLIS = 50;

  private static final long FULL_DISK_RETRY_MILLIS = 100;

  private final WriteAheadLog log;
  private final LongConsumer onForced;
  private final LongConsumer onPersisted;
  private final Consumer<IOException> onFailure;
  private final Mailbox<LogTask> waiting = new Mailbox<>(MAX_WAITING);
  private final Thread thread;
  private volatile boolean closing;
  private volatile boolean hasRoom = true;
  private volatile long reclaimableBytes;
  private long diskCheckedNanos;

  /**
   * Creates the writer without starting its thread.
   *
   * @param onForced receives the nanoseconds that each fsync of writes took
   * @param onPersisted receives the sequence number of the last durable write, on the writer's
   *     thread
   * @param onFailure receives the first failure, on the writer's thread, which then stops
   */
  LogWriter(
      ThreadFactory threads,
      WriteAheadLog log,
      LongConsumer onForced,
      LongConsumer onPersisted,
      Consumer<IOException> onFailure) {
    this.log = log;
    this.onForced = onForced;
    this.onPersisted = onPersisted;
    this.onFailure = onFailure;
    this.diskCheckedNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(1);
    this.thread = threads.newThread(this::run);
  }

  /** Returns whether the disk recently had space for new messages. Thread-safe. */
  boolean hasRoom() {
    return hasRoom;
  }

  /** Returns how many bytes of log files a snapshot could free; 0 while the disk has space. */
  long reclaimableBytes() {
    return reclaimableBytes;
  }

  void start() {
    thread.start();
  }

  /** Submits a task. Blocks while the queue is full. */
  void submit(LogTask task) {
    try {
      while (!waiting.offer(task)) {
        if (!thread.isAlive()) {
          return; // The disk has failed and the node is stopping.
        }
        TimeUnit.MILLISECONDS.sleep(1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Completes the submitted tasks, then closes the log. */
  @Override
  public void close() throws IOException {
    closing = true;
    waiting.wake();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    log.close();
  }

  private void run() {
    try {
      List<LogTask> tasks = new ArrayList<>();
      boolean idle = true;
      while (true) {
        checkDiskSpace();
        long pause = idle ? FULL_DISK_RETRY_MILLIS : IDLE_MILLIS;
        waiting.await(TimeUnit.MILLISECONDS.toNanos(pause));
        waiting.drainTo(tasks, MAX_WAITING);
        if (tasks.isEmpty()) {
          if (closing) {
            return;
          }
          if (!idle) {
            log.sealIdle();
            idle = true;
          }
          continue;
        }
        idle = false;
        carryOut(tasks);
      }
    } catch (IOException e) {
      onFailure.accept(e);
    } catch (RuntimeException e) {
      onFailure.accept(new IOException("the log broke a rule of its own: " + e.getMessage(), e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void checkDiskSpace() throws IOException {
    long now = System.nanoTime();
    if (now - diskCheckedNanos >= TimeUnit.MILLISECONDS.toNanos(FULL_DISK_RETRY_MILLIS)) {
      diskCheckedNanos = now;
      boolean room = log.hasRoom();
      reclaimableBytes = room ? 0 : log.reclaimableBytes();
      hasRoom = room;
    }
  }

  private void carryOut(List<LogTask> tasks) throws IOException, InterruptedException {
    while (!tasks.isEmpty()) {
      try {
        List<Output.Write> batch = LogTask.carryOutFirst(tasks, log);
        if (!batch.isEmpty()) {
          long startNanos = System.nanoTime();
          log.force();
          onForced.accept(System.nanoTime() - startNanos);
          onPersisted.accept(batch.getLast().sequence());
        }
      } catch (DiskFullException e) {
        if (closing) {
          throw e;
        }
        awaitRoom(tasks);
      }
    }
  }

  /**
   * Waits for disk space. The failed write has changed nothing, so it can be retried. Meanwhile a
   * leader notices that its write hangs and steps down, and a follower acknowledges nothing (lesson
   * 9). Accepts new tasks while waiting, so that the event loop does not block and a snapshot can
   * free space.
   */
  private void awaitRoom(List<LogTask> tasks) throws IOException, InterruptedException {
    reclaimableBytes = log.reclaimableBytes();
    hasRoom = false;
    TimeUnit.MILLISECONDS.sleep(FULL_DISK_RETRY_MILLIS);
    waiting.drainTo(tasks, MAX_WAITING);
    LogTask.putSnapshotFirst(tasks);
  }
}
