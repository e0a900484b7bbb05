package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.words.HistoryText;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryVerdictTest {

  @TempDir Path folder;

  @Test
  void ok_has_no_evidence() throws IOException {
    HistoryVerdict verdict =
        HistoryFiles.check(HistoryFiles.correct(folder), CheckSettings.DEFAULT);

    assertTrue(
        new HistoryText(verdict)
            .line(Path.of("right.jsonl"))
            .endsWith("right.jsonl: OK 3 operations, all linearizable"));
    assertEquals(List.of(), new HistoryText(verdict).evidence());
    assertEquals("OK", new HistoryText(verdict).asMap(folder).get("verdict"));
    assertEquals(
        "3 operations, all linearizable", new HistoryText(verdict).asMap(folder).get("reason"));
  }

  @Test
  void evidence_includes_operations_and_active_faults() throws IOException {
    HistoryVerdict verdict = HistoryFiles.check(HistoryFiles.lost(folder), CheckSettings.DEFAULT);

    assertEquals(Violation.Kind.LOST, verdict.report().violations().getFirst().kind());
    assertEquals(
        List.of(
            "c1 put m1 to orders on n1: 1.00 ms to 2.00 ms, ok",
            "c1 put m2 to orders on n1: 3.00 ms to 4.00 ms, ok",
            "c2 get from orders on n2: 5.00 ms to 6.00 ms, got m2",
            "active fault: isolate n1 (for 2s) from 0.00 ms"),
        new HistoryText(verdict).evidence());
  }

  @Test
  void truncated_history_is_checked() throws IOException {
    Path file = HistoryFiles.correct(folder);
    String text = Files.readString(file);
    Files.writeString(file, text.substring(0, text.length() - 20));

    HistoryVerdict verdict = HistoryFiles.check(file, CheckSettings.DEFAULT);

    assertTrue(verdict.history().truncated());
    assertFalse(new HistoryText(verdict).evidence().iterator().hasNext());
    assertEquals("UNDECIDED 2 operations", judgeWithMinimumThree(file));
  }

  private static String judgeWithMinimumThree(Path file) throws IOException {
    HistoryVerdict verdict = HistoryFiles.check(file, new CheckSettings(3, 1, 1));
    return new HistoryText(verdict).asMap(file).get("verdict")
        + " "
        + (verdict.report().accounting().acknowledgedPuts()
            + verdict.report().accounting().deliveries())
        + " operations";
  }
}
