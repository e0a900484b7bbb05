package io.mq.ctl.chaos.judge.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.Cause;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.FindingKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads what real runners have reported for the suites in {@code src/test/suites/assertions}. */
class AssertionsTest {

  private static final Path REPORTS = Path.of("src/test/suites/assertions");
  private static final Pattern LINE_NUMBER = Pattern.compile("(?<=\\.py:)[0-9]+");

  @TempDir private Path folder;

  /** Returns the cases of a report, after an edit has moved each line of their file. */
  private List<TestCase> cases(String report, long seed) throws IOException {
    Random dice = new Random(seed);
    String xml =
        LINE_NUMBER
            .matcher(Files.readString(REPORTS.resolve(report)))
            .replaceAll(_ -> Integer.toString(dice.nextInt(1, 5_000)));
    return TestResultTest.report(folder, report, xml);
  }

  /** The name is left out, as if all assertions were in one test. */
  private static FindingKey finding(TestCase failed) {
    CommandRun run =
        new CommandRun(1, List.of(), List.of(failed), Traffic.UNKNOWN, List.of(), 1, 2);
    String line = Cause.Label.TEST_FAILS.of("", TestResult.quote(failed, run).key()).line();
    return new FindingKey("db:kill", List.of(line));
  }

  private FindingKey finding(String report, String name) throws IOException {
    return finding(
        cases(report, 0).stream().filter(it -> it.name().endsWith(name)).findFirst().orElseThrow());
  }

  private static AcceptedFindings accepting(List<String> lines) {
    return new AcceptedFindings(
        Path.of("a.yaml"),
        "search",
        List.of(new AcceptedEntry(1, "search", "db:kill", lines, "known")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pytest-auto.xml", "pytest-short.xml", "node.xml"})
  void an_entry_accepts_its_assertion_at_any_line_and_no_other_assertion(String report)
      throws IOException {
    for (long seed = 1; seed <= 5; seed++) {
      List<TestCase> edited = cases(report, seed);
      for (TestCase known : cases(report, -seed)) {
        AcceptedFindings file = accepting(FindingKey.failures(List.of(finding(known))));

        assertEquals(
            List.of(known.name()),
            edited.stream()
                .filter(it -> file.reason(finding(it)).isPresent())
                .map(TestCase::name)
                .toList(),
            file.toString());
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          test_paid | assert False [in test_bare.py]
          test_paid | assert False
          test_paid | E assert False
          test_is_paid | AssertionError: False is not true [in test_bare.py]
          test_in_a_helper | assert False + where False = all(<generator object check.<locals>.<genexpr> at #>) [in test_bare.py]
          """)
  void an_older_entry_for_a_bare_assertion_is_refused_with_its_replacement(String name, String old)
      throws IOException {
    AcceptedFindings file = accepting(List.of("TEST FAILS: " + old));
    FindingKey now = finding("pytest-auto.xml", name);

    List<String> notes = file.review(List.of(List.of(now)), _ -> true).notes();

    assertFalse(file.reason(now).isPresent());
    assertEquals(1, notes.size(), notes.toString());
    assertTrue(
        notes.getFirst().endsWith("replace it with \"" + now.failures().getFirst() + "\"."),
        notes.toString());
  }

  /** These are the lines that 0.12.0 writes. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          pytest-auto.xml | test_charges | assert 2 == 1 [in test_bare.py]
          pytest-short.xml | test_charges | assert 2 == 1 [in test_bare.py:test_charges]
          pytest-auto.xml | test_parcels | assert (1 + 1) == 1 + where 1 = len([0]) [in test_bare.py]
          pytest-auto.xml | test_refusal | Failed: DID NOT RAISE <class 'ValueError'> [in test_bare.py]
          node.xml | equal | Expected values to be strictly equal: 2 !== 1
          node.xml | deep | Expected values to be strictly deep-equal: + sum: 1200 - sum: 1000
          node.xml | ok | assert.ok(paid) [in checks.test.mjs]
          node.xml | message | cause: AssertionError [ERR_ASSERTION]: the order is unpaid [in checks.test.mjs]
          """)
  void an_older_entry_with_values_or_words_still_accepts_them(
      String report, String name, String old) throws IOException {
    assertTrue(accepting(List.of("TEST FAILS: " + old)).reason(finding(report, name)).isPresent());
  }

  @Test
  void an_assertion_is_named_in_the_plain_output_of_pytest_too() {
    List<String> output =
        """
        ______________________________ test_paid _______________________________

            def test_paid():
        >       assert paid
        E       assert False

        test_bare.py:17: AssertionError
        ======================= short test summary info ========================
        FAILED test_bare.py::test_paid - assert False
        1 failed in 0.02s
        """
            .lines()
            .toList();
    CommandRun run = new CommandRun(1, output, List.of(), Traffic.UNKNOWN, List.of(), 1, 2);

    assertEquals(
        "FAILED test_bare.py::test_paid - assert False [in test_bare.py, assert paid]",
        TestResult.quote(TestCase.failed("", List.of()), run).key());
  }

  @ParameterizedTest
  @CsvSource({"pytest-auto.xml, []", "node.xml, '[test.error, test.wrapped]'"})
  void each_assertion_is_a_failed_comparison_and_no_other_error_is(String report, String others)
      throws IOException {
    assertEquals(
        others,
        cases(report, 0).stream()
            .filter(it -> it.status() != TestCase.Status.FAILED_CHECK)
            .map(TestCase::name)
            .toList()
            .toString());
  }
}
