package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkloadsTest {

  @Test
  void read_of_an_overwritten_value_is_stale() {
    assertVerdict(
        "VIOLATION STALE_READ in orders: c3 read 1 from orders at 31.00 ms, but orders cannot have"
            + " contained 1 then: the write of 2 had ended at 23.00 ms.",
        "lin-kv",
        """
        c1 write 1  |--|
        c2 read 1        |-|
        c2 write 2          |--|
        c2 cas 2,3                 |--x
        c3 read 1                   |--|
        """,
        "c1 write 1 to orders: 12.00 ms to 15.00 ms, ok",
        "c2 write 2 to orders: 20.00 ms to 23.00 ms, ok",
        "c3 read orders: 28.00 ms to 31.00 ms, got 1");
  }

  @Test
  void write_of_unknown_outcome_may_take_effect_late() {
    assertVerdict(
        "OK 4 operations, all linearizable",
        "lin-kv",
        """
        c1 write 1  |--?
        c2 write 2      |--|
        c3 read 2            |--|
        c3 read 1                 |--|
        """);
  }

  @Test
  void two_updates_of_the_same_value_lose_one() {
    assertVerdict(
        "VIOLATION LOST_UPDATE in orders: c2 changed orders from 1 to 3 at 26.00 ms, but orders"
            + " cannot have contained 1 then: the change to 2 had ended at 20.00 ms.",
        "lin-kv",
        """
        c1 write 1  |--|
        c1 cas 1,2       |--|
        c2 cas 1,3             |--|
        """,
        "c1 write 1 to orders: 12.00 ms to 15.00 ms, ok",
        "c1 change orders from 1 to 2: 17.00 ms to 20.00 ms, ok",
        "c2 change orders from 1 to 3: 23.00 ms to 26.00 ms, ok");
  }

  @Test
  void update_that_contradicts_only_a_read_is_not_called_lost() {
    assertVerdict(
        "VIOLATION NOT_LINEARIZABLE in orders: c2 changed orders from 2 to 3 at 26.00 ms, and c3"
            + " read 1 from orders at 20.00 ms, but no order of the operations allows both.",
        "lin-kv",
        """
        c1 write 1  |--|
        c2 write 2  |--|
        c3 read 1        |--|
        c2 cas 2,3             |--|
        """,
        "c1 write 1 to orders: 12.00 ms to 15.00 ms, ok",
        "c2 write 2 to orders: 12.00 ms to 15.00 ms, ok",
        "c3 read orders: 17.00 ms to 20.00 ms, got 1",
        "c2 change orders from 2 to 3: 23.00 ms to 26.00 ms, ok");
  }

  @Test
  void later_answers_show_which_of_two_reads_is_wrong() {
    assertVerdict(
        "VIOLATION STALE_READ in orders: c3 read 1 from orders at 20.00 ms, but the later answers,"
            + " from the one at 25.00 ms on, show that orders cannot have contained 1 then.",
        "lin-kv",
        """
        c1 write 1  |--|
        c2 write 2  |--|
        c3 read 1        |--|
        c4 read 2             |--|
        c5 read 2                  |--|
        """,
        "c1 write 1 to orders: 12.00 ms to 15.00 ms, ok",
        "c2 write 2 to orders: 12.00 ms to 15.00 ms, ok",
        "c3 read orders: 17.00 ms to 20.00 ms, got 1",
        "c4 read orders: 22.00 ms to 25.00 ms, got 2");
  }

  @Test
  void value_that_was_never_written_is_a_phantom() {
    assertVerdict(
        "VIOLATION PHANTOM in orders: c2 found 9 in orders at 20.00 ms, but it was never written.",
        "lin-kv",
        """
        c1 write 1  |--|
        c2 read 9        |--|
        """,
        "c2 read orders: 17.00 ms to 20.00 ms, got 9");
  }

  @Test
  void element_missing_in_a_final_read_is_lost() {
    assertVerdict(
        "VIOLATION LOST in orders: 7 was acknowledged at 14.00 ms, but is missing in the final read"
            + " by c2 at 25.00 ms.",
        "g-set",
        """
        c1 add 7   |--|
        c1 add 8       |--|
        c2 read 8           |-|
        c2 final 8            |--|
        """,
        "c1 add 7 to orders: 11.00 ms to 14.00 ms, ok",
        "c2 final read of orders: 22.00 ms to 25.00 ms, got 8");
  }

  @Test
  void set_that_nobody_read_in_the_end_is_undecided() {
    assertVerdict(
        "UNDECIDED orders was not read after the run, so losses remain unseen",
        "broadcast",
        "c1 add 7   |--|");
  }

  @Test
  void message_may_be_delivered_twice_but_not_lost() {
    assertVerdict(
        "VIOLATION LOST in topic orders: m2 was acknowledged at 18.00 ms, but not delivered before"
            + " the queue was found empty at 31.00 ms.",
        "at-least-once-queue",
        """
        c1 put m1  |--|
        c1 put m2      |--|
        c2 get m1          |-|
        c3 get m1             |--|
        c3 final -                  |--|
        """,
        "c1 put m2 to orders: 15.00 ms to 18.00 ms, ok",
        "c3 final read of orders: 28.00 ms to 31.00 ms, got nothing");
  }

  @Test
  void counter_must_contain_all_acknowledged_additions() {
    assertVerdict(
        "VIOLATION WRONG_SUM in orders: the final read by c3 found 9 in orders at 25.00 ms, but the"
            + " acknowledged additions make 5, and with the one that may have taken effect, the sum"
            + " is between 5 and 7.",
        "g-counter",
        """
        c1 add 5   |--|
        c2 add 2       |--?
        c3 final 9            |--|
        """,
        "c1 add 5 to orders: 11.00 ms to 14.00 ms, ok",
        "c2 add 2 to orders: 15.00 ms, outcome unknown",
        "c3 final read of orders: 22.00 ms to 25.00 ms, got 9");
  }

  @Test
  void id_generated_twice_is_a_duplicate() {
    assertVerdict(
        "VIOLATION DUPLICATE in orders: the id 4 was generated twice: for c1 at 18.00 ms and for c2"
            + " at 22.00 ms.",
        "unique-ids",
        """
        c1 generate 4  |--|
        c2 generate 4      |--|
        """,
        "c1 generate an id: 15.00 ms to 18.00 ms, got 4",
        "c2 generate an id: 19.00 ms to 22.00 ms, got 4");
  }

  @Test
  void echo_must_be_what_was_sent() {
    assertVerdict(
        "VIOLATION WRONG_ECHO in echo: c2 sent \"orders\" to null and got back \"order\".",
        "echo",
        """
        c1 echo orders  |--|
        c2 echo order       |--|
        """,
        "c2 send \"orders\": 20.00 ms to 23.00 ms, got order");
  }

  @Test
  void lock_is_held_by_one_client_at_a_time() {
    assertVerdict(
        "VIOLATION HELD_TWICE in orders: c2 acquired orders at 20.00 ms, although c1 had acquired"
            + " it at 15.00 ms and released it only at 22.00 ms.",
        "lock",
        """
        c1 acquire  |--|
        c2 acquire       |--|
        c1 release            |--|
        """,
        "c1 acquire orders: 12.00 ms to 15.00 ms, ok",
        "c2 acquire orders: 17.00 ms to 20.00 ms, ok",
        "c1 release orders: 22.00 ms to 25.00 ms, ok");
  }

  @Test
  void unknown_workload_is_undecided() {
    assertVerdict("UNDECIDED cannot check the workload ledger", "ledger", "c1 read 1  |--|");
  }

  private static void assertVerdict(
      String verdict, String workload, String picture, String... evidence) {
    History history =
        new History(History.Header.of(workload, 1), Histories.draw(picture), List.of(), false);
    CheckReport report = Workloads.check(history, CheckSettings.DEFAULT);

    assertEquals(verdict, report.verdict().line());
    assertEquals(
        List.of(evidence),
        report.violations().stream()
            .limit(1)
            .flatMap(violation -> violation.subHistory().stream())
            .map(operation -> Workloads.describe(history, operation))
            .toList());
  }
}
