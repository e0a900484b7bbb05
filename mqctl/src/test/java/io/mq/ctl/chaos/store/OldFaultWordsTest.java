package io.mq.ctl.chaos.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.faults.FaultDetails;
import java.util.List;
import org.junit.jupiter.api.Test;

class OldFaultWordsTest {

  @Test
  void the_words_of_an_earlier_release_yield_the_fields_that_a_run_now_records() {
    assertEquals(
        new FaultDetails("separated", List.of(List.of("n1"), List.of("n2", "n3")), List.of(), 80),
        OldFaultWords.details("separated (n1 | n2 n3) (port 80)"));
    assertEquals(
        new FaultDetails("down", List.of(), List.of("n2", "n3"), 0),
        OldFaultWords.details("down while n2 n3 started"));
  }

  @Test
  void the_name_of_a_point_is_no_detail_whatever_its_words() {
    assertEquals(
        FaultDetails.of("killed"),
        OldFaultWords.details("killed before \"write while n2 started (port 80)\""));
  }
}
