package io.mq.ctl.chaos.judge.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.tests.TestCase;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlainReportTest {

  @Test
  void listed_failures_with_one_message_keep_their_names_so_that_one_entry_does_not_accept_both() {
    String output =
        "ERROR: test_a (Shop)\n-----\nError: 503\nERROR: test_b (Shop)\n-----\nError: 503";

    assertEquals(
        List.of("test_a", "test_b"),
        PlainReport.failures(output.lines().toList()).stream().map(TestCase::name).toList());
  }
}
