package io.mq.ctl.support.finding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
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
            .mapToObj(i ->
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
  void a_finding_keeps_its_whole_proof_however_long_that_is() {
    assertEquals(LOG.stream().map(it -> "  " + it).toList(), lines(1, false).subList(3, 103));
  }

  @Test
  void findings_beyond_eight_are_counted_unless_verbose() {
    assertEquals(8, Collections.frequency(lines(20, false), "  99"));
    assertTrue(lines(20, false).contains("The report has 12 more findings."));
    assertEquals(20, Collections.frequency(lines(20, true), "  99"));
  }
}
