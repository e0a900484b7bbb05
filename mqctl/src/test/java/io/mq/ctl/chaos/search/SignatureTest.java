package io.mq.ctl.chaos.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.verdict.RecordedRuns;
import io.mq.ctl.chaos.verdict.Rules;
import io.mq.ctl.chaos.verdict.RunVerdict;
import io.mq.ctl.support.finding.FindingKey;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Teams keep these lines in their repositories, so changing one breaks their builds. */
class SignatureTest {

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
    RunVerdict verdict = RunVerdict.judge(new RunFolder(folder), Rules.ALL);
    Model model = new Model("three services", 100).service("db", 1, true).service("web", 2, false);

    assertEquals(lines, Signature.of(verdict, model.layout()).toString());
  }

  @Test
  void a_line_in_which_an_earlier_release_masked_more_still_matches() {
    assertTrue(
        FindingKey.matches(
            "NOT BACK: curl: (#) The requested URL returned error: 502",
            "NOT BACK: curl: (22) The requested URL returned error: 502"));
  }
}
