package io.mq.ctl.search.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.judge.Cause;
import io.mq.ctl.chaos.judge.Causes;
import io.mq.ctl.chaos.judge.RecordedRuns;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.search.Model;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.FindingKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Teams keep these lines in their repositories, so changing one breaks their builds. */
class EntryLinesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          exit-for-good             | [web EXITS with 7: error: lost n#]
          no-start-after-power-loss | [UNRECOVERABLE, db EXITS with 1: cannot recover]
          stale-address             | [NOT BACK: curl: (22) The requested URL returned error: 502]
          stale-read                | [STALE READ]
          test-fails-during-kill    | [TEST FAILS: key-# is gone]
          test-hangs-asking         | [HANGS]
          unsynced-file             | [LOST]
          linearizable              | []
          """)
  void a_recorded_run_has_the_same_lines_in_each_release(
      String run, String lines, @TempDir Path folder) throws IOException {
    RecordedRuns.unpack(run, folder);
    RunVerdict verdict = RunResult.judge(new RunFolder(folder)).verdict();
    Model model = new Model("three services", 100).service("db", 1, true).service("web", 2, false);

    assertEquals(
        lines,
        Causes.of(verdict, new EntryNames(model.layout())).stream()
            .map(Cause::line)
            .toList()
            .toString());
  }

  @Test
  void a_line_in_which_an_earlier_release_masked_more_still_matches() {
    assertTrue(
        FindingKey.matches(
            "NOT BACK: curl: (#) The requested URL returned error: 502",
            "NOT BACK: curl: (22) The requested URL returned error: 502"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          expected 3 sections, got 2 sections | expected 3 sections, got 2 sections
          expected 1,000, got 1,001           | expected 1,000, got 1,001
          recovered 9/10 on 1/2/2027          | recovered 9/10 on #/#/#
          app[4711]: gave up after 3 seconds  | app[#]: gave up after # seconds
          """)
  void values_stay_and_ids_and_times_go(String said, String line) {
    assertEquals(line, StableText.ofFailure(said));
  }

  @Test
  void an_entry_also_accepts_its_own_words_during_the_outage() {
    AcceptedFindings file =
        new AcceptedFindings(
            Path.of("a.yaml"),
            "search",
            List.of(
                new AcceptedEntry(
                    1, "search", "db:kill", List.of("NOT BACK: order #: got 2"), "known")));

    assertTrue(
        file.reason(new FindingKey("db:kill", List.of("wrong answer: order 7: got 2")))
            .isPresent());
    assertTrue(
        file.reason(new FindingKey("db:kill", List.of("wrong answer: order 7: got 0"))).isEmpty());
  }
}
