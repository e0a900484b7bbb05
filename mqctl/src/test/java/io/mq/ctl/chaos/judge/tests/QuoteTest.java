package io.mq.ctl.chaos.judge.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.tests.TapReport;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.checker.workload.TestEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Quotes what real test runners have printed. In the files named {@code value}, a test expects 50
 * and gets 150. In those named {@code thrown}, it meets an exception.
 */
class QuoteTest {

  private static TestResult judge(String file, Optional<Pattern> tolerated) throws IOException {
    List<String> output = Files.readAllLines(Path.of("src/test/suites/failures", file + ".txt"));
    return TestResult.of(
        new CommandRun(1, output, TapReport.read(output), Traffic.UNKNOWN, List.of(), 1, 2),
        new TestResult.Leniency(tolerated, _ -> false, false),
        Baseline.NONE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          junit-console-value | org.opentest4j.AssertionFailedError: expected: <50> but was: <150>
          junit-console-thrown | java.lang.IllegalStateException: the ledger is closed
          surefire-value | org.opentest4j.AssertionFailedError: expected: <50> but was: <150>
          surefire-thrown | [ERROR]   PointsTest.thrown:7->balance:5 IllegalState the ledger is closed
          gradle-value | org.opentest4j.AssertionFailedError at PointsTest.java:6
          gradle-full-value | org.opentest4j.AssertionFailedError: expected: <50> but was: <150>
          pytest-value | FAILED test_plain.py::test_value - assert 150 == 50
          pytest-thrown | FAILED test_plain.py::test_thrown - RuntimeError: the ledger is closed
          pytest-chained | RuntimeError: the ledger is closed
          unittest-value | AssertionError: 50 != 150
          unittest-list | AssertionError: Lists differ: ['error', 50] != ['error', 150]
          unittest-thrown | RuntimeError: the ledger is closed
          node-spec-value | AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 150 !== 50
          node-spec-thrown | Error: the ledger is closed
          node-tap-value | Expected values to be strictly equal: 150 !== 50
          node-tap-thrown | error: 'the ledger is closed'
          jest-value | expect(received).toBe(expected) // Object.is equality Expected: 50 Received: 150
          jest-thrown | the ledger is closed
          mocha-value | AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 150 !== 50
          mocha-thrown | Error: the ledger is closed
          vitest-value | AssertionError: expected 150 to be 50 // Object.is equality
          vitest-thrown | Error: the ledger is closed
          go-value | points_test.go:4: balance = 150, want 50
          go-thrown | panic: the ledger is closed [recovered, repanicked]
          """)
  void the_quote_is_the_message_and_the_advised_pattern_tolerates_it(String file, String message)
      throws IOException {
    assertEquals(message, judge(file, Optional.empty()).quote().message());

    String question =
        new SeenFailure(
                0, List.of(), message, SeenFailure.Sign.ANSWERED, SeenFailure.Absence.NONE, 1)
            .question();
    String advised = question.replaceFirst(".* --tolerate '(.*)'\\.", "$1").replace("'\\''", "'");
    assertEquals(TestEnd.TOLERATED, judge(file, Optional.of(Pattern.compile(advised))).end());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          go-thrown | points_test.go:balance
          gradle-full-value | PointsTest.java:value
          jest-thrown | jest.test.js:balance
          junit-console-thrown | PointsTest.java:balance
          junit-console-value | PointsTest.java:value
          node-spec-thrown | node.js:balance
          node-spec-value | node.js
          node-tap-thrown | node.js:balance
          node-tap-value | node.js
          pytest-chained | test_chain.py
          pytest-thrown | test_plain.py
          surefire-value | PointsTest.java:value
          unittest-thrown | test_points.py:balance
          vitest-thrown | vi.spec.mjs:balance
          """)
  void an_entry_has_the_message_and_the_first_frame_of_the_user(String file, String place)
      throws IOException {
    Quote quote = judge(file, Optional.empty()).quote();

    assertEquals(quote.message() + " [in " + place + "]", quote.key());
  }
}
