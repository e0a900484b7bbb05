package io.mq.ctl.chaos.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The outages cover their model, and each can be used outside a search. */
class OutageTest {
  private static List<Outage> with(List<OutagePart> pair) {
    return Outage.ofTable().stream().filter(it -> pair.stream().allMatch(it::has)).toList();
  }

  @Test
  void each_possible_pair_of_answers_is_in_some_outage() {
    assertEquals(List.of(), Combination.pairs().stream().filter(it -> with(it).isEmpty()).toList());
  }

  @Test
  void a_schedule_knows_each_outage_by_its_name() {
    for (Outage outage : Outage.values()) {
      assertTrue(FaultNames.find(outage.word()).isPresent(), outage.word());
      assertEquals(
          outage.has(OutagePart.Lasts.OVER_A_MINUTE),
          FaultNames.meaning(outage.word()).forMillis() > 60_000,
          outage.word());
    }
  }
}
