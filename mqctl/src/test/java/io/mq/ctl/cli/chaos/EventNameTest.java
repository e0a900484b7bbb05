package io.mq.ctl.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

class EventNameTest {

  @Test
  void an_event_has_its_own_name_and_those_of_its_fault_in_a_cluster() {
    assertEquals(
        "[failed-sync, failed-sync, full-disk, power-loss]",
        Stream.of("disk-fail", "fail-force", "disk-full", "POWER_LOSS")
            .map(new EventName()::convert)
            .toList()
            .toString());
    assertThrows(TypeConversionException.class, () -> new EventName().convert("pause"));
  }
}
