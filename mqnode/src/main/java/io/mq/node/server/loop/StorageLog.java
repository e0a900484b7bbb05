package io.mq.node.server.loop;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.SegmentedLog;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;

/** Adapts the segmented log to the log writer. */
public final class StorageLog implements WriteAheadLog {

  private final SegmentedLog log;
  private final LongConsumer onForced;

  /**
   * Takes ownership of an open log.
   *
   * @param onForced receives the nanoseconds that each {@link #force} took
   */
  public StorageLog(SegmentedLog log, LongConsumer onForced) {
    this.log = log;
    this.onForced = onForced;
  }

  @Override
  public void write(List<Output.Write> writes) throws IOException {
    log.write(writes);
  }

  @Override
  public void force() throws IOException {
    long startNanos = System.nanoTime();
    log.force();
    onForced.accept(System.nanoTime() - startNanos);
  }

  @Override
  public void startAfter(SnapshotPoint point, boolean keepsSuffix) throws IOException {
    log.startAfter(point, keepsSuffix);
  }

  @Override
  public boolean hasRoom() throws IOException {
    return log.hasRoom();
  }

  @Override
  public long reclaimableBytes() throws IOException {
    return log.reclaimableBytes();
  }

  @Override
  public void repaired() throws IOException {
    log.repaired();
  }

  @Override
  public void rewrite(List<Entry> entries) throws IOException {
    log.rewrite(entries);
  }

  @Override
  public void idle() throws IOException {
    log.sealIdle();
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
