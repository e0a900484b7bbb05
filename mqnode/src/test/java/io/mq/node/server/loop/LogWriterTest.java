package io.mq.node.server.loop;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.LogTask;
import io.mq.node.storage.WriteAheadLog;
import io.mq.node.storage.disk.DiskFullException;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogWriterTest {

  private static final Term TERM = new Term(1);
  private static final Configuration MEMBERS = Configuration.of(List.of(new NodeId(1)));
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final FakeLog log = new FakeLog();
  private final BlockingQueue<Long> persisted = new LinkedBlockingQueue<>();
  private final BlockingQueue<IOException> failures = new LinkedBlockingQueue<>();
  private final LogWriter writer =
      new LogWriter(Thread::new, log, _ -> {}, persisted::add, failures::add);

  @Test
  void writes_submitted_during_a_force_share_the_next_one() throws Exception {
    log.holdForce = new CountDownLatch(1);
    writer.start();
    writer.submit(write(1));
    assertTrue(log.forcing.await(120, TimeUnit.SECONDS));
    writer.submit(write(2));
    writer.submit(write(3));
    writer.submit(write(4));
    log.holdForce.countDown();

    assertEquals(1, persisted.take());
    assertEquals(4, persisted.take());
    assertEquals(List.of(List.of(1L), List.of(2L, 3L, 4L)), log.batches);
    writer.close();
  }

  @Test
  void close_completes_waiting_writes_then_closes_the_log() throws Exception {
    writer.submit(write(1));
    writer.start();
    writer.close();

    assertEquals(1, persisted.take());
    assertTrue(log.closed);
  }

  @Test
  void a_failed_force_is_reported_and_ends_the_writer() throws Exception {
    log.failForce = true;
    writer.start();
    writer.submit(write(1));

    assertEquals("force failed", failures.take().getMessage());
    writer.submit(write(2));
    writer.close();
    assertNull(persisted.poll());
    assertEquals(1, log.batches.size());
  }

  @Test
  void an_unexpected_exception_counts_as_a_disk_failure() throws Exception {
    log.throwsUnexpectedly = true;
    writer.start();
    writer.submit(write(1));

    assertTrue(failures.take().getMessage().contains("rule"));
    writer.close();
    assertNull(persisted.poll());
  }

  @Test
  void given_a_full_disk_then_writes_wait_for_space() throws Exception {
    log.fullTimes.set(2);
    writer.start();
    writer.submit(write(1));

    assertEquals(1, persisted.take());
    assertEquals(List.of(List.of(1L)), log.batches);
    writer.close();
    assertNull(failures.poll());
  }

  @Test
  void a_full_disk_is_reported_until_it_has_space_again() throws Exception {
    log.hasRoom = false;
    writer.start();
    waitFor("the writer").until(() -> !writer.hasRoom());

    log.hasRoom = true;

    waitFor("the writer").until(writer::hasRoom);
    writer.close();
  }

  @Test
  void an_idle_log_is_notified() throws Exception {
    writer.start();
    writer.submit(write(1));

    assertTrue(log.idle.await(120, TimeUnit.SECONDS));
    writer.close();
  }

  private static LogTask write(long sequence, long... indexes) {
    List<Entry> entries =
        LongStream.of(indexes)
            .mapToObj(index -> Entry.of(new LogIndex(index), TERM, Entry.Kind.NO_OP, 0, NOTHING))
            .toList();
    return new LogTask.Append(new Output.Write(sequence, Optional.empty(), entries));
  }

  @Test
  void the_log_is_deleted_up_to_a_snapshot_after_earlier_writes_are_durable() throws Exception {
    SnapshotPoint point = SnapshotPoint.initial(MEMBERS);
    writer.submit(write(1));
    writer.submit(new LogTask.StartAfter(point, true));
    writer.submit(write(2));
    writer.start();

    assertEquals(1, persisted.take());
    assertEquals(2, persisted.take());
    assertEquals(List.of(List.of(1L), List.of(), List.of(2L)), log.batches);
    writer.close();
  }

  @Test
  void given_a_full_disk_then_a_snapshot_that_frees_space_precedes_waiting_writes()
      throws Exception {
    log.fullTimes.set(Integer.MAX_VALUE);
    writer.start();
    writer.submit(write(1, 1, 2));
    writer.submit(write(2, 3));
    waitFor("the writer").until(() -> !writer.hasRoom());

    writer.submit(
        new LogTask.StartAfter(new SnapshotPoint(new LogIndex(2), TERM, 0, MEMBERS), true));

    assertEquals(2, persisted.take());
    assertEquals(List.of(List.of(), List.of(1L, 2L)), log.batches);
    assertEquals(List.of(new LogIndex(3)), log.entries, "the snapshot covers the others");
    writer.close();
  }

  private static final class FakeLog implements WriteAheadLog {
    private final List<List<Long>> batches = Collections.synchronizedList(new ArrayList<>());
    private final List<LogIndex> entries = Collections.synchronizedList(new ArrayList<>());
    private final CountDownLatch forcing = new CountDownLatch(1);
    private final CountDownLatch idle = new CountDownLatch(1);
    private volatile CountDownLatch holdForce = new CountDownLatch(0);
    private volatile boolean failForce;
    private volatile boolean hasRoom = true;
    private volatile boolean throwsUnexpectedly;
    private final AtomicInteger fullTimes = new AtomicInteger();
    private volatile boolean closed;

    @Override
    public void write(List<Output.Write> writes) throws IOException {
      if (throwsUnexpectedly) {
        throw new IllegalArgumentException("a gap");
      }
      if (fullTimes.getAndDecrement() > 0) {
        throw new DiskFullException(1, 0);
      }
      batches.add(writes.stream().map(Output.Write::sequence).toList());
      writes.forEach(write -> write.entries().forEach(entry -> entries.add(entry.index())));
    }

    @Override
    public void startAfter(SnapshotPoint point, boolean keepsSuffix) {
      batches.add(List.of());
      fullTimes.set(0);
    }

    @Override
    public void force() throws IOException {
      forcing.countDown();
      try {
        holdForce.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      if (failForce) {
        throw new IOException("force failed");
      }
    }

    @Override
    public boolean hasRoom() {
      return hasRoom;
    }

    @Override
    public long reclaimableBytes() {
      return 0;
    }

    @Override
    public void rewrite(List<Entry> known) {}

    @Override
    public void repaired() {}

    @Override
    public void sealIdle() {
      idle.countDown();
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
