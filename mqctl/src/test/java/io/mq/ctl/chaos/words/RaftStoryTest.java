package io.mq.ctl.chaos.words;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.words.report.Report;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a saved run says about the rules of Raft. No checker has run while it was recorded. */
class RaftStoryTest {

  @TempDir Path folder;

  private ScriptedRun run() throws IOException {
    return new ScriptedRun(folder).leads("n1", 6).writes("n1", 1);
  }

  private static String told(RunResult result) {
    return String.join("\n", result.told());
  }

  @Test
  void a_finding_names_the_rule_and_has_both_states_among_the_faults() throws IOException {
    RunResult result =
        run()
            .reports("n1", "a", "leader", 6, 176, 176, true)
            .suffers("kill", "n1")
            .reports("n2", "b", "leader", 9, 171, 168, true)
            .reads("n2", null)
            .end();

    assertEquals(
        "n2 became the leader of term 9 without entries that n1 had committed (Leader Completeness,"
            + " section 5.4 of the Raft paper). Before that, n1 was killed.",
        result.reason());
    assertEquals("LEADER_INCOMPLETE", result.verdict().code());
    assertTrue(result.verdict().kinds().contains("STALE_READ"));
    assertTrue(
        told(result)
            .contains(
                """
                12:00:00.300 n1 reported: leader in term 6, last entry 176 of t1, commit 176
                12:00:00.400 n1 was killed
                12:00:00.500 n1 was started again
                12:00:00.600 n2 reported: leader in term 9, last entry 171 of t1, commit 168  <- lacks the entries 172 to 176
                """),
        told(result));
  }

  @Test
  void the_page_lists_the_states_over_time() throws IOException {
    RunResult result =
        run()
            .reports("n3", "c", "follower", 6, 170, 170, true)
            .reports("n1", "a", "leader", 6, 176, 176, true)
            .reports("n2", "b", "leader", 9, 171, 168, true)
            .end();

    Report.write(result.folder());

    String page = Files.readString(result.folder().report());
    assertTrue(page.contains("\"12:00:00.300  n3    follower  6     170 of t1   170\""));
    assertTrue(page.contains("12:00:00.500  n2    leader    9     171 of t1   168"));
  }

  @Test
  void any_other_finding_ends_with_the_last_state_of_each_node() throws IOException {
    RunResult result =
        run()
            .reports("n1", "a", "leader", 6, 3, 3, true)
            .reports("n2", "b", "follower", 6, 2, 1, true)
            .reports("n1", "a", "leader", 6, 4, 3, true)
            .reads("n2", null)
            .end();

    assertEquals("STALE_READ", result.verdict().code());
    assertTrue(
        told(result)
            .contains(
                """
                The last state that each node reported:
                  TIME          NODE  ROLE      TERM  LAST ENTRY  COMMIT
                  12:00:00.500  n1    leader    6     4 of t1     3
                  12:00:00.400  n2    follower  6     2 of t1     1
                """),
        told(result));
  }

  @Test
  void a_result_says_which_rules_were_checked_and_which_fields_would_add_others()
      throws IOException {
    RunResult result = run().reports("n1", "a", "leader", 6, 3, 3, false).end();

    assertEquals(
        List.of(
            "Checked in the status of the nodes: Election Safety, Leader Completeness, Rising Terms"
                + " and Durable Commits.",
            "Send applied and raft.hash to check State Machine Safety.",
            "Send raft.voted_for to check One Vote per Term and Majority of Votes.",
            "Send raft.stored to check what a node remembers after a restart."),
        RaftText.coverage(result.verdict().facts().raftCoverage().orElseThrow()));
    assertTrue(
        result.counts().contains("Send applied and raft.hash to check State Machine Safety."));
  }

  @Test
  void without_stored_what_a_node_forgets_in_a_restart_is_no_violation() throws IOException {
    RunResult result =
        run()
            .reports("n2", "b", "follower", 6, 9, 9, false)
            .suffers("power-loss", "n2")
            .reports("n2", "c", "follower", 6, 7, 0, false)
            .end();

    assertEquals(Status.OK, result.verdict().status(), result.reason());
    assertTrue(
        result.reason().contains("; but n2 came back without entries that it had committed"),
        result.reason());
  }

  @Test
  void a_write_that_no_node_returns_in_the_end_is_lost() throws IOException {
    RunResult result =
        run()
            .suffers("kill", "n1")
            .reads("n2", null)
            .recovers(99L)
            .finallyReads("n1", null)
            .finallyReads("n2", null)
            .end();

    assertTrue(result.reason().contains("An acknowledged write was lost"), result.reason());
    assertEquals("LOST WRITE", new VerdictText(result.verdict()).symptom().orElseThrow().label());
    assertTrue(
        told(result).contains("LOST_WRITE: ") && !told(result).contains("STALE_READ"),
        told(result));
    assertEquals("LOST_WRITE", result.verdict().code());
    assertEquals(List.of("LOST_WRITE"), result.verdict().kinds());
  }

  @Test
  void a_write_that_some_node_still_returns_was_only_missed() throws IOException {
    RunResult result =
        run()
            .suffers("kill", "n1")
            .reads("n2", null)
            .recovers(99L)
            .finallyReads("n1", 1L)
            .finallyReads("n2", null)
            .end();

    assertEquals("STALE READ", new VerdictText(result.verdict()).symptom().orElseThrow().label());
  }

  @Test
  void a_write_that_another_has_replaced_is_not_called_lost() throws IOException {
    RunResult result =
        run()
            .suffers("kill", "n1")
            .reads("n2", null)
            .writes("n1", 2)
            .recovers(99L)
            .finallyReads("n1", 2L)
            .end();

    assertEquals("STALE READ", new VerdictText(result.verdict()).symptom().orElseThrow().label());
  }

  @Test
  void a_cache_that_also_misses_a_new_write_has_lost_nothing() throws IOException {
    RunResult result =
        run().suffers("kill", "n1").reads("n2", null).recovers(null).finallyReads("n1", null).end();

    assertEquals("STALE READ", new VerdictText(result.verdict()).symptom().orElseThrow().label());
  }

  @Test
  void a_story_says_which_state_came_before_a_restart() throws IOException {
    RunResult result =
        run()
            .reports("n2", "b", "follower", 6, 9, 9, true)
            .reports("n2", "c", "follower", 5, 9, 9, true)
            .end();

    assertTrue(
        told(result)
            .contains(
                """
                12:00:00.300 n2 reported before it went away: follower in term 6
                12:00:00.400 n2 reported when it was back: follower in term 5  <- an earlier term
                """),
        told(result));
  }
}
