package io.mq.ctl.support.finding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResultTextTest {
  private static final List<String> LOG =
      IntStream.range(0, 100).mapToObj(i -> i + " error".repeat(i % 3 * 12)).toList();

  private static List<String> lines(int findings, boolean isVerbose) {
    List<Finding> all =
        IntStream.range(0, findings)
            .mapToObj(
                i ->
                    new Finding(
                        "EXITS",
                        Status.VIOLATION,
                        "Worker " + i + " exited.",
                        List.of(),
                        new Finding.Evidence(LOG, LOG, "mqctl chaos run", ""),
                        Optional.empty()))
            .toList();
    return new ResultText(
            Status.VIOLATION, List.of("the", "table"), all, List.of("Verdict: VIOLATION"))
        .lines(isVerbose);
  }

  @Test
  void one_finding_fits_a_screen_however_long_its_evidence_is() {
    List<String> lines = lines(1, false);

    assertTrue(ResultText.rows(lines) <= 30, lines::toString);
    assertTrue(
        lines.containsAll(
            List.of("VIOLATION Worker 0 exited.", "  0", "  99", "  repeat: mqctl chaos run")),
        lines::toString);
  }

  @Test
  void each_further_finding_adds_eight_rows() {
    assertTrue(ResultText.rows(lines(3, false)) <= 46);
  }

  @Test
  void verbose_leaves_nothing_out() {
    assertEquals(3 + 20 * (LOG.size() + 2), lines(20, true).size());
  }
}
