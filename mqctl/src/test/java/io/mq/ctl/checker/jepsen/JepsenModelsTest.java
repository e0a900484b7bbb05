package io.mq.ctl.checker.jepsen;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.checker.txn.Level;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The operations of Jepsen's tests mean what they mean there. Each is written as its process, name
 * and value; then {@code >} and its result if that differs; then {@code !} and its type unless it
 * is ok. Semicolons separate the operations, which do not overlap.
 */
class JepsenModelsTest {

  private static final String THREE_SENT =
      """
      0 send [[:send :x 1] [:send :x 2] [:send :x 3]]
           > [[:send :x [0 1]] [:send :x [1 2]] [:send :x [2 3]]];
      2 poll [[:poll]] > [[:poll {:x [[0 1] [1 2] [2 3]]}]];
      1 poll [[:poll]] > [[:poll {:x [[0 1]]}]];
      """;
  private static final String POLLS_THE_THIRD = "; 1 poll [[:poll]] > [[:poll {:x [[2 3]]}]]";

  @TempDir Path folder;

  @Test
  void a_register_is_not_accused_if_one_start_value_explains_it() throws IOException {
    String zero = "0 read [:a nil] > [:a 0]; 0 cas [:b [0 1]]; 1 read [:b nil] > [:b 1]";

    expect("UNDECIDED the history is linearizable if each register starts at 0,", zero);
    expect("OK", zero, "initial=0");
    expect("VIOLATION PHANTOM", zero, "initial=null");
    expect("VIOLATION PHANTOM", zero, "initial=5");
    expect("VIOLATION PHANTOM", zero + "; 0 read [:c nil] > [:c 1]");
    expect("VIOLATION STALE_READ in key \"b\"", zero + "; 0 read [:b nil] > [:b 0]");
    expect("VIOLATION PHANTOM", "0 write 1; 0 read nil > 0");
    expect("UNDECIDED the history is linearizable if", "0 cas [0 1] ! info; 1 read nil > 1");
  }

  @Test
  void a_read_of_nil_may_mean_that_the_value_is_unknown() throws IOException {
    expect("UNDECIDED the history is linearizable only without", "0 write 1; 0 read nil");
    expect("VIOLATION STALE_READ", "0 write 1; 0 read nil", "initial=null");
  }

  @Test
  void a_client_that_reads_numbers_as_text_does_not_get_the_store_accused() throws IOException {
    expect("UNDECIDED the history is linearizable only if", "0 write 4; 0 read nil > \"4\"");
    expect("VIOLATION STALE_READ", "0 write 4; 0 write 5; 0 read nil > \"4\"");
    expect("OK", "0 write \"4\"; 0 read nil > \"4\"");
  }

  @Test
  void a_register_may_hold_a_set_that_is_printed_in_another_order() throws IOException {
    expect("OK", "0 write #{1 :a 3}; 0 read nil > #{3 1 :a}");
    expect("VIOLATION PHANTOM", "0 write #{1 :a 3}; 0 read nil > #{3 2 :a}");
  }

  @Test
  void the_registers_of_transactions_may_start_with_a_value() throws IOException {
    String zero = "0 txn [[:r :x] [:w :x 1]] > [[:r :x 0] [:w :x 1]]; 0 txn [[:r :x]] > [[:r :x ";

    expect("UNDECIDED reads found 0, which no transaction wrote there;", zero + "1]]");
    expect("OK", zero + "1]]", "initial=0");
    expect("UNDECIDED reads found 0,", zero + "1]]; 0 txn [[:w :y 0]]; 0 txn [[:r :y 0]]");
    expect("UNDECIDED reads found 0,", zero + "1]]; 0 txn [[:w :y 0]]");
    expect("OK", zero + "1]]; 0 txn [[:w :y 0]]", "initial=0");
    expect("VIOLATION", zero + "0]]", "initial=0");
    expect("VIOLATION G-single-realtime", zero + "0]]");
    assertTrue(verdict(edn(zero + "0]]")).contains("assumes that each register starts with 0;"));
    expect("VIOLATION GARBAGE_READ", "0 txn [[:w :x 1]]; 0 txn [[:r :x]] > [[:r :x 0]]");
    expect("UNDECIDED the answer to T0", "0 txn [[:w :x 1]] > [[:w :x 2]]", "initial=0");
    expect(
        "VIOLATION LOST_UPDATE in key x: two transactions changed the same value (lost update): T0"
            + " and T2 both read key x as 0 ",
        "0 txn [[:r :x 0] [:w :x 1]]; 1 txn [[:r :x 0] [:w :x 2]]",
        "initial=0");
    expect("UNDECIDED registers cannot start at 1", zero + "1]]", "initial=1");
  }

  @Test
  void a_workload_is_guessed_only_if_all_values_fit() throws IOException {
    String refused = "cannot tell the workload";

    expect(refused, "0 add nil > {:val 1}; 0 read nil > [{:val 1}]"); // monotonic
    expect(refused, "0 write [1 7]; 0 read [1 nil] > [1 #{7}]"); // comments
    expect(refused, "0 write 7; 0 read 7 > [7 [\"7_0\"]]"); // sequential
    expect(refused, "0 write 7; 0 write 8; 0 read 7"); // dirty-read
    expect(refused, "0 write 7; 0 read nil > [7 7]");
    expect(refused, "0 add 1; 0 read nil > 1; 0 read nil > [1]");
    expect(refused, "0 add 1; 0 remove 1; 0 read nil > []");
    expect(refused, "0 acquire nil > \"owner\"; 0 acquire nil > \"owner\"");
    expect("OK", "0 write 7; 0 read 7; 0 read nil > 7");
    expect("OK", "0 write [1 2 3]; 0 read nil > [1 2 3]");
    expect(
        "VIOLATION WRONG_TOTAL",
        "0 transfer {:from 0 :to 1 :amount 5}; 0 read nil > {0 5 1 0}",
        "total=10");
  }

  @Test
  void a_mutex_has_no_owner_and_a_refused_release_leaves_it_locked() throws IOException {
    expect("OK", "0 acquire nil; 1 release nil; 2 acquire nil");
    expect("OK", "0 acquire nil; 1 release nil ! info; 2 acquire nil");
    expect("VIOLATION HELD_TWICE", "0 acquire nil; 0 release nil ! fail; 2 acquire nil");
    expect("VIOLATION NOT_HELD", "0 acquire nil; 0 release nil; 1 release nil");
  }

  @Test
  void a_drain_takes_messages_until_the_queue_is_empty() throws IOException {
    String two = "0 enqueue 1; 0 enqueue 2; 1 drain nil ";

    expect("OK", two + "> [1 2]", "workload=queue");
    expect("VIOLATION REORDERED", two + "> [2 1]", "workload=queue");
    expect("VIOLATION", two + "> [1]", "workload=queue");
    expect("OK", two + "> [2 1 2]");
    expect("VIOLATION LOST", two + "> [1]");
    expect("UNDECIDED", two + "! info; 2 drain nil > []");
  }

  @Test
  void final_reads_are_named_or_marked() throws IOException {
    expect("OK", "0 add 1; 0 final-read nil > #{1}; 1 read nil > #{}");
    expect("VIOLATION LOST", "0 add 1; 0 final-read nil > #{}");
    expect("OK", "0 add 2; 0 read nil > 0; 0 final-read nil > 2");
    expect("VIOLATION STALE_READ", "0 write 1; 0 write 2; 0 final-read nil > 1");
    expect("OK", "0 broadcast 1; 1 read nil > [1 1], :final? true");
  }

  @Test
  void what_only_jepsen_accepts_in_a_set_is_undecided() throws IOException {
    expect("UNDECIDED p1 found 1", "0 add 1 ! fail; 1 read nil > #{1}");
    expect("UNDECIDED 1 was", "0 add 1; 1 final-read nil > #{}; 2 final-read nil > #{1}");
    expect("VIOLATION MISSING", "0 add 1; 1 final-read nil > #{1}; 2 final-read nil > #{}");
  }

  @Test
  void every_read_of_a_counter_is_the_sum_of_some_additions() throws IOException {
    String lags = "0 add 2; 1 read nil > 0; 1 read nil > 2";

    expect("VIOLATION WRONG_SUM", "0 add 1; 1 read nil > 100; 1 final-read nil > 1");
    expect("VIOLATION WRONG_SUM", "0 add 4; 0 add -1; 1 read nil > 2; 1 final-read nil > 3");
    expect("VIOLATION WRONG_SUM", "1 read nil > 1; 0 add 1; 1 final-read nil > 1");
    expect("OK", "0 add 4; 0 add -1; 1 read nil > -1; 1 final-read nil > 3");
    expect("UNDECIDED p1 found 0", lags);
    expect("VIOLATION WRONG_SUM", lags, "linearizable=true");
    expect("OK", lags, "linearizable=false");
  }

  @Test
  void an_operation_that_never_succeeds_leaves_the_verdict_undecided() throws IOException {
    expect("UNDECIDED no write succeeded", "0 write 1 ! fail;".repeat(10) + "0 read nil");
    expect("OK", "0 cas [1 2] ! fail;".repeat(10) + "0 read nil");
  }

  @Test
  void a_consumer_keeps_its_position_through_an_assign_and_a_failed_send() throws IOException {
    expect("VIOLATION POLL_SKIPPED", THREE_SENT + "1 assign [:x :y]" + POLLS_THE_THIRD);
    expect("VIOLATION POLL_SKIPPED", THREE_SENT + "1 assign [:y] ! fail" + POLLS_THE_THIRD);
    expect("VIOLATION POLL_SKIPPED", THREE_SENT + "1 send [[:send :x 4]] ! fail" + POLLS_THE_THIRD);
    expect("VIOLATION POLL_SKIPPED", THREE_SENT + "1 poll [[:poll]]" + POLLS_THE_THIRD);
    expect("UNDECIDED p1 polled 3", THREE_SENT + "1 poll [[:poll]] ! fail" + POLLS_THE_THIRD);
    expect("OK", THREE_SENT + "1 assign [:y]; 1 assign [:x]" + POLLS_THE_THIRD);
    expect("OK", THREE_SENT + "1 subscribe [:x]" + POLLS_THE_THIRD);
  }

  @Test
  void the_sends_of_a_transaction_are_visible_only_after_its_commit() throws IOException {
    String both = "0 txn [[:send :x 1] [:poll]] ";
    String polled = "; 1 poll [[:poll]] > [[:poll {:x [[0 1]]}]]";

    expect("OK", both + "> [[:send :x [0 1]] [:poll {}]]" + polled);
    expect("OK", both + "! info" + polled);
    expect("VIOLATION PHANTOM", both + "! fail" + polled);
    expect("VIOLATION PHANTOM", both + "> [[:send :x [0 1]] [:poll {:x [[0 1]]}]]");
  }

  @Test
  void transactions_that_poll_each_others_messages_do_not_pass() throws IOException {
    String cycle =
        """
        {:process 0, :type :invoke, :f :txn, :value [[:send :x 1] [:poll]]}
        {:process 1, :type :invoke, :f :txn, :value [[:poll] [:send :y 2]]}
        {:process 0, :type :ok, :f :txn, :value [[:send :x [0 1]] [:poll {:y [[0 2]]}]]}
        {:process 1, :type :ok, :f :txn, :value [[:poll {:x [[0 1]]}] [:send :y [0 2]]]}
        """;
    String chain =
        cycle.replace("{:x [[0 1]]}", "{}") + edn("2 poll [[:poll]] > [[:poll {:x [[0 1]]}]]");

    assertStart("UNDECIDED the transactions that", cycle);
    assertStart("OK", chain);
  }

  @Test
  void a_queue_owes_one_delivery_for_each_put_at_any_time() throws IOException {
    expect("OK", "0 enqueue 1; 0 enqueue 2; 1 drain nil > [1]; 1 dequeue nil > 2");
    expect("OK", "0 enqueue 1; 0 enqueue 1; 1 drain nil > [1 1]");
    expect(
        "UNDECIDED 1 was acknowledged more often", "0 enqueue 1; 0 enqueue 1; 1 drain nil > [1]");
  }

  @Test
  void a_set_must_be_read_after_its_last_addition() throws IOException {
    String late = "0 add 1; 1 read nil > [1]; 0 add 2; 1 read nil ! fail";

    expect("UNDECIDED g-set was not read after 2", late);
    expect("OK", late, "workload=set-full");
  }

  @Test
  void independent_sets_do_not_share_their_elements() throws IOException {
    expect(
        "VIOLATION PHANTOM",
        "0 add [:a 1]; 0 add [:b 2]; 1 read [:a nil] > [:a #{1 2}]; 1 read [:b nil] > [:b #{1 2}]");
  }

  @Test
  void a_completion_can_mark_its_read_as_final() throws IOException {
    expect("VIOLATION WRONG_SUM", "0 add 1; 1 read nil > 0, :final? true; 2 read nil > 1");
  }

  @Test
  void the_sum_of_a_counter_does_not_wrap_around() throws IOException {
    expect("UNDECIDED", "0 add 9223372036854775807;".repeat(2) + "1 read nil > -2");
  }

  @Test
  void a_bank_without_a_total_needs_two_reads_to_compare() throws IOException {
    String transfer = "0 transfer {:from 0 :to 1 :amount 5}";

    expect("UNDECIDED fewer than two", transfer + "; 0 read nil > {0 5}");
    expect("UNDECIDED fewer than two", transfer + "; 0 read nil > {}".repeat(2));
    expect("OK", transfer + "; 0 read nil > {0 5}".repeat(2));
  }

  @Test
  void a_write_is_missing_if_an_older_one_of_unknown_outcome_is_read_in_the_end()
      throws IOException {
    String history =
        edn("0 txn [[:w :x 1]] ! info; 1 txn [[:r :x 1]]; 1 txn [[:w :x 2]]; 2 txn [[:r :x 1]]");

    for (String level : Level.names()) {
      String verdict = verdict(history, "consistency=" + level);
      assertTrue(verdict.contains("missing from the final reads: T4 wrote 2"), verdict);
    }
  }

  @Test
  void a_damaged_operation_in_the_middle_of_a_log_is_not_skipped() throws IOException {
    String damaged = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :o";

    assertStart("OK", damaged);
    String verdict = verdict(damaged + " :read 2\n1 :invoke :read nil\n");
    assertTrue(verdict.contains(":4: an operation needs"), verdict);
  }

  private void expect(String start, String operations, String... settings) throws IOException {
    assertStart(start, edn(operations), settings);
  }

  private void assertStart(String start, String text, String... settings) throws IOException {
    String verdict = verdict(text, settings);
    assertTrue(verdict.startsWith(start), verdict + "\n" + text);
  }

  private static String edn(String operations) {
    StringBuilder edn = new StringBuilder();
    for (String operation : operations.split(";", 0)) {
      String[] typed = operation.strip().split(" ! ", 2);
      String[] words = typed[0].split(" ", 3);
      String[] values = words[2].split(" > ", 2);
      String entry = "{:process " + words[0] + ", :f :" + words[1] + ", :type :";
      edn.append(entry + "invoke, :value " + values[0] + "}\n")
          .append(entry + (typed.length == 1 ? "ok" : typed[1]))
          .append(", :value " + values[values.length - 1] + "}\n");
    }
    return edn.toString();
  }

  private String verdict(String text, String... settings) throws IOException {
    Map<String, String> options = new HashMap<>();
    for (String setting : settings) {
      options.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    Path file = Files.writeString(folder.resolve("history.edn"), text);
    try {
      History history =
          HistoryFile.read(file, Optional.ofNullable(options.remove("workload")), options);
      return Workloads.check(history, CheckSettings.DEFAULT).verdict().line();
    } catch (HistoryFormatException e) {
      return e.getMessage().replace(file + ": ", "");
    }
  }
}
