package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A snapshot up to entry 5 moves ahead of writes that wait for disk space. */
class LogTaskTest {

  private static final SnapshotPoint AT_5 =
      new SnapshotPoint(new LogIndex(5), new Term(2), 0, Configuration.of(List.of(new NodeId(1))));

  @Test
  void given_writes_after_the_snapshot_then_they_and_the_log_are_kept() {
    assertEquals(
        List.of(new LogTask.StartAfter(AT_5, true), append(1, 6, 7), append(2)),
        snapshotFirst(true, append(1, 6, 7), append(2)));
  }

  @Test
  void given_writes_that_replace_covered_entries_then_the_replaced_log_is_deleted() {
    assertEquals(
        List.of(new LogTask.StartAfter(AT_5, false), append(1), append(2, 6, 6)),
        snapshotFirst(true, append(1, 3, 7), append(2, 4, 6)));
  }

  @Test
  void given_a_snapshot_that_replaces_the_log_then_no_entry_is_kept() {
    assertEquals(
        List.of(new LogTask.StartAfter(AT_5, false), append(1), append(2)),
        snapshotFirst(false, append(1, 4, 6), append(2, 7, 7)));
  }

  private static List<LogTask> snapshotFirst(boolean keepsSuffix, LogTask... writes) {
    List<LogTask> waiting = new ArrayList<>(List.of(writes));
    waiting.add(new LogTask.StartAfter(AT_5, keepsSuffix));
    LogTask.putSnapshotFirst(waiting);
    return waiting;
  }

  private static LogTask append(long sequence) {
    return new LogTask.Append(new Output.Write(sequence, Optional.empty(), List.of()));
  }

  private static LogTask append(long sequence, long first, long last) {
    List<Entry> entries =
        LongStream.rangeClosed(first, last)
            .mapToObj(index ->
                Entry.of(
                    new LogIndex(index), new Term(2), Entry.Kind.NO_OP, 0, ByteBuffer.allocate(0)))
            .toList();
    return new LogTask.Append(new Output.Write(sequence, Optional.empty(), entries));
  }
}
