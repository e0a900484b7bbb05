package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Entry;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CheckpointsTest {

  @Test
  void blocks_end_at_multiples_of_the_spacing() {
    List<Long> ends = new ArrayList<>();
    Checkpoints checkpoints = new Checkpoints();
    for (long i = 1; i <= 200; i++) {
      if (checkpoints.applied(entry(i, 1, 0))) {
        ends.add(i);
      }
    }

    assertEquals(List.of(64L, 128L, 192L), ends);
  }

  @Test
  void the_hash_does_not_depend_on_where_the_replica_started() {
    long whole = blockHash(1, 128, -1).getAsLong();

    assertEquals(whole, blockHash(65, 128, -1).getAsLong());
    assertEquals(whole, blockHash(30, 128, -1).getAsLong());
  }

  @Test
  void every_entry_of_a_block_changes_the_hash() {
    long sound = blockHash(65, 128, -1).getAsLong();

    for (long changed = 65; changed <= 128; changed++) {
      assertNotEquals(sound, blockHash(65, 128, changed).getAsLong(), "entry " + changed);
    }
    assertEquals(sound, blockHash(1, 128, 64).getAsLong(), "entry of the previous block");
  }

  @Test
  void a_partly_applied_block_has_no_hash() {
    assertTrue(blockHash(66, 128, -1).isEmpty());

    Checkpoints checkpoints = new Checkpoints();
    for (long i = 65; i <= 100; i++) {
      checkpoints.applied(entry(i, 1, 0));
    }
    checkpoints.restored();
    for (long i = 110; i <= 128; i++) {
      checkpoints.applied(entry(i, 1, 0));
    }
    assertTrue(checkpoints.entriesHash().isEmpty());
  }

  @Test
  void a_snapshot_installed_between_blocks_keeps_the_next_hash() {
    Checkpoints checkpoints = new Checkpoints();
    checkpoints.restored();
    for (long i = 129; i <= 192; i++) {
      checkpoints.applied(entry(i, 1, 0));
    }

    assertEquals(blockHash(1, 192, -1), checkpoints.entriesHash());
  }

  private static OptionalLong blockHash(long from, long to, long changed) {
    Checkpoints checkpoints = new Checkpoints();
    for (long i = from; i <= to; i++) {
      checkpoints.applied(entry(i, 1, i == changed ? 1 : 0));
    }
    return checkpoints.entriesHash();
  }

  private static Entry entry(long index, long term, int content) {
    ByteBuffer payload = ByteBuffer.allocate(4).putInt(0, content);
    return Entry.of(new LogIndex(index), new Term(term), Entry.Kind.COMMAND, 0, payload);
  }
}
