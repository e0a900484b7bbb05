package io.mq.node.main;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.WriteAheadLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A bug: acknowledges writes at once but syncs only once a second. */
final class LateLog implements WriteAheadLog {

  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final WriteAheadLog log;
  private final List<Output.Write> pending = new ArrayList<>();
  private long lastNanos = System.nanoTime();

  LateLog(WriteAheadLog log) {
    this.log = log;
  }

  @Override
  public void write(List<Output.Write> writes) {
    pending.addAll(writes);
  }

  @Override
  public void force() throws IOException {
    if (System.nanoTime() - lastNanos >= LATE_NANOS) {
      flush();
    }
  }

  private void flush() throws IOException {
    lastNanos = System.nanoTime();
    if (!pending.isEmpty()) {
      log.write(List.copyOf(pending));
      pending.clear();
      log.force();
    }
  }

  @Override
  public void startAfter(SnapshotPoint point, boolean keepsSuffix) throws IOException {
    flush();
    log.startAfter(point, keepsSuffix);
  }

  @Override
  public void repaired() throws IOException {
    flush();
    log.repaired();
  }

  @Override
  public void rewrite(List<Entry> entries) {}

  @Override
  public boolean hasRoom() {
    return true;
  }

  @Override
  public long reclaimableBytes() {
    return 0;
  }

  @Override
  public void sealIdle() throws IOException {
    log.sealIdle();
  }

  @Override
  public void close() throws IOException {
    flush();
    log.close();
  }
}
