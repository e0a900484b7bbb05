package io.mq.node.sim.machine;

import io.mq.node.raft.Output;
import io.mq.node.replica.LogTask;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.DiskFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the work of the log writer thread as events: writes all pending tasks, forces once, and
 * reports the last sequence number. The node can crash between and during these steps.
 */
final class SimWriter {

  private static final long IDLE_NANOS = 50 * Scheduler.MILLIS;
  private static final long FULL_DISK_RETRY_NANOS = 100 * Scheduler.MILLIS;

  private final Scheduler scheduler;
  private final SegmentedLog log;
  private final DiskTimes times;
  private final SimProcess owner;
  private final List<LogTask> waiting = new ArrayList<>();
  private List<Output.Write> underWay = List.of();
  private boolean busy;
  private boolean idleTimerRuns;
  private long batches;

  SimWriter(Scheduler scheduler, SegmentedLog log, DiskTimes times, SimProcess owner) {
    this.scheduler = scheduler;
    this.log = log;
    this.times = times;
    this.owner = owner;
  }

  void submit(LogTask task) {
    waiting.add(task);
    if (!busy) {
      busy = true;
      scheduler.after(times.writeNanos(), this::write);
    }
  }

  /** Returns true if the disk has room for new messages. */
  boolean hasRoom() {
    try {
      return log.hasRoom();
    } catch (IOException e) {
      throw new InvariantViolation("the size of the log can be read", e.getMessage());
    }
  }

  /** Returns how many bytes of log files a snapshot could free. */
  long reclaimableBytes() {
    return log.reclaimableBytes();
  }

  /** Returns the pending batch, which may or may not be on disk. */
  List<Output.Write> underWay() {
    return underWay;
  }

  private void write() {
    if (!owner.isUp()) {
      return;
    }
    LogTask first = waiting.getFirst();
    underWay = LogTask.firstWrites(waiting);
    try {
      LogTask.carryOutFirst(waiting, log);
    } catch (DiskFullException e) {
      // Nothing was written. Retry later.
      LogTask.putSnapshotFirst(waiting);
      underWay = List.of();
      scheduler.after(FULL_DISK_RETRY_NANOS, this::write);
      return;
    } catch (IOException e) {
      owner.failed(e);
      return;
    }
    if (first instanceof LogTask.Append) {
      scheduler.after(times.hungForNanos() + times.forceNanos(), this::force);
    } else {
      owner.finished(first);
      next();
    }
  }

  private void force() {
    if (!owner.isUp()) {
      return;
    }
    if (times.hungForNanos() > 0) {
      scheduler.after(times.hungForNanos(), this::force);
      return;
    }
    try {
      log.force();
    } catch (IOException e) {
      owner.failed(e);
      return;
    }
    List<Output.Write> done = underWay;
    underWay = List.of();
    owner.forced(done);
    next();
  }

  private void next() {
    batches++;
    busy = !waiting.isEmpty();
    if (busy) {
      scheduler.after(times.writeNanos(), this::write);
    } else {
      awaitIdle();
    }
  }

  private void awaitIdle() {
    if (idleTimerRuns) {
      return;
    }
    idleTimerRuns = true;
    long seen = batches;
    scheduler.after(
        IDLE_NANOS,
        () -> {
          idleTimerRuns = false;
          if (!owner.isUp() || busy) {
            return;
          }
          if (seen != batches) {
            awaitIdle();
            return;
          }
          try {
            log.sealIdle();
          } catch (IOException e) {
            owner.failed(e);
          }
        });
  }
}
