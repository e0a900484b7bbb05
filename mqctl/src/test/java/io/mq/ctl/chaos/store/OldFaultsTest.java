package io.mq.ctl.chaos.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.faults.FaultDetails;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A search of 0.12.0 recorded one outage as two faults. A user's two faults stay two. */
class OldFaultsTest {

  private static FaultSpan span(String kind, long fromMillis, long toMillis) {
    return new FaultSpan(
        kind, List.of("n1"), fromMillis * 1_000_000, toMillis * 1_000_000, "", FaultDetails.of(""));
  }

  @Test
  void two_faults_that_begin_and_end_together_are_one_outage() {
    assertEquals(
        List.of(span("cut-off", 1_000, 4_000)),
        OldFaults.joined(List.of(span("isolate", 1_000, 4_000), span("client-cut", 1_030, 4_040))));
  }

  @Test
  void two_that_merely_overlap_both_stay() {
    List<FaultSpan> faults =
        List.of(span("isolate", 1_000, 3_000), span("client-cut", 2_000, 20_000));

    assertEquals(faults, OldFaults.joined(faults));
  }
}
