package io.mq.ctl.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.support.finding.Status;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SeedRunsTest {

  private static List<String> closingLines(Status... verdicts) {
    SortedMap<Long, Status> bySeed = new TreeMap<>();
    List.of(verdicts).forEach(verdict -> bySeed.put(bySeed.size() + 1L, verdict));
    return SeedRuns.closingLines(bySeed);
  }

  @Test
  void a_series_ends_on_its_own_verdict_and_not_on_that_of_its_last_run() {
    assertEquals(List.of(), closingLines(Status.VIOLATION));
    assertEquals(List.of("Ran 2 seeds: 2 OK."), closingLines(Status.OK, Status.OK));
    assertEquals("Verdict: UNDECIDED", closingLines(Status.UNDECIDED, Status.OK).getLast());
    assertEquals(
        List.of("Ran 2 seeds: 1 VIOLATION (seed 1), 1 UNDECIDED (seed 2).", "Verdict: VIOLATION"),
        closingLines(Status.VIOLATION, Status.UNDECIDED));
  }
}
