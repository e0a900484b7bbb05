package io.mq.ctl.chaos.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.workload.TestEnd;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class TestResultTest {

  private static TestEnd end(int exitCode, String... output) {
    return TestResult.of(exitCode, List.of(output), Optional.of(Pattern.compile("^busy$"))).end();
  }

  @Test
  void the_exit_code_and_the_users_pattern_come_before_any_guess() {
    assertEquals(TestEnd.PASSED, end(0, "Connection refused"));
    assertEquals(TestEnd.TOLERATED, end(75, "AssertionError"));
    assertEquals(TestEnd.TOLERATED, end(1, "busy", "bye"));
    assertEquals(TestEnd.UNSTARTABLE, end(127));
    assertEquals(TestEnd.FAILED, end(1));
  }

  @Test
  void the_last_clue_tells_a_missing_answer_from_a_wrong_one() {
    assertEquals(TestEnd.UNREACHABLE, end(1, "assert get() == 1", "E ConnectionError", "1 failed"));
    assertEquals(TestEnd.UNREACHABLE, end(7, "curl: (7) Failed to connect to 127.0.0.1"));
    assertEquals(TestEnd.FAILED, end(1, "timed out, retrying", "AssertionError: charged twice"));
    assertEquals(TestEnd.FAILED, end(1, "FAILED test_when_unavailable - assert 2 == 1"));
  }

  @Test
  void output_is_bounded_and_printable() {
    String text = "x".repeat(3 * OutputTail.MAX_BYTES) + "\n\u001b[31mred\u001b]0;title\u0007\n";
    OutputTail tail = new OutputTail();

    tail.drain(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));

    List<String> lines = tail.lines();
    assertTrue(lines.getFirst().endsWith("earlier bytes were dropped]"), lines.getFirst());
    assertEquals(503, lines.get(1).length());
    assertEquals("red\\u001b]0;title\\u0007", lines.getLast());
  }
}
