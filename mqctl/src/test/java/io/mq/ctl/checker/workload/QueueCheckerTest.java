package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.mq.shared.check.Accounting;
import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.QueueChecker;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueCheckerTest {

  private static final QueueChecker CHECKER = new QueueChecker();

  @Test
  void overlapping_puts_may_take_effect_in_any_order() {
    assertOk(
        """
        c1 put m1  |-----|
        c2 put m2    |-----|
        c3 get m2            |--|
        c3 get m1                 |--|
        c3 get -                       |--|
        """);
  }

  @Test
  void unknown_put_may_take_effect_late() {
    assertOk(
        """
        c1 put m1  |--?
        c2 put m2      |--|
        c3 get m2           |--|
        c3 get -                 |--|
        c3 get m1                      |--|
        """);
  }

  @Test
  void unknown_get_may_have_taken_a_message() {
    assertOk(
        """
        c1 put m1  |--|
        c1 put m2       |--|
        c2 get      |--?
        c3 get m2            |--|
        """);
  }

  @Test
  void unknown_get_called_too_late_cannot_have_taken_a_message() {
    assertViolation(
        Violation.Kind.LOST,
        "m1 was acknowledged at 14.00 ms but never delivered, although m2, which was put later (at"
            + " 16.00 ms), was delivered at 24.00 ms.",
        """
        c1 put m1  |--|
        c1 put m2       |--|
        c3 get m2            |--|
        c2 get                    |--?
        """,
        3);
  }

  @Test
  void more_missing_messages_than_unknown_gets_are_a_loss() {
    assertViolation(
        Violation.Kind.LOST,
        "2 acknowledged messages (m1, m2) were never delivered, although m3, which was put later"
            + " (at 21.00 ms), was delivered at 29.00 ms; only 1 get of unknown outcome had been"
            + " called by then, too few to have taken them all.",
        """
        c1 put m1  |--|
        c1 put m2       |--|
        c1 put m3            |--|
        c2 get      |--?
        c3 get m3                 |--|
        """,
        5);
  }

  @Test
  void empty_get_after_an_acknowledged_put_is_a_loss() {
    assertViolation(
        Violation.Kind.LOST,
        "m1 was acknowledged at 14.00 ms but never delivered, although a later get by c2 (at 16.00"
            + " ms) found the topic empty.",
        """
        c1 put m1  |--|
        c2 get -        |--|
        """,
        2);
  }

  @Test
  void empty_get_is_false_while_the_topic_contains_messages() {
    assertViolation(
        Violation.Kind.FALSE_EMPTY,
        "a get by c2 found the topic empty from 14.00 ms to 26.00 ms, although it contained"
            + " messages all that time: m1 from 14.00 ms to 23.00 ms, m2 from 21.00 ms to 29.00"
            + " ms.",
        """
        c1 put m1  |--|
        c1 put m2         |--|
        c2 get -      |-----------|
        c3 get m1              |-----|
        c3 get m2                    |--|
        """,
        5);
  }

  @Test
  void empty_get_is_ok_if_the_topic_was_empty_for_a_moment() {
    assertOk(
        """
        c1 put m1  |--|
        c1 put m2           |--|
        c2 get -      |----------|
        c3 get m1         |-----|
        c3 get m2                    |--|
        """);
  }

  @Test
  void messages_in_the_wrong_order_are_reordered() {
    assertViolation(
        Violation.Kind.REORDERED,
        "m1 was acknowledged at 14.00 ms, before the put of m2 began at 16.00 ms, but m2 was"
            + " delivered first: its get ended at 24.00 ms, before the get that returned m1 began"
            + " at 26.00 ms.",
        """
        c1 put m1  |--|
        c1 put m2       |--|
        c2 get m2            |--|
        c2 get m1                 |--|
        """,
        4);
  }

  @Test
  void message_delivered_twice_is_a_duplicate() {
    assertViolation(
        Violation.Kind.DUPLICATE,
        "m1 was put once but delivered twice: to c2 at 20.00 ms and to c3 at 24.00 ms.",
        """
        c1 put m1  |---|
        c2 get m1      |----|
        c3 get m1        |------|
        """,
        3);
  }

  @Test
  void message_never_put_is_a_phantom() {
    assertViolation(
        Violation.Kind.PHANTOM,
        "m9 was delivered at 20.00 ms but was never put to this topic.",
        """
        c1 put m1   |--|
        c2 get m9        |--|
        """,
        1);
  }

  @Test
  void message_of_a_refused_put_is_a_phantom() {
    assertViolation(
        Violation.Kind.PHANTOM,
        "m1 was delivered at 20.00 ms although its put was refused at 14.00 ms.",
        """
        c1 put m1  |--x
        c2 get m1        |--|
        """,
        2);
  }

  @Test
  void message_that_came_before_its_put_does_not_make_an_earlier_one_lost() {
    assertViolation(
        Violation.Kind.BEFORE_PUT,
        "m2 was delivered at 20.00 ms, before its put began at 23.00 ms.",
        """
        c1 put m1  |--|
        c2 get m2        |--|
        c1 put m2              |--|
        """,
        2);
  }

  @Test
  void message_cannot_be_delivered_before_its_put() {
    assertViolation(
        Violation.Kind.BEFORE_PUT,
        "m1 was delivered at 14.00 ms, before its put began at 17.00 ms.",
        """
        c2 get m1  |--|
        c1 put m1        |--|
        """,
        2);
  }

  @Test
  void topic_cannot_be_created_twice() {
    assertViolation(
        Violation.Kind.TOPIC_CREATED_TWICE,
        "topic orders was created twice: at 14.00 ms and at 20.00 ms.",
        """
        c1 create  |--|
        c2 create        |--|
        """,
        2);
  }

  @Test
  void put_cannot_succeed_before_the_topic_is_created() {
    assertViolation(
        Violation.Kind.TOPIC_BEFORE_CREATION,
        "a put to orders succeeded at 14.00 ms, before the call that created the topic at 17.00"
            + " ms.",
        """
        c1 put m1  |--|
        c2 create        |--|
        """,
        2);
  }

  @Test
  void verdict_is_the_violation_with_the_smallest_evidence() {
    CheckReport report =
        CHECKER.check(
            Histories.draw(
                """
                c1 put m1  |--|
                c1 put m2       |--|
                c2 get m2            |--|
                c2 get m1                 |--|
                c2 get m7                      |--|
                """));

    assertEquals(
        List.of(Violation.Kind.PHANTOM, Violation.Kind.REORDERED),
        report.violations().stream().map(Violation::kind).toList());
    assertEquals(new Verdict.Violated(report.violations().getFirst()), report.verdict());
  }

  @Test
  void duplicate_values_need_a_search() {
    assertOk(
        """
        c1 put m1  |--|
        c1 put m1       |--|
        c2 get m1            |--|
        c2 get m1                 |--|
        """);
    assertViolation(
        Violation.Kind.NOT_LINEARIZABLE,
        "a FIFO queue cannot execute these 6 operations in any order that respects their call and"
            + " return times.",
        """
        c1 put m1  |--|
        c1 put m2       |--|
        c1 put m1            |--|
        c2 get m1                 |--|
        c2 get m1                      |--|
        c2 get m2                           |--|
        """,
        6);
  }

  @Test
  void search_beyond_its_limit_is_undecided() {
    List<Operation> hard =
        Histories.draw(
            """
            c1 put m1  |--------------|
            c2 put m2  |--------------|
            c3 put m3  |--------------|
            c4 put m1  |--------------|
            c5 get m2                   |--|
            c5 get m3                        |--|
            c5 get m1                             |--|
            c5 get m3                                  |--|
            """);
    CheckSettings fewSteps = new CheckSettings(1, 5, 1000);
    List<Operation> puts = hard.subList(0, 6);

    assertEquals(
        new Verdict.Undecided(
            "topic orders contains duplicate messages, and the search for a valid order reached its"
                + " limit; use unique messages"),
        new QueueChecker(fewSteps).check(puts).verdict());
    assertInstanceOf(Verdict.Ok.class, CHECKER.check(puts).verdict());
  }

  @Test
  void too_few_successful_operations_are_undecided() {
    assertEquals(
        new Verdict.Undecided("only 0 operations succeeded; at least 1 are needed for a verdict"),
        CHECKER.check(Histories.draw("c1 put m1 |---?")).verdict());
  }

  @Test
  void accounting_counts_all_messages() {
    Accounting accounting =
        CHECKER
            .check(
                Histories.draw(
                    """
                    c1 put m1  |--|
                    c1 put m2       |--|
                    c1 put m3            |--|
                    c1 put m4                 |--|
                    c2 put m5  |--x
                    c3 put m6  |--?
                    c2 get m4                      |--|
                    c2 get m3                           |--|
                    c2 get m3                                |--|
                    c2 get m9                                     |--|
                    c4 get             |--?
                    """))
            .accounting();

    assertEquals(
        new Accounting(
            4,
            1,
            1,
            4,
            0,
            1,
            1,
            2,
            1,
            1,
            1,
            List.of("m2"),
            List.of("m3"),
            List.of("m9"),
            List.of("m3")),
        accounting);
  }

  @Test
  void evidence_stays_small_in_a_large_history() {
    StringBuilder picture = new StringBuilder();
    IntStream.range(0, 50)
        .forEach(i -> {
          picture.append("c1 put m%03d %s|-|\n".formatted(i, " ".repeat(3 * i)));
          if (i != 20) {
            picture.append("c2 get m%03d %s|-|\n".formatted(i, " ".repeat(3 * i + 160)));
          }
        });
    Verdict verdict = CHECKER.check(Histories.draw(picture.toString())).verdict();

    Violation violation = assertInstanceOf(Verdict.Violated.class, verdict).violation();
    assertEquals(Violation.Kind.LOST, violation.kind());
    assertEquals(
        List.of("m020", "m021", "m021"),
        violation.subHistory().stream().map(Operation::value).toList());
  }

  private static void assertOk(String picture) {
    List<Operation> operations = Histories.draw(picture);
    assertEquals(
        new Verdict.Ok(operations.size(), "all linearizable"), CHECKER.check(operations).verdict());
  }

  private static void assertViolation(
      Violation.Kind kind, String explanation, String picture, int evidence) {
    CheckReport report = CHECKER.check(Histories.draw(picture));
    Violation violation =
        assertInstanceOf(Verdict.Violated.class, report.verdict(), report::toString).violation();
    assertEquals(kind, violation.kind());
    assertEquals(explanation, violation.explanation());
    assertEquals(evidence, violation.subHistory().size());
  }
}
