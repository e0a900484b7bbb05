package io.mq.shared.check.raft;

import static io.mq.shared.check.raft.RaftRule.DURABLE_COMMITS;
import static io.mq.shared.check.raft.RaftRule.ELECTION_SAFETY;
import static io.mq.shared.check.raft.RaftRule.LEADER_COMPLETENESS;
import static io.mq.shared.check.raft.RaftRule.MAJORITY_OF_VOTES;
import static io.mq.shared.check.raft.RaftRule.ONE_VOTE_PER_TERM;
import static io.mq.shared.check.raft.RaftRule.RISING_TERMS;
import static io.mq.shared.check.raft.RaftRule.STATE_MACHINE_SAFETY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RaftCheckerTest {

  private final Map<String, Integer> restarts = new HashMap<>();
  private RaftChecker checker = new RaftChecker(3, true, false);
  private long now;

  /**
   * Lets a node answer twice in the same way. A state is its name, role and term, and then any of
   * {@code last=INDEX/TERM}, {@code commit=INDEX}, {@code vote=NODE}, {@code hash=APPLIED/HASH} and
   * {@code stored}.
   */
  private void reports(String... states) {
    for (String text : states) {
      reportsOnce(text, text);
    }
  }

  private void reportsOnce(String... states) {
    for (String text : states) {
      checker.see(state(text));
    }
  }

  private RaftState state(String text) {
    List<String> words = List.of(text.split(" "));
    Map<String, List<String>> fields = new HashMap<>();
    words.stream()
        .map(it -> List.of(it.split("[=/]", -1)))
        .forEach(it -> fields.put(it.getFirst(), it));
    BiFunction<String, Integer, Optional<String>> part =
        (name, i) -> Optional.ofNullable(fields.get(name)).map(it -> it.get(i));
    BiFunction<String, Integer, Long> number =
        part.andThen(it -> it.map(Long::parseLong).orElse(RaftState.UNKNOWN));
    now += 10;
    return new RaftState(
        words.getFirst(),
        "p" + restarts.get(words.getFirst()),
        now - 1,
        now,
        words.get(1),
        Long.parseLong(words.get(2)),
        number.apply("hash", 1),
        number.apply("commit", 1),
        number.apply("last", 1),
        number.apply("last", 2),
        part.apply("vote", 1),
        part.apply("hash", 2),
        fields.containsKey("stored"));
  }

  private void restarts(String node) {
    restarts.merge(node, 1, Integer::sum);
  }

  private void assertBroken(RaftRule... rules) {
    assertEquals(List.of(rules), checker.violations().stream().map(Contradiction::rule).toList());
  }

  @Test
  void a_term_with_two_leaders_is_a_breach() {
    reports("n1 leader 4", "n2 leader 5");
    assertBroken();

    reports("n3 leader 4");
    assertBroken(ELECTION_SAFETY);
  }

  @Test
  void a_later_leader_must_have_what_was_committed_as_in_figure_8() {
    reports("n1 leader 6 last=176/2 commit=176 stored", "n2 leader 9 last=171/4 commit=168");

    assertBroken(LEADER_COMPLETENESS);
    Contradiction breach = checker.violations().getFirst();
    assertEquals(List.of("n2", "n1"), List.of(breach.accused().node(), breach.other().node()));
  }

  @Test
  void the_commit_may_be_seen_after_the_leader_that_lacks_it() {
    reports("n2 leader 9 last=171/4 commit=168", "n3 follower 6 last=180/6 commit=176");

    assertBroken(LEADER_COMPLETENESS);
  }

  @Test
  void a_deposed_leader_rightly_lacks_the_commits_of_its_successors() {
    reports("n2 leader 9 last=200/9 commit=200 stored", "n1 leader 6 last=176/6 commit=170");

    assertBroken();
  }

  @Test
  void a_leader_may_be_seen_before_the_commits_of_its_own_term() {
    reports("n2 leader 9 last=171/9 commit=168", "n3 follower 9 last=180/9 commit=180");

    assertBroken();
  }

  @Test
  void a_long_log_of_an_old_term_shows_while_its_node_is_a_candidate() {
    reports(
        "n2 follower 3 last=50/3 commit=50",
        "n1 candidate 4 last=70/2 commit=40",
        "n1 leader 4 last=71/4 commit=40");

    assertBroken(LEADER_COMPLETENESS);
    assertEquals("candidate", checker.violations().getFirst().accused().role());
  }

  @Test
  void a_candidate_that_loses_may_lack_anything() {
    reports(
        "n2 follower 3 last=50/3 commit=50",
        "n1 candidate 4 last=7/2 commit=4",
        "n2 leader 4 last=51/4 commit=50");

    assertBroken();
  }

  @Test
  void a_node_that_replays_old_terms_does_not_date_its_commits_back() {
    reports("n1 leader 2 last=10/2 commit=10", "n3 follower 5 last=90/5 commit=90");
    restarts("n3");
    reports("n3 follower 1 last=90/5 commit=90");

    assertBroken();
  }

  @Test
  void the_unsynced_commit_of_a_leader_counts_only_if_that_process_outlives_the_election() {
    reports("n1 leader 6 last=176/6 commit=176 hash=176/a");
    restarts("n1");
    reports(
        "n2 leader 7 last=175/6 commit=175",
        "n2 leader 7 last=176/7 commit=176 hash=176/b",
        "n1 follower 7 last=176/7 commit=176");
    assertBroken();

    reports("n3 leader 8 last=175/6 commit=175");
    assertBroken(LEADER_COMPLETENESS);
  }

  @Test
  void a_leader_that_is_only_cut_off_stands_by_its_commit() {
    reports("n1 leader 6 last=176/6 commit=176", "n2 leader 7 last=170/6 commit=170");
    assertBroken();

    reports("n1 leader 6 last=176/6 commit=176");
    assertBroken(LEADER_COMPLETENESS);
  }

  @Test
  void replicas_that_differ_once_are_a_breach_even_if_they_agree_later() {
    reports(
        "n1 leader 1 hash=7/a",
        "n1 leader 1 hash=9/c",
        "n2 follower 1 hash=7/b",
        "n2 follower 1 hash=9/c");

    assertBroken(STATE_MACHINE_SAFETY);
  }

  @Test
  void hashes_count_as_checked_only_once_two_nodes_were_compared() {
    reports("n1 leader 1 hash=7/a", "n2 follower 1 hash=0/x", "n3 follower 1 hash=0/y");
    assertFalse(checker.checked().contains(STATE_MACHINE_SAFETY));

    reports("n2 follower 1 hash=7/a");
    assertTrue(checker.checked().contains(STATE_MACHINE_SAFETY));
    assertBroken();
  }

  static Stream<Arguments> lapses() {
    return Stream.of(
        Arguments.of(RISING_TERMS, "n1 follower 5 last=9/4", "n1 follower 4 last=9/4"),
        Arguments.of(RISING_TERMS, "n1 follower 5 last=9/4", "n1 follower 0 last=9/4"),
        Arguments.of(
            ONE_VOTE_PER_TERM, "n1 follower 5 last=9/5 vote=n2", "n1 follower 5 last=9/5 vote="),
        Arguments.of(
            DURABLE_COMMITS, "n1 follower 5 last=9/4 commit=8", "n1 follower 5 last=7/4 commit=0"),
        Arguments.of(
            DURABLE_COMMITS,
            "n1 follower 5 last=9/4 commit=9",
            "n1 follower 5 last=12/3 commit=9"));
  }

  @ParameterizedTest
  @MethodSource("lapses")
  void a_running_process_forgets_nothing(RaftRule rule, String before, String after) {
    reports(before, after);

    assertBroken(rule);
  }

  @ParameterizedTest
  @MethodSource("lapses")
  void a_restart_takes_nothing_that_was_stored(RaftRule rule, String before, String after) {
    reports(before + " stored");
    restarts("n1");
    reports("n1 follower 0 last=0/0 commit=0 vote= stored");
    reportsOnce("n1 follower 0 last=9/4 commit=0 stored");
    assertBroken();

    reports(after + " stored");
    assertBroken(rule);
  }

  @ParameterizedTest
  @MethodSource("lapses")
  void without_stored_that_is_only_an_observation(RaftRule rule, String before, String after) {
    reports(before);
    restarts("n1");
    reports(after, after);

    assertBroken();
    assertEquals(List.of(rule), checker.forgotten().stream().map(Contradiction::rule).toList());
  }

  @ParameterizedTest
  @MethodSource("lapses")
  void a_node_may_forget_anything_if_it_keeps_no_data_or_was_wiped_or_replaced(
      RaftRule rule, String before, String after) {
    List<RaftChecker> all =
        List.of(
            new RaftChecker(3, false, false),
            new RaftChecker(3, true, false),
            new RaftChecker(3, true, false));
    all.get(1).mayLoseData();
    all.get(2).membersChange();
    for (RaftChecker each : all) {
      checker = each;
      reports(before + " stored");
      restarts("n1");
      reports(after + " stored");

      assertBroken();
      assertEquals(List.of(), checker.forgotten(), rule.name());
    }
  }

  @ParameterizedTest
  @MethodSource("lapses")
  void answers_that_arrive_out_of_order_are_no_lapse(RaftRule rule, String later, String earlier) {
    RaftState overtaken = state(earlier);
    reports(later);
    checker.see(overtaken);
    checker.see(overtaken.at(overtaken.askedNanos(), now + 5));

    assertEquals(List.of(), checker.violations(), rule.name());
  }

  @Test
  void a_log_may_drop_what_is_not_committed_and_a_commit_may_fall_or_lie_beyond_the_log() {
    reports(
        "n1 follower 2 last=20/2 commit=10 vote= hash=12/a",
        "n1 follower 3 last=10/1 commit=4 vote=",
        "n1 follower 3 last=15/2 commit=30 vote=n2",
        "n1 follower 4 last=11/1 commit=30 vote=",
        "n1 pre-candidate 4 last=0/0 commit=30 vote=",
        "n1 follower 4 last=30/3 commit=30 vote=n3");

    assertBroken();
  }

  @Test
  void a_leader_lacks_votes_only_if_enough_nodes_were_seen_with_another_one() {
    reports("n1 leader 3 vote=n1", "n2 follower 3 vote=n2", "n3 follower 3 vote=");
    assertBroken();

    reports("n3 follower 3 vote=n2");
    assertBroken(MAJORITY_OF_VOTES);
    assertEquals(2, checker.violations().getFirst().others().size());
  }

  @Test
  void half_of_the_votes_are_too_few() {
    checker = new RaftChecker(4, true, false);

    reports("n2 candidate 3 vote=n2 stored", "n3 follower 3 vote=n2 stored", "n1 leader 3 vote=n1");

    assertBroken(MAJORITY_OF_VOTES);
  }

  @Test
  void a_vote_that_was_never_synced_may_go_to_the_winner_after_a_restart() {
    reports(
        "n2 candidate 3 vote=n2",
        "n3 follower 3 vote=n2",
        "n1 leader 3 vote=n1",
        "n2 follower 3 vote=n2");

    assertBroken();
  }

  @Test
  void votes_are_not_counted_after_a_change_of_members() {
    checker.membersChange();

    reports("n1 leader 3 vote=n1", "n2 follower 3 vote=n2", "n3 follower 3 vote=n2");

    assertBroken();
  }

  @Test
  void after_a_loss_of_data_only_the_terms_of_running_processes_count() {
    reports("n1 follower 6 last=176/6 commit=176 hash=9/a", "n3 leader 7 vote=n3");
    checker.mayLoseData();
    reports("n2 leader 7 last=3/1 commit=0", "n1 follower 7 last=3/1 commit=176 hash=9/b");
    assertBroken();

    reports("n1 follower 6 last=3/1");
    assertBroken(RISING_TERMS);
  }

  private void assertOnlySuspected(RaftRule rule) {
    assertBroken();
    assertEquals(List.of(rule), checker.suspicions().stream().map(Contradiction::rule).toList());
  }

  @Test
  void a_log_that_ends_before_its_snapshot_lacks_nothing_until_it_gets_a_new_entry() {
    reports(
        "n2 follower 1 last=70/1 commit=70",
        "n3 candidate 2 last=20/1 commit=20 hash=69/a",
        "n3 leader 2 last=20/1 commit=20 hash=69/a");
    assertBroken();

    reports("n3 candidate 3 last=20/1 commit=20 hash=69/a");
    reports("n3 leader 3 last=21/3 commit=20 hash=69/a");
    assertBroken(LEADER_COMPLETENESS);
  }

  @Test
  void applied_entries_may_leave_the_log_but_others_may_not_take_their_place() {
    reports("n1 follower 2 last=90/2 commit=90", "n1 follower 2 last=50/2 commit=90 hash=90/a");
    assertBroken();

    reports("n1 follower 3 last=60/3 commit=90 hash=90/a");
    assertBroken(DURABLE_COMMITS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"vote=n2", "vote="})
  void a_loser_may_store_the_leader_as_its_vote_or_drop_its_vote(String vote) {
    reports("n1 candidate 5 last=9/4 vote=n1 stored", "n1 follower 5 last=10/5 stored " + vote);
    reports("n2 leader 5 last=10/5 vote=n2 stored");
    restarts("n1");
    reports("n1 follower 5 last=10/5 stored " + vote);

    assertBroken();
    assertEquals(List.of(), checker.suspicions());
  }

  @Test
  void a_second_vote_counts_once_another_node_is_known_to_lead() {
    reports("n1 follower 5 vote=n2", "n1 follower 5 vote=", "n1 follower 5 vote=n3");
    assertOnlySuspected(ONE_VOTE_PER_TERM);

    reports("n2 leader 5 vote=n2");
    assertBroken(ONE_VOTE_PER_TERM);
  }

  @Test
  void a_second_vote_for_the_leader_counts_if_it_could_not_have_won_without_it() {
    reports("n3 candidate 5 vote=n3 stored", "n1 follower 5 vote=n3 stored");
    reports("n1 follower 5 vote=n2 stored", "n2 leader 5 vote=n2 stored");

    assertBroken(MAJORITY_OF_VOTES);
  }

  @Test
  void one_answer_may_pair_an_old_role_with_a_new_term() {
    reports("n1 leader 4", "n2 leader 5");
    reportsOnce("n1 leader 5");
    reports("n1 follower 5");

    assertOnlySuspected(ELECTION_SAFETY);
  }

  @Test
  void an_old_leader_has_taken_over_a_term_only_if_it_does_not_step_down_at_once() {
    reports("n1 leader 4", "n2 leader 5", "n1 leader 5");
    assertBroken();

    now += 1_000_000_000;
    reportsOnce("n1 leader 5");
    assertBroken(ELECTION_SAFETY);
  }

  @Test
  void one_answer_may_pair_an_old_term_with_a_new_commit() {
    reports("n2 leader 5 last=100/5 commit=90");
    reportsOnce("n3 follower 4 last=120/4 commit=110");
    reports("n3 follower 5 last=120/5 commit=110");

    assertOnlySuspected(LEADER_COMPLETENESS);
  }

  @Test
  void the_last_answer_of_a_node_counts_if_the_election_began_after_it() {
    reportsOnce("n1 leader 4 last=120/4 commit=110 stored", "n2 follower 4 last=100/4 commit=90");
    reports("n2 leader 5 last=101/5 commit=90");

    assertBroken(LEADER_COMPLETENESS);
  }

  @Test
  void the_hash_of_a_moving_node_may_be_torn_unless_it_applies_entries_again() {
    reportsOnce("n1 leader 1 hash=7/a", "n1 leader 1 hash=9/b", "n1 leader 1 hash=11/c");
    reportsOnce("n2 follower 1 hash=7/b", "n2 follower 1 hash=12/d");
    assertOnlySuspected(STATE_MACHINE_SAFETY);

    reportsOnce("n2 follower 1 hash=9/d");
    assertBroken(STATE_MACHINE_SAFETY);
  }

  @Test
  void a_node_that_reports_only_terms_gets_advice_for_forgetting_them() {
    reports("n1 leader 7", "n1 leader 6");
    assertEquals(List.of(), checker.forgotten());

    restarts("n1");
    reports("n1 follower 0", "n1 leader 1");
    assertBroken();
    assertEquals(7, checker.forgotten().getFirst().other().term());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          candidate 1, follower 8             | true
          leader 0, leader 0                  | true
          follower 0, leader 0, leader 7      | false
          follower 2, follower 2              | true
          follower 8, follower 8, leader 8    | false
          follower 0, leader 7                | false
          follower 0, follower 0, follower 7  | false
          follower 2, follower 5, leader 8    | false
          candidate 9, follower 8, follower 8 | false
          """)
  void a_node_that_is_still_starting_has_not_forgotten_its_term(String later, boolean forgets) {
    reports("n1 leader 7");
    restarts("n1");
    for (String state : later.split(", ", -1)) {
      now += 1_000_000_000;
      reportsOnce("n1 " + state);
    }

    assertEquals(forgets, !checker.forgotten().isEmpty());
  }

  @Test
  void a_follower_that_is_restarted_and_elected_in_the_same_term_has_forgotten_it() {
    reports("n1 follower 1");
    now += 2_000_000_000;
    reports("n1 follower 1");
    restarts("n1");
    reports("n1 follower 0", "n1 leader 1");

    assertEquals(RISING_TERMS, checker.forgotten().getFirst().rule());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void after_a_loss_of_data_only_mqnode_must_have_one_leader_per_term(boolean isMqnode) {
    checker = new RaftChecker(3, true, isMqnode);
    checker.seeElection("n1", 2, 0);
    checker.mayLoseData();
    checker.seeElection("n2", 2, 1);
    reports("n3 leader 2");

    assertEquals(isMqnode, !checker.violations().isEmpty());
  }

  @Test
  void announced_hashes_of_entries_and_of_states_must_agree() {
    checker.seeHashes("n1", 64, Optional.of("a"), Optional.of("e1"), 1);
    checker.seeHashes("n2", 64, Optional.of("a"), Optional.of("e1"), 2);
    assertBroken();
    assertEquals(1, checker.comparisons());

    checker.seeHashes("n1", 64, Optional.of("a"), Optional.of("e2"), 3);
    checker.seeHashes("n3", 64, Optional.of("b"), Optional.empty(), 4);
    assertBroken(RaftRule.LOG_MATCHING, STATE_MACHINE_SAFETY);
  }

  @Test
  void votes_count_as_checked_only_once_one_was_seen() {
    reports("n1 follower 1 vote=");
    assertFalse(checker.checked().contains(ONE_VOTE_PER_TERM));

    reports("n1 follower 1 vote=n2");
    assertTrue(checker.checked().containsAll(List.of(ONE_VOTE_PER_TERM, MAJORITY_OF_VOTES)));
  }
}
