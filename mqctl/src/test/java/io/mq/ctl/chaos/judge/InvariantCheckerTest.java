package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.judge.InvariantChecker.Kind;
import io.mq.shared.wire.Checkpoint;
import org.junit.jupiter.api.Test;

class InvariantCheckerTest {

  private final InvariantChecker checker = new InvariantChecker();

  @Test
  void accepts_one_leader_per_term_and_equal_states() {
    checker.leader("n1", 1, 10);
    checker.leader("n1", 1, 20);
    checker.leader("n2", 2, 30);
    checker.state("n1", 5, "aa", 40);
    checker.state("n2", 5, "aa", 50);
    checker.state("n3", 6, "bb", 60);

    assertTrue(checker.breaches().isEmpty());
    assertEquals(2, checker.terms());
  }

  @Test
  void finds_two_leaders_in_a_term() {
    checker.leader("n1", 4, 10);
    checker.leader("n3", 4, 20);

    Breach breach = checker.breaches().getFirst();
    assertEquals(Kind.TWO_LEADERS, breach.kind());
    assertTrue(breach.sentence().toString().startsWith("term 4 had two leaders, n1 and n3"));
  }

  @Test
  void finds_different_states_after_the_same_entry() {
    checker.state("n1", 7, "aa", 1_000_000);
    checker.state("n1", 8, "bb", 2_000_000);
    checker.state("n2", 7, "cc", 3_000_000);

    Breach breach = checker.breaches().getFirst();
    assertEquals(Kind.STATE_DIVERGED, breach.kind());
    assertTrue(breach.sentence().toString().contains("after applying entry 7, n2 has state cc"));
  }

  @Test
  void finds_different_committed_entries() {
    checker.checkpoint(checkpoint("n1", 64, 3, "e1", "aa"), 1_000_000);
    checker.checkpoint(checkpoint("n2", 64, 3, "e1", "aa"), 2_000_000);
    assertTrue(checker.breaches().isEmpty());
    assertEquals(1, checker.comparisons());

    checker.checkpoint(checkpoint("n3", 64, 4, "e2", "aa"), 3_000_000);

    Breach breach = checker.breaches().getFirst();
    assertEquals(Kind.COMMITTED_ENTRY_CHANGED, breach.kind());
    assertEquals(
        "entries 1 to 64 differ between n3 (last term 4) and n1 (last term 3, at 1.00 ms), although"
            + " they were committed",
        breach.sentence().toString());
  }

  @Test
  void finds_entries_that_changed_on_the_same_node() {
    checker.checkpoint(checkpoint("n1", 128, 3, "e1", "aa"), 1_000_000);
    checker.checkpoint(checkpoint("n1", 128, 3, "e2", "aa"), 2_000_000);

    assertEquals(Kind.COMMITTED_ENTRY_CHANGED, checker.breaches().getFirst().kind());
    assertEquals(0, checker.comparisons());
  }

  @Test
  void checkpoint_without_entries_still_checks_the_state() {
    checker.checkpoint(checkpoint("n1", 64, 3, null, "aa"), 1);
    checker.checkpoint(checkpoint("n2", 64, 3, "e2", "aa"), 2);
    assertTrue(checker.breaches().isEmpty());

    checker.checkpoint(checkpoint("n3", 64, 3, null, "bb"), 3);
    assertEquals(Kind.STATE_DIVERGED, checker.breaches().getFirst().kind());
  }

  private static Checkpoint checkpoint(
      String node, long index, long term, String entriesHash, String stateHash) {
    return new Checkpoint(node, "2026-01-01T00:00:00Z", index, term, 64, entriesHash, stateHash);
  }

  @Test
  void ignores_nodes_that_have_applied_nothing() {
    checker.state("n1", 0, "aa", 1);
    checker.state("n2", 0, "bb", 2);

    assertTrue(checker.breaches().isEmpty());
  }
}
