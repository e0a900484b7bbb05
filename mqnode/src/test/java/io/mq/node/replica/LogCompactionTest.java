package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftStatus.FollowerStatus;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogCompactionTest {

  private static final NodeId N2 = new NodeId(2);

  private final LogCompaction compaction =
      new LogCompaction(new SnapshotSettings(1_000, 100), LogIndex.ZERO, 0);

  @Test
  void a_snapshot_is_due_at_either_limit() {
    assertFalse(isDue(index(99), 1, false));
    assertTrue(isDue(index(100), 1, false));

    compaction.applied(
        Entry.of(index(1), new Term(1), Entry.Kind.COMMAND, 0, ByteBuffer.allocate(1_000)));
    assertTrue(isDue(index(1), 1, false));
  }

  @Test
  void one_snapshot_is_taken_at_a_time_and_a_failed_one_is_retried_later() {
    compaction.begun(1, 0, 0, 0);
    assertFalse(isDue(index(500), 1, false));

    compaction.failed(1);
    assertFalse(isDue(index(500), 1_000, false));
    assertTrue(isDue(index(500), 1_001, false));
  }

  @Test
  void a_snapshot_older_than_an_installed_one_is_ignored() {
    compaction.begun(1, 0, 0, 0);
    compaction.installed(index(200), 0);

    assertFalse(compaction.finished(index(150), false, 0));
    assertFalse(isDue(index(299), 1, false));
    assertTrue(isDue(index(300), 1, false));
  }

  @Test
  void the_log_is_kept_for_followers_that_replied_within_ten_seconds() {
    compaction.finished(index(100), false, 0);
    compaction.finished(index(200), false, 0);

    assertEquals(index(150), upTo(List.of(follower(150, true))));
    assertEquals(index(200), upTo(List.of(follower(150, false))));
  }

  @Test
  void given_a_full_log_then_it_is_not_kept_for_a_follower_that_needs_all_of_it() {
    compaction.finished(index(300), false, 0);

    assertEquals(index(100), upTo(List.of(follower(100, true))));
    assertEquals(
        index(300), compaction.upTo(List.of(follower(100, true)), index(100), true), "full");
    assertEquals(
        index(150), compaction.upTo(List.of(follower(150, true)), index(100), true), "not all");
  }

  @Test
  void given_a_full_log_then_a_snapshot_is_due_if_entries_were_applied() {
    compaction.finished(index(50), false, 0);

    assertFalse(isDue(index(50), 1, true));
    assertTrue(isDue(index(51), 1, true));
  }

  @Test
  void given_a_nearly_full_disk_then_a_snapshot_is_due_if_it_frees_half_of_the_space() {
    assertFalse(compaction.wouldFreeDisk(index(9), 1, 1_000, 501), "the queues are still there");
    assertTrue(compaction.wouldFreeDisk(index(9), 1, 1_000, 500));

    compaction.begun(1, 500, 500, 0);
    compaction.finished(index(9), false, 0);
    assertFalse(compaction.wouldFreeDisk(index(9), 999, 1_000, 0), "nothing has changed");
    assertFalse(compaction.wouldFreeDisk(index(10), 200, 1_000, 0), "too soon");
    assertTrue(compaction.wouldFreeDisk(index(10), 201, 0, 250), "the snapshot itself shrinks");
  }

  @Test
  void a_snapshot_is_due_when_enough_messages_have_left_the_queues() {
    compaction.begun(1, 0, 50_000, 0);
    compaction.finished(index(9), false, 1);

    assertFalse(compaction.isDue(index(10), 1, false, 45_000), "less than an eighth");
    assertTrue(compaction.isDue(index(10), 1, false, 44_000));
  }

  @Test
  void given_a_small_part_of_a_backlog_has_left_then_a_snapshot_is_due_after_ten_seconds() {
    compaction.begun(1, 0, 50_000, 50_000);
    compaction.finished(index(9), false, 1);

    assertFalse(compaction.wouldDropMessages(1_000, 49_000), "too soon");
    assertFalse(compaction.wouldDropMessages(1_001, 49_001), "too few");
    assertTrue(compaction.wouldDropMessages(1_001, 49_000));
  }

  @Test
  void given_sparse_files_from_elsewhere_then_a_snapshot_is_due_without_any_new_entry() {
    compaction.found(40_000, 30_000);
    assertFalse(isDue(LogIndex.ZERO, 1, false));

    compaction.found(40_000, 29_000);
    assertTrue(isDue(LogIndex.ZERO, 1, false));
  }

  @Test
  void a_snapshot_that_has_left_sparse_files_is_followed_by_another_after_a_second() {
    compaction.finished(index(9), true, 1);

    assertFalse(isDue(index(9), 100, false));
    assertTrue(isDue(index(9), 101, false));
    compaction.finished(index(9), false, 101);
    assertFalse(isDue(index(9), 500, false));
  }

  @Test
  void entries_after_a_snapshot_being_sent_are_kept_until_the_transfer_ends() {
    compaction.finished(index(50), false, 0);
    compaction.finished(index(100), false, 0);
    compaction.sendingBegun(N2, compaction.newest());
    compaction.finished(index(200), false, 0);

    assertEquals(index(100), upTo(List.of(follower(0, false))));
    assertEquals(index(120), upTo(List.of(follower(120, true))));
    assertEquals(index(200), upTo(List.of(follower(0, true))), "it has arrived");

    compaction.sendingBegun(N2, compaction.newest());
    compaction.finished(index(250), false, 0);
    assertEquals(index(200), upTo(List.of(follower(0, true))));
    compaction.sendingEnded(N2, false);
    assertEquals(index(250), upTo(List.of(follower(0, true))));
  }

  @Test
  void a_snapshot_being_written_may_hold_as_much_as_the_queues_had() {
    assertEquals(0, compaction.writingBytes());
    compaction.begun(1, 500, 800, 0);
    assertEquals(500, compaction.writingBytes());
    compaction.finished(index(1), false, 1);
    assertEquals(0, compaction.writingBytes());
  }

  @Test
  void the_log_is_not_kept_for_a_follower_that_stops_responding_after_its_snapshot() {
    compaction.finished(index(100), false, 0);
    compaction.sendingBegun(N2, compaction.newest());
    compaction.finished(index(200), false, 0);
    compaction.sendingEnded(N2, true);

    assertEquals(index(100), upTo(List.of(follower(0, true))));
    assertEquals(index(200), upTo(List.of(follower(0, false))));
  }

  private boolean isDue(LogIndex applied, long tick, boolean isFull) {
    return compaction.isDue(applied, tick, isFull, 0);
  }

  private LogIndex upTo(List<FollowerStatus> followers) {
    return compaction.upTo(followers, index(50), false);
  }

  private static FollowerStatus follower(long match, boolean active) {
    return new FollowerStatus(
        N2, index(match), index(match + 1), "replicate", 0, false, active ? 1_000 : 1_001, false);
  }

  private static LogIndex index(long value) {
    return new LogIndex(value);
  }
}
