package io.mq.ctl.crash.drive.record;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.events.Call;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two directories on two file systems. */
class SeparateJournalsTest {

  private static final int FIRST = 1;
  private static final int SECOND = 2;

  private static Call createIn(int directory) {
    return new Call.Names(
        "create", "create f", List.of(new Call.Name(directory, "f", 10 + directory)), true);
  }

  private static boolean overlap(Call... calls) {
    SeparateJournals journals = new SeparateJournals(inode -> "device " + inode);
    List.of(calls).forEach(journals::note);
    return journals.overlap();
  }

  @Test
  void one_journal_stands_for_both_if_each_is_synced_before_the_other_changes() {
    assertFalse(overlap(createIn(FIRST), Call.Sync.fsync(FIRST, "a"), createIn(SECOND)));
    assertFalse(overlap(createIn(FIRST), Call.Sync.all(), createIn(SECOND)));
  }

  @Test
  void a_change_or_sync_of_the_other_does_not_order_them() {
    assertTrue(overlap(createIn(FIRST), createIn(SECOND)));
    assertTrue(overlap(createIn(FIRST), Call.Sync.fsync(SECOND, "b")));
  }
}
