package io.mq.ctl.chaos.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
  void each_outage_is_the_kind_of_its_name_and_lasts_as_long() {
    for (Outage outage : Outage.values()) {
      assertEquals(outage.word(), outage.kind().name());
      assertEquals(
          outage.has(OutagePart.Lasts.OVER_A_MINUTE),
          outage.kind().usualMillis().orElse(0) > 60_000,
          outage.word());
    }
  }
}
